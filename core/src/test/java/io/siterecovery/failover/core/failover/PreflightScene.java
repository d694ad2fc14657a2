package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.ObservedGroup.Health.State;
import io.siterecovery.failover.core.failover.Preflight.Observed;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.HistoryEntry;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.core.taint.Taints.Check;
import io.siterecovery.model.FailoverSpecBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An order to move a healthy group, unless a test changes it. */
abstract class PreflightScene {

  static final Ownership AT_SOURCE = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);
  static final Lock OTHER = new Lock("other", "cluster1.production.other");
  static final HistoryEntry PAST = new HistoryEntry("cluster1/production", "other", "other");
  static final Side UP = side(Power.UP);
  static final Side DOWN = side(Power.DOWN);
  static final Side SILENT = new Side(false, List.of());

  Ownership ownership = AT_SOURCE;
  Optional<String> failure = Optional.empty();
  Health health = new Health(State.HEALTHY, "");
  @Nullable String partial;
  List<MissingPrerequisite> missing = List.of();
  Side source = UP;
  Side target = DOWN;

  /** Sites that are confirmed as lost. */
  Set<ClusterId> lost = Set.of();

  ClusterId wanted = TARGET;
  String type = "planned";
  boolean dryRun;
  boolean cancel;
  Instant requestedAt = NOW;
  Optional<Subject> subject = Optional.empty();
  boolean worldKnown = true;
  boolean copying;
  boolean force;
  Taints taints = Taints.NONE;
  Optional<String> refused = Optional.empty();
  Optional<String> crowded = Optional.empty();
  Optional<String> leaving = Optional.empty();
  Optional<String> frozen = Optional.empty();

  boolean restored;
  boolean lockYields;
  Replication replication = replication(sourceReport(), targetReport());
  StopObstacles stuck = StopObstacles.NOTHING;
  List<Obstacle> obstacles = List.of();

  void tainted(AffectedGroups whom) {
    taints =
        Taints.observed(List.of(new NodeTaint("n2", "t")))
            .withCheck(Optional.of(new Check(NOW, whom)));
  }

  void assertRefused(String reason, String... words) {
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            Failed.class,
            f -> {
              assertThat(f.why().reason()).isEqualTo(reason);
              assertThat(f.why().message()).contains(words);
            });
  }

  void assertWaitsThenRefused(String reason) {
    Pending early = new Pending(NOW.plusSeconds(1));
    assertThat(evaluate(early)).isEqualTo(early);
    assertThat(evaluate(new Pending(NOW.minusSeconds(1))))
        .isInstanceOfSatisfying(Failed.class, f -> assertThat(f.why().reason()).isEqualTo(reason));
  }

  FailoverState evaluate() {
    return evaluate(new Pending(NOW.plusSeconds(1)));
  }

  FailoverState evaluate(Pending pending) {
    return Preflight.evaluate(pending, request(), preflightInput());
  }

  FailoverRequest request() {
    return new FailoverRequest(
        accepted().uid(),
        accepted().name(),
        accepted().origin(),
        accepted().originName(),
        requestedAt,
        FailoverSpecBuilder.builder()
            .protectionGroup(GROUP.name())
            .targetCluster(wanted.name())
            .failoverType(type)
            .force(force)
            .dryRun(dryRun)
            .cancel(cancel)
            .partial(partial)
            .build(),
        restored);
  }

  Observed preflightInput() {
    return new Observed(
        NOW,
        worldKnown,
        subject.orElse(new Subject.Known(GROUP, group(_ -> true), this::part)),
        Optional.of(wanted),
        Map.of(SOURCE, diagnosis(SOURCE), TARGET, diagnosis(TARGET)),
        taints,
        FailoverTimeouts.DEFAULT,
        crowded,
        leaving,
        lockYields);
  }

  private Optional<Diagnosis> diagnosis(ClusterId site) {
    return lost.contains(site)
        ? Optional.of(
            new Diagnosis(
                site,
                io.siterecovery.failover.core.status.SiteHealth.SITE_DOWN,
                true,
                NOW,
                NOW,
                List.of()))
        : Optional.empty();
  }

  ObservedGroup part(Set<String> vms) {
    return group(vms::contains);
  }

  ObservedGroup group(Predicate<String> which) {
    return new ObservedGroup(
        Optional.of(ownership),
        failure,
        health,
        missing.stream().filter(l -> l.vm().map(which::test).orElse(true)).toList(),
        Map.of(SOURCE, source, TARGET, target),
        replication,
        copying,
        refused.map(why -> new Refusal("NotTakenOn", why)),
        frozen,
        List.of("estimate: 6 s"),
        stuck,
        obstacles.stream().filter(one -> which.test(one.vm())).toList());
  }

  static MissingPrerequisite lacks(String vm, String what) {
    return new MissingPrerequisite(Optional.of(vm), what, false);
  }

  static Side both(Power power) {
    return new Side(
        true,
        List.of(
            new Vm("vm", true, power, Optional.empty(), Optional.empty()),
            new Vm("vm-2", false, power, Optional.empty(), Optional.empty())));
  }

  static Side side(Power power) {
    return new Side(true, List.of(new Vm("vm", true, power, Optional.empty(), Optional.empty())));
  }
}
