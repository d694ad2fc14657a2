package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The state of one failover. It is stored in the {@code status} of the Failover in {@code dr-<d>}
 * before any of its effects run.
 */
public sealed interface FailoverState {

  default FailoverStep step() {
    return switch (this) {
      case Pending _ -> FailoverStep.CHECKING_SAFETY;
      case Closing _ -> FailoverStep.CLOSING;
      case StoppingVms _ -> FailoverStep.STOPPING_VMS;
      case Proving _ -> FailoverStep.PROVING;
      case AwaitingOperator _ -> FailoverStep.AWAITING_OPERATOR;
      case Granting _ -> FailoverStep.GRANTING;
      case RemovingTaints _ -> FailoverStep.REMOVING_TAINTS;
      case StartingVms _ -> FailoverStep.STARTING_VMS;
      case RollingBack _ -> FailoverStep.ROLLING_BACK;
      case Completed _, DryRunPassed _ -> FailoverStep.COMPLETED;
      case Failed _ -> FailoverStep.FAILED;
    };
  }

  /**
   * The number of steps until the VMs run, if nothing delays them. Finished failovers rank last, so
   * their cleanup waits for all others.
   */
  default int stepsLeft() {
    return switch (this) {
      case StartingVms _, RollingBack _ -> 1;
      case RemovingTaints _ -> 2;
      case Granting _ -> 3;
      case AwaitingOperator _, Proving _ -> 4;
      case StoppingVms _ -> 5;
      case Closing _ -> 6;
      case Pending _ -> 7;
      case Finished _ -> 8;
    };
  }

  sealed interface Active extends FailoverState {
    AcceptedFailover accepted();

    /** When this step times out. */
    Instant deadline();

    default Active withDeadline(Instant end) {
      return switch (this) {
        case Closing s -> new Closing(s.accepted(), end);
        case StoppingVms s -> new StoppingVms(s.accepted(), end);
        case Proving s -> new Proving(s.accepted(), s.proofFrom(), s.held(), end);
        case AwaitingOperator s ->
            new AwaitingOperator(s.accepted(), s.proofFrom(), s.commands(), end);
        case Granting s -> new Granting(s.accepted(), s.proofFrom(), s.by(), s.overridden(), end);
        case RemovingTaints s -> new RemovingTaints(s.accepted(), s.work().withEnd(end));
        case StartingVms s -> new StartingVms(s.accepted(), s.work(), s.waiting(), end);
        case RollingBack s -> new RollingBack(s.accepted(), s.why(), s.waiting(), end);
      };
    }
  }

  sealed interface Finished extends FailoverState {}

  /**
   * Requested, but not yet accepted or refused. Nothing has been changed.
   *
   * @param queued the request is valid and waits, without a time limit, for other failovers to
   *     finish. Each reconcile extends the deadline, so it passes only if no instance is running
   */
  record Pending(Instant deadline, boolean queued) implements FailoverState {

    private static final Duration DEADLINE_EXTENSION = Duration.ofMinutes(5);
    private static final Duration POSTPONEMENT = Duration.ofSeconds(10);

    /**
     * The minimum time left until the deadline when the request leaves the queue, so that preflight
     * can wait for missing facts.
     */
    private static final Duration MIN_TIME_LEFT = Duration.ofSeconds(30);

    public Pending(Instant deadline) {
      this(deadline, false);
    }

    Pending queuedAt(Instant now) {
      return queued && now.isBefore(deadline.minus(MIN_TIME_LEFT))
          ? this
          : new Pending(now.plus(DEADLINE_EXTENSION), true);
    }

    /**
     * Waits for routine work. The step is short, so that the wait for any other missing fact is
     * hardly longer than usual once the work has ended.
     */
    Pending postponedAt(Instant now) {
      return queued && now.isBefore(deadline.minus(MIN_TIME_LEFT))
          ? this
          : new Pending(now.plus(MIN_TIME_LEFT).plus(POSTPONEMENT), true);
    }

    /** Whether no instance reconciled the queued request around its deadline. */
    boolean wasAbandonedAt(Instant now) {
      return queued && now.isAfter(deadline.plus(MIN_TIME_LEFT));
    }

    /** When to reconcile again if no event arrives first. */
    public Instant requeueAt(Instant now) {
      Instant putOff = deadline.minus(MIN_TIME_LEFT);
      return queued && now.isBefore(putOff) ? putOff : deadline.plusMillis(1);
    }
  }

  /** The source loses ownership and is fenced, so none of the group's VMs can start there. */
  record Closing(AcceptedFailover accepted, Instant deadline) implements Active {}

