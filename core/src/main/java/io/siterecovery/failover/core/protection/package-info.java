/**
 * Moves a VM to disks that the DRBD Operator replicates, and back, without losing a write. Start at
 * {@link io.siterecovery.failover.core.protection.ProtectionPolicy}.
 */
@NullMarked
package io.siterecovery.failover.core.protection;

import org.jspecify.annotations.NullMarked;
