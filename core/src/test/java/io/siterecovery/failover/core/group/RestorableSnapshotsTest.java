package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.group.model.SnapshotInventory;
import io.siterecovery.failover.core.group.model.SnapshotInventory.Unfinished;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.snapshot.SnapshotPolicy;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A snapshot counts only where LINSTOR can restore it. */
class RestorableSnapshotsTest extends SnapshotScene {

  @ParameterizedTest
  @CsvSource({"n1, false", "n2, true"})
  void a_replaced_node_costs_its_site_the_snapshot_until_a_stand_in_is_taken(
      String node, boolean sourceKeepsIt) {
    Snapshot night = has(SOURCE, 0, State.READY);
    assertThat(condition().message()).endsWith("restored at %s and %s".formatted(SOURCE, TARGET));

    loseNode(node);
    assertThat(condition().status()).isEqualTo("False");
    assertThat(condition().reason()).isEqualTo("NotRestorable");
    assertThat(condition().message()).contains("only at " + (sourceKeepsIt ? SOURCE : TARGET));
    assertThat(times()).containsExactly(night.at());

    takesWhatIsDue();
    assertThat(condition().reason()).isEqualTo("Current");
    assertThat(policy().due()).isEmpty();
  }

  @Test
  void a_snapshot_that_no_node_has_is_not_listed_and_borrows_no_other() {
    has(SOURCE, 0, State.READY);
    inLinstor.clear();
    readLinstor();
    assertThat(statuses().getFirst().status().lastSnapshot()).isNull();
    assertThat(condition().message()).contains("cannot be restored", "no snapshot of PVC vm-disk");

    Snapshot standIn = takesWhatIsDue();
    assertThat(times()).containsExactly(standIn.at());
  }

  @ParameterizedTest
  @CsvSource({"-240, Current", "240, Current", "-3600, NotRestorable"})
  void the_clocks_may_differ_by_minutes(int seconds, String reason) {
    skew = Duration.ofSeconds(seconds);
    has(SOURCE, 0, State.READY);
    assertThat(condition().reason()).isEqualTo(reason);
  }

  @Test
  void an_offline_node_is_named_and_needs_no_stand_in() {
    online.remove("n2");
    has(SOURCE, 0, State.READY);
    assertThat(condition().message()).endsWith("only at " + SOURCE);
    online.clear();
    readLinstor();
    assertThat(condition().reason()).isEqualTo("NotRestorable");
    assertThat(times()).isEmpty();
    assertThat(policy().due()).isEmpty();
  }

  @Test
  void a_stand_in_that_is_no_better_is_repeated_only_after_the_replicas_have_changed() {
    savedOn.remove("n2");
    has(SOURCE, 0, State.READY);
    Snapshot standIn = takesWhatIsDue();
    assertThat(policy().due()).isEmpty();
    assertThat(condition().message()).contains("delete VirtualMachineSnapshot " + standIn.name());

    replication = Fixtures.replication(Fixtures.sourceReport());
    assertThat(policy().due()).hasSize(1);
  }

  @Test
  void a_failed_stand_in_is_repeated_only_after_the_replicas_have_changed() {
    savedOn.remove("n2");
    has(SOURCE, 0, State.READY);
    takesWhatIsDue(State.FAILED);
    assertThat(policy().due()).isEmpty();

    replication = Fixtures.replication(Fixtures.sourceReport());
    assertThat(policy().due()).hasSize(1);
  }

  @Test
  void a_failed_snapshot_does_not_prevent_a_stand_in_for_the_one_before() {
    has(SOURCE, 1, State.READY);
    has(SOURCE, 0, State.FAILED);
    assertThat(policy().due()).isEmpty();

    loseNode("n2");
    assertThat(takesWhatIsDue().isStandIn()).isTrue();
    assertThat(policy().due()).isEmpty();
  }

  @Test
  void nothing_counts_as_new_or_is_deleted_while_linstor_cannot_be_read() {
    Snapshot known = has(SOURCE, 1, State.READY);
    source.status = statuses().getFirst().status();
    IntStream.of(0, 2, 3).forEach(day -> has(SOURCE, day, State.READY));
    snapshots = snapshots.withUnreadableInventory("HTTP 503");

    assertThat(condition().status()).isEqualTo("Unknown");
    assertThat(condition().message()).contains("LINSTOR cannot be read: HTTP 503");
    assertThat(times()).containsExactly(known.at());
    assertThat(policy().surplus()).isEmpty();
  }

  @Test
  void a_reading_from_before_a_snapshot_or_of_another_disk_says_nothing_about_it() {
    has(SOURCE, 1, State.READY);
    SnapshotInventory earlier = snapshots.inventory().orElseThrow();
    has(SOURCE, 0, State.READY);
    snapshots = snapshots.withInventory(earlier);
    assertThat(condition().status()).isEqualTo("Unknown");
    assertThat(policy().due()).isEmpty();

    readLinstor();
    replication =
        new Replication(
            List.of(new GroupVolume("vm", "vm-disk", Optional.of("recreated"), 0, "")),
            replication.reports());
    assertThat(condition().status()).isEqualTo("Unknown");
  }

  @Test
  void worse_snapshots_never_displace_the_last_one_of_a_site() {
    has(SOURCE, 5, State.READY);
    has(SOURCE, 4, State.READY);
    savedOn.remove("n2");
    has(SOURCE, 3, State.READY);
    savedOn.clear();
    IntStream.of(2, 1, 0).forEach(day -> has(SOURCE, day, State.READY));

    assertThat(policy().surplus())
        .map(one -> Duration.between(one.due(), lastDue).toDays())
        .containsExactly(2L, 5L);
    assertThat(policy(1).surplus())
        .map(one -> Duration.between(one.due(), lastDue).toDays())
        .containsExactly(1L, 2L, 5L);
  }

  @Test
  void a_stand_in_displaces_no_history_and_goes_with_the_next_snapshot() {
    dailyAt(Duration.ofHours(5));
    Snapshot oldest = has(SOURCE, 2, State.READY);
    has(SOURCE, 1, State.READY);
    inLinstor.clear();
    readLinstor();
    Snapshot standIn = takesWhatIsDue();
    assertThat(policy().surplus()).isEmpty();

    has(SOURCE, 0, State.READY);
    assertThat(policy().surplus()).containsExactly(standIn, oldest);
  }

  @Test
  void an_interrupted_snapshot_is_in_the_way_only_while_it_pauses_writes() {
    Linstor linstor =
        new Linstor(Set.of(), List.of(), Map.of(), Set.of(Fixtures.RESOURCE), Map.of());
    Unfinished left = new Unfinished(Fixtures.RESOURCE, "snapshot-1");
    unfinished.put(left, NOW.minusSeconds(299));
    has(SOURCE, 0, State.READY);
    assertThat(SnapshotPolicy.holdup(linstor.withoutInterrupted(observe()))).isEmpty();
    assertThat(condition().message()).doesNotContain("delete");

    unfinished.put(left, NOW.minusSeconds(300));
    readLinstor();
    assertThat(condition().message())
        .endsWith("linstor snapshot delete %s snapshot-1".formatted(Fixtures.RESOURCE));

    replication =
        Fixtures.replication(
            Fixtures.with(Fixtures.sourceReport(), one -> Fixtures.suspended(one, "user", false)),
            Fixtures.targetReport());
    assertThat(SnapshotPolicy.holdup(linstor.withoutInterrupted(observe()))).isPresent();
    assertThat(condition().message()).doesNotContain("delete");
  }
}
