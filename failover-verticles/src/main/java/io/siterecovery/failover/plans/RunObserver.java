package io.siterecovery.failover.plans;

import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.network.ReachableCondition;
import io.siterecovery.failover.core.group.power.Sides;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.plan.model.HookState;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.model.RunObservation.Owned;
import io.siterecovery.failover.core.plan.model.RunObservation.Source;
import io.siterecovery.failover.core.plan.model.RunObservation.UserDecision;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.site.PlanAssignment;
import io.siterecovery.failover.core.plan.site.SiteSelection;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.FindingLists;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.Runs;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.RecoveryPlanSpec;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Builds the observations for plans and runs from the view. */
final class RunObserver {

  private static final int DEFAULT_PRIORITY = 3;

  private final DeploymentServices services;
  private final GroupViews views;
  private final Instant watchedSince;

  RunObserver(DeploymentServices services) {
    this.services = services;
    this.views = services.views();
    this.watchedSince = services.runtime().now();
  }

  Inventory inventory(Instant now) {
    return new Inventory(
        views.groups().stream()
            .flatMap(group -> views.definition(group).map(d -> entry(group, d)).stream())
            .toList(),
        views.absenceCounts(now),
        views.sites(),
        name -> services.tenant().siteOf(name).map(ClusterId::new),
        views.sites().stream().allMatch(views::known));
  }

  PlanAssignment assignment(Inventory inventory) {
    return new PlanAssignment(plans(), inventory);
  }

  SiteSelection.Observed site(Run run, Instant now) {
    return new SiteSelection.Observed(plans(), group -> state(group, now), otherRuns(run));
  }

  /** A plan that cannot be read must not prevent a recovery. */
  private Map<String, RecoveryPlanSpec> plans() {
    Map<String, RecoveryPlanSpec> plans = new HashMap<>();
    services
        .store(TypedKind.RECOVERY_PLAN)
        .cached()
        .forEach(plan -> plan.readableSpec().ifPresent(spec -> plans.put(plan.name(), spec)));
    return plans;
  }

  private List<Run> otherRuns(Run run) {
    return services.store(TypedKind.RECOVERY_RUN).cached().stream()
        .filter(other -> !other.name().equals(run.name()))
        .filter(other -> !RequestPolicy.hasEnded(other.fact()))
        .filter(other -> other.status().plan() != null)
        .map(Runs::of)
        .toList();
  }

  /** When the inventory becomes complete without a new fact: a site is confirmed unreachable. */
  Optional<Instant> nextInventory(Instant now) {
    return views.sites().stream()
        .flatMap(site -> services.view().reachability(site.name()).stream())
        .map(site -> site.since().plus(Diagnosis.TO_CONFIRM).plusMillis(2))
        .filter(now::isBefore)
        .min(Instant::compareTo);
  }

  private Inventory.Group entry(GroupId group, Definition definition) {

    Set<ClusterId> sites =
        views
            .ownership(group)
            .map(ObservedOwnership::ownership)
            .map(ownership ->
                ownership.notRecovered().isEmpty()
                    ? ownership.owner().home().stream().toList()
                    : views.sites())
            .map(Set::copyOf)
            .orElse(Set.of());
    return new Inventory.Group(
        group,
        views.labels(group, definition),
        Objects.requireNonNullElse(definition.spec().priority(), DEFAULT_PRIORITY),
        sites,
        views.currentObject(group).flatMap(copy -> FindingLists.blocker(copy.status().findings())));
  }

  RunObservation observe(
      Run run,
      List<UserDecision> answers,
      Map<String, HookState> jobs,
      RunEffects outcomes,
      Instant now) {
    return new RunObservation(
        now,
        watchedSince,
        name -> services.store(TypedKind.FAILOVER).cached(name).map(TypedResource::fact),
        name -> services.store(TypedKind.TEST_FAILOVER).cached(name).map(TypedResource::fact),
        jobs,
        Map.copyOf(outcomes.rejected),
        Map.copyOf(outcomes.done),
        outcomes.capacity,
        group -> state(group, now),
        source(run.source(), now),
        otherRuns(run),
        answers,
        this::contents);
  }

  private RunObservation.Contents contents(GroupId group) {
    return new RunObservation.Contents(
        views.definition(group).stream()
            .flatMap(definition -> definition.spec().virtualMachines().stream())
            .map(ProtectionGroupSpec.Member::name)
            .toList(),
        KeptTests.locations(services).getOrDefault(group.toString(), List.of()));
  }

  static boolean isUnreachable(DeploymentServices services, ClusterId site) {
    return services.views().isUnreachable(site, services.runtime().now());
  }

  private Source source(ClusterId site, Instant now) {
    return services
        .view()
        .reachability(site.name())
        .<Source>map(reach ->
            views.isUnreachable(site, now)
                ? new Source.Unreachable(reach.since())
                : views.known(site) ? new Source.Reachable(reach.since()) : new Source.Unknown())
        .orElseGet(Source.Unknown::new);
  }

  private GroupState state(GroupId group, Instant now) {
    boolean busy = views.lockHolder(group).isPresent() && !views.hasHold(group);
    Optional<Ownership> stored = views.ownership(group).map(ObservedOwnership::ownership);
    Optional<Owned> owned = stored.map(RunObserver::owned);
    Ownership ownership = stored.orElseGet(Ownership::unclaimed);
    if (!(ownership.owner() instanceof Owner.At(var site))) {
      return new GroupState(Optional.empty(), false, busy, Optional.empty(), owned);
    }
    GroupObservation observed = views.observe(group, services.runtime().instanceId(), now);
    boolean settled =
        observed
            .site(site)
            .map(new Sides(observed)::of)
            .filter(side -> side.allRunning() || isSwitchedOff(side, ownership, busy))
            .isPresent();
    return new GroupState(
        Optional.of(site),
        settled && ownership.notRecovered().isEmpty(),
        busy,
        ReachableCondition.of(observed),
        owned);
  }

  private static Owned owned(Ownership ownership) {
    return new Owned(
        ownership.epoch(),
        !(ownership.owner() instanceof Owner.Unclaimed),
        ownership.history().reversed().stream().findFirst().map(Ownership.HistoryEntry::name));
  }

  /** A group also says {@code stopped} at a site until a failover has written its desired state. */
  private static boolean isSwitchedOff(Side side, Ownership ownership, boolean busy) {
    return side.reachable()
        && side.desired() == DesiredPower.STOPPED
        && !busy
        && !ownership.hasPendingState(DesiredPower.RUNNING);
  }
}
