package io.siterecovery.failover.core.repair;

import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.Optional;

/**
 * Blocks that differ between a Primary and a connected replica, although no agent saw the replica
 * miss them. Either copy can be the corrupt one, so a resync needs a user's approval.
 *
 * @param replica the Primary's view of the replica that a resync overwrites
 * @param site of that replica; empty if no agent reports it
 */
public record BlockDifference(
    NodeReport primary, Peer replica, Optional<ClusterId> site, long bytes) {

  /** It changes with the amount, so an approval does not cover what a later verify finds. */
  public String id() {
    return Divergence.digest(
        String.join("/", primary.node(), replica.name(), resource(), Long.toString(bytes)));
  }

  public String resource() {
    return primary.state().resource();
  }

  /** Keeps the Primary's data. */
  public DrbdCommand resync() {
    return DrbdCommand.resync(primary, replica, Expected.approved(bytes));
  }
}
