/**
 * Reconciles ProtectionRequests: migrates VMs to and from disks replicated by the DRBD Operator.
 */
@NullMarked
package io.siterecovery.failover.protection;

import org.jspecify.annotations.NullMarked;
