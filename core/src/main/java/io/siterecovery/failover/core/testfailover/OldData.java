package io.siterecovery.failover.core.testfailover;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.QuorumVotes;
import io.siterecovery.failover.core.proof.SiteLink;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.UserText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the disks that a test would copy from a replica which is cut off from the active site.
 * Without quorum, such a replica stays UpToDate, so the test can pass on old data. That is what a
 * failover would start from, so the test goes on, and says so.
 */
public record OldData(Replication replication, ClusterId active, Instant now) {

  private static final int MAX_TEXT = 1000;

  /** Empty if all disks are current. */
  public Optional<String> of(List<Disk> copied) {
    List<String> old = copied.stream().flatMap(this::described).distinct().toList();
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(
            UserText.line(
                "the test used old data, because replicas were disconnected: "
                    + UserText.names(old, one -> one),
                MAX_TEXT));
  }

  private Stream<String> described(Disk disk) {
    return replication.volumes().stream()
        .filter(volume -> volume.pvc().equals(disk.claim()))
        .flatMap(volume -> volume.resource().stream())
        .flatMap(resource -> replication.reportsOf(resource).stream())
        .filter(replica -> replica.node().equals(disk.node()))
        .filter(this::isCutOff)
        .map(replica -> new SiteLink(sources(replica), List.of(replica), Freshness.REPORT, now))
        .map(link ->
            disk.claim()
                + " is from "
                + link.replicatedUntil().map(DataLossText::time).orElse("an unknown time"));
  }

  private List<NodeReport> sources(NodeReport replica) {
    return replication.reportsOf(replica.state().resource(), active);
  }

  /** A connection counts even if the agent at its other end has not reported. */
  private boolean isCutOff(NodeReport replica) {
    List<NodeReport> local = replication.reportsOf(replica.state().resource(), replica.cluster());
    return replica.state().peers().stream()
        .filter(peer -> local.stream().noneMatch(one -> one.node().equals(peer.name())))
        .filter(peer -> !QuorumVotes.isDiskless(peer) || peer.role().is(Role.PRIMARY))
        .noneMatch(peer -> replica.isConnectedTo(peer.name()));
  }
}
