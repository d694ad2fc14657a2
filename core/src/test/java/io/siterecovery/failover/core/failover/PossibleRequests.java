package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Resync;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.Outage;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.model.FailoverSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Draws a request, and what preflight observes when it evaluates the request. */
final class PossibleRequests {

  private static final AcceptedFailover USUAL = accepted();

  private static final List<Health> HEALTHS =
      List.of(
          new Health(Health.State.HEALTHY, ""),
          new Health(Health.State.DEGRADED, "outdated"),
          new Health(Health.State.UNKNOWN, "no report"),
          new Health(Health.State.HEALTHY, "", Optional.empty(), List.of("a snapshot")),
          new Health(Health.State.DEGRADED, "", Optional.of(new Resync(1, Optional.empty()))));

  private static final List<MissingPrerequisite> MISSING =
      List.of(
          new MissingPrerequisite("network x"),
          new MissingPrerequisite(Optional.of("vm"), "PVC x", /* nowhere= */ false),
          new MissingPrerequisite(Optional.of("vm"), "VM vm", /* nowhere= */ true));

  private static final List<Refusal> PLANNED_REFUSALS =
      List.of(
          new Refusal("NotTakenOn", "x"),
          new Refusal("Contested", "x"),
          new Refusal("SplitBrainSuspected", "x"),
          unattachable(Obstacle.Cause.LINSTOR_DOWN),
          unattachable(Obstacle.Cause.SHARED_DISK));

  /** These obstacles are read only for a request, so they cannot end a failover that has begun. */
  private static Refusal unattachable(Obstacle.Cause cause) {
    return new Refusal(
        new ReadinessCause.CannotStart(
            new GroupId("a", "b"), new ClusterId("x"), cause, "x", List.of()));
  }

  private static final DrbdCommand DEMOTE =
      new DrbdCommand(
          sourceReport(), Optional.empty(), Optional.empty(), Expected.NOTHING, "on n1: demote");

  private static final List<Outage> OUTAGES =
      List.of(new Outage.Credential(SOURCE, "401"), new Outage.Kafka("down", /* ended= */ false));

  private static final List<Replication> STAND_ALONE =
      List.of(
          standAlone(AgentActions.ENABLED, /* diverged= */ true),
          standAlone(AgentActions.ENABLED, /* diverged= */ false),
          standAlone(AgentActions.DISABLED, /* diverged= */ false));

  private final Choices choose;
  private final PossibleObservations facts;

  PossibleRequests(Choices choose) {
    this.choose = choose;
    this.facts = new PossibleObservations(choose);
  }

  Pending pending() {
    return new Pending(choose.deadline(), /* queued= */ choose.rarely());
  }

  FailoverRequest request() {
    return new FailoverRequest(
        USUAL.uid(),
        USUAL.name(),
        USUAL.origin(),
        USUAL.originName(),
        /* requestedAt= */ choose.rarely() ? NOW.minusSeconds(3600) : NOW,
        spec(),
        /* restored= */ choose.rarely());
  }

  Preflight.Observed observed() {
    return new Preflight.Observed(
        NOW,
        /* allClustersListed= */ choose.either(),
        subject(),
        choose.usually(TARGET),
        Map.of(SOURCE, choose.usually(diagnosis(SOURCE)), TARGET, choose.rarely(diagnosis(TARGET))),
        facts.taints(),
        FailoverTimeouts.DEFAULT,
        /* queueReason= */ choose.rarely("5 are running"),
        /* lockReleasePending= */ choose.rarely("x"),
        /* lockYields= */ choose.rarely());
  }

  private FailoverSpec spec() {
    // The CRD allows a snapshot only in a confirmed emergency.
    boolean emergency = choose.either();
    boolean force = choose.either();
    return new FailoverSpec(
        GROUP.name(),
        choose.rarely(GROUP.namespace()).orElse(null),
        TARGET.name(),
        emergency ? "emergency" : "planned",
        force,
        /* reason= */ null,
        /* dryRun= */ choose.rarely(),
        /* cancel= */ choose.rarely(),
        /* partial= */ choose.either() ? "Refuse" : "Allow",
        choose.rarely(new FailoverSpec.Reprotect(List.of())).orElse(null),
        /* hold= */ choose.rarely(),
        emergency && force ? choose.rarely(PossibleStates.FROM_SNAPSHOT).orElse(null) : null);
  }

  private Subject subject() {
    return choose.rarely()
        ? choose.anyOf(
            List.of(
                new Subject.Unknown(),
                new Subject.Ambiguous(List.of(GROUP)),
                new Subject.Invalid(GROUP, "x"),
                new Subject.NotRestored("x")))
        : new Subject.Known(GROUP, group());
  }

  private ObservedGroup group() {
    return new ObservedGroup(
        choose.usually(facts.ownershipBeforeFailover()),
        /* failure= */ choose.rarely("x"),
        choose.oftenFirstOf(HEALTHS),
        choose.rarelyOneOf(MISSING),
        Map.of(SOURCE, facts.side(Power.UP), TARGET, facts.side(Power.DOWN)),
        choose.either() ? facts.anyReplication() : choose.anyOf(STAND_ALONE),
        /* syncing= */ choose.either(),
        /* refused= */ choose.rarely(choose.anyOf(PLANNED_REFUSALS)),
        facts.frozen(),
        /* remarks= */ choose.rarelyOneOf(List.of("x")),
        choose.either() ? StopObstacles.NOTHING : stopObstacles(),
        facts.obstacles());
  }

  private StopObstacles stopObstacles() {
    boolean hostLost = choose.rarely();
    return new StopObstacles(
        hostLost ? Map.of("n1", Set.of("vm")) : Map.of(),
        /* attachments= */ choose.rarelyOneOf(List.of("csi-1")),
        /* locked= */ choose.rarelyOneOf(List.of("vm")),
        /* primaries= */ choose.rarelyOneOf(List.of(DEMOTE)),
        /* hostsConfirmedLost= */ hostLost && choose.either(),
        /* alive= */ hostLost && choose.either() ? Set.of("n1") : Set.of());
  }

  private Diagnosis diagnosis(ClusterId site) {
    Instant since = choose.either() ? NOW : NOW.minusSeconds(60);
    return new Diagnosis(
        site,
        choose.anyOf(SiteHealth.values()),
        /* confirmed= */ choose.either(),
        since,
        /* reportedFrom= */ since,
        /* healthChecks= */ List.of(),
        /* readError= */ choose.rarely() ? "403" : "",
        choose.rarely(choose.anyOf(OUTAGES)),
        /* warnings= */ List.of(),
        /* checking= */ choose.rarely());
  }

  /** The replicas after an emergency failover to the target, when the source has returned. */
  private static Replication standAlone(AgentActions actions, boolean diverged) {
    SampleReplica source = new SampleReplica(SOURCE, "n1", "n2");
    SampleReplica target = new SampleReplica(TARGET, "n2", "n1");
    source.to("n2").down(ConnectionState.STAND_ALONE).generation =
        diverged ? SampleReplica.WROTE_ALONE : SampleReplica.WROTE_NOTHING;
    target.to("n1").down(ConnectionState.STAND_ALONE).generation =
        SampleReplica.WROTE_AFTER_FAILOVER;
    target.role = Role.PRIMARY;
    target.actions = actions;
    return replication(source.report(), target.report());
  }
}
