package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.diagnosis.AutomaticResponse;
import io.siterecovery.failover.core.diagnosis.AutomaticResponse.Result;
import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.diagnosis.SiteHealth;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.AutomaticRun;
import io.siterecovery.failover.core.plan.PlanAssignment;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.core.plan.RunEffect;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails over automatically the groups that follow a plan: one reconcile for all groups of a plan.
 */
public final class AutomaticRuns {

    private static final Logger LOG = LoggerFactory.getLogger(AutomaticRuns.class);
    private static final ResourceKind RUN = ResourceKind.RECOVERY_RUN;

    /** All groups of a lost site become due together, and share one assignment. */
    private static final Duration ASSIGNMENT_TTL = Duration.ofSeconds(1);

    private final DeploymentServices services;
    private final PlanObjects objects;
    private final RunObserver observer;
    private final Supplier<Duration> delay;
    private final Function<GroupId, Result> response;
    private final BiConsumer<GroupId, Result.StartFailover> startAlone;
    private final ReconcileQueue<String> queue;
    private @Nullable PlanAssignment assignment;
    private Instant assignedAt = Instant.MIN;

    /**
     * @param delay minimum time between the loss of a site and its automatic failover
     * @param response evaluates a group
     * @param startAlone fails a group over without its plan
     */
    public AutomaticRuns(
            DeploymentServices services,
            Supplier<Duration> delay,
            Function<GroupId, Result> response,
            BiConsumer<GroupId, Result.StartFailover> startAlone) {
        this.services = services;
        this.objects = new PlanObjects(services);
        this.observer = new RunObserver(services, objects);
        this.delay = delay;
        this.response = response;
        this.startAlone = startAlone;
        this.queue = services.runtime().queue(_ -> Urgency.NORMAL, this::reconcile);
    }

    /** Takes a group that is due, and returns true, if it follows a plan. */
    public boolean takes(GroupId group) {
        Optional<String> plan = assignment().planOf(group);
        plan.ifPresent(queue::enqueue);
        return plan.isPresent();
    }

    public void close() {
        queue.close();
    }

    private PlanAssignment assignment() {
        Instant now = services.runtime().now();
        if (assignment == null || now.isAfter(assignedAt.plus(ASSIGNMENT_TTL))) {
            assignment = observer.assignment(observer.inventory(now));
            assignedAt = now;
        }
        return assignment;
    }

    private Optional<Instant> reconcile(String plan) {
        PlanAssignment assigned = assignment();
        Map<GroupId, Result> groups = new HashMap<>();
        services.views().groups().stream()
                .filter(group -> assigned.planOf(group).filter(plan::equals).isPresent())
                .forEach(group -> groups.put(group, response.apply(group)));
        Instant now = services.runtime().now();
        Optional<Instant> lostSince =
                services.views().diagnoses(now).values().stream()
                        .flatMap(Optional::stream)
                        .filter(site -> site.health() == SiteHealth.SITE_DOWN)
                        .map(Diagnosis::since)
                        .findFirst();
        if (lostSince.isEmpty() || !services.runtime().isActive()) {
            return Optional.empty();
        }
        AutomaticRun.Decision decision =
                AutomaticRun.decide(
                        new AutomaticRun.Observed(
                                plan,
                                groups,
                                runs(),
                                lostSince.get(),
                                AutomaticResponse.settledAt(lostSince.get(), delay.get()),
                                now));
        Collection<GroupId> alone = decision.alone();
        try {
            for (Run run : decision.unattend()) {
                await(objects.set(RUN, run.name(), run.meta().uid(), "unattended", true));
            }
            decision.create().ifPresent(run -> create(plan, run));
        } catch (KubernetesFailure failure) {
            if (!RunEffects.isRefusal(failure)) {
                throw failure;
            }
            LOG.atWarn()
                    .addKeyValue("tenant", services.tenant().name())
                    .addKeyValue("plan", plan)
                    .addKeyValue("reason", failure.message())
                    .log("automatic failover cannot follow a plan");
            alone = groups.keySet();
        }
        for (GroupId group : alone) {
            if (response.apply(group) instanceof Result.StartFailover start) {
                startAlone.accept(group, start);
            }
        }
        return Optional.empty();
    }

    private void create(String plan, RunEffect.CreateRun run) {
        // The view may lack a run that another instance has just created.
        if (objects.read(RUN, run.name()).isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("tenant", services.tenant().name())
                    .addKeyValue("plan", plan)
                    .addKeyValue("run", run.name())
                    .addKeyValue("reason", run.spec().reason())
                    .log("starting automatic failover");
            await(objects.create(RUN, run.name(), run.spec(), run.annotations()));
        }
    }

    private List<Run> runs() {
        return objects.cached(RUN).entrySet().stream()
                .filter(
                        run ->
                                !RequestPolicy.hasEnded(run.getValue())
                                        || run.getKey().startsWith(AutomaticRun.PREFIX))
                .map(run -> Run.of(run.getKey(), run.getValue()))
                .toList();
    }
}
