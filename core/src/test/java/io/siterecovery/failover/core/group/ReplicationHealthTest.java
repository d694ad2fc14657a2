package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.role;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.suspended;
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
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.ObservedGroup.Health.State;
import io.siterecovery.failover.core.group.model.ReplicationHealth;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.ProtectionGroupStatus.VolumeStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicationHealthTest {

  private static final NodeReport BROKEN = with(targetReport(), s -> volume(s, inconsistent()));

  @Test
  void every_volume_is_named_with_all_that_is_wrong_with_it() {
    GroupVolume unknown = new GroupVolume("vm", "c", Optional.empty(), 0, "no PV is known");
    Health health = of(Stream.of(unknown, disk("a"), disk("b")).toList());
    assertThat(health.state()).isEqualTo(State.DEGRADED);
    assertThat(health.reason())
        .isEqualTo(
            "disk a of VM vm: the disk on n2 is Inconsistent, no node of cluster1 has reported this disk (DRBD pvc-1); disk b of VM vm: the disk on n2 is Inconsistent, no node of cluster1 has reported this disk (DRBD pvc-1);"
                + " disk c of VM vm: no PV is known");
  }

  @Test
  void of_a_great_many_volumes_the_rest_is_counted() {
    Health health = of(IntStream.range(0, 30).mapToObj(i -> disk("disk-" + i)).toList());
    assertThat(health.reason()).contains("disk-19").doesNotContain("disk-20");
    assertThat(health.reason()).endsWith(" and 10 more");
  }

  @Test
  void a_pvc_is_listed_once_though_only_one_site_knows_its_disk() {
    GroupVolume unbound = new GroupVolume("vm", "a", Optional.empty(), 0, "no PV is known");
    Replication replication =
        new Replication(List.of(unbound, disk("a"), disk("b")), List.of(BROKEN));
    assertThat(
            new ReplicationHealth(replication, List.of(SOURCE, TARGET), Optional.of(SOURCE), NOW)
                .volumes(SOURCE, "vm", List.of()))
        .extracting(VolumeStatus::pvc)
        .containsExactly("a", "b");
  }

  @Test
  void the_peer_in_a_status_is_the_replica_at_the_other_site() {
    Peer beside = peer("n0", DiskState.UP_TO_DATE);
    Peer tieBreaker = peer("n3", DiskState.DISKLESS);
    Peer other = peer("n2", DiskState.INCONSISTENT);
    assertThat(peerDisk(beside, tieBreaker, other)).isEqualTo("Inconsistent");
    assertThat(peerDisk(beside, tieBreaker)).isEqualTo("Diskless");
    assertThat(peerDisk(beside)).isEqualTo("UpToDate");
    assertThat(peerDisk()).isEqualTo("Unknown");
  }

  /** The peer's disk in the status of the source, whose nodes are n1 and n0. */
  private static @Nullable String peerDisk(Peer... peers) {
    NodeReport first = with(sourceReport(), s -> Fixtures.peers(s, List.of(peers)));
    NodeReport second =
        new NodeReport(SOURCE, "site1", "n0", Fixtures.state("n0", "n1"), first.heartbeat(), 100);
    return new ReplicationHealth(
            Fixtures.replication(first, second), List.of(SOURCE, TARGET), Optional.of(SOURCE), NOW)
        .volumes(SOURCE, "vm", List.of())
        .getFirst()
        .peerDisk();
  }

  private static Peer peer(String name, DiskState disk) {
    PeerVolume volume =
        new PeerVolume(
            0,
            Word.of(ReplicationState.ESTABLISHED),
            Word.of(disk),
            List.of("no"),
            null,
            0L,
            0L,
            0L);
    return new Peer(
        name, 1, Word.of(ConnectionState.CONNECTED), Word.of(Role.SECONDARY), 0L, List.of(volume));
  }

  /** A failover would wait until its deadline for this VM to stop. */
  @Test
  void suspended_writes_of_a_running_vm_degrade_replication() {
    NodeReport stuck = with(sourceReport(), s -> suspended(s, "user", false));
    Replication idle = Fixtures.replication(stuck, targetReport());
    assertThat(health(idle).state()).isEqualTo(State.HEALTHY);
    Replication running =
        Fixtures.replication(with(stuck, s -> role(s, Role.PRIMARY)), targetReport());
    assertThat(health(running))
        .isEqualTo(
            new Health(
                State.DEGRADED,
                "disk vm-disk of VM vm: I/O on n1 is suspended (user) (DRBD" + " pvc-1)"));
  }

  /** As long as another node of the site has a disk, the group can move. */
  @Test
  void a_failed_disk_is_distinguished_from_a_diskless_replica() {
    Volume failed = new Volume(0, Word.of(DiskState.DISKLESS), true, false, 0L, 0L, false);
    NodeReport broken = with(targetReport(), s -> volume(s, failed));
    assertThat(health(Fixtures.replication(sourceReport(), broken)).reason())
        .contains("the disk on n2 has failed");
    NodeReport spare =
        new NodeReport(
            TARGET, "site2", "n3", Fixtures.state("n3", "n1"), targetReport().heartbeat(), 200);
    NodeReport both = with(sourceReport(), s -> Fixtures.morePeers(s, "n3"));
    Replication one = Fixtures.replication(both, broken, spare);
    assertThat(health(one)).isEqualTo(new Health(State.HEALTHY, ""));
    assertThat(
            new ReplicationHealth(one, List.of(SOURCE, TARGET), Optional.of(SOURCE), NOW).remarks())
        .containsExactly("disk vm-disk of VM vm: the disk on n2 has failed");
  }

  private static Health health(Replication replication) {
    return new ReplicationHealth(replication, List.of(SOURCE, TARGET), Optional.of(SOURCE), NOW)
        .verdict();
  }

  @Test
  void healthy_has_no_reason() {
    Replication sound = Fixtures.replication(sourceReport(), targetReport());
    assertThat(
            new ReplicationHealth(sound, List.of(SOURCE, TARGET), Optional.of(SOURCE), NOW)
                .verdict())
        .isEqualTo(new Health(State.HEALTHY, ""));
  }

  private static Health of(List<GroupVolume> volumes) {
    Replication replication = new Replication(volumes, List.of(BROKEN));
    return new ReplicationHealth(replication, List.of(SOURCE, TARGET), Optional.of(SOURCE), NOW)
        .verdict();
  }

  private static GroupVolume disk(String claim) {
    return new GroupVolume("vm", claim, Optional.of(Fixtures.RESOURCE), 0, "");
  }

  private static Volume inconsistent() {
    return new Volume(0, Word.of(DiskState.INCONSISTENT), true, false, 1L << 30, 0L);
  }
}
