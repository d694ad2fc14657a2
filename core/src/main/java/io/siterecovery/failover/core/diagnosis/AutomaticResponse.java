package io.siterecovery.failover.core.diagnosis;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.EmergencyProof.Situation;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a group fails over automatically. Its site must be confirmed as lost, and a delay
 * must have passed in which a person can decide better. Only VMs move for whose volumes DRBD's
 * quorum proves that no other node writes. Pure.
 */
public final class AutomaticResponse {

    /**
     * Time for DRBD to confirm the data of more disks, so that all VMs can move together. After it,
     * the group moves without VMs whose data is not proven.
     */
    private static final Duration TO_SETTLE = Duration.ofSeconds(30);

    /** The decision for a group. */
    public sealed interface Answer {
        record Nothing() implements Answer {}

        /** Judge the group again at this time. */
        record LookAgain(Instant at) implements Answer {}

        /**
         * Create a Failover.
         *
         * @param name consists of group and epoch, so that all instances and all repetitions create
         *     the same Failover
         */
        record Order(String name, ClusterId target, String reason) implements Answer {}
    }

    /**
     * @param source diagnosis of the site that holds the group
     * @param target diagnosis of the other site
     * @param delay minimum time between the loss of the site and the Failover
     */
    public record Seen(
            GroupId group,
            Ownership ownership,
            ClusterId other,
            Optional<Diagnosis> source,
            Optional<Diagnosis> target,
            Replication replication,
            Duration delay,
            Instant now) {}

    public static Answer judge(Seen seen) {
        if (seen.ownership().lock().isPresent()
                || !(seen.ownership().holder() instanceof Holder.At(ClusterId holder))
                || !is(seen.source(), Verdict.SITE_DOWN)
                || !is(seen.target(), Verdict.HEALTHY)) {
            return new Answer.Nothing();
        }
        Diagnosis lost = seen.source().orElseThrow();
        Instant due = lost.since().plus(seen.delay());
        if (!lost.confirmed() || due.isAfter(seen.now())) {
            return new Answer.LookAgain(due.isAfter(seen.now()) ? due : seen.now().plusSeconds(1));
        }
        boolean late = due.plus(TO_SETTLE).isBefore(seen.now());
        if (!isProven(seen, holder, seen.replication()) && !(late && anyIsProven(seen, holder))) {
            return new Answer.LookAgain(seen.now().plusSeconds(5));
        }
        return new Answer.Order(
                name(seen.group(), seen.ownership().epoch()), seen.other(), lost.described());
    }

    /**
     * Whether the proof holds for at least one VM. The Failover leaves the other VMs behind, as an
     * emergency ordered by a person does.
     */
    private static boolean anyIsProven(Seen seen, ClusterId holder) {
        return seen.replication().volumes().stream()
                .map(GroupVolume::vm)
                .distinct()
                .anyMatch(vm -> isProven(seen, holder, seen.replication().of(Set.of(vm))));
    }

    private static boolean isProven(Seen seen, ClusterId holder, Replication disks) {
        Evidence evidence =
                EmergencyProof.judge(
                        new Situation(
                                disks,
                                holder,
                                seen.other(),
                                Optional.empty(),
                                false,
                                Optional.empty(),
                                false,
                                seen.now()));
        return evidence.rule() == Rule.Q && evidence.holds();
    }

    private static boolean is(Optional<Diagnosis> diagnosis, Verdict verdict) {
        return diagnosis.filter(d -> d.verdict() == verdict).isPresent();
    }

    static String name(GroupId group, long epoch) {
        return String.format(Locale.ROOT, "auto-%s-%d", group.ownershipName(), epoch);
    }

    private AutomaticResponse() {}
}
