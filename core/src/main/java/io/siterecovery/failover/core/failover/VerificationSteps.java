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
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a failover may transfer a group of VMs to the other site, must wait, or is rolled
 * back.
 *
 * <h2>The problem</h2>
 *
 * <p>A failover stops a group of VMs at one site, the <em>source</em>, and starts it at the other,
 * the <em>target</em>. DRBD replicates the disks between them. One record, the GroupOwnership, says
 * which site may run the group, and the VMs start as soon as it names the target. That write is the
 * <em>transfer</em> ("Grant" in the code), and it cannot be undone. If a VM can still write at the
 * source then, the two copies of its disk diverge. If the target lacks writes, the VM starts from
 * old data.
 *
 * <p>This class takes over after the source has been <em>fenced</em> ("Close" in the code): it has
 * lost the ownership, and if it is reachable, its VMs have been stopped and are kept from starting
 * again. An unreachable source cannot be told any of this, and may still be running them.
 *
 * <h2>Why the obvious way fails</h2>
 *
 * <p>The obvious way is to wait until DRBD's state reads "not in use, and in sync", to note that
 * the check has passed, and then to transfer. That goes wrong in three ways:
 *
 * <ul>
 *   <li>The state comes from an agent on each node, through Kafka, and can be older than the fence.
 *       "Not in use" may describe the moment before a VM restarted. Timestamps cannot rule that
 *       out, because clocks differ. A node that reports nothing may be cut off and still writing.
 *   <li>A check that has passed does not stay true. Each step is stored before it is carried out,
 *       and the control plane can crash or pause for minutes in between.
 *   <li>In an emergency, the check may never pass for every VM. Waiting for all of them would keep
 *       the healthy VMs down because of one bad disk.
 * </ul>
 *
 * <h2>The invariant</h2>
 *
 * <p><b>Ownership is transferred only by a decision that has itself just evaluated the evidence: no
 * VM that is to start at the target can write at the source, and the target has the data to start
 * it. Only two things can replace evidence from the source: a user's confirmation that it is off,
 * and a verification that passed under a hold (see below).</b> A timeout, a missing report or the
 * stored step alone never can. {@link #grant} is the only method here that writes the ownership.
 *
 * <p>{@link Verification} evaluates the reports and returns {@link Evidence}; "proof" in a name
 * means the same. A <em>planned</em> failover needs both sites to show that the source has stopped
 * and that the target has every write. An <em>emergency</em> failover accepts the loss of writes
 * that never reached the target, but not a second writer. If its source is unreachable, either
 * DRBD's quorum (a majority of the replicas) must show that the source cannot write, or a user must
 * confirm with {@code force: true} that it is off. That is trusted unless a report contradicts it.
 *
 * <p>Evidence must be newer than the fence, which needs no clock. After the fence, the end offsets
 * of the agents' Kafka topics are stored as {@code proofFrom}. Each heartbeat names the last offset
 * that Kafka acknowledged to its agent while the agent had nothing left to send. An offset at or
 * beyond {@code proofFrom} was assigned after the fence, so the agent's reports were complete at a
 * moment after the fence, and only then do they count. The <em>inspection</em> reads the source's
 * API server, past all caches, for <em>leftovers</em>: VM instances, pods and volume attachments.
 *
 * <h2>The steps</h2>
 *
 * <p>Evidence <em>holds</em> if it has no gaps and needs no commands. A <em>gap</em> is a condition
 * that is not met or not known, and it is <em>transient</em> if it may clear without a user. A
 * <em>command</em> is a DRBD command that has to run on a node first, such as the forced promotion
 * that lets a replica without a quorum accept writes.
 *
 * <ol>
 *   <li>{@code Proving} ({@link #verify}) waits for transient gaps to clear.
 *   <li>{@code AwaitingOperator} ({@link #awaitOperator}) follows if a VM lacks only commands. Node
 *       agents run those that they can, and the status asks an administrator to run the rest. VMs
 *       that are already verified do not wait for an administrator, so the step is then skipped. An
 *       emergency may also stay here when no command is left ({@link WaitSituation}).
 *   <li>{@code Granting} ({@link #grant}) verifies again, and transfers.
 * </ol>
 *
 * <p>When waiting cannot help or the time is up, a failover that may be partial, as every emergency
 * may, goes on with the verified VMs. The others are recorded as <em>not recovered</em>, stay
 * stopped at both sites, and are left out of later checks. If no VM is verified, the group has to
 * fail over as a whole, or a hold is set, the failover is rolled back: the group returns to the
 * source once that is reachable. A later failover to the same target can fetch the VMs that were
 * not recovered, which is a <em>recall</em>. A <em>retry</em> only starts VMs of a group that is
 * already there.
 *
 * <h2>Holds</h2>
 *
 * <p>A <em>hold</em> parks a verified failover in {@code Proving}, so that a recovery plan can
 * verify all its groups before it transfers any. {@code observed.hold()} is the request ({@code
 * spec.hold}). {@code s.held()} says that the failover is parked: {@link #hold} parks it, and
 * {@link #keepHeld} checks it again. {@code accepted.wasHeld()} says that this verification stays
 * valid if the source is lost, even after the hold is released. {@code evidence.holds()} and {@code
 * Fence.HOLDS} are unrelated to holds: they mean "is complete" and "is enforced".
 *
 * <p>{@code wasHeld} needs a planned failover whose source enforces the fence in its API server, so
 * that the VMs stay off even if that site is cut off or restarts. Any sign that something has run
 * there clears it ({@link HeldProof}). The target is always checked again before the transfer.
 *
 * <h2>Example</h2>
 *
 * <p>A planned failover fences the source and reads the end offset 500. The source node's last
 * report says "not in use", but its agent has only seen offset 498 acknowledged, so that is a
 * transient gap and the failover waits. The next heartbeats carry 501, the evidence holds, and
 * {@code Granting} is stored. Then the control plane crashes, and meanwhile someone opens the disk
 * on the source node. The next instance finds {@code Granting}, but does not transfer: it verifies
 * again and sees the open disk. If the disk is still open at the deadline, the failover is rolled
 * back.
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
   * @param before the deadline of the previous step, which a takeover may have moved beyond that of
   *     the failover
   */
  Decision begin(Map<String, Long> proofFrom, Instant before) {
    Instant deadline = observed.now().plus(accepted.limits().data());
    Instant soonest = observed.now().plus(MIN_PROOF_TIME);
    Instant latest = Collections.max(List.of(accepted.deadline(), before, soonest));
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
    // Wait for the inspection even if the failover is bound to fail. Otherwise its message would
    // list the missing inspection next to the real cause.
    boolean uninspected = observed.inspection().isEmpty() && observed.source().allStopped();
    if ((results.anyTransient() || uninspected) && !over) {
      return inspectSource(s);
    }
    // VMs that are ready wait for node agents, which take seconds, but not for a user.
    Instant deadline = observed.now().plus(accepted.operatorTimeout());
    if (results.commands().isEmpty()
        || (results.anyVerified() && !pending(results, deadline).awaitsAgents())) {
      return transferVerifiedOrRollBack(results, s.proofFrom(), evidence);
    }
    return Decision.of(awaitingOperator(results, s.proofFrom(), deadline));
  }

  private PendingCommands pending(VerificationByVm results, Instant deadline) {
    return PendingCommands.since(
        deadline.minus(accepted.operatorTimeout()), accepted, results.commands(), observed.now());
  }

  /** The commands that this step waits for now. */
  PendingCommands pending(AwaitingOperator s, Ownership ownership) {
    return pending(proofs(s.proofFrom(), ownership, true).each(), s.deadline());
  }

  /**
   * Gives up only the VMs that no command can help ({@code lacking}). The transfer gives up all
   * that are still {@code unverified}, including those whose commands have not been run.
   */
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

  /**
   * Whether a failover with {@code wasHeld} stays parked. Nothing is checked while the source is
   * unreachable. Commands are ignored, so on this path a forced promotion waits until the hold is
   * released, and a rollback finds the disks unchanged.
   */
  private boolean isStillVerified(Proving s, Ownership ownership) {
    return !observed.source().reachable()
        || proofs(s.proofFrom(), ownership, true).together().gaps().isEmpty();
  }

  /**
   * Parks the failover. The hold's expiry counts from the failover's start, so losing and regaining
   * the evidence cannot extend it. It is suspended while a failover with {@code wasHeld} cannot
   * reach its source, because a rollback could not start the VMs there.
   */
  private Decision hold(Proving s) {
    Instant expiry = accepted.startedAt().plus(accepted.limits().operator());
    if (observed.isPast(expiry) && (observed.source().reachable() || !accepted.wasHeld())) {
      return rollback.begin(new FailureCause.HoldExpired(accepted.limits().operator()));
    }
    if (accepted.needsSource()
        && observed.fence() == Fence.UNTRIED
        && !observed.isPast(s.deadline())) {
      // A dry run shows whether the source enforces the fence, which wasHeld requires. Its
      // result is not stored, so an instance that has taken over must try again.
      return Decision.of(s, new TryFence(accepted.source()));
    }
    boolean outlasts =
        accepted.wasHeld()
            || (!accepted.isEmergency()
                && observed.fence() == Fence.HOLDS
                && !new HeldProof(accepted, observed).isRefuted());
    return Decision.of(new Proving(accepted.held(outlasts), s.proofFrom(), true, expiry));
  }

  /** A held failover that loses its evidence has the usual time to regain it. */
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
    return switch (situation(s, results, pending, same)) {
      case SOME_VMS_VERIFIED, PLANNED_WITH_GAPS, EMERGENCY_STRANDED, GAP_MAY_CLEAR -> {
        Instant deadline = observed.now().plus(accepted.limits().data());
        yield Decision.of(new Proving(accepted, s.proofFrom(), deadline));
      }
      case OTHER_COMMANDS -> Decision.of(awaitingOperator(results, s.proofFrom(), s.deadline()));
      case SAME_COMMANDS, EMERGENCY_MAY_RECOVER -> {
        List<Effect> effects = new ArrayList<>(inspectSource(s).effects());
        effects.addAll(pending.effects());
        yield new Decision(s, effects);
      }
    };
  }

  /**
   * What a failover finds while it waits for commands and its evidence is incomplete. While the
   * commands run, VMs may join the group, and nodes may fail or return.
   */
  private enum WaitSituation {
    /** Commands are needed, and the status is up to date. Keep waiting. */
    SAME_COMMANDS,
    /** Commands are needed, but the status has to list others. Store them, and keep waiting. */
    OTHER_COMMANDS,
    /**
     * The commands have changed, and a VM has a transient gap. Verify again, because storing the
     * new commands would record that VM as not recovered.
     */
    GAP_MAY_CLEAR,
    /** No command is needed, and some VMs could start. Verify again, so that they do. */
    SOME_VMS_VERIFIED,
    /**
     * No command is needed and no VM is verified, in a planned failover. Verify again, which has a
     * short deadline, because a rollback can start the VMs at the source.
     */
    PLANNED_WITH_GAPS,
    /**
     * The same in an emergency in which no user was asked to act, the agents' time is up, and no
     * gap may clear. Verify again, so that it fails without waiting for the operator timeout.
     */
    EMERGENCY_STRANDED,
    /**
     * The same in any other emergency: a user or an agent may still be at work, or a gap may clear.
     * Keep waiting, because the source may be unable to take the VMs back.
     */
    EMERGENCY_MAY_RECOVER
  }

  /**
   * @param same the status already lists the commands that an administrator has to run
   */
  private WaitSituation situation(
      AwaitingOperator s, VerificationByVm results, PendingCommands pending, boolean same) {
    if (!results.commands().isEmpty()) {
      if (same) {
        return WaitSituation.SAME_COMMANDS;
      }
      return results.anyTransient() ? WaitSituation.GAP_MAY_CLEAR : WaitSituation.OTHER_COMMANDS;
    }
    if (results.anyVerified()) {
      return WaitSituation.SOME_VMS_VERIFIED;
    }
    if (!accepted.isEmergency()) {
      return WaitSituation.PLANNED_WITH_GAPS;
    }
    boolean stranded = s.commands().isEmpty() && pending.overdue() && !results.anyTransient();
    return stranded ? WaitSituation.EMERGENCY_STRANDED : WaitSituation.EMERGENCY_MAY_RECOVER;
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
    if (!accepted.isEmergency() && !hasVmsToTransfer()) {
      // No evidence is missing then, but VMs that have not joined may still run at the source.
      return rollback.begin(new FailureCause.NoMembers(accepted.group()));
    }
    // Verify again: an instance that was interrupted may have stored this state long ago.
    // Some problems can be overridden with force only after the wait for DRBD. If overrides are
    // stored, count that wait as over, or the same problems would be gaps again.
    Verification proofs = proofs(s.proofFrom(), current.ownership(), !s.overridden().isEmpty());
    Evidence evidence = proofs.together();
    if (accepted.wasHeld() && !evidence.commands().isEmpty()) {
      // A command has become necessary, for example because the target lost its quorum with the
      // source. This step runs no commands, so go back to the steps that do.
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
   * Whether the ownership is already transferred although the stored step is still {@code Proving}.
   * Only an upgrade finds this: in a plain planned failover, earlier releases wrote the ownership
   * and the step {@code Granting} at the same time, and could stop with only the first written.
   */
  boolean isGrantedEarly(Ownership ownership) {
    boolean plain =
        !accepted.allowsPartial()
            && !accepted.isRetry()
            && !accepted.forced()
            && accepted.notRecovered().isEmpty();
    return plain && isGranted(ownership);
  }

  /** A VM that the previous failover left at the target counts, although it needs no evidence. */
  private boolean hasVmsToTransfer() {
    return !observed.members().isEmpty()
        || !NotRecovered.names(accepted.notRecovered())
            .containsAll(observed.source().notRecovered());
  }

  private Ownership granted(Ownership closed) {
    Set<String> left = NotRecovered.names(accepted.notRecovered());
    if (!accepted.isRecall()) {
      // Members that the group no longer lists were not verified, and may be listed again.
      Set<String> unverified = closed.recorded().keySet();
      unverified.removeAll(observed.members());
      unverified.removeAll(closed.notRecoveredAt(accepted.source()));
      left.addAll(unverified);
    }
    Ownership granted =
        accepted.isRecall()
            ? closed.recalled(recoveredVms())
            : closed.grant(accepted.target(), left);
    return accepted
        .fromSnapshot()
        .filter(vm -> !left.contains(vm.virtualMachine()))
        .map(granted::starting)
        .orElse(granted);
  }

  private boolean isGranted(Ownership ownership) {
    return ownership.owner().isAt(accepted.target())
        && recoveredVms().stream().noneMatch(ownership.notRecovered()::contains);
  }

  /**
   * The VMs that a recall recovers, which follow the rest of their group to the target. One that
   * the group no longer lists was not verified.
   */
  private Set<String> recoveredVms() {
    Set<String> followers = new HashSet<>(accepted.recalled());
    followers.removeAll(NotRecovered.names(accepted.notRecovered()));
    followers.retainAll(observed.members());
    return followers;
  }

  /**
   * @param waited the wait for DRBD ({@code limits().data()}) counts as over. A disk that is still
   *     Consistent (intact, but DRBD cannot tell whether it is the latest) is then no longer
   *     expected to become UpToDate (known to be the latest) without a command
   */
  private Verification proofs(Map<String, Long> from, Ownership ownership, boolean waited) {
    FencingToken token = ownership.fencingToken(deployment, accepted.group());
    return new Verification(accepted, observed, token, from, waited);
  }
}
