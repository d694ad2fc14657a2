package io.siterecovery.failover.metrics;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Metrics from one copy of a group.
 *
 * @param cluster where the copy is
 * @param rank of the copies of a group, the one with the highest rank is counted
 * @param readiness reason of ReadyForEmergency
 * @param standbyLoss reason of ToleratesStandbyLoss
 * @param bytes at risk
 * @param since when all data was last in sync; absent if it is
 * @param testResult result of the test failovers
 * @param lastTestedAt when a test last succeeded; absent if none did
 */
record GroupMetrics(
    String group,
    String cluster,
    int rank,
    String state,
    String health,
    String readiness,
    String standbyLoss,
    boolean riskUnknown,
    long bytes,
    @Nullable Instant since,
    String testResult,
    @Nullable Instant lastTestedAt) {}
