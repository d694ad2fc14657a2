package io.siterecovery.failover.failovers;

import io.siterecovery.failover.adapter.ActionOrigin;
import io.siterecovery.failover.adapter.DrbdRequests;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OperationLog;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.failovers.TaintRemoval.Removal;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the effects that were decided for a failover. */
final class FailoverEffectExecutor {

  private static final Logger LOG = LoggerFactory.getLogger(FailoverEffectExecutor.class);

  private final TenantRuntime runtime;
  private final GroupViews views;
  private final FailoverEffects effects;
  private final GroupObjects groupObjects;
  private final OwnershipStore ownerships;
  private final TaintRemoval taintRemoval;
  private final OperationLog log;
  private final DrbdRequests drbdRequests;

  FailoverEffectExecutor(
      TenantRuntime runtime,
      GroupViews views,
      FailoverAdapters adapters,
      TaintRemoval taintRemoval) {
    this.runtime = runtime;
    this.views = views;
    this.effects = adapters.effects();
    this.groupObjects = adapters.groupObjects();
    this.ownerships = adapters.ownerships();
    this.taintRemoval = taintRemoval;
    this.log = adapters.log();
    this.drbdRequests = adapters.drbdRequests();
  }

  /**
   * Whether an effect produced a result that may change the decision. A query without a result is
   * retried on the next change, not immediately. So is one whose result is ahead of the view, which
   * still shows running VMs.
   */
  static boolean hasResult(Effect effect, FailoverMemory memory, boolean stopped) {
    return switch (effect) {
      case Effect.TryFence _ -> memory.fence != Fence.UNTRIED;
      case Effect.InspectSource _ ->
          stopped && memory.inspection != null && memory.inspection.leftovers().isEmpty();
      case Effect.RemoveTaints _ -> memory.affectedGroups != null;
      case Effect.RequestDrbdActions _, Effect.ReleaseDisks _ -> false;
      case Effect.WriteOwnership _, Effect.ReadTopicEnds _, Effect.SetDesiredState _ -> true;
    };
  }

  Future<?> execute(
      Stored stored,
      GroupId group,
      GroupObservation observed,
      Effect effect,
      FailoverMemory memory) {
    if (effect instanceof Effect.RequestDrbdActions(var commands)) {
      request(stored, observed, commands);
      return Future.succeededFuture();
    }
    return effect instanceof Effect.RemoveTaints removal
        ? removeTaints(stored, group, observed, removal, memory)
        : execute(group, observed, effect, memory);
  }

  void request(Stored stored, GroupObservation observed, List<DrbdCommand> commands) {
    drbdRequests.request(
        observed, new ActionOrigin.Failover(stored.request().name(), stored.fact()), commands);
  }

  private Future<?> removeTaints(
      Stored stored,
      GroupId group,
      GroupObservation observed,
      Effect.RemoveTaints effect,
      FailoverMemory memory) {
    Removal removal = taintRemoval.remove(group, observed, effect);
    memory.affectedGroups = removal.asked();
    for (NodeTaint taint : removal.removed()) {
      String message =
          "removed taint "
              + taint
              + " in "
              + effect.cluster()
              + (effect.stored().despite().isEmpty()
                  ? ""
                  : " by force, although these groups have VMs on the node: "
                      + AffectedGroups.ofNames(effect.stored().despite())
                          .described(group.namespace()));
      LOG.atInfo()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("group", group)
          .addKeyValue("failover", stored.request().name())
          .addKeyValue("correlationid", stored.request().uid())
          .addKeyValue("taint", taint)
          .log("taint removed");
      log.step(
          group,
          stored.request().name(),
          stored.fact(),
          "TaintRemoved",
          message,
          views.epoch(group),
          runtime.now(),
          Map.of());
    }
    return Future.succeededFuture();
  }

  Future<?> execute(
      GroupId group, GroupObservation observed, Effect effect, FailoverMemory memory) {
    return switch (effect) {
      case Effect.WriteOwnership(var at, var next) -> ownerships.write(group, at, next);
      case Effect.TryFence(var cluster) ->
          effects
              .tryFence(group, site(observed, cluster))
              .onSuccess(fence -> memory.fenceTried(fence, runtime.now()));
      case Effect.ReadTopicEnds _ ->
          effects.topicEnds(observed).onSuccess(ends -> memory.topicEnds = ends);
      case Effect.InspectSource(var cluster) ->
          effects
              .inspect(group, site(observed, cluster))
              .onSuccess(found -> memory.inspection = found);
      case Effect.SetDesiredState(var cluster, var running) ->
          setDesiredState(group, observed, cluster, running, memory);
      case Effect.ReleaseDisks release -> taintRemoval.release(group, release);
      case Effect.RemoveTaints _, Effect.RequestDrbdActions _ ->
          throw new IllegalStateException("effect requires a Failover: " + effect);
    };
  }

  private Future<?> setDesiredState(
      GroupId group,
      GroupObservation observed,
      ClusterId cluster,
      boolean running,
      FailoverMemory memory) {
    // The desiredState of an invalid object still applies.
    Optional<Copy> copy = site(observed, cluster).object();
    Future<?> shown =
        copy.isEmpty()
            ? Future.succeededFuture()
            : groupObjects.setDesiredState(cluster, group, copy.get(), running);
    return shown.onSuccess(_ -> memory.desiredStateShown = true);
  }

  private static Site site(GroupObservation observed, ClusterId cluster) {
    return observed
        .site(cluster)
        .orElseThrow(() -> new IllegalStateException("unknown site " + cluster));
  }
}
