package io.siterecovery.failover.runtime;

import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the failed reconciliations of one deployment. A failed API call is explained by
 * its message. Any other exception may be a bug, so it is logged with its stack trace.
 */
final class ReconcileErrors {

    private static final Logger LOG = LoggerFactory.getLogger(ReconcileErrors.class);

    /** An error that repeats is logged again after this time. */
    static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    /**
     * Consecutive failures of one loop.
     *
     * @param reason of the last failure
     */
    record Streak(int failures, String reason, Instant loggedAt) {}

    private final String tenant;
    private final Counters counters;

    ReconcileErrors(String tenant, Counters counters) {
        this.tenant = tenant;
        this.counters = counters;
    }

    /**
     * Reports a failure, and returns the streak that includes it.
     *
     * @param before null if the previous reconciliation succeeded
     */
    Streak report(String subject, Exception error, @Nullable Streak before, Instant now) {
        boolean isApi = error instanceof KubernetesFailure;
        if (!(error instanceof KubernetesFailure f
                && f.reason() == KubernetesFailure.Reason.CONFLICT)) {
            counters.count(
                    Metric.RECONCILE_ERRORS, Map.of(Label.CAUSE, isApi ? "api" : "internal"));
        }
        String reason = isApi ? String.valueOf(error.getMessage()) : error.toString();
        int failures = before == null ? 1 : before.failures() + 1;
        if (before != null
                && before.reason().equals(reason)
                && now.isBefore(before.loggedAt().plus(LOG_INTERVAL))) {
            return new Streak(failures, reason, before.loggedAt());
        }
        LOG.atWarn()
                .addKeyValue("tenant", tenant)
                .addKeyValue("subject", subject)
                .addKeyValue("reason", reason)
                .addKeyValue("failures", failures)
                .setCause(isApi ? null : error)
                .log("reconciliation failed; retrying later");
        return new Streak(failures, reason, now);
    }
}
