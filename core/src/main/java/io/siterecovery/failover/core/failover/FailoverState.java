package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.taint.TaintRemovalPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The state of one failover. It is stored in the {@code status} of the Failover in {@code dr-<d>}
 * before any effect of it is carried out.
 */
public sealed interface FailoverState {

    /**
     * Steps until the VMs run, if nothing delays them. Finished failovers come last: clearing up
     * after them waits for all others.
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
        FailoverPlan plan();

        /** The moment at which this step fails. */
        Instant deadline();
    }

    sealed interface Finished extends FailoverState {}

    /**
     * Ordered, and neither accepted nor refused yet. Nothing has been changed.
     *
     * @param queued the order can be accepted, and waits until other failovers have ended, however
     *     long that takes. Each look extends the deadline, so it passes only if no instance looks
     */
    record Pending(Instant deadline, boolean queued) implements FailoverState {

        private static final Duration PUT_OFF_BY = Duration.ofMinutes(5);

        /**
         * The least time before the deadline when the order's turn comes. In that time preflight
         * can wait for facts that are still missing.
         */
        private static final Duration LEAST_LEFT = Duration.ofSeconds(30);

        public Pending(Instant deadline) {
            this(deadline, false);
        }

        Pending queuedAt(Instant now) {
            return queued && now.isBefore(deadline.minus(LEAST_LEFT))
                    ? this
                    : new Pending(now.plus(PUT_OFF_BY), true);
        }

        /** Whether no instance looked at the order when its turn or its deadline came. */
        boolean wasForgottenAt(Instant now) {
            return queued && now.isAfter(deadline.plus(LEAST_LEFT));
        }

        /** The moment at which there is something to decide, even if no event arrives before. */
        public Instant lookAgainAt(Instant now) {
            Instant putOff = deadline.minus(LEAST_LEFT);
            return queued && now.isBefore(putOff) ? putOff : deadline.plusMillis(1);
        }
    }

    /** The source loses the group, and the fence there refuses every start of the group's VMs. */
    record Closing(FailoverPlan plan, Instant deadline) implements Active {}

    /**
     * The source's VMs are being stopped, and the present end offsets of the agents' topics are
     * read.
     */
    record StoppingVms(FailoverPlan plan, Instant deadline) implements Active {}

    /**
     * The failover waits for the proof that nothing runs at the source and that the target has all
     * data.
     *
     * @param proofFrom per site id, the offset in {@code site-<id>.drbd} from which records prove
     *     anything
     */
    record Proving(FailoverPlan plan, Map<String, Long> proofFrom, Instant deadline)
            implements Active {}

    /**
     * Everything else is verified, but DRBD commands have to run before a VM may start at the
     * target.
     *
     * @param commands those that an administrator has to run; empty while node agents run them all
     */
    record AwaitingOperator(
            FailoverPlan plan, Map<String, Long> proofFrom, List<String> commands, Instant deadline)
            implements Active {}

    /**
     * The proof is complete, and the target becomes the holder. After Grant there is no undo.
     *
     * @param by the rule of the proof. It is stored before Grant, so that a user's confirmation is
     *     on record
     * @param passedOver flaws of hosts that the order's {@code force} ignored; also stored before
     *     Grant
     */
    record Granting(
            FailoverPlan plan,
            Map<String, Long> proofFrom,
            Rule by,
            List<String> passedOver,
            Instant deadline)
            implements Active {

        public Granting {
            passedOver = List.copyOf(passedOver);
        }

        public Granting(FailoverPlan plan, Map<String, Long> proofFrom, Rule by, Instant deadline) {
            this(plan, proofFrom, by, List.of(), deadline);
        }

        /** Adds what is accepted by now only because a user confirmed it. */
        Granting recording(Evidence evidence) {
            TreeSet<String> all = new TreeSet<>(passedOver);
            all.addAll(evidence.passedOver());
            Rule weakest = evidence.rule() == Rule.F ? Rule.F : by;
            return new Granting(plan, proofFrom, weakest, List.copyOf(all), deadline);
        }
    }

    /**
     * The target holds the group, but DRBD's taints keep VMs from its nodes. No VM is started yet.
     *
     * @param work taints and affected groups that are on record, and the end of the window
     */
    record RemovingTaints(FailoverPlan plan, TaintRemovalPlan work) implements Active {
        @Override
        public Instant deadline() {
            return work.until();
        }
    }

    /**
     * @param work empty if no taint was ever in the way
     * @param waiting VMs whose turn in the boot order had not come when the deadline was set; empty
     *     if no VM has waited
     */
    record StartingVms(
            FailoverPlan plan,
            Optional<TaintRemovalPlan> work,
            Optional<List<String>> waiting,
            Instant deadline)
            implements Active {
        public StartingVms(FailoverPlan plan, Optional<TaintRemovalPlan> work, Instant deadline) {
            this(plan, work, Optional.empty(), deadline);
        }

        public StartingVms(FailoverPlan plan, Instant deadline) {
            this(plan, Optional.empty(), deadline);
        }
    }

    /**
     * The source becomes the holder again, and its VMs start there.
     *
     * @param waiting as in {@link StartingVms}
     */
    record RollingBack(
            FailoverPlan plan, Refusal why, Optional<List<String>> waiting, Instant deadline)
            implements Active {
        public RollingBack(FailoverPlan plan, Refusal why, Instant deadline) {
            this(plan, why, Optional.empty(), deadline);
        }
    }

    record Completed(FailoverPlan plan) implements Finished {}

    /**
     * A dry run found no reason against the failover. Nothing was changed.
     *
     * @param remarks in words: taints that would be removed, groups that would be passed over for
     *     that, and how long the failover may take
     */
    record Rehearsed(FailoverPlan plan, List<String> remarks) implements Finished {
        public Rehearsed {
            remarks = List.copyOf(remarks);
        }
    }

    /** Ended without success; {@code undone} if the group was given back to the source. */
    record Failed(Refusal why, boolean undone) implements Finished {}
}
