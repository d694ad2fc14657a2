/**
 * Diagnoses the sites, and decides what users should know about a deployment. Pure. To add a
 * finding, add a {@code FindingType}, raise it in one of the {@code *Findings} classes, and
 * describe it in {@code docs/status.md}.
 */
@NullMarked
package io.siterecovery.failover.core.status;

import org.jspecify.annotations.NullMarked;
