package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.RequestStatusWriter;
import io.siterecovery.failover.adapter.RequesterLookup;
import io.siterecovery.failover.adapter.RequesterPolicyCheck;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.plan.Answers;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.core.plan.RunDecision;
import io.siterecovery.failover.core.plan.RunEffect;
import io.siterecovery.failover.core.plan.RunObservation.Answer;
import io.siterecovery.failover.core.plan.RunStart;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.OrdererPolicy;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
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

    /** Why the API server refused to create a Failover, until its step has stored that. */
    private final Map<String, String> rejected = new HashMap<>();

    public RecoveryRuns(DeploymentServices services) {
        this.services = services;
        this.runtime = services.runtime();
        this.objects = new PlanObjects(services);
        this.observer = new RunObserver(services, objects);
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
            concernsRuns |= change instanceof Change.Operation || change instanceof Change.Group;
        }
        if (concernsRuns) {
            open.forEach(queue::enqueue);
        }
    }

    private void track(String name) {
        if (objects.cached(RUN, name)
                .filter(
                        run ->
                                !RequestPolicy.hasEnded(run)
                                        || run.finalizers().contains(ApiGroups.FINALIZER))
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

    @Override
    public void close() {
        queue.close();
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
            advance(run.get(), fact.orElseThrow(), answers);
            return Optional.empty();
        }
        answers.forEach(answer -> answer(answer, Answers.withoutOpenRun(answer, run)));
        if (run.isPresent() && run.get().hasEnded()) {
            statuses.removeFinalizer(objects.key(RUN, name), fact.orElseThrow());
            return Optional.empty();
        }
        return run.flatMap(unstarted -> start(unstarted, fact.orElseThrow()));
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
                                approversVerified));
        if (first.isEmpty()) {
            return observer.nextInventory(now)
                    .or(() -> Optional.of(run.meta().createdAt().plus(RunStart.LIST_TIMEOUT)));
        }
        store(run, fact, first.get(), now);
        return Optional.empty();
    }

    private void advance(Run run, CustomResourceFact fact, List<Answer> answers) {
        for (RecoveryRunStatus.Step step : run.steps()) {
            // Only the API server can tell a deleted Failover from one that the view lacks.
            if (step.seconds() == null
                    && step.child() != null
                    && step.childUid() != null
                    && objects.cached(ResourceKind.FAILOVER, step.child()).isEmpty()) {
                objects.read(ResourceKind.FAILOVER, step.child());
            }
        }
        Instant now = runtime.now();
        RunDecision decision =
                services.decisions()
                        .run(run, observer.observe(run, answers, Map.copyOf(rejected), now));
        if (!decision.next().equals(run.status())) {
            store(run, fact, decision.next(), now);
        }
        run.steps().forEach(step -> rejected.remove(step.child()));
        if (runtime.isActive()) {
            await(
                    Future.join(
                            decision.effects().stream()
                                    .map(effect -> execute(run, effect))
                                    .toList()));
            answers.forEach(
                    answer ->
                            answer(
                                    answer,
                                    Objects.requireNonNull(
                                            decision.answered().get(answer.name()))));
        }
    }

    /**
     * A create that the API server forbids fails its step, so that the other groups do not stay
     * stopped.
     */
    private Future<?> execute(Run run, RunEffect effect) {
        return objects.execute(effect)
                .recover(
                        e -> {
                            if (!(effect instanceof RunEffect.CreateFailover create
                                    && e instanceof KubernetesFailure failure
                                    && (failure.reason() == Reason.FORBIDDEN
                                            || failure.reason() == Reason.INVALID))) {
                                return Future.failedFuture(e);
                            }
                            // An earlier create may have succeeded without an answer.
                            return objects.get(ResourceKind.FAILOVER, create.name())
                                    .onSuccess(
                                            found -> {
                                                if (found.isEmpty()) {
                                                    rejected.put(create.name(), failure.message());
                                                }
                                                queue.enqueue(run.name());
                                            })
                                    .mapEmpty();
                        });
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
