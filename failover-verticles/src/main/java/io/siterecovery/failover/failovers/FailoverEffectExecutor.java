package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.ActionOrigin;
import io.siterecovery.failover.adapter.DrbdRequests;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OperationLog;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.failovers.TaintRemoval.Removal;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the effects that were decided for a failover. */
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
     * Carries out the first effects of the next step while that step is being stored.
     *
     * @return waits for the answers and remembers them
     */
    Runnable ahead(
            GroupId group, GroupObservation seen, List<Effect> first, FailoverMemory memory) {
        List<Runnable> answers = new ArrayList<>();
        for (Effect effect : first) {
            if (effect instanceof Effect.WriteOwnership(var at, var next)) {
                // If it fails, the next step decides again.
                Future<OwnershipSeen> written = ownerships.write(group, at, next);
                answers.add(() -> await(written.otherwiseEmpty()));
            }
            if (effect instanceof Effect.InspectSource(var cluster)) {
                Future<SourceInspection> found = effects.inspect(group, site(seen, cluster));
                answers.add(() -> memory.inspection = await(found.otherwiseEmpty()));
            }
            if (effect instanceof Effect.ReadTopicEnds) {
                Future<Map<String, Long>> ends = effects.topicEnds(seen);
                answers.add(() -> memory.topicEnds = await(ends.otherwiseEmpty()));
            }
        }
        return () -> answers.forEach(Runnable::run);
    }

    /**
     * Whether an effect had a result that may change the decision. An unanswered question is
     * repeated after the next change, not at once. So is one whose answer is newer than the view,
     * which still shows VMs there.
     */
    static boolean answered(Effect effect, FailoverMemory memory, boolean stopped) {
        return switch (effect) {
            case Effect.TryFence _ -> memory.fence != Fence.UNTRIED;
            case Effect.InspectSource _ ->
                    stopped && memory.inspection != null && memory.inspection.leftovers().isEmpty();
            case Effect.RemoveTaints _ -> memory.neighbours != null;
            case Effect.RequestDrbdActions _ -> false;
            case Effect.WriteOwnership _, Effect.ReadTopicEnds _, Effect.SetDesiredState _ -> true;
        };
    }

    Future<?> carryOut(
            Stored stored,
            GroupId group,
            GroupObservation seen,
            Effect effect,
            FailoverMemory memory) {
        if (effect instanceof Effect.RequestDrbdActions(var commands)) {
            request(stored, seen, commands);
            return Future.succeededFuture();
        }
        return effect instanceof Effect.RemoveTaints removal
                ? removeTaints(stored, group, seen, removal, memory)
                : carryOut(group, seen, effect, memory);
    }

    void request(Stored stored, GroupObservation seen, List<DrbdCommand> commands) {
        drbdRequests.request(
                seen, new ActionOrigin.Failover(stored.order().name(), stored.fact()), commands);
    }

    private Future<?> removeTaints(
            Stored stored,
            GroupId group,
            GroupObservation seen,
            Effect.RemoveTaints effect,
            FailoverMemory memory) {
        Removal removal = taintRemoval.remove(group, seen, effect);
        memory.neighbours = removal.asked();
        for (NodeTaint taint : removal.removed()) {
            String message =
                    "took "
                            + taint
                            + " of "
                            + effect.cluster()
                            + (effect.stored().despite().isEmpty()
                                    ? ""
                                    : ", by force, although these have VMs there: "
                                            + String.join(", ", effect.stored().despite()));
            LOG.atInfo()
                    .addKeyValue("tenant", runtime.tenant())
                    .addKeyValue("group", group)
                    .addKeyValue("failover", stored.order().name())
                    .addKeyValue("correlationid", stored.order().uid())
                    .addKeyValue("taint", taint)
                    .log("taint removed");
            log.step(
                    group,
                    stored.order().name(),
                    stored.fact(),
                    "TaintRemoved",
                    message,
                    views.epoch(group),
                    runtime.now(),
                    Map.of());
        }
        return Future.succeededFuture();
    }

    Future<?> carryOut(GroupId group, GroupObservation seen, Effect effect, FailoverMemory memory) {
        return switch (effect) {
            case Effect.WriteOwnership(var at, var next) -> ownerships.write(group, at, next);
            case Effect.TryFence(var cluster) ->
                    effects.tryFence(group, site(seen, cluster))
                            .onSuccess(fence -> memory.fenceTried(fence, runtime.now()));
            case Effect.ReadTopicEnds _ ->
                    effects.topicEnds(seen).onSuccess(ends -> memory.topicEnds = ends);
            case Effect.InspectSource(var cluster) ->
                    effects.inspect(group, site(seen, cluster))
                            .onSuccess(found -> memory.inspection = found);
            case Effect.SetDesiredState(var cluster, var running) ->
                    showDesiredState(group, seen, cluster, running, memory);
            case Effect.RemoveTaints _, Effect.RequestDrbdActions _ ->
                    throw new IllegalStateException("this effect needs a failover: " + effect);
        };
    }

    private Future<?> showDesiredState(
            GroupId group,
            GroupObservation seen,
            ClusterId cluster,
            boolean running,
            FailoverMemory memory) {
        Optional<Copy> copy = site(seen, cluster).copy();
        Future<?> shown =
                copy.isEmpty()
                        ? Future.succeededFuture()
                        : groupObjects.showDesiredState(cluster, group, copy.get(), running);
        return shown.onSuccess(_ -> memory.desiredStateShown = true);
    }

    private static Site site(GroupObservation seen, ClusterId cluster) {
        return seen.site(cluster)
                .orElseThrow(() -> new IllegalStateException("no site " + cluster));
    }
}
