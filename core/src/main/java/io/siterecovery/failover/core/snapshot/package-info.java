/**
 * Decides which scheduled snapshots of a group's VMs are taken and deleted, and what is reported
 * about them.
 */
@NullMarked
package io.siterecovery.failover.core.snapshot;

import org.jspecify.annotations.NullMarked;
