package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.InspectSource;
import io.siterecovery.failover.core.failover.Effect.TryFence;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.ProofGap;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.repair.DrbdCommands;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides the steps from verifying replication to transferring ownership: the target must have all
 * data, and no VM may write at the source. Where DRBD and the clusters cannot prove this, users can
 * confirm it or run repair commands.
 */
final class VerificationSteps {

  /** VMs that stop just before the failover's deadline still leave time to inspect the source. */
  private static final Duration MIN_PROOF_TIME = Duration.ofSeconds(5);

  private final AcceptedFailover accepted;
  private final Observation observed;
  private final String deployment;
  private final Rollback rollback;
  private final AfterTransfer afterTransfer;

  VerificationSteps(
      AcceptedFailover accepted,
      Observation observed,
      String deployment,
      Rollback rollback,
      AfterTransfer afterTransfer) {
    this.accepted = accepted;
    this.observed = observed;
    this.deployment = deployment;
    this.rollback = rollback;
    this.afterTransfer = afterTransfer;
  }

  /**
   * @param proofFrom ends of the agents' topics after Close; only later reports count
   */
  Decision begin(Map<String, Long> proofFrom) {
    Instant deadline = observed.now().plus(accepted.limits().data());
    Instant soonest = observed.now().plus(MIN_PROOF_TIME);
    Instant latest = accepted.deadline().isAfter(soonest) ? accepted.deadline() : soonest;
    return Decision.of(
        new Proving(accepted, proofFrom, FailoverTimeouts.earlier(deadline, latest)));
  }

  Decision verify(Proving s, Ownership ownership) {
    if (accepted.wasHeld() && new HeldProof(accepted, observed).isRefuted()) {
      return Decision.of(
          new Proving(
              accepted.held(false), s.proofFrom(), observed.now().plus(accepted.limits().data())));
    }
    if (accepted.wasHeld()
        && observed.hold() != Observation.Hold.NONE
        && isStillVerified(s, ownership)) {
      return hold(s);
    }
    if (s.held()) {
      return keepHeld(s, proofs(s.proofFrom(), ownership, false).together());
    }
    boolean over = observed.isPast(s.deadline());
    Verification proofs = proofs(s.proofFrom(), ownership, over);
    Evidence evidence = proofs.together();
    if (evidence.holds()) {
      return verified(s, evidence, s.deadline());
    }
    VerificationByVm results = proofs.each();
    // Otherwise a refusal would name the missing inspection as one of its causes.
    boolean uninspected = observed.inspection().isEmpty() && observed.source().allStopped();
    if ((results.anyTransient() || uninspected) && !over) {
      return inspectSource(s);
    }
    // VMs that are ready wait for node agents, which take seconds, but not for a user.
    Instant deadline = observed.now().plus(operatorTimeout());
    if (results.commands().isEmpty()
        || (results.anyVerified() && !pending(results, deadline).awaitsAgents())) {
      return transferVerifiedOrRollBack(results, s.proofFrom(), evidence);
    }
    return Decision.of(awaitingOperator(results, s.proofFrom(), deadline));
  }

  /** The VMs of a planned failover are down meanwhile, and can start again at the source. */
  private Duration operatorTimeout() {
    FailoverTimeouts limits = accepted.limits();
    return accepted.isEmergency() || limits.operator().compareTo(limits.failover()) < 0
        ? limits.operator()
        : limits.failover();
  }

  private PendingCommands pending(VerificationByVm results, Instant deadline) {
    return PendingCommands.since(
        deadline.minus(operatorTimeout()), accepted, results.commands(), observed.now());
  }

  /** The commands that this step waits for now. */
  PendingCommands pending(AwaitingOperator s, Ownership ownership) {
    return pending(proofs(s.proofFrom(), ownership, true).each(), s.deadline());
  }

  private AwaitingOperator awaitingOperator(
      VerificationByVm results, Map<String, Long> from, Instant deadline) {
    return new AwaitingOperator(
        accepted.allowsPartial()
            ? accepted.withMoreNotRecovered(results.lacking(accepted.target()))
            : accepted,
        from,
        pending(results, deadline).printed(),
        deadline);
  }

