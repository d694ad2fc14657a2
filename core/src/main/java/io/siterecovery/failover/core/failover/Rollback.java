package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.refusal.PendingVms;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Rolls back a failover before the transfer: the source regains ownership and restarts its VMs. */
final class Rollback {

  private final AcceptedFailover accepted;
  private final Observation observed;
  private final String deployment;
  private final AfterTransfer afterTransfer;

  Rollback(
      AcceptedFailover accepted,
      Observation observed,
      String deployment,
      AfterTransfer afterTransfer) {
    this.accepted = accepted;
    this.observed = observed;
    this.deployment = deployment;
    this.afterTransfer = afterTransfer;
  }

  /**
   * Starts the rollback. If the failover only covered VMs that an earlier one did not recover, they
   * stay stopped at both sites instead.
   */
  Decision begin(Cause cause) {
    if (accepted.isRecall()) {
      return Decision.of(
          new Failed(new FailureCause.StillNotRecovered(cause, accepted.recalled())));
    }
    return Decision.of(new RollingBack(accepted, new Refusal(cause), deadline()));
  }

  private Instant deadline() {
    return observed.now().plus(timeout(accepted, observed));
  }

  /**
   * The time is short after an emergency failover, because the user may have to start another one
   * before VMs can run anywhere.
   */
  static Duration timeout(AcceptedFailover accepted, Observation observed) {
    Duration usual = observed.source().startTimeout(accepted.limits().start());
    Duration data = accepted.limits().data();
    return accepted.isEmergency() && data.compareTo(usual) < 0 ? data : usual;
  }

  Decision next(RollingBack s, ObservedOwnership current) {
    Owner holder = current.ownership().owner();
    boolean over =
        observed.isPast(s.deadline())
            || observed.source().lost()
            || observed.source().waitsOnlyFor(observed.nodes().unreachableAt(accepted.source()));
    if (holder.isAt(accepted.target())) {
      // Ownership was transferred before the rollback began, and that cannot be undone.
      return Decision.of(afterTransfer.starting(Optional.empty()));
    }
    if (holder instanceof Owner.Moving && observed.source().reachable()) {
      return Decision.of(
          s, new WriteOwnership(current, current.ownership().grant(accepted.source())));
    }
    if (holder instanceof Owner.Moving) {
      return over
          ? Decision.of(
              new Failed(
                  new FailureCause.NotRolledBack(
                      s.why().cause(),
                      accepted.group(),
                      accepted.source(),
                      accepted.target(),
                      deployment)))
          : Decision.of(s);
    }
    if (current.ownership().hasPendingState(DesiredPower.STOPPED)) {
      return rolledBack(s, Optional.empty());
    }
    if (observed.source().allRunning()) {
      // Until its token is renewed, a delayed write of this failover can still stop a VM.
      return observed.source().hasTokenBefore(current.ownership().epoch())
              && !observed.isPast(s.deadline())
          ? Decision.of(s)
          : rolledBack(s, Optional.of(observed.source().notUp(accepted.group())));
    }
    if (observed.source().beginsNextBootStep(s.waiting())) {
      return Decision.of(
          new RollingBack(accepted, s.why(), Optional.of(observed.source().waiting()), deadline()));
    }
    if (over) {
      return rolledBack(s, Optional.of(observed.source().notUp(accepted.group())));
    }
    return observed.desiredStateWritten()
        ? Decision.of(s)
        : Decision.of(s, new SetDesiredState(accepted.source(), true));
  }

  private Decision rolledBack(RollingBack s, Optional<PendingVms> notRunning) {
    Cause cause =
        observed.source().reachable() && observed.source().vms().isEmpty()
            ? new FailureCause.RolledBackWithoutVms(
                s.why().cause(), accepted.group(), accepted.source())
            : new FailureCause.RolledBack(
                s.why().cause(), accepted.group(), accepted.source(), notRunning, notStarted());
    return Decision.of(new Failed(new Refusal(cause), true));
  }

  /** The VMs that the rollback does not wait for, and has not seen running. */
  private List<String> notStarted() {
    Set<String> vms = new TreeSet<>();
    observed.ownership().ifPresent(o -> vms.addAll(o.ownership().recorded().keySet()));
    observed.source().unjoined().forEach(vm -> vms.add(vm.name()));
    for (Observation.Vm vm : observed.source().vms()) {
      if (vm.keptOff() && vm.power() != Observation.Power.UP) {
        vms.add(vm.name());
      } else {
        vms.remove(vm.name());
      }
    }
    return List.copyOf(vms);
  }
}
