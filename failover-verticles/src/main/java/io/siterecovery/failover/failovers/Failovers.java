package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.StorageReader;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.BlockingReason;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Finished;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Lag;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Hold;
import io.siterecovery.failover.core.failover.Preemption;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Reprotection;
import io.siterecovery.failover.core.failover.StaleView;
import io.siterecovery.failover.core.failover.StepScope;
import io.siterecovery.failover.core.failover.Takeover;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.failovers.store.FailoverRecords;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.failovers.store.Progress;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reconciles the Failovers of a deployment: observe, decide, store, act. */
public final class Failovers implements Capability {

  private static final int MAX_ROUNDS = 32;

  /**
   * After this many attempts, Leases on an unreachable cluster are abandoned. They are
   * informational.
   */
  private static final int MAX_LEASE_DELETE_ATTEMPTS = 3;

  /** A held failover loses its proof when heartbeats stop, and that causes no event. */
  private static final Duration HELD_PROOF_AGE = Duration.ofSeconds(1);

  /** Catching up is an event. This interval only serves to report the lag, and to bound it. */
  private static final Duration WHILE_BEHIND = Duration.ofSeconds(5);

  /** A fact that completes an overdue step is an event, but one of another group is not. */
  private static final Duration OVERDUE_INTERVAL = Duration.ofMillis(250);

  private final TenantRuntime runtime;
  private final TenantView view;
  private final GroupViews views;
  private final FailoverObserver observer;
  private final FailoverRecords records;
  private final FailoverStore store;
  private final OwnershipStore ownerships;
  private final LockLease leases;
  private final FieldManagerLookup fieldManagers;
  private final PreflightRunner preflightRunner;
  private final StorageReader storage;
  private final StepWriter steps;
  private final FailoverEffectExecutor executor;
  private final ProgressReports progressReports;
  private final OpenFailovers open;
  private final CatchUp catchUp;
  private final Decisions decisions;
  private final FailoverMemories memories = new FailoverMemories();
  private final Set<String> waitingForLimit = new LinkedHashSet<>();

  private final ReconcileQueue<String> queue;
  private final OrphanedLocks orphanedLocks;
  private final LossMeasurements measurements;

  public Failovers(DeploymentServices services) {
    this.runtime = services.runtime();
    this.view = services.view();
    this.views = services.views();
    FailoverAdapters adapters = FailoverAdapters.of(services);
    this.records = adapters.records();
    this.observer = new FailoverObserver(views, records, services.tenant(), runtime.instanceId());
    this.store = adapters.store();
    this.ownerships = adapters.ownerships();
    this.leases = adapters.leases();
    this.fieldManagers = adapters.fieldManagers();
    TaintRemoval taintRemoval = new TaintRemoval(runtime, views, adapters.nodeTaints(), ownerships);
    this.storage = new StorageReader(services.ports(), runtime);
    this.preflightRunner =
        new PreflightRunner(services, observer, taintRemoval, storage, adapters.effects());
    this.steps = new StepWriter(services, adapters);
    this.executor = new FailoverEffectExecutor(runtime, views, adapters, taintRemoval);
    this.progressReports = new ProgressReports(observer, runtime.tenant());
    this.open = new OpenFailovers(view, views, services.store(TypedKind.FAILOVER));
    this.catchUp = new CatchUp(services);
    this.decisions = services.decisions();
    this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
    this.orphanedLocks = new OrphanedLocks(runtime, views, observer, adapters, decisions, executor);
    this.measurements = new LossMeasurements(services, observer, adapters);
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
    measurements.changed(batch);
    if (batch.everything()) {
      enqueueAll();
    } else {
      batch.groups().forEach(orphanedLocks::enqueue);
      open.affectedBy(batch.groups(), batch.changes(), runtime.now()).forEach(queue::enqueue);
      for (Change change : batch.changes()) {
        if (change instanceof Change.Operation(var name, _) && store.cached(name).isEmpty()) {
          memories.forget(name);
        }
      }
    }
  }

  /** Enqueues every open failover, and every orphaned lock. */
  private void enqueueAll() {
    leases.deleteLeftovers();
    views.groups().forEach(orphanedLocks::enqueue);
    Set<String> all = open.all();
    all.forEach(queue::enqueue);
    queue.retainOnly(all);
    memories.retain(name -> store.cached(name).isPresent());
  }

  @Override
  public void close() {
    leases.close();
  }

  private Urgency urgency(Stored stored) {
    return views.urgency(steps.group(stored, stored.state())).withLeft(stored.state().stepsLeft());
  }