  /**
   * Transfers ownership for the verified VMs only, so that one faulty VM does not block the others.
   * If no VM is verified, or the failover has a hold, it is rolled back.
   */
  private Decision transferVerifiedOrRollBack(
      VerificationByVm results, Map<String, Long> from, Evidence evidence) {
    return results.anyVerified() && observed.hold() == Observation.Hold.NONE
        ? Decision.of(
            new Granting(
                accepted.withMoreNotRecovered(results.unverified(accepted.target())),
                from,
                results.rule(),
                results.overridden(),
                observed.now().plus(accepted.limits().data())))
        : rollback.begin(
            new FailureCause.DataNotVerified(
                accepted.group(),
                accepted.target(),
                ProofGap.issues(evidence.gaps()),
                DrbdCommands.texts(evidence.commands())));
  }

  private Decision verified(Proving s, Evidence evidence, Instant deadline) {
    return observed.hold() == Observation.Hold.NONE
        ? Decision.of(
            new Granting(accepted, s.proofFrom(), evidence.rule(), evidence.overridden(), deadline))
        : hold(s);
  }

  /** A promotion waits for the release, so that a rollback finds the disks unchanged. */
  private boolean isStillVerified(Proving s, Ownership ownership) {
    return !observed.source().reachable()
        || proofs(s.proofFrom(), ownership, true).together().gaps().isEmpty();
  }

  /**
   * A hold ends at a fixed time, so that losing and regaining the proof cannot extend it. It lasts
   * while there is no source to return to. Only a fence that the source enforces itself lets the
   * proof outlast the source.
   */
  private Decision hold(Proving s) {
    Instant expiry = accepted.startedAt().plus(accepted.limits().operator());
    if (observed.isPast(expiry) && (observed.source().reachable() || !accepted.wasHeld())) {
      return rollback.begin(new FailureCause.HoldExpired(accepted.limits().operator()));
    }
    if (accepted.needsSource()
        && observed.fence() == Fence.UNTRIED
        && !observed.isPast(s.deadline())) {
      return Decision.of(s, new TryFence(accepted.source()));
    }
    boolean outlasts =
        accepted.wasHeld()
            || (!accepted.isEmergency()
                && observed.fence() == Fence.HOLDS
                && !new HeldProof(accepted, observed).isRefuted());
    return Decision.of(new Proving(accepted.held(outlasts), s.proofFrom(), true, expiry));
  }

  /** A held failover that loses its proof has the usual time to regain it. */
  private Decision keepHeld(Proving s, Evidence evidence) {
    Instant deadline = observed.now().plus(accepted.limits().data());
    return evidence.holds()
        ? verified(s, evidence, deadline)
        : Decision.of(new Proving(accepted, s.proofFrom(), deadline));
  }

  /** A failover that can do without the source does not inspect an unreachable one. */
  private Decision inspectSource(Active s) {
    boolean known = observed.inspection().map(i -> i.leftovers().isEmpty()).orElse(false);
    return known || (!accepted.needsSource() && !observed.source().reachable())
        ? Decision.of(s)
        : Decision.of(s, new InspectSource(accepted.source()));
  }

