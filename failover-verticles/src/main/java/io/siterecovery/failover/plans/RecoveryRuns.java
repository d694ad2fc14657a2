package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.RequestStatusWriter;
import io.siterecovery.failover.adapter.RequesterLookup;
import io.siterecovery.failover.adapter.RequesterPolicyCheck;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.plan.Answers;
import io.siterecovery.failover.core.plan.Attendance;
import io.siterecovery.failover.core.plan.HookChecks;
import io.siterecovery.failover.core.plan.HookState;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.core.plan.RunDecision;
import io.siterecovery.failover.core.plan.RunEffect;
import io.siterecovery.failover.core.plan.RunObservation.Answer;
import io.siterecovery.failover.core.plan.RunStart;
import io.siterecovery.failover.core.plan.SitePolicy;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.runtime.ChangeWindow;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.OrdererPolicy;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryPlanSpec;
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
    private final PlanObjects objects;
    private final RunObserver observer;
    private final RunReports reports;
    private final RequestStatusWriter statuses;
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
        this.objects = new PlanObjects(services);
        this.observer = new RunObserver(services, objects);
        this.hooks = new HookJobs(services);
        this.reports = new RunReports(services.ports());
        this.statuses = new RequestStatusWriter(services.ports(), services.view(), RUN);
        this.requesters = new RequesterLookup(services.ports(), services.view(), RUN);
        this.deciders = new RequesterLookup(services.ports(), services.view(), DECISION);
        this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
    }

    @Override
    public void changed(ChangeBatch batch) {
        boolean concernsRuns = batch.everything();
        if (batch.everything()) {
            objects.cached(RUN).keySet().forEach(this::track);
            objects.cached(DECISION).values().forEach(this::enqueueRunOf);
        }
        for (Change change : batch.changes()) {
            if (change instanceof Change.Resource run && run.is(RUN)) {
                track(run.object().name());
                concernsRuns = true;
            } else if (change instanceof Change.Resource decision && decision.is(DECISION)) {
                objects.cached(DECISION, decision.object().name()).ifPresent(this::enqueueRunOf);
            }
            concernsRuns |=
                    change instanceof Change.Operation
                            || change instanceof Change.Group
                            || (change instanceof Change.Resource test
                                    && test.is(ResourceKind.TEST_FAILOVER));
        }
        if (concernsRuns) {
            open.forEach(this::enqueueAfterWindow);
        }
    }

    /** Each group causes several changes, and each of them would rewrite the whole status. */
    private void enqueueAfterWindow(String name) {
        int steps =
                objects.cached(RUN, name).map(run -> run.status().path("steps").size()).orElse(0);
        queue.enqueueAfter(name, ChangeWindow.of(steps));
    }

    private void track(String name) {
        if (objects.cached(RUN, name)
                .filter(
                        run ->
                                !RequestPolicy.hasEnded(run)
                                        || run.finalizers().contains(ApiGroups.FINALIZER)
                                        || (run.spec().path("release").asBoolean()
                                                && Run.of(name, run).awaitsRelease()))
                .isPresent()) {
            open.add(name);
        } else {
            open.remove(name);
        }
    }

    private void enqueueRunOf(CustomResourceFact decision) {
        if (!RequestPolicy.hasEnded(decision)) {
            queue.enqueue(decision.spec().path("run").asText());
        }
    }

    private Optional<Instant> reconcile(String name) {
        if (!runtime.isActive()) {
            return Optional.empty();
        }
        List<Answer> answers = answers(name);
        // A decision must not be ignored because the view does not show its step waiting yet.
        Optional<CustomResourceFact> fact =
                answers.isEmpty() ? objects.cached(RUN, name) : objects.read(RUN, name);
        Optional<Run> run = fact.map(found -> Run.of(name, found));
        if (run.isPresent() && run.get().hasStarted() && !run.get().hasEnded()) {
            return advance(run.get(), fact.orElseThrow(), answers);
        }
        answers.forEach(answer -> answer(answer, Answers.withoutOpenRun(answer, run)));
        if (run.isPresent() && run.get().hasEnded()) {
            effects.remove(run.get().meta().uid());
            if (run.get().awaitsRelease()
                    && !fact.orElseThrow().finalizers().contains(ApiGroups.FINALIZER)) {
                return release(run.get(), fact.orElseThrow());
            }
            statuses.removeFinalizer(objects.key(RUN, name), fact.orElseThrow());
            return Optional.empty();
        }
        return run.flatMap(unstarted -> start(unstarted, fact.orElseThrow()));
    }

    /** Nothing else in the status of a finished run may change, since its report has a digest. */
    private Optional<Instant> release(Run run, CustomResourceFact fact) {
        List<String> problems =
                new RunEffects(services, () -> {})
                        .carryOut(run, new RunEffect.ResumeVms(run.target(), run.suspended()));
        if (!problems.isEmpty()) {
            reports.notReleased(run, problems, runtime.now());
            return Optional.of(runtime.now().plus(Attendance.INTERVAL));
        }
        ObjectNode status =
                ResourceJson.write(run.status())
                        .put("observedGeneration", run.meta().generation())
                        .put("releasedAt", runtime.now().toString());
        objects.writeStatus(
                RUN,
                run.name(),
                fact,
                ResourceJson.read("status", status, RecoveryRunStatus.class));
        return Optional.empty();
    }

    private Optional<Instant> start(Run run, CustomResourceFact fact) {
        Optional<CustomResourceFact> plan =
                Optional.ofNullable(run.spec().plan())
                        .flatMap(name -> objects.read(ResourceKind.RECOVERY_PLAN, name));
        Optional<String> requester = requesters.awaitOf(ref(RUN, run.name()), fact);
        boolean approversVerified =
                !run.isEmergency()
                        && await(
                                        RequesterPolicyCheck.read(
                                                services.ports().quorum(),
                                                OrdererPolicy.CENTRAL,
                                                DECISION))
                                .isPresent();
        HookChecks checks =
                plan.filter(_ -> !run.isEmergency() || run.isDryRun())
                        .map(
                                found ->
                                        hooks.check(
                                                String.valueOf(run.spec().plan()),
                                                ResourceJson.read(
                                                        "spec",
                                                        found.spec(),
                                                        RecoveryPlanSpec.class)))
                        .orElseGet(hooks::unread);
        Instant now = runtime.now();
        Optional<RecoveryRunStatus> first =
                RunStart.decide(
                        run,
                        new RunStart.Observed(
                                now,
                                plan,
                                observer.inventory(now),
                                requester,
                                RequestPolicy.isRestored(fact),
                                approversVerified,
                                checks));
        if (first.isEmpty()) {
            return observer.nextInventory(now)
                    .or(() -> Optional.of(run.meta().createdAt().plus(RunStart.LIST_TIMEOUT)));
        }
        store(run, fact, first.get(), now);
        return Optional.empty();
    }

    private Optional<Instant> advance(Run run, CustomResourceFact fact, List<Answer> answers) {
        RunEffects outcomes =
                effects.computeIfAbsent(
                        run.meta().uid(),
                        _ -> new RunEffects(services, () -> queue.enqueue(run.name())));
        confirmAbsences(run);
        RunDecision decision =
                run.isSiteRecovery()
                        ? decideSite(run, answers, outcomes)
                        : decidePlan(run, answers, outcomes);
        Instant now = runtime.now();
        if (!decision.next().equals(run.status())) {
            store(run, fact, decision.next(), now);
        }
        if (runtime.isActive()) {
            outcomes.execute(run, decision.effects());
            answers.forEach(
                    answer ->
                            answer(
                                    answer,
                                    Objects.requireNonNull(
                                            decision.answered().get(answer.name()))));
        }
        return run.with(decision.next()).runningHooks().isEmpty()
                ? observer.nextInventory(now).or(() -> Optional.of(now.plus(Attendance.INTERVAL)))
                : Optional.of(now.plus(HOOK_INTERVAL));
    }

    private RunDecision decidePlan(Run run, List<Answer> answers, RunEffects outcomes) {
        outcomes.readRoom(run);
        Map<String, HookState> jobs = hooks.read(run);
        return services.decisions()
                .run(run, observer.observe(run, answers, jobs, outcomes, runtime.now()));
    }

    private RunDecision decideSite(Run run, List<Answer> answers, RunEffects outcomes) {
        run.steps().stream()
                .filter(
                        step ->
                                !step.isGroup()
                                        && step.seconds() == null
                                        && step.childUid() != null)
                .map(step -> Objects.requireNonNull(step.child()))
                .filter(child -> objects.cached(RUN, child).isEmpty())
                .forEach(child -> objects.read(RUN, child));
        Map<String, Optional<Run>> children = new HashMap<>();
        return SitePolicy.decide(
                run,
                observer.observe(run, answers, Map.of(), outcomes, runtime.now()),
                child ->
                        children.computeIfAbsent(
                                child,
                                name ->
                                        objects.cached(RUN, name)
                                                .map(found -> Run.of(name, found))));
    }

    /** Only the API server can tell a deleted child from one that the view lacks. */
    private void confirmAbsences(Run run) {
        ResourceKind kind = run.isTest() ? ResourceKind.TEST_FAILOVER : ResourceKind.FAILOVER;
        for (RecoveryRunStatus.Step step : run.steps()) {
            if (step.isGroup()
                    && step.child() != null
                    && (run.isTest() || (step.seconds() == null && step.childUid() != null))
                    && objects.cached(kind, step.child()).isEmpty()) {
                objects.read(kind, step.child());
            }
        }
    }

    private void store(Run run, CustomResourceFact fact, RecoveryRunStatus next, Instant now) {
        statuses.store(objects.key(RUN, run.name()), fact, ResourceJson.write(next));
        runtime.report(
                () ->
                        Urgency.TELLS.during(
                                () -> {
                                    reports.changed(run, run.with(next), now);
                                    return next;
                                }));
    }

    private List<Answer> answers(String run) {
        return objects.cached(DECISION).entrySet().stream()
                .filter(
                        e ->
                                !RequestPolicy.hasEnded(e.getValue())
                                        && e.getValue().spec().path("run").asText().equals(run))
                .sorted(Comparator.comparing(e -> e.getValue().meta().createdAt()))
                .map(
                        e ->
                                new Answer(
                                        e.getKey(),
                                        e.getValue().meta().uid(),
                                        ResourceJson.read(
                                                "spec",
                                                e.getValue().spec(),
                                                RecoveryDecisionSpec.class),
                                        deciders.awaitOf(ref(DECISION, e.getKey()), e.getValue())))
                .toList();
    }

    private void answer(Answer answer, RecoveryDecisionStatus status) {
        objects.cached(DECISION, answer.name())
                .filter(
                        decision ->
                                decision.meta().uid().equals(answer.uid())
                                        && !RequestPolicy.hasEnded(decision))
                .ifPresent(
                        decision -> objects.writeStatus(DECISION, answer.name(), decision, status));
    }

    private ObjectRef ref(ResourceKind kind, String name) {
        return new ObjectRef(FactKey.QUORUM, kind, services.tenant().namespace(), name);
    }
}
