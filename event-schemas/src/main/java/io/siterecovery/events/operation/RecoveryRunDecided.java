package io.siterecovery.events.operation;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A decision that a recovery run accepted. */
public record RecoveryRunDecided(
    String run,
    String uid,
    String step,
    int attempt,
    String action,
    Instant at,
    @Nullable String user,
    @Nullable String reason) {}
