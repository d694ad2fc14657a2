package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.diagnosis.Outage;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * Names a rejected credential or an outage of Kafka in place of the refusals that they cause. It
 * never accepts a request, and never refuses one that {@link Preflight} accepts.
 */
public final class OutageRefusals {
    /** Reasons that missing observations can cause. */
    private static final Set<String> SYMPTOMS =
            Set.of(
                    "NotAnswering",
                    "NotSilentForSure",
                    "ApiOnlyDown",
                    "ConfirmationNeeded",
                    "DataNotProven",
                    "NeverSafe",
                    "HostLost",
                    "ReplicationNotHealthy");

    /**
     * @param next the result of the preflight
     */
    public static FailoverState explain(
            FailoverState next, FailoverOrder order, Preflight.Seen seen, String deployment) {
        return seen.clusters().values().stream()
                .flatMap(Optional::stream)
                .filter(Diagnosis::confirmed)
                .flatMap(site -> site.outage().stream())
                .filter(outage -> explains(outage, next, order))
                .min(Comparator.comparing(Outage.Kafka.class::isInstance))
                .<FailoverState>map(outage -> new Failed(refusal(outage, deployment), false))
                .orElse(next);
    }

    private static boolean explains(Outage outage, FailoverState next, FailoverOrder order) {
        if (next instanceof Failed failed) {
            return SYMPTOMS.contains(failed.why().reason());
        }
        return next instanceof Pending pending
                && !pending.queued()
                && switch (outage) {
                    case Outage.Credential _ -> true;
                    // A real request waits until its deadline, to outlast a restart of the brokers.
                    case Outage.Kafka kafka -> order.isDryRun() && !kafka.ended();
                };
    }

    private static Refusal refusal(Outage outage, String deployment) {
        Refusal refusal =
                switch (outage) {
                    case Outage.Credential _ ->
                            Refusal.of("CredentialRejected", "%s", outage.description());
                    case Outage.Kafka _ ->
                            Refusal.of("KafkaUnavailable", "%s", outage.description());
                };
        return refusal.next("%s", outage.remedy(deployment));
    }

    private OutageRefusals() {}
}
