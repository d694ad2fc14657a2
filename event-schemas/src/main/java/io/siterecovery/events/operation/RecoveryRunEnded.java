package io.siterecovery.events.operation;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The outcome of a recovery run. */
public record RecoveryRunEnded(
    String run,
    String uid,
    String type,
    boolean dryRun,
    String state,
    String result,
    String message,
    Instant at,
    @Nullable String plan,
    @Nullable String planDigest,
    @Nullable String requestedBy,
    @Nullable Long rtoSeconds,
    @Nullable String reportDigest) {}