  /**
   * GroupPolicy stops the source's VMs once this state is stored. Meanwhile the end offsets of the
   * agents' topics are read.
   */
  record StoppingVms(AcceptedFailover accepted, Instant deadline) implements Active {}

  /**
   * Verifying replication: nothing may be running at the source, and the target must have all data.
   *
   * @param proofFrom per site id, the offset in {@code site-<id>.drbd} from which records prove
   *     anything
   * @param held verification has passed, and the failover waits until {@code spec.hold} is cleared
   */
  record Proving(
      AcceptedFailover accepted, Map<String, Long> proofFrom, boolean held, Instant deadline)
      implements Active {
    public Proving(AcceptedFailover accepted, Map<String, Long> proofFrom, Instant deadline) {
      this(accepted, proofFrom, false, deadline);
    }
  }

  /**
   * Everything else is verified, but DRBD commands have to run before a VM may start at the target.
   *
   * @param commands those that an administrator has to run; empty while node agents run them all
   */
  record AwaitingOperator(
      AcceptedFailover accepted,
      Map<String, Long> proofFrom,
      List<String> commands,
      Instant deadline)
      implements Active {}

  /**
   * Verification has passed, and ownership is being transferred to the target. Once transferred, it
   * cannot be rolled back.
   *
   * @param by the rule that applied. It is stored before the transfer, so that a user's
   *     confirmation is on record
   * @param overridden node problems that {@code force} skipped; also stored before the transfer
   */
  record Granting(
      AcceptedFailover accepted,
      Map<String, Long> proofFrom,
      Rule by,
      List<String> overridden,
      Instant deadline)
      implements Active {

    public Granting {
      overridden = List.copyOf(overridden);
    }

    public Granting(
        AcceptedFailover accepted, Map<String, Long> proofFrom, Rule by, Instant deadline) {
      this(accepted, proofFrom, by, List.of(), deadline);
    }

    /** Records anything further that is accepted only on a user's confirmation. */
    Granting recording(Evidence evidence) {
      TreeSet<String> all = new TreeSet<>(overridden);
      all.addAll(evidence.overridden());
      Rule weakest = evidence.rule() == Rule.F ? Rule.F : by;
      return new Granting(accepted, proofFrom, weakest, List.copyOf(all), deadline);
    }
  }

  /**
   * The target owns the group, but DRBD's taints keep VMs off its nodes. No VM is started yet.
   *
   * @param work taints and affected groups that are on record, and the end of the window
   */
  record RemovingTaints(AcceptedFailover accepted, TaintRemovalRecord work) implements Active {
    @Override
    public Instant deadline() {
      return work.until();
    }
  }

  /**
   * @param work empty if no taint has blocked a VM
   * @param waiting VMs that were waiting in the boot order when the deadline was set; empty if no
   *     VM has waited
   */
  record StartingVms(
      AcceptedFailover accepted,
      Optional<TaintRemovalRecord> work,
      Optional<List<String>> waiting,
      Instant deadline)
      implements Active {
    public StartingVms(
        AcceptedFailover accepted, Optional<TaintRemovalRecord> work, Instant deadline) {
      this(accepted, work, Optional.empty(), deadline);
    }

    public StartingVms(AcceptedFailover accepted, Instant deadline) {
      this(accepted, Optional.empty(), deadline);
    }
  }

  /**
   * Ownership returns to the source, and the VMs restart there.
   *
   * @param waiting as in {@link StartingVms}
   */
  record RollingBack(
      AcceptedFailover accepted, Refusal why, Optional<List<String>> waiting, Instant deadline)
      implements Active {
    public RollingBack(AcceptedFailover accepted, Refusal why, Instant deadline) {
      this(accepted, why, Optional.empty(), deadline);
    }
  }

  /**
   * @param unjoined a sentence about the listed VMs that took no part, because they have not joined
   *     the group
   */
  record Completed(AcceptedFailover accepted, Optional<String> unjoined) implements Finished {
    public Completed(AcceptedFailover accepted) {
      this(accepted, Optional.empty());
    }
  }

  /**
   * A dry run passed. Nothing was changed.
   *
   * @param remarks messages about taints that would be removed, the groups this would affect, and
   *     the estimated duration
   */
  record DryRunPassed(AcceptedFailover accepted, List<String> remarks) implements Finished {
    public DryRunPassed {
      remarks = List.copyOf(remarks);
    }
  }

  /** Ended without success; {@code undone} if the group was rolled back to the source. */
  record Failed(Refusal why, boolean rolledBack) implements Finished {
    public Failed(Cause cause) {
      this(new Refusal(cause), false);
    }
  }
}
