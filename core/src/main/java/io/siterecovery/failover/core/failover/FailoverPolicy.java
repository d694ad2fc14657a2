package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.ReadTopicEnds;
import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.TryFence;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.RequestCause;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.NodeVerdicts;
import io.siterecovery.failover.core.replication.Replication;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Decides the next step of one failover. Pure: no clock, no network, no log.
 *
 * <p>Safety: the source is fenced (Close) before its VMs are stopped. Ownership is transferred
 * (Grant) only after replication is verified (Prove), entirely from observations made after Close.
 * Only the GroupOwnership decides which site owns the group, never the state stored here.
 *
 * <p>Progress: a state transition has no effects. While a failover stays in a state, its effects
 * are repeated, so an effect lost in a crash is retried.
 *
 * <p>No effect of this class fences, stops or starts a VM. {@link
 * io.siterecovery.failover.core.group.GroupPolicy} does that for every group, with or without a
 * failover, from the GroupOwnership and the stored step. This class writes both, and waits:
 *
 * <ul>
 *   <li>after Close, until the source is fenced ({@link #awaitFence});
 *   <li>after storing a step that {@linkplain FailoverStep#stopsSourceVms stops the source's VMs},
 *       until they are down ({@link #awaitStop});
 *   <li>after Grant or a rollback, until the VMs run at the site that owns the group.
 * </ul>
 */
public final class FailoverPolicy {

  public static Decision decide(Active state, Observation observed, String deployment) {
    return new FailoverPolicy(state.accepted(), StepScope.of(state, observed), deployment)
        .decide(state);
  }

  /** What would follow the step if its time were up now, whichever instance has the group. */
  static FailoverState atDeadline(Active state, Observation observed, String deployment) {
    FailoverPolicy policy =
        new FailoverPolicy(state.accepted(), StepScope.of(state, observed), deployment);
    Active late = state.withDeadline(FailoverTimeouts.justPassed(observed.now()));
    return observed
        .ownership()
        .filter(_ -> observed.frozen().isEmpty())
        .filter(current -> current.ownership().isLockedBy(state.accepted().uid()))
        .map(current -> policy.step(late, current))
        .orElseGet(() -> policy.decide(late))
        .next();
  }

  /** The DRBD commands that the step waits for. */
  static Optional<PendingCommands> pending(
      AwaitingOperator state, Observation observed, String deployment) {
    VerificationSteps steps =
        new FailoverPolicy(state.accepted(), StepScope.of(state, observed), deployment)
            .verificationSteps;
    return observed.ownership().map(current -> steps.pending(state, current.ownership()));
  }

  private final AcceptedFailover accepted;
  private final Observation observed;
  private final String deployment;
  private final AfterTransfer afterTransfer;
  private final Rollback rollback;
  private final VerificationSteps verificationSteps;

  private FailoverPolicy(AcceptedFailover accepted, Observation observed, String deployment) {
    this.accepted = accepted;
    this.observed = observed;
    this.deployment = deployment;
    this.afterTransfer = new AfterTransfer(accepted, observed);
    this.rollback = new Rollback(accepted, observed, deployment, afterTransfer);
    this.verificationSteps =
        new VerificationSteps(accepted, observed, deployment, rollback, afterTransfer);
  }

  private Decision decide(Active state) {
    if (observed.ownership().isEmpty()) {
      return fail(new FailureCause.OwnershipDeleted(accepted.group()));
    }
    ObservedOwnership current = observed.ownership().get();
    Ownership ownership = current.ownership();
    boolean lockedByUs = ownership.isLockedBy(accepted.uid());
    if (!lockedByUs && !mayTakeLock(state, ownership)) {
      return fail(lockLost(ownership));
    }
    if (observed.frozen().isPresent()) {
      return observed.isPast(state.deadline())
          ? fail(new ReadinessCause.Frozen(accepted.group(), observed.frozen().get()))
          : stay(state);
    }
    if (lockedByUs && !ownership.actsFor(observed.instanceId())) {
      return stay(state, new WriteOwnership(current, ownership.takenBy(observed.instanceId())));
    }
    Decision decision = step(state, current);
    return lockedByUs && decision.next() instanceof Failed failed
        ? Decision.of(advised(failed, ownership))
        : decision;
  }

  /**
   * Whatever ended the failover, its next step has to fit the site that it leaves the group at. A
   * new Failover cannot start VMs at a site that is down, or that are still on a dead node.
   */
  private Failed advised(Failed failed, Ownership ownership) {
    if (!(ownership.owner() instanceof Owner.At(var active))) {
      return failed;
    }
    boolean isAtTarget = active.equals(accepted.target());
    Observation.Side here = isAtTarget ? observed.target() : observed.source();
    Set<String> dead = here.vmsOn(NodeVerdict.DEAD::equals).keySet();
    Cause cause = failed.why().cause();
    if (!here.reachable()) {
      cause =
          new FailureCause.SiteDown(
              cause, accepted.group(), active, here.lost(), reachableBesides(active));
    } else if (!dead.isEmpty()) {
      cause = new FailureCause.NodesDown(cause, dead);
    }
    return new Failed(new Refusal(cause), failed.rolledBack());
  }

  /** A retry observes only the active site, so the node agents stand in for the other one. */
  private Optional<ClusterId> reachableBesides(ClusterId active) {
    if (accepted.isRetry()) {
      NodeVerdicts nodes = observed.nodes();
      return observed
          .replication()
          .hosts()
          .filter(host -> !host.cluster().equals(active) && nodes.of(host.node()).isAlive())
          .map(Replication.Host::cluster)
          .findFirst();
    }
    return active.equals(accepted.target())
        ? Optional.of(accepted.source()).filter(_ -> observed.source().reachable())
        : Optional.of(accepted.target()).filter(_ -> observed.target().reachable());
  }

  private Decision step(Active state, ObservedOwnership current) {
    Ownership ownership = current.ownership();
    boolean lockedByUs = ownership.isLockedBy(accepted.uid());
    if (lockedByUs
        && observed.hold() == Observation.Hold.PREEMPTED
        && (state instanceof StartingVms
            || state instanceof AwaitingOperator
            || !ownership.owner().isAt(accepted.target()))) {
      // A rollback would keep the lock until the VMs run. LockRelease returns the group at
      // once.
      return fail(new FailureCause.Preempted(accepted.group()));
    }
    return switch (state) {
      case Proving s when verificationSteps.isGrantedEarly(ownership) ->
          moveTo(new Granting(accepted, s.proofFrom(), Rule.P, s.deadline()));
      case Closing _ when !lockedByUs && observed.cancelled() ->
          fail(new RequestCause.CancelledBeforeStart());
      case Closing s when !lockedByUs -> close(s, current);
      case Closing _, StoppingVms _, Proving _, AwaitingOperator _ when observed.cancelled() ->
          rollback.begin(new FailureCause.Cancelled());
      case Closing _, StoppingVms _, Proving _, AwaitingOperator _
          when accepted.hasLost(observed.source()) ->
          rollback.begin(
              new FailureCause.SourceLost(accepted.group(), accepted.source(), accepted.target()));
      case Closing s -> awaitFence(s, ownership);
      case StoppingVms s -> awaitStop(s, ownership);
      case Proving _, AwaitingOperator _ when hasFrozenVmAtSource() ->
          moveTo(new StoppingVms(accepted, stopDeadline(accepted.deadline())));
      case Proving s ->
          inCurrentTopics(s, s.proofFrom(), () -> verificationSteps.verify(s, ownership));
      case AwaitingOperator s ->
          inCurrentTopics(s, s.proofFrom(), () -> verificationSteps.awaitOperator(s, ownership));
      case Granting s -> verificationSteps.grant(s, current);
      case RemovingTaints s -> afterTransfer.removeTaints(s);
      case StartingVms s when !lockedByUs -> takeLock(s, current);
      case StartingVms s -> afterTransfer.start(s);
      case RollingBack s -> rollback.next(s, current);
    };
  }

  /**
   * If Kafka loses a topic, its offsets restart at 0 and no report would ever reach the stored end
   * offset. Any end offset read after Close works equally well.
   */
  private Decision inCurrentTopics(
      Active state, Map<String, Long> stored, Supplier<Decision> step) {
    if (observed.topicEnds().isEmpty()) {
      boolean behind =
          observed.replication().reports().stream()
              .anyMatch(r ->
                  r.isCurrentAt(observed.now(), Freshness.PROOF)
                      && r.acknowledgedOffset() < stored.getOrDefault(r.siteId(), 0L));
      return behind && !observed.isPast(state.deadline())
          ? stay(state, new ReadTopicEnds())
          : step.get();
    }
    Map<String, Long> ends = observed.topicEnds().get();
    boolean recreated =
        ends.entrySet().stream()
            .anyMatch(end -> end.getValue() < stored.getOrDefault(end.getKey(), 0L));
    return recreated
        ? moveTo(new Proving(accepted, ends, observed.now().plus(accepted.limits().data())))
        : step.get();
  }

  /**
   * Whether this state may begin without the lock. A failover takes the lock with Close, and a
   * retry when it starts VMs. All other states need the lock.
   */
  private boolean mayTakeLock(Active state, Ownership ownership) {
    return switch (state) {
      case Closing _ -> true;
      case StartingVms _ -> accepted.isRetry() && !ownership.hasRun(accepted.uid());
      case StoppingVms _,
          Proving _,
          AwaitingOperator _,
          Granting _,
          RemovingTaints _,
          RollingBack _ ->
          false;
    };
  }

  private Decision takeLock(StartingVms s, ObservedOwnership current) {
    Ownership ownership = current.ownership();
    if (observed.cancelled()) {
      return fail(new RequestCause.CancelledBeforeStart());
    }
    if (ownership.lock().isPresent()) {
      return fail(Preflight.lockHeld(accepted.group(), ownership));
    }
    if (!ownership.owner().isAt(accepted.target())) {
      return fail(activeSiteChanged(ownership));
    }
    if (observed.isPast(s.deadline())) {
      return fail(new FailureCause.LockTimedOut(accepted.group(), accepted.limits().failover()));
    }
    return ownership.actsFor(observed.instanceId())
        ? stay(
            s,
            new WriteOwnership(
                current, ownership.lockedBy(accepted.lock(), accepted.historyEntry())))
        : stay(s, new WriteOwnership(current, ownership.takenBy(observed.instanceId())));
  }

  private Decision close(Closing s, ObservedOwnership current) {
    Ownership ownership = current.ownership();
    if (ownership.lock().isPresent()) {
      return fail(Preflight.lockHeld(accepted.group(), ownership));
    }
    if (ownership.hasRun(accepted.uid())) {
      return fail(new FailureCause.AlreadyRan(accepted.group()));
    }
    if (!isAtSource(ownership)) {
      return fail(activeSiteChanged(ownership));
    }
    if (observed.isPast(s.deadline())) {
      return fail(new FailureCause.LockTimedOut(accepted.group(), accepted.limits().failover()));
    }
    if (!ownership.actsFor(observed.instanceId())) {
      return stay(s, new WriteOwnership(current, ownership.takenBy(observed.instanceId())));
    }
    Ownership recorded = withMembers(ownership);
    Ownership closed =
        accepted.isRecall()
            ? recorded.recall(accepted.lock(), accepted.historyEntry(), accepted.recalled())
            : recorded.close(
                accepted.source(),
                accepted.target(),
                accepted.lock(),
                accepted.historyEntry(),
                observed.source().desired());
    return stay(s, new WriteOwnership(current, closed));
  }

  /**
   * Records the VMs that take part. One that has just left the group stays where it is. If the
   * source is unreachable, it stays recorded too, because a user may still want it recovered.
   */
  private Ownership withMembers(Ownership ownership) {
    Set<String> members = new TreeSet<>(observed.members());
    members.addAll(ownership.notRecovered());
    if (accepted.isRecall() || !observed.source().reachable()) {
      members.addAll(ownership.recorded().keySet());
    }
    if (accepted.isRecall()) {
      // It sees only its own VMs, so it cannot write the first record.
      return ownership.members().isEmpty() ? ownership : ownership.withMemberNames(members);
    }
    members.addAll(NotRecovered.names(accepted.notRecovered()));
    return ownership.withMemberNames(members);
  }

  /**
   * Whether the source still owns the group. An emergency failover may also take over a group that
   * an earlier operation left without an active site.
   */
  private boolean isAtSource(Ownership ownership) {
    return switch (ownership.owner()) {
      case Owner.At(var at) ->
          at.equals(accepted.isRecall() ? accepted.target() : accepted.source());
      case Owner.Moving(var from, _) ->
          accepted.isEmergency() && !accepted.isRecall() && from.equals(accepted.source());
      case Owner.Unclaimed _ -> false;
    };
  }

  private Decision awaitFence(Closing s, Ownership ownership) {
    if (!(ownership.owner() instanceof Owner.Moving || accepted.isRecall())) {
      return fail(activeSiteChanged(ownership));
    }
    if (observed.isPast(s.deadline())) {
      return rollback.begin(
          new FailureCause.SourceNotFenced(
              accepted.group(), accepted.source(), accepted.limits().failover()));
    }
    if (accepted.isEmergency() && !observed.source().reachable()) {
      // The control plane cannot fence or stop VMs at an unreachable site. DRBD or a user has
      // to confirm that they are not writing.
      return observed.topicEnds().isEmpty()
          ? stay(s, new ReadTopicEnds())
          : verificationSteps.begin(observed.topicEnds().get(), s.deadline());
    }
    if (!accepted.isEmergency() && !observed.obstacles().isEmpty()) {
      // The target has changed since preflight, and this is the last moment at which the VMs
      // still run.
      return rollback.begin(
          ReadinessCause.CannotStart.of(accepted.group(), accepted.target(), observed.obstacles()));
    }
    if (!observed.source().isFencedWith(ownership.fencingToken(deployment, accepted.group()))) {
      return stay(s);
    }
    if (observed.fence() == Fence.NOT_ENFORCED && !accepted.isEmergency()) {
      return rollback.begin(new FailureCause.FenceNotEnforced(accepted.source()));
    }
    return observed.fence() == Fence.UNTRIED
        ? stay(s, new TryFence(accepted.source()))
        : moveTo(new StoppingVms(accepted, stopDeadline(s.deadline())));
  }

  /** A partial failover stops waiting for VMs early enough to verify those that have stopped. */
  private Instant stopDeadline(Instant deadline) {
    Instant early = deadline.minus(accepted.limits().data());
    return accepted.allowsPartial() && observed.now().isBefore(early) ? early : deadline;
  }

  /** GroupPolicy stops the VMs, because this step is stored. */
  private Decision awaitStop(StoppingVms s, Ownership ownership) {
    boolean down =
        observed.source().allStopped()
            || (accepted.isEmergency() && !observed.source().reachable());
    if (down && observed.topicEnds().isPresent()) {
      return verificationSteps.begin(observed.topicEnds().get(), s.deadline());
    }
    Map<String, Set<String>> dead = observed.source().vmsOn(NodeVerdict::isDead);
    dead.keySet().removeAll(StepScope.confirmedOff(accepted, observed));
    if (!down && !dead.isEmpty() && !accepted.isConfirmed() && observed.source().reachable()) {
      // Nothing can stop these VMs, and the recovery of their nodes needs the group's lock.
      return rollback.begin(
          new ReadinessCause.NodesLost(
              accepted.group(), accepted.source(), accepted.target(), dead, List.of()));
    }
    if (observed.isPast(s.deadline()) && down) {
      return rollback.begin(
          new FailureCause.DataNotVerified(
              accepted.group(),
              accepted.target(),
              List.of(new ReplicaIssue.KafkaOffsetsUnavailable()),
              List.of()));
    }
    if (observed.isPast(s.deadline())
        && accepted.allowsPartial()
        && observed.source().anyIs(Power.DOWN)) {
      return moveTo(
          new StoppingVms(accepted.withMoreNotRecovered(notStopped()), accepted.deadline()));
    }
    if (observed.isPast(s.deadline())) {
      return rollback.begin(
          new FailureCause.SourceDidNotStop(
              accepted.source(),
              observed.source().stillUp(accepted.group()),
              PendingCommands.frozenSource(accepted, observed)));
    }
    List<Effect> effects = new ArrayList<>();
    if (observed.topicEnds().isEmpty()) {
      effects.add(new ReadTopicEnds());
    }
    // VMs are stopped first. The group's desiredState follows, for users and tools that read
    // it. If the group was stopped already, another value is a user's edit, which a rollback
    // would not restore.
    boolean writesDesiredState =
        !observed.desiredStateWritten()
            && !accepted.isRecall()
            && !ownership.hasPendingState(DesiredPower.STOPPED);
    if (!down && writesDesiredState && !observed.source().allAre(Power.UP)) {
      effects.add(new SetDesiredState(accepted.source(), false));
    }
    return new Decision(s, effects);
  }

  /**
   * Whether a VM that joined the group after the others had stopped cannot stop, because DRBD has
   * suspended its I/O. No VM can be verified while it runs. Only {@code StoppingVms} says how to
   * release its disks, and can leave it behind.
   */
  private boolean hasFrozenVmAtSource() {
    return accepted.isEmergency()
        && !observed.isPast(accepted.deadline())
        && observed.source().reachable()
        && !observed.source().allStopped()
        && PendingCommands.frozenSource(accepted, observed).isPresent();
  }

  private List<NotRecovered> notStopped() {
    return observed.source().vms().stream()
        .filter(vm -> vm.power() != Power.DOWN)
        .map(Observation.Vm::name)
        .map(vm ->
            new NotRecovered(
                vm,
                VmMessages.didNotStop(
                    vm, accepted.group().namespace(), accepted.source(), accepted.target())))
        .toList();
  }

  private Cause lockLost(Ownership ownership) {
    return ownership.lock().isEmpty()
        ? new FailureCause.OwnershipDeleted(accepted.group())
        : new FailureCause.LockLost(
            accepted.group(), ownership.owner(), ownership.lock().get().failover());
  }

  private Cause activeSiteChanged(Ownership ownership) {
    return new FailureCause.ActiveSiteChanged(
        accepted.group(), accepted.source(), ownership.owner());
  }

  private static Decision fail(Cause cause) {
    return moveTo(new Failed(cause));
  }

  private static Decision moveTo(FailoverState next) {
    return Decision.of(next);
  }

  private static Decision stay(FailoverState same, Effect... effects) {
    return Decision.of(same, effects);
  }
}