  private Optional<Instant> reconcile(String name) {
    for (int round = 0; round < MAX_ROUNDS && !runtime.isClosed(); round++) {
      Optional<CustomResourceFact> fact = store.cached(name);
      if (fact.isEmpty()) {

        return Optional.empty();
      }
      FailoverMemory memory = memories.of(name, fact.get().meta().uid());
      Stored stored = memory.read(fact.get(), observed -> records.read(name, observed));
      memory.enter(stored.state().step());
      Instant begun = runtime.now();
      boolean acted = urgency(stored).during(() -> reconcileState(stored, memory));
      if (!acted && stored.state() instanceof Finished) {
        enqueueWaiting();
      }
      if (!acted) {
        // Use the start time, so that a deadline that passed during this reconcile triggers
        // another one. A deadline that had already passed needs no timer.
        return requeueAt(stored, memory, begun);
      }
    }
    return Optional.of(runtime.now());
  }

  private boolean reconcileState(Stored stored, FailoverMemory memory) {
    if (catchUp.readFactsEnd(stored, memory)) {
      return true;
    }
    if (catchUp.awaitsFacts(stored, memory)) {
      return false;
    }
    return switch (stored.state()) {
      case Pending pending -> preflight(stored, pending, memory);
      case Active active -> step(stored, active, memory);
      case Finished _ -> cleanUp(stored, memory);
    };
  }

  /** Enqueues the failovers that were waiting for the concurrency limit. */
  private void enqueueWaiting() {
    List.copyOf(waitingForLimit).forEach(queue::enqueue);
    waitingForLimit.clear();
  }

  /**
   * The finalizer keeps the object until the failover has ended. Deleting the object cancels the
   * failover.
   */
  private static boolean needsFinalizer(Stored stored) {
    return !FailoverStore.hasFinalizer(stored.fact()) && !stored.fact().meta().deleting();
  }

  private Future<Void> addFinalizer(Stored stored) {
    return store.addFinalizer(stored.request().name(), stored.fact());
  }

  private Optional<Instant> requeueAt(Stored stored, FailoverMemory memory, Instant now) {

    Lag lag = catchUp.lag(stored, memory, runtime.now());
    if (lag.behind() && !(stored.state() instanceof Finished)) {
      open.awaitHeartbeats(stored.request().name());
      return Optional.of(
          runtime.now().plus(stored.request().hasHold() ? HELD_PROOF_AGE : WHILE_BEHIND));
    }
    if (catchUp.awaitsFacts(stored, memory)) {
      return Optional.of(runtime.now().plus(OVERDUE_INTERVAL));
    }
    Stream<Instant> times =
        switch (stored.state()) {
          case Pending pending ->
              Stream.concat(Stream.of(lag.extend(pending).requeueAt(now)), statusDue(memory, now));
          case FailoverState.Proving proving when proving.held() ->
              Stream.of(now.plus(HELD_PROOF_AGE));
          case Active active ->
              Stream.of(
                      Stream.of(lag.extend(active).deadline().plusMillis(1)),
                      statusDue(memory, now),
                      memory.nextFenceCheck(now).stream(),
                      memory.stalledStart.due().stream())
                  .flatMap(Function.identity());
          case Finished _ -> Stream.empty();
        };
    return times.filter(at -> at.isAfter(now)).min(Instant::compareTo);
  }

  private static Stream<Instant> statusDue(FailoverMemory memory, Instant now) {
    return memory.statusWriter.nextWriteAfter(now).stream();
  }

