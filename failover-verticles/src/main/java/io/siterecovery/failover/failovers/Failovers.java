package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.EarlyWrites;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Reprotection;
import io.siterecovery.failover.core.failover.StepScope;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupPolicy;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.failovers.store.FailoverRecords;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.failovers.store.Progress;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs the failovers of a deployment: observe, decide, store, act. */
public final class Failovers implements Capability {

    private static final int ROUNDS = 32;

    /**
     * After so many attempts, leases on a silent cluster are left there. They only inform users.
     */
    private static final int TRIES_TO_HIDE = 3;

    private final TenantRuntime runtime;
    private final TenantView view;
    private final GroupViews views;
    private final FailoverObserver observer;
    private final FailoverRecords records;
    private final FailoverStore store;
    private final OwnershipStore ownerships;
    private final LockLease leases;
    private final FieldManagerLookup fieldManagers;
    private final OrderJudge orders;
    private final StepWriter steps;
    private final FailoverEffectExecutor executor;
    private final ProgressReports progressReports;
    private final OpenFailovers open;
    private final OrderBacklog backlog;
    private final Decisions decisions;
    private final FailoverMemories memories = new FailoverMemories();
    private final Set<String> waitingForLimit = new LinkedHashSet<>();

    private final ReconcileQueue<String> queue;
    private final OrphanedLocks orphanedLocks;

    public Failovers(DeploymentServices services) {
        this.runtime = services.runtime();
        this.view = services.view();
        this.views = services.views();
        this.observer = new FailoverObserver(views, services.tenant(), runtime.instanceId());
        FailoverAdapters adapters = FailoverAdapters.of(services);
        this.records = adapters.records();
        this.store = adapters.store();
        this.ownerships = adapters.ownerships();
        this.leases = adapters.leases();
        this.fieldManagers = adapters.fieldManagers();
        TaintRemoval taintRemoval =
                new TaintRemoval(runtime, views, adapters.nodeTaints(), ownerships);
        this.orders = new OrderJudge(services, observer, taintRemoval);
        this.steps = new StepWriter(services, adapters);
        this.executor = new FailoverEffectExecutor(runtime, views, adapters, taintRemoval);
        this.progressReports = new ProgressReports(observer, runtime.tenant());
        this.open = new OpenFailovers(view, views, store, services.tenant().namespace());
        this.decisions = services.decisions();
        this.queue = runtime.queue(_ -> Urgency.NORMAL, this::drive);
        this.backlog =
                new OrderBacklog(runtime.executor(), services.ports().clock(), this::released);
        this.orphanedLocks =
                new OrphanedLocks(runtime, views, observer, adapters, decisions, executor);
    }

    /** The number of Failovers that have state in memory. */
    int remembered() {
        return memories.size();
    }

    public boolean isAnyOpen() {
        return open.isAny();
    }

    @Override
    public void changed(ChangeBatch batch) {
        if (batch.everything()) {
            lookAtAll();
        } else {
            batch.groups().forEach(orphanedLocks::wake);
            open.concernedBy(batch.groups(), batch.changes()).forEach(queue::wake);
            for (Change change : batch.changes()) {
                if (change instanceof Change.Operation(var name, _) && store.seen(name).isEmpty()) {
                    memories.forget(name);
                }
            }
        }
    }

    /** Wakes every open failover, and every lock whose operation is gone. */
    private void lookAtAll() {
        leases.clearUp();
        views.groups().forEach(orphanedLocks::wake);
        Set<String> all = open.all();
        all.forEach(queue::wake);
        queue.keepOnly(all);
        memories.retain(name -> store.seen(name).isPresent());
    }

    @Override
    public void rest() {
        backlog.rest();
    }

    @Override
    public void close() {
        backlog.close();
        queue.close();
        orphanedLocks.close();
        leases.close();
    }

    private Urgency urgency(Stored stored) {
        return views.urgency(steps.group(stored, stored.state()))
                .withLeft(stored.state().stepsLeft());
    }

    private Optional<Instant> drive(String name) {
        for (int round = 0; round < ROUNDS && !runtime.isClosed(); round++) {
            Optional<CustomResourceFact> fact = store.seen(name);
            if (fact.isEmpty()) {
                backlog.deleted(name);
                return Optional.empty();
            }
            if (isHeldBack(name, fact.get())) {
                open.suspend(name);
                return Optional.empty();
            }
            FailoverMemory memory = memories.of(name, fact.get().meta().uid());
            Stored stored = memory.read(fact.get(), seen -> records.read(name, seen));
            memory.enter(FailoverStore.step(stored.state()));
            Instant begun = runtime.now();
            boolean acted = urgency(stored).during(() -> look(stored, memory));
            if (!acted && stored.state() instanceof Finished) {
                wakeWaiting();
            }
            if (!acted) {
                // The decision did not know a deadline that passed during this look. If it had
                // passed before and changed nothing, the next event wakes the failover.
                return lookAgain(stored, memory, begun);
            }
        }
        return Optional.of(runtime.now());
    }

