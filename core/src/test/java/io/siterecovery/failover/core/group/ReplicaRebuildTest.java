package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.morePeers;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.volume;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.status.ReplicaRebuild;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ResourceJson;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The group runs on n2 of cluster2. Its other replica was on n1, which went with cluster1. */
class ReplicaRebuildTest extends GroupScene {

  private static final NodeReport ALONE =
      with(
          targetReport(),
          s -> peer(s, p -> peer(p, ConnectionState.CONNECTING, Role.SECONDARY, 0L)));

  private Optional<List<Host>> newNodes = agents("n1");

  @BeforeEach
  void wasRecovered() {
    ownership = Optional.of(AT_TARGET.release().settled());
    target.up().copied = true;
    replication = replication(ALONE);
  }

  @Test
  void forgets_a_lost_node_whose_name_a_new_one_has() {
    assertThat(rebuild().orElseThrow().reason()).isEqualTo("ReplicasMissing");
    assertThat(lines().getFirst()).startsWith("cluster1 was replaced, and 1 of 1 disks");
    assertThat(lines().subList(1, 4))
        .containsExactly(
            "disk vm-disk of VM vm: no replica",
            "linstor node lost n1",
            "linstor resource create n1 pvc-1");
  }

  @Test
  void creates_the_replica_under_the_name_that_it_frees() {
    newNodes = agents("n1", "n3", "n4", "n5");

    assertThat(commands())
        .containsExactly("linstor node lost n1", "linstor resource create n1 pvc-1");
  }

  @Test
  void forgets_a_node_that_no_cluster_has_but_no_tie_breaker_at_a_third_site() {
    newNodes = agents("new");
    Replication reported = replication(with(ALONE, s -> morePeers(s, "third")));
    replication = new Replication(reported.volumes(), reported.reports(), Set.of("n1"));

    assertThat(commands())
        .containsExactly("linstor node lost n1", "linstor resource create new pvc-1");
  }

  @Test
  void prints_no_command_until_an_agent_with_a_plain_name_reports() {
    newNodes = agents("n1; reboot");
    assertThat(rebuild().orElseThrow().reason()).isEqualTo("AgentsMissing");

    newNodes =
        Optional.of(
            List.of(
                new Host(SOURCE, "n1", new Heartbeat.Received("run", NOW.minusSeconds(60), true))));
    assertThat(rebuild().orElseThrow().reason()).isEqualTo("AgentsMissing");
    assertThat(commands()).isEmpty();
  }

  @Test
  void prints_no_command_for_a_disk_without_data_to_sync_from() {
    replication = replication(disk(ALONE, DiskState.INCONSISTENT));

    assertThat(rebuild().orElseThrow().reason()).isEqualTo("NoSourceReplica");
    assertThat(commands()).isEmpty();
  }

  @Test
  void shows_the_progress_until_the_replica_is_up_to_date() {
    wasReported();
    replication = replication(targetReport(), syncing());
    assertThat(rebuild().orElseThrow().reason()).isEqualTo("Syncing");
    assertThat(lines().getLast()).isEqualTo("disk vm-disk of VM vm: syncing to n1, 40% done");

    replication = replication(targetReport(), sourceReport());
    assertThat(rebuild()).isEmpty();
  }

  @Test
  void stays_until_the_lost_nodes_are_forgotten() {
    wasReported();
    newNodes = agents("n1", "n3");
    replication = replication(with(ALONE, s -> morePeers(s, "n3")), sourceReport());

    assertThat(rebuild().orElseThrow().reason()).isEqualTo("LostNodesRemain");
    assertThat(commands()).containsExactly("linstor node lost n3");
  }

  @Test
  void is_absent_for_an_ordinary_resync_and_a_site_that_was_never_replaced() {
    replication = replication(targetReport(), syncing());
    assertThat(rebuild()).isEmpty();

    replication = replication(ALONE);
    newNodes = Optional.empty();
    assertThat(rebuild()).isEmpty();
  }

  private void wasReported() {
    var status = ResourceJson.mapper().createObjectNode();
    status.putArray("conditions").add(ResourceJson.write(rebuild().orElseThrow()));
    target.status = ResourceJson.read("status", status, ProtectionGroupStatus.class);
  }

  private static NodeReport syncing() {
    PeerVolume from =
        new PeerVolume(
            0,
            Word.of(ReplicationState.SYNC_TARGET),
            Word.of(DiskState.UP_TO_DATE),
            List.of("no"),
            47.5,
            1L << 29,
            0L,
            0L);
    return with(
        disk(sourceReport(), DiskState.INCONSISTENT),
        s ->
            peer(
                s,
                p -> new Peer(p.name(), p.nodeId(), p.connection(), p.role(), 0L, List.of(from))));
  }

  private static NodeReport disk(NodeReport report, DiskState state) {
    return with(report, s -> volume(s, new Volume(0, Word.of(state), true, false, 1L << 30, 0L)));
  }

  private static Optional<List<Host>> agents(String... nodes) {
    return Optional.of(
        Stream.of(nodes)
            .map(n -> new Host(SOURCE, n, new Heartbeat.Received("run-1", NOW, true)))
            .toList());
  }

  private List<String> commands() {
    return lines().stream().filter(line -> line.startsWith("linstor ")).toList();
  }

  private List<String> lines() {
    return rebuild().orElseThrow().message().lines().toList();
  }

  private Optional<Condition> rebuild() {
    GroupObservation observed = observe();
    Site old = observed.sites().getFirst();
    Site replaced =
        new Site(
            old.cluster(),
            true,
            true,
            old.copy(),
            old.members(),
            old.fence(),
            old.fenceEnforced(),
            Set.of(),
            Set.of(),
            newNodes,
            Optional.empty(),
            Nodes.UNKNOWN,
            Duration.ZERO);
    return ReplicaRebuild.condition(
        new GroupObservation(
            observed.now(),
            observed.deployment(),
            observed.instanceId(),
            observed.group(),
            true,
            observed.definition(),
            observed.ownership(),
            observed.operation(),
            List.of(replaced, observed.sites().getLast()),
            observed.replication(),
            observed.taints(),
            observed.definitions(),
            observed.past(),
            observed.restrictions(),
            observed.tested()));
  }
}
