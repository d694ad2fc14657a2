/**
 * Takes every replica layout through failovers and faults, with the real control plane, node agents
 * and pgctl, and compares what they report with what the disks did.
 */
@NullMarked
package io.siterecovery.tests.scenarios;

import org.jspecify.annotations.NullMarked;
