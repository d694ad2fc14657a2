/** Takes scheduled snapshots of VMs, and replicates the disks that were restored from them. */
@NullMarked
package io.siterecovery.failover.snapshots;

import org.jspecify.annotations.NullMarked;