  private boolean preflight(Stored stored, Pending pending, FailoverMemory memory) {
    Instant now = runtime.now();
    steps.lookUpRequester(stored);
    Lag lag = catchUp.lag(stored, memory, now);
    if (lag.holds(pending, stored.request(), stored.limits(), now)) {
      return awaitView(stored, pending, () -> Progress.waiting(BlockingReason.BEHIND), memory);
    }
    Preflight.Observed observed = observer.preflight(stored, now);
    Pending renewed = Takeover.renewed(pending, catchUp.watchedSince());
    FailoverState next =
        renewed.equals(pending)
            ? lag.evaluate(
                pending, extended -> preflightRunner.evaluate(extended, stored, observed, memory))
            : renewed;
    if (next instanceof Pending) {
      open.awaitHeartbeats(stored.request().name());
      if (stored.request().isReprotect()) {
        reprotect(stored, observed);
      }
      if (observed.queueReason().isPresent()) {
        waitingForLimit.add(stored.request().name());
      }
    }
    if (next.equals(pending) && stored.status().step() != null) {
      memory.statusWriter.write(
          store, stored, pending, () -> progressReports.waiting(stored, observed), now);
      return false;
    }
    if (!memory.statusWriter.awaitInFlight()) {
      Progress progress =
          switch (next) {
            case Pending _ -> progressReports.waiting(stored, observed);
            case Finished _ when stored.request().isDryRun() ->
                progressReports.dryRun(stored.request(), observed, next, memory.storage);
            case Active _, Finished _ -> Progress.NONE;
          };
      // Many requests may be rejected at once, so those writes have low priority.
      Urgency urgency = next instanceof Active ? urgency(stored) : Urgency.TELLS;
      urgency.during(() -> {
        steps.moveTo(stored, next, progress, memory);
        return next;
      });
      if (next instanceof Active) {
        catchUp.advanced(memory, now);
      }
    }
    return true;
  }

  /** Waits until the view has caught up. A short wait is not worth a write for each failover. */
  private boolean awaitView(
      Stored stored, FailoverState same, Supplier<Progress> progress, FailoverMemory memory) {
    Instant now = runtime.now();
    open.awaitHeartbeats(stored.request().name());
    if (view.lag().isOverloaded(now) && (same instanceof Pending || !needsFinalizer(stored))) {
      memory.statusWriter.write(store, stored, same, progress, now);
    }
    return false;
  }

  /** Waits for the first stored status, which names the user who approved the repair. */
  private void reprotect(Stored stored, Preflight.Observed observed) {
    List<DrbdCommand> commands = Reprotection.commands(stored.request(), observed);
    if (stored.status().step() != null
        && !commands.isEmpty()
        && observed.subject() instanceof Preflight.Subject.Known known) {
      GroupObservation group = observer.group(known.group(), observed.now());
      if (runtime.mayActFor(known.group(), group.ownership())) {
        executor.request(stored, group, commands);
      }
    }
  }

  /**
   * Observes and decides, then either stores the next state or runs the effects of the current one.
   */
  private boolean step(Stored stored, Active state, FailoverMemory memory) {
    GroupObservation group = observer.group(state.accepted().group(), runtime.now());
    if (!runtime.mayActFor(group.group(), group.ownership())) {
      return false;
    }
    if (StaleView.needsOwnershipRead(
            state, group.ownership(), group.frozenBy().isPresent(), runtime.now())
        && refreshOwnership(group)) {
      return true;
    }
    if (state.accepted().forced()) {
      memory.lookUpClient(() -> fieldManagers.of(stored.request().name(), stored.fact()));
    }
    Observation observed = observe(state, group, memory, stored.request());
    if (state instanceof FailoverState.StartingVms) {
      group
          .site(state.accepted().target())
          .ifPresent(target -> catchUp.starting(target, memory, observed.now()));
      memory.stalledStart.check(
          storage, group, state.accepted().target(), () -> queue.enqueue(stored.request().name()));
    }
    Lag lag = catchUp.lag(stored, memory, observed.now());
    Active extended = lag.extend(state);
    if (lag.holds(state, observed)) {
      return awaitView(
          stored,
          state,
          () -> progressReports.of(stored, extended, extended, group, observed, memory),
          memory);
    }
    // A step that timed out on stale facts would report them as the cause.
    Decision decided =
        observer.staleBecause(observed.now()).isPresent()
            ? new Decision(state, List.of())
            : lag.decide(state, s -> decide(s, observed, memory));
    boolean sourceUndetermined = observer.isUndetermined(state.accepted().source(), observed.now());
    Decision decision =
        StaleView.givesUpEarly(extended, decided, observed, sourceUndetermined)
            ? new Decision(state, List.of())
            : decided;
    boolean stays = decision.next().equals(state);
    Supplier<Progress> progress =
        () ->
            progressReports.of(
                stored, extended, stays ? extended : decision.next(), group, observed, memory);
    if (!stays) {
      advance(stored, decision.next(), progress, memory, observed.now());
      return true;
    }
    if (decision.awaitsHeartbeats(observed)) {
      open.awaitHeartbeats(stored.request().name());
    }
    List<Future<?>> running = act(stored, group, decision.effects(), memory);
    leases.publish(state.accepted(), group.ownership());
    if (!needsFinalizer(stored)) {
      memory.statusWriter.write(store, stored, state, progress, observed.now());
    }
    if (running.isEmpty()) {
      return false;
    }
    await(Future.join(running));
    boolean stopped = StepScope.of(state, observed).source().allStopped();
    return decision.effects().stream()
        .anyMatch(e -> FailoverEffectExecutor.hasResult(e, memory, stopped));
  }