    /** Only an order that no instance has looked at may wait. */
    private boolean isHeldBack(String name, CustomResourceFact order) {
        return !memories.has(name, order.meta().uid())
                && order.status().isEmpty()
                && backlog.holdsBack(name, () -> observer.kindOf(order.spec()));
    }

    private void released(String name) {
        open.resume(name);
        queue.wake(name);
    }

    private boolean look(Stored stored, FailoverMemory memory) {
        return switch (stored.state()) {
            case Pending pending -> judge(stored, pending, memory);
            case Active active -> step(stored, active, memory);
            case Finished _ -> cleanUp(stored, memory);
        };
    }

    /**
     * A failover has ended, so those that waited for the limit of concurrent failovers are looked
     * at again.
     */
    private void wakeWaiting() {
        List.copyOf(waitingForLimit).forEach(queue::wake);
        waitingForLimit.clear();
    }

    /**
     * The finalizer keeps the object until the failover has ended. Deleting the object cancels the
     * failover.
     */
    private static boolean mustHold(Stored stored) {
        return !FailoverStore.isHeld(stored.fact()) && !stored.fact().meta().deleting();
    }

    private Future<Void> hold(Stored stored) {
        return store.hold(stored.order().name(), stored.fact());
    }

    private static Optional<Instant> lookAgain(Stored stored, FailoverMemory memory, Instant now) {
        Stream<Instant> times =
                switch (stored.state()) {
                    case Pending pending ->
                            Stream.concat(
                                    Stream.of(pending.lookAgainAt(now)), statusDue(memory, now));
                    case Active active ->
                            Stream.of(
                                            Stream.of(active.deadline().plusMillis(1)),
                                            statusDue(memory, now),
                                            memory.triesFenceAgain(now).stream())
                                    .flatMap(Function.identity());
                    case Finished _ -> Stream.empty();
                };
        return times.filter(at -> at.isAfter(now)).min(Instant::compareTo);
    }

    private static Stream<Instant> statusDue(FailoverMemory memory, Instant now) {
        return memory.statusWriter.lookAgainAfter(now).stream();
    }

    private boolean judge(Stored stored, Pending pending, FailoverMemory memory) {
        Instant now = runtime.now();
        steps.askWhoOrdered(stored);
        Preflight.Seen seen = observer.preflight(stored, now);
        FailoverState next = orders.judge(pending, stored, seen);
        if (next instanceof Pending) {
            view.awaitBeats();
            if (stored.order().isReprotect()) {
                reprotect(stored, seen);
            }
            if (seen.crowded().isPresent()) {
                waitingForLimit.add(stored.order().name());
            }
        }
        if (next.equals(pending) && stored.status().step() != null) {
            memory.statusWriter.tell(
                    store, stored, pending, () -> ProgressReports.waiting(stored, seen), now);
            return false;
        }
        if (!memory.statusWriter.hasLanded()) {
            Progress progress =
                    switch (next) {
                        case Pending _ -> ProgressReports.waiting(stored, seen);
                        case Finished _ when stored.order().isDryRun() ->
                                progressReports.dryRun(stored.order(), seen, next);
                        case Active _, Finished _ -> Progress.NONE;
                    };
            if (next instanceof Finished) {
                backlog.movedNothing(observer.kindOf(stored.fact().spec()));
            }
            // Many orders may be refused at the same time. These writes have low priority.
            Urgency urgency = next instanceof Active ? urgency(stored) : Urgency.TELLS;
            urgency.during(
                    () -> {
                        Runnable closed = close(next, memory);
                        steps.moveTo(stored, next, progress, memory);
                        closed.run();
                        return next;
                    });
        }
        return true;
    }

    /** Waits for the first stored status, which names the user who approved the repair. */
    private void reprotect(Stored stored, Preflight.Seen seen) {
        List<DrbdCommand> commands = Reprotection.commands(stored.order(), seen);
        if (stored.status().step() != null
                && !commands.isEmpty()
                && seen.subject() instanceof Preflight.Subject.Known known) {
            GroupObservation group = observer.group(known.group(), seen.now());
            if (runtime.mayActFor(known.group(), group.ownership())) {
                executor.request(stored, group, commands);
            }
        }
    }

    /** Writes Close while the first step is stored, if that is permitted. */
    private Runnable close(FailoverState next, FailoverMemory memory) {
        if (!(next instanceof Closing(var plan, _))) {
            return () -> {};
        }
        GroupObservation group = observer.group(plan.group(), runtime.now());
        return runtime.mayActFor(plan.group(), group.ownership())
                ? executor.ahead(
                        plan.group(),
                        group,
                        earlyWrites(next, observer.observe(plan, group, memory, false)),
                        memory)
                : () -> {};
    }