  Decision awaitOperator(AwaitingOperator s, Ownership ownership) {
    Verification proofs = proofs(s.proofFrom(), ownership, true);
    Evidence evidence = proofs.together();
    if (evidence.holds()) {
      Instant deadline = observed.now().plus(accepted.limits().data());
      Proving again = new Proving(accepted, s.proofFrom(), deadline);
      return observed.hold() == Observation.Hold.NONE
          ? verified(again, evidence, deadline)
          : Decision.of(again);
    }
    VerificationByVm results = proofs.each();
    if (observed.isPast(s.deadline())) {
      return transferVerifiedOrRollBack(results, s.proofFrom(), evidence);
    }
    PendingCommands pending = pending(results, s.deadline());
    boolean same = pending.printed().equals(s.commands());
    boolean agentsGaveUp = s.commands().isEmpty() && !same;
    if (agentsGaveUp && results.anyVerified() && !results.anyTransient()) {
      return transferVerifiedOrRollBack(results, s.proofFrom(), evidence);
    }
    // While a user runs the commands, VMs may join the group, and nodes may fail or return.
    // Verification is repeated if no command is needed any more, or if a VM has a gap that may
    // clear automatically, since it would otherwise not be recovered. If no user was asked to
    // act, a permanent gap must not wait for the operator timeout.
    boolean stranded = s.commands().isEmpty() && pending.overdue() && !results.anyTransient();
    if (results.commands().isEmpty()
        ? results.anyVerified() || !accepted.isEmergency() || stranded
        : !same && results.anyTransient()) {
      Instant deadline = observed.now().plus(accepted.limits().data());
      return Decision.of(new Proving(accepted, s.proofFrom(), deadline));
    }
    if (!results.commands().isEmpty() && !same) {
      return Decision.of(awaitingOperator(results, s.proofFrom(), s.deadline()));
    }
    List<Effect> effects = new ArrayList<>(inspectSource(s).effects());
    effects.addAll(pending.effects());
    return new Decision(s, effects);
  }

  Decision grant(Granting s, ObservedOwnership current) {
    if (isGranted(current.ownership())) {
      return Decision.of(
          observed.taints().isEmpty()
              ? afterTransfer.starting(Optional.empty())
              : afterTransfer.removing());
    }
    if (observed.cancelled()) {
      return rollback.begin(new FailureCause.Cancelled());
    }
    if (accepted.hasLost(observed.source())) {
      return rollback.begin(
          new FailureCause.SourceLost(accepted.group(), accepted.source(), accepted.target()));
    }
    // Verify again: an instance that was interrupted may have stored this state long ago.
    // What was overridden after a wait is not waited for a second time.
    Verification proofs = proofs(s.proofFrom(), current.ownership(), !s.overridden().isEmpty());
    Evidence evidence = proofs.together();
    if (accepted.wasHeld() && !evidence.commands().isEmpty()) {
      // The source was lost a moment ago, and took the target's quorum with it.
      return Decision.of(new Proving(accepted, s.proofFrom(), s.deadline()));
    }
    if (!evidence.holds()) {
      return observed.isPast(s.deadline())
          ? transferVerifiedOrRollBack(proofs.each(), s.proofFrom(), evidence)
          : inspectSource(s);
    }
    // Before the transfer, the status must record everything that is accepted only on a user's
    // confirmation.
    Granting recorded = s.recording(evidence);
    if (!recorded.equals(s)) {
      return Decision.of(recorded);
    }
    return Decision.of(s, new WriteOwnership(current, granted(current.ownership())));
  }

  /**
   * Whether Grant is written although its step is not stored. Earlier releases wrote both at the
   * same time in a plain planned failover, and may have been stopped in between.
   */
  boolean isGrantedEarly(Ownership ownership) {
    boolean plain =
        !accepted.allowsPartial()
            && !accepted.isRetry()
            && !accepted.forced()
            && accepted.notRecovered().isEmpty();
    return plain && isGranted(ownership);
  }

  private Ownership granted(Ownership closed) {
    return accepted.isRecall()
        ? closed.recalled(recoveredVms())
        : closed.grant(accepted.target(), NotRecovered.names(accepted.notRecovered()));
  }

  private boolean isGranted(Ownership ownership) {
    return ownership.owner().isAt(accepted.target())
        && recoveredVms().stream().noneMatch(ownership.notRecovered()::contains);
  }

  /** The VMs from {@code recalled} that are recovered this time. */
  private Set<String> recoveredVms() {
    Set<String> followers = new HashSet<>(accepted.recalled());
    followers.removeAll(NotRecovered.names(accepted.notRecovered()));
    return followers;
  }

  /**
   * @param waited {@code DRBD_WAIT_TIME} has elapsed: a Consistent disk will not become UpToDate
   *     automatically
   */
  private Verification proofs(Map<String, Long> from, Ownership ownership, boolean waited) {
    FencingToken claim = ownership.fencingToken(deployment, accepted.group());
    return new Verification(accepted, observed, claim, from, waited);
  }
}
