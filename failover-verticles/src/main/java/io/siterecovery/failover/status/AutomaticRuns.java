package io.siterecovery.failover.status;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.ResourceHandle;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.site.AutomaticRun;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.status.AutomaticResponse;
import io.siterecovery.failover.core.status.AutomaticResponse.Result;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.view.Runs;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails over automatically the groups that follow a plan: one reconcile for all groups of a plan.
 */
final class AutomaticRuns {

  private static final Logger LOG = LoggerFactory.getLogger(AutomaticRuns.class);

  private static final Set<KubernetesFailure.Reason> REFUSALS =
      Set.of(
          KubernetesFailure.Reason.FORBIDDEN,
          KubernetesFailure.Reason.INVALID,
          KubernetesFailure.Reason.NOT_FOUND);

  private final DeploymentServices services;
  private final ResourceStore<RecoveryRunSpec, RecoveryRunStatus> runs;
  private final Supplier<Duration> delay;
  private final Function<GroupId, Result> response;
  private final BiConsumer<GroupId, Result.StartFailover> startAlone;
  private final ReconcileQueue<String> queue;

  /**
   * @param delay minimum time between the loss of a site and its automatic failover
   * @param response evaluates a group
   * @param startAlone fails a group over without its plan
   */
  AutomaticRuns(
      DeploymentServices services,
      Supplier<Duration> delay,
      Function<GroupId, Result> response,
      BiConsumer<GroupId, Result.StartFailover> startAlone) {
    this.services = services;
    this.runs = services.store(TypedKind.RECOVERY_RUN);
    this.delay = delay;
    this.response = response;
    this.startAlone = startAlone;
    this.queue = services.runtime().queue(_ -> Urgency.NORMAL, this::reconcile);
  }

  /** Takes a group that is due, and returns true, if it follows a plan. */
  boolean takes(GroupId group) {
    Optional<String> plan = planOf(group);
    plan.ifPresent(queue::enqueue);
    return plan.isPresent();
  }

  private Optional<String> planOf(GroupId group) {
    return Optional.ofNullable(services.views().planStages().get(group)).map(PlanStage::plan);
  }

  private Optional<Instant> reconcile(String plan) {

    Map<GroupId, Result> groups = new HashMap<>();
    services.views().groups().stream()
        .filter(group -> planOf(group).filter(plan::equals).isPresent())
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
        await(runs.named(run.name()).setFlag(run.meta().uid(), "unattended", true));
      }
      decision.create().ifPresent(run -> create(plan, run));
    } catch (KubernetesFailure failure) {
      if (!REFUSALS.contains(failure.reason())) {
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
    LOG.atWarn()
        .addKeyValue("tenant", services.tenant().name())
        .addKeyValue("plan", plan)
        .addKeyValue("run", run.name())
        .addKeyValue("reason", run.spec().reason())
        .log("starting automatic failover");
    // Another instance may have created it, under the same name.
    await(ResourceHandle.unlessExists(runs.create(run.name(), run.spec(), run.annotations())));
  }

  private List<Run> runs() {
    return runs.cached().stream()
        .filter(run ->
            !RequestPolicy.hasEnded(run.fact()) || run.name().startsWith(AutomaticRun.PREFIX))
        .map(Runs::of)
        .toList();
  }
}
