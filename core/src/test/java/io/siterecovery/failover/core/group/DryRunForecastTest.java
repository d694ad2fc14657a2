package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.status.DryRunForecast;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.proof.LostSource;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.FailoverStatus.Forecast;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the dry run of an emergency says about each VM after the source site was lost. */
class DryRunForecastTest extends GroupScene {

  @BeforeEach
  void loseTheSource() {
    settled();
    source.known = false;
    replication = LostSource.withTarget(true, DiskState.UP_TO_DATE);
  }

  @Test
  void a_vm_whose_disk_keeps_its_quorum_is_ready() {
    assertThat(first()).isEqualTo(new Forecast(Forecast.READY, "cluster1", null, null, null));
  }

  @Test
  void a_vm_without_quorum_needs_confirmation_and_the_loss_is_that_of_the_confirmed_plan() {
    replication = LostSource.withTarget(false, DiskState.UP_TO_DATE);
    assertThat(first().outcome()).isEqualTo(Forecast.NEEDS_CONFIRMATION);
    assertThat(forecast().widestPlan())
        .hasValueSatisfying(accepted -> assertThat(accepted.isConfirmed()).isTrue());
  }

  @Test
  void no_confirmation_is_offered_for_an_inconsistent_disk() {
    replication = LostSource.withTarget(false, DiskState.INCONSISTENT);
    assertThat(first().outcome()).isEqualTo(Forecast.BLOCKED);
    assertThat(forecast().widestPlan()).isEmpty();
  }

  @Test
  void a_blocked_vm_has_its_own_cause_beside_one_that_needs_confirmation() {
    replication = LostSource.withTarget(false, DiskState.UP_TO_DATE);
    source.mistyped = true;
    target.mistyped = true;
    MemberProgress missing = forecast().members().getLast();
    assertThat(first().outcome()).isEqualTo(Forecast.NEEDS_CONFIRMATION);
    assertThat(Objects.requireNonNull(missing.forecast()).outcome()).isEqualTo(Forecast.BLOCKED);
    assertThat(missing.reason()).contains("neither site has a VM with this name");
  }

  @Test
  void only_a_vm_that_its_owner_switched_off_stays_off() {
    vmPower = "Owner";
    assertThat(first().staysOff()).isNull();
    target.recordedPower = "off";
    assertThat(first().staysOff()).isTrue();
  }

  @Test
  void a_member_that_was_deleted_at_the_source_is_named() {
    source.down().exists = false;
    assertThat(first().warning()).startsWith("was deleted on cluster1");
    source.copied = false;
    assertThat(first().warning()).as("nothing is known about the source").isNull();
  }

  @Test
  void a_deleted_member_is_named_although_the_object_at_the_source_is_invalid() {
    source.down().exists = false;
    source.specFault = Optional.of("spec.priority: too high");
    assertThat(first().warning()).startsWith("was deleted on cluster1");
  }

  @Test
  void a_vm_that_runs_at_the_target_is_done() {
    ownership = Optional.of(AT_SOURCE.grant(TARGET));
    target.up().marked(ownership.get());
    assertThat(first().outcome()).isEqualTo(Forecast.AT_TARGET);
  }

  @Test
  void with_a_reachable_source_a_vm_whose_disk_would_lose_quorum_is_named() {
    source.known = true;
    replication = new Layout("a1 a2:tb b1").replication();
    assertThat(first().outcome()).isEqualTo(Forecast.READY);
    assertThat(first().warning()).startsWith("needs confirmation if cluster1 is lost");
    replication = new Layout("a1 b1 t1:tb").replication();
    assertThat(first().warning()).isNull();
  }

  private Forecast first() {
    return Objects.requireNonNull(forecast().members().getFirst().forecast());
  }

  private DryRunForecast forecast() {
    GroupObservation group = observe();
    Instant since = NOW.minusSeconds(60);
    Preflight.Observed observed =
        new Preflight.Observed(
            NOW,
            true,
            new Subject.Known(
                GROUP,
                new GroupReport(group).preflightInput(Optional.of(TARGET), true),
                vms -> new GroupReport(group.of(vms)).preflightInput(Optional.of(TARGET), true)),
            Optional.of(TARGET),
            Map.of(
                SOURCE,
                Optional.of(
                    new Diagnosis(SOURCE, SiteHealth.SITE_DOWN, true, since, since, List.of())),
                TARGET,
                Optional.empty()),
            Taints.NONE,
            FailoverTimeouts.DEFAULT);
    FailoverRequest request =
        new FailoverRequest(
            "uid-9",
            "check",
            "cluster2/ns",
            "check",
            NOW,
            FailoverSpecBuilder.builder()
                .protectionGroup(GROUP.name())
                .targetCluster(TARGET.name())
                .failoverType("emergency")
                .force(false)
                .dryRun(true)
                .cancel(false)
                .build());
    return DryRunForecast.of(
            request, observed, Preflight.evaluate(new Pending(since), request, observed), group)
        .orElseThrow();
  }

  @Test
  void a_disk_that_is_only_hot_plugged_is_named() {
    source.addedClaims = List.of("scratch");
    assertThat(first().disksLeftBehind()).containsExactly("scratch");
  }
}
