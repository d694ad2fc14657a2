package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the VMs whose disks a connected node of the other site is still writing to.
 *
 * <p>Safety: an isolated guest regains its quorum if the link returns after the transfer, and DRBD
 * accepts a second Primary for an RWX disk. The VM must not start until that guest is off.
 */
public final class RemoteWriters {

  /** The writing nodes, by VM. */
  public static Map<String, Set<String>> seenFrom(ClusterId site, Replication all, Instant now) {
    Map<String, Set<String>> writers = new TreeMap<>();
    for (NodeReport own : all.reports()) {
      if (!own.cluster().equals(site) || !own.isCurrentAt(now, Freshness.REPORT)) {
        continue;
      }
      String resource = own.state().resource();
      for (Peer peer : own.state().peers()) {
        if (peer.connection().is(CONNECTED)
            && peer.role().is(PRIMARY)
            && all.reportsOf(resource, site).stream()
                .noneMatch(r -> r.node().equals(peer.name()))) {
          all.vmsOf(resource)
              .forEach(vm -> writers.computeIfAbsent(vm, _ -> new TreeSet<>()).add(peer.name()));
        }
      }
    }
    return writers;
  }

  private RemoteWriters() {}
}
