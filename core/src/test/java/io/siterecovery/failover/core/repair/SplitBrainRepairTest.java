package io.siterecovery.failover.core.repair;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.peers;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.role;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.state;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.volume;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Node n1 of cluster1 and n2 of cluster2 have lost each other. */
class SplitBrainRepairTest {

  private static final String N1_YIELDS =
      "on n1: drbdadm secondary pvc-1 && drbdadm disconnect pvc-1 && drbdadm connect"
          + " --discard-my-data pvc-1";

  private ConnectionState atSource = STAND_ALONE;
  private ConnectionState atTarget = STAND_ALONE;

  @Test
  void the_holders_data_stay() {
    assertThat(commands(TARGET)).containsExactly(N1_YIELDS, "on n2: drbdadm connect pvc-1:n1");
    assertThat(commands(SOURCE))
        .containsExactly(N1_YIELDS.replace("n1", "n2"), "on n1: drbdadm connect pvc-1:n2");
  }

  @Test
  void a_vm_that_was_not_recovered_keeps_the_data_of_the_site_where_it_last_ran() {
    SplitBrainRepair repair =
        new SplitBrainRepair(replication(source(), target()), TARGET, Set.of("vm"), NOW);
    assertThat(DrbdCommands.texts(repair.commands()))
        .containsExactly(N1_YIELDS.replace("n1", "n2"), "on n1: drbdadm connect pvc-1:n2");
  }

  /** Without its command, the other node would only find the same split brain again. */
  @Test
  void a_node_that_has_not_noticed_the_split_brain_yields_too() {
    atSource = CONNECTING;
    assertThat(commands(TARGET)).containsExactly(N1_YIELDS, "on n2: drbdadm connect pvc-1:n1");
    atSource = STAND_ALONE;
    atTarget = CONNECTING;
    assertThat(commands(TARGET)).containsExactly(N1_YIELDS);
    atSource = CONNECTING;
    assertThat(commands(TARGET)).isEmpty();
  }

  /** The VM ran on n1 after the loss, and then on n2 of the same site. */
  @Test
  void a_host_of_the_active_site_yields_to_the_one_that_the_vm_uses_now() {
    NodeReport there = target();
    NodeReport used =
        new NodeReport(
            SOURCE,
            there.siteId(),
            there.node(),
            role(there.state(), Role.PRIMARY),
            there.heartbeat(),
            there.acknowledgedOffset());
    assertThat(commands(replication(source(), used), SOURCE))
        .containsExactly(N1_YIELDS, "on n2: drbdadm connect pvc-1:n1");
  }

  /** If n3 discarded its data, it could copy the old data of n2 instead. */
  @Test
  void a_replica_at_the_other_site_that_follows_the_vm_discards_nothing() {
    NodeReport former = node(SOURCE, "n2", Role.SECONDARY, "n1", STAND_ALONE, "n3", CONNECTING);
    NodeReport follower = node(TARGET, "n3", Role.SECONDARY, "n1", CONNECTED, "n2", STAND_ALONE);
    NodeReport used = node(SOURCE, "n1", Role.PRIMARY, "n2", STAND_ALONE, "n3", CONNECTED);
    assertThat(commands(replication(used, former, follower), SOURCE))
        .containsExactly(
            N1_YIELDS.replace("n1", "n2"),
            "on n1: drbdadm connect pvc-1:n2",
            "on n3: drbdadm connect pvc-1:n2");
    NodeReport idle = with(used, s -> role(s, Role.SECONDARY));
    assertThat(commands(replication(idle, former, follower), SOURCE))
        .as("while no VM runs, nothing tells which data count")
        .noneMatch(command -> command.contains("discard"));
  }

  @Test
  void of_two_idle_replicas_of_the_active_site_the_one_that_has_written_more_stays() {
    SampleReplica n1 = new SampleReplica(SOURCE, "n1");
    SampleReplica n2 = new SampleReplica(SOURCE, "n2");
    SampleReplica.Link toN2 = n1.to("n2").down(STAND_ALONE);
    SampleReplica.Link toN1 = n2.to("n1").down(STAND_ALONE);

    toN2.generation = SampleReplica.WROTE_AFTER_FAILOVER;
    toN1.generation = SampleReplica.WROTE_ALONE;
    toN2.outOfSync = 4096;
    toN1.outOfSync = 8192;
    assertThat(commands(replication(n1.report(), n2.report()), SOURCE))
        .filteredOn(command -> command.contains("--discard-my-data"))
        .singleElement()
        .asString()
        .startsWith("on n1: ");

    toN2.outOfSync = 16384;
    assertThat(commands(replication(n1.report(), n2.report()), SOURCE))
        .filteredOn(command -> command.contains("--discard-my-data"))
        .singleElement()
        .asString()
        .startsWith("on n2: ");
  }

  @Test
  void a_node_without_a_disk_has_nothing_to_discard() {
    Volume none = new Volume(0, Word.of(DiskState.DISKLESS), true, false, 0L, 0L, true);
    NodeReport client = with(source(), s -> volume(s, none));
    assertThat(commands(replication(client, target()), TARGET))
        .containsExactly("on n1: drbdadm connect pvc-1:n2", "on n2: drbdadm connect pvc-1:n1");
  }

  @Test
  void nothing_can_be_typed_on_a_host_that_is_away() {
    assertThat(commands(replication(target()), TARGET)).isEmpty();
  }

  private static NodeReport node(
      ClusterId site,
      String name,
      Role role,
      String one,
      ConnectionState toOne,
      String other,
      ConnectionState toOther) {
    DrbdResourceState connected = role(state(name, one), role);
    Peer first = connected.peers().getFirst();
    Peer second = state(name, other).peers().getFirst();
    return new NodeReport(
        site,
        site.name(),
        name,
        peers(
            connected,
            List.of(peer(first, toOne, Role.UNKNOWN, 0L), peer(second, toOther, Role.UNKNOWN, 0L))),
        sourceReport().heartbeat(),
        100);
  }

  private List<String> commands(ClusterId activeSite) {
    return commands(replication(source(), target()), activeSite);
  }

  private static List<String> commands(Replication replication, ClusterId activeSite) {
    return DrbdCommands.texts(
        new SplitBrainRepair(replication, activeSite, Set.of(), NOW).commands());
  }

  private NodeReport source() {
    return with(sourceReport(), s -> peer(s, p -> peer(p, atSource, Role.UNKNOWN, 0L)));
  }

  private NodeReport target() {
    return with(targetReport(), s -> peer(s, p -> peer(p, atTarget, Role.UNKNOWN, 0L)));
  }
}
