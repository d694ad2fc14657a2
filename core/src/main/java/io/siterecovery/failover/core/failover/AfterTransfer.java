package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.RemoveTaints;
import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.proof.MismatchedVolumes;
import io.siterecovery.failover.core.proof.ProofGap;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.refusal.StartObstacles;
import io.siterecovery.failover.core.replication.ClosedHosts;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import io.siterecovery.failover.core.taint.TaintSafety;
import io.siterecovery.model.UnprotectedVm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides the steps after ownership is transferred: remove DRBD's taints from the target's nodes,
 * then start the VMs in boot order. The transfer cannot be rolled back, so these steps wait for
 * obstacles to clear.
 */
final class AfterTransfer {

  /**
   * A node that starts while the other site is down stays tainted for the agent's {@code
   * NOT_READY_TIMEOUT}. By default, that would use up the time in which its VMs must start.
   */
  private static final Duration STARTUP_TAINT = Duration.ofMinutes(2);

  private final AcceptedFailover accepted;
  private final Observation observed;

  AfterTransfer(AcceptedFailover accepted, Observation observed) {
    this.accepted = accepted;
    this.observed = observed;
  }

  /**
   * If removing a taint would affect other groups, this step waits instead of failing. When the
   * window ends, the VMs are started anyway, and stay pending until KubeVirt can schedule them.
   */
  Decision removeTaints(RemovingTaints s) {
    if (observed.taints().isEmpty() || observed.isPast(s.deadline())) {
      return Decision.of(starting(Optional.of(s.work())));
    }
    TaintRemovalRecord next = next(s.work());
    return next.equals(s.work())
        ? new Decision(s, removal(s.work()))
        : Decision.of(new RemovingTaints(accepted, next));
  }

  RemovingTaints removing() {
    return new RemovingTaints(accepted, next(TaintRemovalRecord.until(windowEnd())));
  }

  StartingVms starting(Optional<TaintRemovalRecord> work) {
    return new StartingVms(accepted, work, startDeadline());
  }

  private Instant startDeadline() {
    return observed.now().plus(startTimeout(observed.target(), accepted.limits()));
  }

  static Duration startTimeout(Observation.Side target, FailoverTimeouts limits) {
    Duration usual = target.startTimeout(limits.start());
    return target.closedNodes().isEmpty() ? usual : usual.plus(STARTUP_TAINT);
  }

  private Instant windowEnd() {
    return observed.now().plus(accepted.limits().taints());
  }

  private TaintRemovalRecord next(TaintRemovalRecord work) {
    return TaintSafety.next(
        work,
        observed.taints(),
        observed.replication(),
        accepted.target(),
        accepted.group().namespace(),
        accepted.forced(),
        observed.now());
  }

  private List<Effect> removal(TaintRemovalRecord work) {
    List<NodeTaint> ready =
        TaintSafety.ready(
                observed.taints(), observed.replication(), accepted.target(), observed.now())
            .stream()
            .filter(work::covers)
            .toList();
    return ready.isEmpty() || !TaintSafety.shouldCheck(observed.taints(), work, observed.now())
        ? List.of()
        : List.of(new RemoveTaints(accepted.target(), ready, work));
  }

  Decision start(StartingVms s) {
    if (observed.target().allRunning()) {
      return Decision.of(completed());
    }

    boolean isEmpty = observed.target().reachable() && observed.target().vms().isEmpty();
    List<NotRecovered> left = NotRecovered.withOthers(accepted, observed.target()).notRecovered();
    if (isEmpty && !left.isEmpty()) {
      // Waiting would only keep the lock from the Failover that can recover them.
      return failed(
          new FailureCause.NothingRecovered(accepted.target(), NotRecovered.reasons(left)));
    }
    if (observed.target().beginsNextBootStep(s.waiting())) {
      return Decision.of(
          new StartingVms(
              accepted, s.work(), Optional.of(observed.target().waiting()), startDeadline()));
    }
    // Kubernetes restarts the VMs of a dead node only once it is out of service.
    Set<String> dead = observed.target().vmsOn(NodeVerdict.DEAD::equals).keySet();
    if (observed.isPast(s.deadline())
        || isEmpty
        || observed.target().lost()
        || (!dead.isEmpty() && observed.target().waitsOnlyFor(dead))) {
      return failed(
          new FailureCause.TargetDidNotStart(
              accepted.target(),
              observed.target().notUp(accepted.group()),
              remainingTaints(s),
              obstacles(accepted, observed)));
    }
    List<Effect> effects = new ArrayList<>(PendingCommands.toStart(s, observed).effects());
    effects.addAll(new HeldDisks(accepted, observed).releases());
    if (!observed.taints().isEmpty()) {
      if (s.work().isEmpty()) {
        return Decision.of(removing());
      }
      TaintRemovalRecord work = s.work().get();
      if (!observed.isPast(work.until())) {
        TaintRemovalRecord next = next(work);
        if (!next.equals(work)) {
          return Decision.of(
              new StartingVms(accepted, Optional.of(next), s.waiting(), s.deadline()));
        }
        effects.addAll(removal(work));
      }
    }
    if (!observed.desiredStateWritten() && !observed.target().allAre(Power.DOWN)) {
      effects.add(new SetDesiredState(accepted.target(), true));
    }
    return new Decision(s, effects);
  }

  /** A retry does not check volumes: the group stays at its site, and its VMs keep their disks. */
  private FailoverState completed() {
    List<ProofGap> mismatches =
        accepted.isRetry() ? List.of() : MismatchedVolumes.of(observed.replication());
    return mismatches.isEmpty()
        ? new Completed(NotRecovered.withOthers(accepted, observed.target()), unjoined())
        : new Failed(new FailureCause.OtherDisk(accepted.target(), ProofGap.issues(mismatches)));
  }

  private Optional<String> unjoined() {
    List<String> vms = observed.target().unjoined().stream().map(UnprotectedVm::name).toList();
    return vms.isEmpty() ? Optional.empty() : Optional.of(VmMessages.notJoined(vms));
  }

  /** The taints that may have blocked VMs. DRBD's agent restores a taint while its cause lasts. */
  private Optional<FailureCause.BlockingTaints> remainingTaints(StartingVms s) {
    String waitsFor = s.work().map(TaintRemovalRecord::waitsFor).orElse("");
    return observed.taints().isEmpty()
        ? Optional.empty()
        : Optional.of(new FailureCause.BlockingTaints(observed.taints().described(), waitsFor));
  }

  /** Finds VMs that are scheduled where DRBD cannot open their disks, and closed nodes. */
  static StartObstacles obstacles(AcceptedFailover accepted, Observation observed) {
    Map<String, Set<String>> misplaced = new LinkedHashMap<>();
    for (Observation.Vm vm : observed.target().vms()) {
      if (vm.power() == Power.BETWEEN) {
        misplaced.put(
            vm.name(),
            ClosedHosts.among(
                vm.remains().hosts(),
                accepted.target(),
                observed.replication().of(Set.of(vm.name())),
                observed.now()));
      }
    }
    misplaced.values().removeIf(Set::isEmpty);
    return new StartObstacles(
        accepted.target(),
        accepted.group().namespace(),
        misplaced,
        observed.target().closedNodes());
  }

  private static Decision failed(Cause cause) {
    return Decision.of(new Failed(cause));
  }
}
