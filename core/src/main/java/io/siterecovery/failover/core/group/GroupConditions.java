package io.siterecovery.failover.core.group;

import io.siterecovery.model.Condition;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** Creates the conditions of a group's objects, and merges them with the stored ones. */
final class GroupConditions {

    /** Limit of the CRD schema: the API server refuses a longer message. */
    private static final int LONGEST_MESSAGE = 32_000;

    /**
     * A condition without time of transition and generation. Both depend on the object to which the
     * status belongs, and are added there.
     */
    static Condition condition(String type, String status, String reason, String message) {
        String shown =
                message.length() <= LONGEST_MESSAGE
                        ? message
                        : message.substring(0, LONGEST_MESSAGE - 1) + "…";
        return new Condition(type, status, reason, shown, null, null);
    }

    /** Completes new conditions: if a status has not changed, its time of transition is kept. */
    static List<Condition> merge(
            List<Condition> fresh, List<Condition> old, long generation, Instant now) {
        return fresh.stream()
                .map(c -> c.reason().equals(OwnershipConditions.ASKED) ? asBefore(c, old) : c)
                .map(c -> keepTransition(c, old, generation, now))
                .toList();
    }

    /**
     * Returns the previous condition while the cluster is being asked. This happens after each
     * start of the control plane, and is not worth a write.
     */
    private static Condition asBefore(Condition fresh, List<Condition> old) {
        return old.stream()
                .filter(c -> c.type().equals(fresh.type()) && c.status().equals(fresh.status()))
                .findFirst()
                .orElse(fresh);
    }

    private static Condition keepTransition(
            Condition fresh, List<Condition> old, long generation, Instant now) {
        Instant since =
                old.stream()
                        .filter(c -> c.type().equals(fresh.type()))
                        .filter(c -> c.status().equals(fresh.status()))
                        .map(Condition::lastTransitionTime)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(now);
        return new Condition(
                fresh.type(), fresh.status(), fresh.reason(), fresh.message(), since, generation);
    }

    private GroupConditions() {}
}