    private boolean step(Stored stored, Active state, FailoverMemory memory) {
        FailoverPlan plan = state.plan();
        GroupObservation group = observer.group(plan.group(), runtime.now());
        if (!runtime.mayActFor(plan.group(), group.ownership())) {
            return false;
        }
        boolean gaveUp = isFrozen(group) && runtime.now().isAfter(state.deadline());
        if ((gaveUp || !holdsTheLock(plan, state, group)) && isBehind(plan.group(), group)) {
            return true;
        }
        if (plan.forced()) {
            memory.askWhoOrdered(() -> fieldManagers.of(stored.order().name(), stored.fact()));
        }
        boolean cancelled = stored.order().isCancelled();
        Observation seen = observe(state, group, memory, cancelled);
        boolean stopped = StepScope.of(state, seen).source().allStopped();
        Decision decision = decisions.step(state, seen, runtime.tenant());
        if (!decision.next().equals(state)) {
            if (memory.statusWriter.hasLanded()) {
                return true;
            }
            if (mustHold(stored)) {
                await(hold(stored));
                return true;
            }
            List<Effect> first = new ArrayList<>(decision.effects());
            first.addAll(earlyWrites(decision.next(), seen));
            Runnable learn = executor.ahead(plan.group(), group, first, memory);
            Progress progress =
                    progressReports.of(stored, state, decision.next(), group, seen, memory);
            if (EarlyWrites.stopVms(decision.next())) {
                view.enters(plan.lock(), FailoverStore.step(decision.next()), plan.group());
            }
            try {
                steps.moveTo(stored, decision.next(), progress, memory);
            } finally {
                view.stored(plan.lock());
            }
            memory.enter(FailoverStore.step(decision.next()));
            learn.run();
            return true;
        }
        boolean waitsForWords =
                state instanceof FailoverState.Proving
                        || state instanceof FailoverState.Granting
                        || state instanceof AwaitingOperator
                        // The decision depends on which agents of the source still answer.
                        || (plan.isEmergency()
                                && (state instanceof FailoverState.StoppingVms
                                        || state instanceof FailoverState.RollingBack))
                        || decision.effects().stream()
                                .anyMatch(Effect.RequestDrbdActions.class::isInstance)
                        || !seen.taints().isEmpty()
                        || !seen.source().reachable()
                        || !seen.target().reachable();
        if (waitsForWords) {
            view.awaitBeats();
        }
        List<Future<?>> running = new ArrayList<>();
        if (mustHold(stored)) {
            running.add(hold(stored));
        }
        for (Effect effect : decision.effects()) {
            running.add(executor.carryOut(stored, plan.group(), group, effect, memory));
        }
        leases.show(plan, group.ownership());
        if (!mustHold(stored)) {
            memory.statusWriter.tell(
                    store,
                    stored,
                    state,
                    () -> progressReports.of(stored, state, state, group, seen, memory),
                    seen.now());
        }
        if (running.isEmpty()) {
            return false;
        }
        await(Future.join(running));
        return decision.effects().stream()
                .anyMatch(e -> FailoverEffectExecutor.answered(e, memory, stopped));
    }

    private List<Effect> earlyWrites(FailoverState next, Observation seen) {
        return next instanceof Active active
                ? EarlyWrites.of(active, decisions.step(active, seen, runtime.tenant()), seen)
                : List.of();
    }

    /**
     * Puts together the observation. An inspection of the source is valid only while all its VMs
     * are stopped.
     */
    private Observation observe(
            Active state, GroupObservation group, FailoverMemory memory, boolean cancelled) {
        Observation seen = observer.observe(state.plan(), group, memory, cancelled);
        if (memory.inspection == null || StepScope.of(state, seen).source().allStopped()) {
            return seen;
        }
        memory.inspection = null;
        return observer.observe(state.plan(), group, memory, cancelled);
    }

    private static boolean isFrozen(GroupObservation group) {
        return GroupPolicy.frozenBy(group).isPresent();
    }

    private static boolean holdsTheLock(FailoverPlan plan, Active state, GroupObservation group) {
        return state instanceof Closing
                || group.ownership().filter(o -> o.ownership().isLockedBy(plan.uid())).isPresent();
    }

    /**
     * Whether the view is behind the stored ownership. After Close, a failover must not fail only
     * because the view does not show its lock yet.
     */
    private boolean isBehind(GroupId id, GroupObservation group) {
        Optional<OwnershipSeen> stored = await(ownerships.read(id));
        return stored.isPresent() && !stored.equals(group.ownership());
    }

    private boolean cleanUp(Stored stored, FailoverMemory memory) {
        String uid = stored.order().uid();
        Optional<GroupId> group = operatedOn(stored).or(() -> observer.lockedBy(stored.order()));
        if (group.filter(id -> orphanedLocks.areLeftToPeople(id, uid)).isPresent()) {
            return false;
        }
        if (group.isPresent() && orphanedLocks.release(group.get(), uid, memory)) {
            return true;
        }
        if (!FailoverStore.isHeld(stored.fact())) {
            memories.forget(stored.order().name());
            return false;
        }
        // While our finalizer is there, a later pass deletes the leases.
        if (group.isPresent() && memory.triesToHide++ < TRIES_TO_HIDE) {
            await(leases.hide(group.get(), uid));
        }
        memories.forget(stored.order().name());
        await(store.removeFinalizer(stored.order().name(), stored.fact()));
        return true;
    }

    private static Optional<GroupId> operatedOn(Stored stored) {
        String group =
                stored.status().operation() == null ? null : stored.status().operation().group();
        if (group == null) {
            return Optional.empty();
        }
        return Optional.of(GroupId.parse(group));
    }
}
