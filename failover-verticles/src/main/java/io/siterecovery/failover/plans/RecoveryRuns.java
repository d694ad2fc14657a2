package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.RequesterLookup;
import io.siterecovery.failover.adapter.RequesterPolicyCheck;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.plan.model.HookState;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunDecision;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation.UserDecision;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.failover.core.plan.run.RunStart;
import io.siterecovery.failover.core.plan.run.SitePolicy;
import io.siterecovery.failover.core.plan.run.UserDecisions;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.runtime.ChangeWindow;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.Runs;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.OrdererPolicy;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Reconciles the RecoveryRuns of a deployment with their decisions: observe, decide, store, act.
 */
public final class RecoveryRuns implements Capability {

  private static final ResourceKind RUN = ResourceKind.RECOVERY_RUN;
  private static final ResourceKind DECISION = ResourceKind.RECOVERY_DECISION;

  /** Jobs are not watched, so the one of a running hook is read at this interval. */
  private static final Duration HOOK_INTERVAL = Duration.ofMillis(500);

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final ResourceStore<RecoveryPlanSpec, RecoveryPlanStatus> plans;
  private final ResourceStore<RecoveryRunSpec, RecoveryRunStatus> runs;
  private final ResourceStore<RecoveryDecisionSpec, RecoveryDecisionStatus> decisions;
  private final RunObserver observer;
  private final RunReports reports;
  private final RequesterLookup requesters;
  private final RequesterLookup deciders;
  private final ReconcileQueue<String> queue;

  /** The unfinished runs, since finished ones may be kept for years. */
  private final Set<String> open = new LinkedHashSet<>();

  /** The effects of each unfinished run, by its UID. */
  private final Map<String, RunEffects> effects = new HashMap<>();

  private final HookJobs hooks;

  public RecoveryRuns(DeploymentServices services) {
    this.services = services;
    this.runtime = services.runtime();
    this.plans = services.store(TypedKind.RECOVERY_PLAN);
    this.runs = services.store(TypedKind.RECOVERY_RUN);
    this.decisions = services.store(TypedKind.RECOVERY_DECISION);
    this.observer = new RunObserver(services);
    this.hooks = new HookJobs(services);
    this.reports = new RunReports(services.ports());
    this.requesters = new RequesterLookup(services.ports(), services.view(), RUN);
    this.deciders = new RequesterLookup(services.ports(), services.view(), DECISION);
    this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    Set<String> changedRuns = batch.namesIn(runs);
    changedRuns.forEach(this::track);
    batch
        .namesIn(decisions)
        .forEach(name ->
            decisions.cached(name).flatMap(RecoveryRuns::awaitedRun).ifPresent(queue::enqueue));
    boolean concernsRuns = batch.everything() || !changedRuns.isEmpty();
    for (Change change : batch.changes()) {
      concernsRuns |=
          change instanceof Change.Operation
              || change instanceof Change.Group
              || (change instanceof Change.Resource test && test.is(ResourceKind.TEST_FAILOVER));
    }
    if (concernsRuns) {
      open.forEach(this::enqueueAfterWindow);
    }
  }

  /** Each group causes several changes, and each of them would rewrite the whole status. */
  private void enqueueAfterWindow(String name) {
    int steps =
        runs.cached(name)
            .flatMap(TypedResource::readableStatus)
            .map(RecoveryRunStatus::steps)
            .map(List::size)
            .orElse(0);
    queue.enqueueAfter(name, ChangeWindow.of(steps));
  }

  private void track(String name) {
    if (runs.cached(name).filter(RecoveryRuns::isOpen).isPresent()) {
      open.add(name);
    } else {
      open.remove(name);
    }
  }

  private static boolean isOpen(TypedResource<RecoveryRunSpec, RecoveryRunStatus> run) {
    return !RequestPolicy.hasEnded(run.fact())
        || run.hasFinalizer()
        || (run.specMatches(spec -> Boolean.TRUE.equals(spec.release()))
            && Runs.of(run).awaitsRelease());
  }

  /** The run that has yet to accept or ignore a decision. */
  private static Optional<String> awaitedRun(
      TypedResource<RecoveryDecisionSpec, RecoveryDecisionStatus> decision) {
    return RequestPolicy.hasEnded(decision.fact())
        ? Optional.empty()
        : decision.readableSpec().map(RecoveryDecisionSpec::run);
  }

  private Optional<Instant> reconcile(String name) {
    if (!runtime.isActive()) {
      return Optional.empty();
    }
    List<UserDecision> answers = decisionsFor(name);
    // A decision must not be ignored because the view does not show its step waiting yet.
    var resource = answers.isEmpty() ? runs.cached(name) : runs.read(name);
    Optional<Run> run = resource.map(Runs::of);
    if (run.isPresent() && run.get().hasStarted() && !run.get().hasEnded()) {
      return advance(run.get(), resource.orElseThrow(), answers);
    }
    answers.forEach(
        decision -> recordDecision(decision, UserDecisions.withoutOpenRun(decision, run)));
    if (run.isPresent() && run.get().hasEnded()) {
      effects.remove(run.get().meta().uid());
      if (run.get().awaitsRelease() && !resource.orElseThrow().hasFinalizer()) {
        return release(run.get(), resource.orElseThrow());
      }
      runs.removeFinalizer(resource.orElseThrow());
      return Optional.empty();
    }
    return run.flatMap(unstarted -> start(unstarted, resource.orElseThrow()));
  }