  /** A step that another instance has stored first gets a new deadline. */
  private Decision decide(Active state, Observation observed, FailoverMemory memory) {
    Optional<Active> renewed =
        memory.isInherited ? Takeover.renewed(state, observed) : Optional.empty();
    memory.isInherited = renewed.isPresent();
    return renewed
        .map(next -> new Decision(next, List.of()))
        .orElseGet(() -> decisions.step(state, observed, runtime.tenant()));
  }

  /** Stores the next state. If another write to the Failover wins, the decision is made again. */
  private void advance(
      Stored stored,
      FailoverState next,
      Supplier<Progress> progress,
      FailoverMemory memory,
      Instant decidedAt) {
    if (memory.statusWriter.awaitInFlight()) {
      return;
    }
    if (needsFinalizer(stored)) {
      await(addFinalizer(stored));
      return;
    }
    steps.moveTo(stored, next, progress.get(), memory);
    catchUp.advanced(memory, decidedAt);
    memory.enter(next.step());
    if (next instanceof FailoverState.Proving proving && proving.held()) {
      enqueueWaiting();
    }
  }

  private List<Future<?>> act(
      Stored stored, GroupObservation group, List<Effect> effects, FailoverMemory memory) {
    List<Future<?>> running = new ArrayList<>();
    if (needsFinalizer(stored)) {
      running.add(addFinalizer(stored));
    }
    for (Effect effect : effects) {
      running.add(executor.execute(stored, group.group(), group, effect, memory));
    }
    return running;
  }

  /**
   * Builds the observation. An inspection of the source is valid only while all its VMs are
   * stopped.
   */
  private Observation observe(
      Active state, GroupObservation group, FailoverMemory memory, FailoverRequest request) {
    boolean cancelled = request.isCancelled();
    Hold hold =
        Preemption.mayYield(request, state) && isEmergencyQueued(group)
            ? Hold.PREEMPTED
            : request.hasHold() ? Hold.SET : Hold.NONE;
    Observation observed = observer.observe(state.accepted(), group, memory, cancelled, hold);
    if (memory.inspection == null || StepScope.of(state, observed).source().allStopped()) {
      return observed;
    }
    memory.inspection = null;
    return observer.observe(state.accepted(), group, memory, cancelled, hold);
  }

  private boolean isEmergencyQueued(GroupObservation group) {
    return open.emergencies(group.group().name()).stream()
        .flatMap(name -> store.cached(name).map(fact -> records.read(name, fact)).stream())
        .filter(other -> other.state() instanceof Pending pending && pending.queued())
        .map(Stored::request)
        .anyMatch(request ->
            !request.isDryRun()
                && !request.isCancelled()
                && observer.isFor(request, group.group(), group.now()));
  }

  /** Reads the ownership into the view, and returns whether the view was behind. */
  private boolean refreshOwnership(GroupObservation group) {
    Optional<ObservedOwnership> stored = await(ownerships.read(group.group()));
    return stored.isPresent() && !stored.equals(group.ownership());
  }

  private boolean cleanUp(Stored stored, FailoverMemory memory) {
    String uid = stored.request().uid();
    Optional<GroupId> group = operatedOn(stored).or(() -> observer.lockedBy(stored.request()));
    if (group.filter(id -> orphanedLocks.requiresOperator(id, uid)).isPresent()) {
      return false;
    }
    if (group.isPresent() && orphanedLocks.release(group.get(), uid, memory)) {
      return true;
    }
    if (!FailoverStore.hasFinalizer(stored.fact())) {
      memories.forget(stored.request().name());
      return false;
    }
    // While our finalizer is present, a later reconcile retries deleting the Leases.
    if (group.isPresent() && memory.leaseDeleteAttempts++ < MAX_LEASE_DELETE_ATTEMPTS) {
      await(leases.delete(group.get(), uid));
    }
    memories.forget(stored.request().name());
    await(store.removeFinalizer(stored.request().name(), stored.fact()));
    return true;
  }

  private static Optional<GroupId> operatedOn(Stored stored) {
    String group = stored.status().operation() == null ? null : stored.status().operation().group();
    if (group == null) {
      return Optional.empty();
    }
    return Optional.of(GroupId.parse(group));
  }
}
