/** Reconciles TestFailovers: starts a group's VMs at the standby site from snapshots. */
@NullMarked
package io.siterecovery.failover.testfailovers;

import org.jspecify.annotations.NullMarked;
