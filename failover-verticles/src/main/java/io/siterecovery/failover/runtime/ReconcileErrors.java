package io.siterecovery.failover.runtime;

import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the failed reconciliations of one deployment. A failed API call is explained by
 * its message. Any other exception may be a bug, so it is logged with its stack trace. Write
 * conflicts are normal with optimistic concurrency, and are reported only if they persist.
 */
final class ReconcileErrors {

  private static final Logger LOG = LoggerFactory.getLogger(ReconcileErrors.class);

  /** An error that repeats is logged again after this time. */
  static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  /** A conflict resolves once the view has the other write, normally within milliseconds. */
  static final Duration CONFLICT_GRACE = Duration.ofSeconds(10);

  /**
   * Consecutive failures of one loop.
   *
   * @param since time of the first failure
   * @param reason of the last failure
   * @param nextLogAt when a failure with the same reason is logged again
   */
  record Streak(int failures, Instant since, String reason, Instant nextLogAt) {}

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
    String reason = isApi ? String.valueOf(error.getMessage()) : error.toString();
    int failures = before == null ? 1 : before.failures() + 1;
    Instant since = before == null ? now : before.since();
    boolean lostRace = is(error, Reason.CONFLICT) || is(error, Reason.ALREADY_EXISTS);
    if (lostRace && now.isBefore(since.plus(CONFLICT_GRACE))) {
      LOG.atDebug()
          .addKeyValue("tenant", tenant)
          .addKeyValue("subject", subject)
          .addKeyValue("reason", reason)
          .log("write conflict; retrying");
      return new Streak(failures, since, reason, now);
    }
    if (!is(error, Reason.CONFLICT)) {
      counters.countError(error);
    }
    if (before != null && before.reason().equals(reason) && now.isBefore(before.nextLogAt())) {
      return new Streak(failures, since, reason, before.nextLogAt());
    }
    LOG.atWarn()
        .addKeyValue("tenant", tenant)
        .addKeyValue("subject", subject)
        .addKeyValue("reason", reason)
        .addKeyValue("failures", failures)
        .setCause(isApi ? null : error)
        .log("reconciliation failed; retrying later");
    return new Streak(failures, since, reason, now.plus(LOG_INTERVAL));
  }

  private static boolean is(Exception error, Reason reason) {
    return error instanceof KubernetesFailure failure && failure.reason() == reason;
  }
}
