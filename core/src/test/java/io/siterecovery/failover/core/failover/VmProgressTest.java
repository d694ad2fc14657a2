package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.FailoverStatusMemberProgressBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VmProgressTest {

  private static final Instant LATER = NOW.plusSeconds(60);
  private static final StoppingVms STOPPING = new StoppingVms(accepted(), LATER);
  private static final StartingVms STARTING = new StartingVms(accepted(), LATER);
  private static final Ownership CLOSED =
      Ownership.unclaimed()
          .takenBy("us")
          .ownedBy(SOURCE)
          .close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry());
  private static final FencingToken CLAIM = CLOSED.fencingToken("prod", accepted().group());

  private Side source = new Side(true, List.of());
  private Side target = new Side(true, List.of());

  @Test
  void a_stop_names_its_vms_from_the_beginning() {
    source = side(vm("db", Power.UP), vm("web", Power.UP), vm("old", Power.DOWN));
    assertThat(progress(new Closing(accepted(), LATER), STOPPING, 0, List.of()))
        .containsExactly(
            at(SOURCE.name(), "db", "Running", null),
            at(SOURCE.name(), "web", "Running", null),
            at(SOURCE.name(), "old", "Stopped", 0.0));
  }

  @Test
  void each_vm_keeps_the_time_that_it_took_itself() {
    source = side(vm("db", Power.BETWEEN), vm("web", Power.DOWN));
    List<MemberProgress> early = progress(STOPPING, STOPPING, 2, List.of());
    assertThat(early)
        .containsExactly(
            at(SOURCE.name(), "db", "Stopping", null), at(SOURCE.name(), "web", "Stopped", 2.0));
    source = side(vm("db", Power.DOWN), vm("web", Power.DOWN));
    assertThat(progress(STOPPING, new Proving(accepted(), CLOSED_AT, LATER), 7, early))
        .containsExactly(
            at(SOURCE.name(), "db", "Stopped", 7.0), at(SOURCE.name(), "web", "Stopped", 2.0));
  }

  @Test
  void a_start_is_reported_for_the_target() {
    source = side(vm("db", Power.DOWN));
    target = side(vm("db", Power.BETWEEN), waiting("web"));
    List<MemberProgress> stopped = List.of(at(SOURCE.name(), "db", "Stopped", 2.0));
    assertThat(progress(STARTING, STARTING, 3, stopped))
        .containsExactly(
            at(TARGET.name(), "db", "Starting", null), at(TARGET.name(), "web", "Waiting", null));
    target = side(vm("db", Power.UP));
    assertThat(progress(STARTING, new Completed(accepted()), 4, stopped))
        .containsExactly(at(TARGET.name(), "db", "Running", 4.0));
    Refusal why = new Refusal("TargetDidNotStart", "");
    assertThat(progress(STARTING, new Failed(why, false), 4, stopped))
        .containsExactly(at(TARGET.name(), "db", "Running", 4.0));
  }

  @Test
  void progress_names_each_unrecovered_vm_with_its_reason() {
    source = side(vm("db", Power.UP), vm("web", Power.UP));
    AcceptedFailover accepted =
        accepted().withNotRecovered(List.of(new NotRecovered("web", "why")));
    assertThat(
            progress(new Closing(accepted, LATER), new StoppingVms(accepted, LATER), 0, List.of()))
        .containsExactly(
            at(SOURCE.name(), "db", "Running", null),
            FailoverStatusMemberProgressBuilder.builder()
                .name("web")
                .cluster(TARGET.name())
                .state("LeftBehind")
                .reason("why")
                .build());
  }

  @Test
  void a_recall_that_fails_before_its_transfer_reports_its_vm_once() {
    source = side(vm("db", Power.UP));
    target = FailoverScene.withOthers(List.of(), List.of(), List.of("db"));
    StoppingVms recall = new StoppingVms(accepted().recalling(Set.of("db")), LATER);

    assertThat(
            progress(recall, new Failed(new Refusal("SourceDidNotStop", ""), false), 3, List.of()))
        .containsExactly(at(SOURCE.name(), "db", "Running", null));
  }

  @Test
  void the_vms_of_an_unreachable_site_have_no_progress() {
    source = new Side(false, List.of(vm("db", Power.DOWN)));
    assertThat(progress(STOPPING, STOPPING, 2, List.of()))
        .containsExactly(at(SOURCE.name(), "db", "Unknown", null));
  }

  @Test
  void a_stuck_step_says_what_it_waits_for() {
    source = side(vm("db", Power.BETWEEN), vm("web", Power.DOWN));
    assertThat(BlockingReason.of(STOPPING, observed(), "prod")).isEqualTo("not stopped yet: db");
    Proving proving = new Proving(accepted(), CLOSED_AT, LATER);
    assertThat(BlockingReason.of(proving, observed(), "prod"))
        .isEqualTo(
            "waiting: cannot verify that cluster2 has all the data of production/web-tier\n"
                + "Seen: VMs are still running on cluster1: db");
    source = side(vm("db", Power.DOWN));
    assertThat(BlockingReason.of(proving, observed(), "prod")).contains("no node of cluster2");
  }

  private List<MemberProgress> progress(
      Active was, FailoverState next, int seconds, List<MemberProgress> before) {
    return VmProgress.of(was, NOW.minusSeconds(seconds), next, observed(), before);
  }

  private Observation observed() {
    return new Observation(
        NOW,
        "us",
        Optional.of(new ObservedOwnership("o", "1", CLOSED)),
        source,
        target,
        replication(sourceReport()),
        Fence.HOLDS,
        Optional.of(CLOSED_AT),
        Optional.empty(),
        true,
        false,
        Taints.NONE,
        Optional.empty(),
        Observation.Hold.NONE,
        List.of());
  }

  private static MemberProgress at(
      String cluster, String vm, String state, @Nullable Double seconds) {
    return FailoverStatusMemberProgressBuilder.builder()
        .name(vm)
        .cluster(cluster)
        .state(state)
        .seconds(seconds)
        .build();
  }

  private static Side side(Vm... vms) {
    return new Side(true, List.of(vms));
  }

  private static Vm vm(String name, Power power) {
    return new Vm(name, true, power, Optional.of(CLAIM), Optional.of(CLAIM));
  }

  private static Vm waiting(String name) {
    return new Vm(
        name,
        true,
        Power.DOWN,
        Optional.of(CLAIM),
        Optional.of(CLAIM),
        "db",
        Optional.empty(),
        Observation.Remains.NONE);
  }
}
