package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Optional;

/**
 * VMs cannot stop at the source, because DRBD has lost quorum and suspended their I/O.
 *
 * @param emergency only an emergency failover releases the disks
 * @param release empty while node agents can release them
 */
public record SuspendedIo(ClusterId source, boolean emergency, Optional<ManualAction> release) {}