  /** Nothing else in the status of a finished run may change, since its report has a digest. */
  private Optional<Instant> release(
      Run run, TypedResource<RecoveryRunSpec, RecoveryRunStatus> resource) {
    List<String> problems =
        new RunEffects(services, () -> {})
            .carryOut(run, new RunEffect.ResumeVms(run.target(), run.suspended()));
    if (!problems.isEmpty()) {
      reports.notReleased(run, problems, runtime.now());
      return Optional.of(runtime.now().plus(Run.HEARTBEAT_INTERVAL));
    }
    ObjectNode status =
        ResourceJson.write(run.status())
            .put("observedGeneration", run.meta().generation())
            .put("releasedAt", runtime.now().toString());
    runs.writeStatus(resource, ResourceJson.read("status", status, RecoveryRunStatus.class));
    return Optional.empty();
  }

  private Optional<Instant> start(
      Run run, TypedResource<RecoveryRunSpec, RecoveryRunStatus> resource) {
    var plan = Optional.ofNullable(run.spec().plan()).flatMap(plans::read);
    Optional<String> requester = requesters.awaitOf(resource.ref(), resource.fact());
    boolean approversVerified =
        !run.isEmergency()
            && await(
                    RequesterPolicyCheck.read(
                        services.ports().quorum(), OrdererPolicy.CENTRAL, DECISION))
                .isPresent();
    HookChecks checks =
        plan.filter(_ -> !run.isEmergency() || run.isDryRun())
            .map(found -> hooks.check(found.name(), found.spec()))
            .orElseGet(hooks::unread);
    Instant now = runtime.now();
    Optional<RecoveryRunStatus> first =
        RunStart.decide(
            run,
            new RunStart.Observed(
                now,
                plan.map(TypedResource::fact),
                observer.inventory(now),
                requester,
                RequestPolicy.isRestored(resource.fact()),
                approversVerified,
                checks,
                observer.site(run, now)));
    if (first.isEmpty()) {
      return observer
          .nextInventory(now)
          .or(() -> Optional.of(run.meta().createdAt().plus(RunStart.LIST_TIMEOUT)));
    }
    store(run, resource, first.get(), now);
    return Optional.empty();
  }

  private Optional<Instant> advance(
      Run run,
      TypedResource<RecoveryRunSpec, RecoveryRunStatus> resource,
      List<UserDecision> answers) {
    RunEffects outcomes =
        effects.computeIfAbsent(
            run.meta().uid(), _ -> new RunEffects(services, () -> queue.enqueue(run.name())));
    confirmAbsences(run);
    RunDecision decision =
        run.isSiteRecovery()
            ? decideSite(run, answers, outcomes)
            : decidePlan(run, answers, outcomes);
    Instant now = runtime.now();
    if (!decision.next().equals(run.status())) {
      store(run, resource, decision.next(), now);
    }
    if (runtime.isActive()) {
      outcomes.execute(run, decision.effects());
      answers.forEach(userDecision ->
          recordDecision(
              userDecision,
              Objects.requireNonNull(decision.decisionStatuses().get(userDecision.name()))));
    }
    return run.with(decision.next()).runningHooks().isEmpty()
        ? observer.nextInventory(now).or(() -> Optional.of(now.plus(Run.HEARTBEAT_INTERVAL)))
        : Optional.of(now.plus(HOOK_INTERVAL));
  }

  private RunDecision decidePlan(Run run, List<UserDecision> answers, RunEffects outcomes) {
    outcomes.readCapacity(run);
    Map<String, HookState> jobs = hooks.read(run);
    return services
        .decisions()
        .run(run, observer.observe(run, answers, jobs, outcomes, runtime.now()));
  }

  private RunDecision decideSite(Run run, List<UserDecision> answers, RunEffects outcomes) {
    run.steps().stream()
        .filter(step -> !step.isGroup() && step.seconds() == null && step.childUid() != null)
        .map(step -> Objects.requireNonNull(step.child()))
        .filter(child -> runs.cached(child).isEmpty())
        .forEach(child -> runs.read(child));
    Map<String, Optional<Run>> children = new HashMap<>();
    return SitePolicy.decide(
        run,
        observer.observe(run, answers, Map.of(), outcomes, runtime.now()),
        child -> children.computeIfAbsent(child, name -> runs.cached(name).map(Runs::of)));
  }

  /** Only the API server can tell a deleted child from one that the view lacks. */
  private void confirmAbsences(Run run) {
    ResourceStore<?, ?> children =
        run.isTest() ? services.store(TypedKind.TEST_FAILOVER) : services.store(TypedKind.FAILOVER);
    for (RecoveryRunStatus.Step step : run.steps()) {
      if (step.isGroup()
          && step.child() != null
          && (run.isTest() || (step.seconds() == null && step.childUid() != null))
          && children.cached(step.child()).isEmpty()) {
        children.read(step.child());
      }
    }
  }

  private void store(
      Run run,
      TypedResource<RecoveryRunSpec, RecoveryRunStatus> resource,
      RecoveryRunStatus next,
      Instant now) {
    runs.writeRequestStatus(resource, next);
    runtime.report(() ->
        Urgency.TELLS.during(() -> {
          reports.changed(run, run.with(next), now);
          return next;
        }));
  }

  private List<UserDecision> decisionsFor(String run) {
    return decisions.cached().stream()
        .filter(decision -> awaitedRun(decision).filter(run::equals).isPresent())
        .sorted(Comparator.comparing(decision -> decision.meta().createdAt()))
        .map(decision ->
            new UserDecision(
                decision.name(),
                decision.meta().uid(),
                decision.spec(),
                deciders.awaitOf(decision.ref(), decision.fact())))
        .toList();
  }

  private void recordDecision(UserDecision userDecision, RecoveryDecisionStatus status) {
    decisions
        .cached(userDecision.name())
        .filter(decision ->
            decision.meta().uid().equals(userDecision.uid())
                && !RequestPolicy.hasEnded(decision.fact()))
        .ifPresent(decision -> decisions.writeStatus(decision, status));
  }
}
