package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.TargetCapacity;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the effects of one run, and remembers the outcomes that no object records. Losing
 * them is harmless: the effects are repeated.
 */
final class RunEffects {

  private static final Logger LOG = LoggerFactory.getLogger(RunEffects.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** Why an object cannot be created, by its name. Each attempt has a name of its own. */
  final Map<String, String> rejected = new HashMap<>();

  final Map<RunEffect.Batch, List<String>> done = new HashMap<>();
  Optional<TargetCapacity> capacity = Optional.empty();

  private final DeploymentServices services;
  private final ResourceStore<FailoverSpec, FailoverStatus> failovers;
  private final ResourceStore<TestFailoverSpec, TestFailoverStatus> tests;
  private final ResourceStore<RecoveryRunSpec, RecoveryRunStatus> runs;
  private final HookJobs hooks;
  private final Runnable enqueue;

  /** Batches run one at a time, so that a restart of VMs cannot overtake their suspension. */
  private boolean busy;

  RunEffects(DeploymentServices services, Runnable enqueue) {
    this.services = services;
    this.failovers = services.store(TypedKind.FAILOVER);
    this.tests = services.store(TypedKind.TEST_FAILOVER);
    this.runs = services.store(TypedKind.RECOVERY_RUN);
    this.hooks = new HookJobs(services);
    this.enqueue = enqueue;
  }

  /** Whether repeating the call would not help. */
  static boolean isRefusal(Throwable e) {
    return e instanceof KubernetesFailure failure
        && Set.of(Reason.FORBIDDEN, Reason.INVALID, Reason.NOT_FOUND).contains(failure.reason());
  }

  void readCapacity(Run run) {
    if (capacity.isEmpty() && run.needsCapacity()) {
      inBackground(run, () -> capacity = Optional.of(new CapacityReader(services, run).read()));
    }
  }

  void execute(Run run, List<RunEffect> effects) {
    await(Future.join(effects.stream().map(effect -> execute(run, effect)).toList()));
  }

  private Future<?> execute(Run run, RunEffect effect) {
    return switch (effect) {
      case RunEffect.CreateFailover(var name, var spec, var annotations) ->
          create(failovers, name, spec, annotations);
      case RunEffect.ReleaseFailover(var name, var uid) ->
          failovers.named(name).setFlag(uid, "hold", false);
      case RunEffect.CancelFailover(var name, var uid) ->
          failovers.named(name).setFlag(uid, "cancel", true);
      case RunEffect.CreateRun(var name, var spec, var annotations) ->
          create(runs, name, spec, annotations);
      case RunEffect.CancelRun(var name, var uid) -> runs.named(name).setFlag(uid, "cancel", true);
      case RunEffect.CreateTest(var name, var spec) ->
          create(tests, name, spec, Map.of(ApiGroups.RUN_UID, run.meta().uid()));
      case RunEffect.ReleaseTest(var name, var uid) ->
          tests.named(name).setFlag(uid, "shared/hold", false);
      case RunEffect.DeleteTest(var name, var uid) ->
          tests.named(name).delete(uid, DeletionReason.TEST_ENDED);
      // The Job is read again in a moment, which shows whether these calls had an effect.
      case RunEffect.StartHook start ->
          atSite(
              start.site(), () -> hooks.start(run, start).onFailure(e -> reject(start.job(), e)));
      case RunEffect.StopHook stop -> atSite(stop.site(), () -> hooks.stop(stop));
      case RunEffect.Batch batch -> {
        inBackground(run, () -> done.put(batch, carryOut(run, batch)));
        yield Future.succeededFuture();
      }
    };
  }

  private Future<?> atSite(ClusterId site, Supplier<Future<?>> call) {
    return RunObserver.isUnreachable(services, site)
        ? Future.succeededFuture()
        : call.get().otherwiseEmpty();
  }

  private void reject(String name, Throwable e) {
    if (isRefusal(e)) {
      rejected.put(name, ((KubernetesFailure) e).message());
      enqueue.run();
    }
  }

  /**
   * A create that the API server forbids fails its step, so that the other groups do not stay
   * stopped.
   */
  private <S extends Record> Future<?> create(
      ResourceStore<S, ?> store, String name, S spec, Map<String, String> annotations) {
    return store
        .create(name, spec, annotations)
        .recover(e ->
            !isRefusal(e)
                ? Future.failedFuture(e)
                // An earlier create may have succeeded without an answer.
                : store
                    .named(name)
                    .read()
                    .onSuccess(found -> {
                      if (found.isEmpty()) {
                        reject(name, e);
                      }
                      enqueue.run();
                    })
                    .mapEmpty());
  }

  /** Returns what could not be done. */
  List<String> carryOut(Run run, RunEffect.Batch batch) {
    if (RunObserver.isUnreachable(services, batch.site())) {
      return List.of(batch.site() + " is unreachable");
    }
    Suspensions vms = new Suspensions(services, run, batch.site());
    try {
      return switch (batch) {
        case RunEffect.CheckTarget _ -> new CapacityReader(services, run).readAgain().problems();
        case RunEffect.SuspendVms(_, var names) -> vms.suspend(names);
        case RunEffect.ResumeVms(_, var names) -> vms.resume(names);
        case RunEffect.ResumeNamespaces(_, var namespaces) -> vms.resumeAll(namespaces);
        case RunEffect.CopyServices(_, var namespaces) ->
            new TestServices(services, run).copy(namespaces);
      };
    } catch (KubernetesFailure failure) {
      if (isRefusal(failure) || failure.reason() == Reason.ALREADY_EXISTS) {
        return List.of(failure.message());
      }
      throw failure;
    }
  }

  /** Runs work that takes many calls beside the run, so that it delays no Failover. */
  private void inBackground(Run run, Runnable work) {
    if (busy) {
      return;
    }
    busy = true;
    services
        .runtime()
        .executor()
        .execute(() -> {
          Duration delay = RETRY;
          try {
            work.run();
            delay = Duration.ZERO;
          } catch (KubernetesFailure failure) {
            LOG.atDebug()
                .addKeyValue("tenant", services.tenant().name())
                .addKeyValue("run", run.name())
                .addKeyValue("reason", failure.message())
                .log("retrying an effect of a recovery run");
          } finally {
            services
                .runtime()
                .executor()
                .after(
                    delay,
                    () -> {
                      busy = false;
                      enqueue.run();
                    });
          }
        });
  }
}
