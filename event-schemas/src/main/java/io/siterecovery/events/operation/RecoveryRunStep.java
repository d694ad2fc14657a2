package io.siterecovery.events.operation;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A change in the state of a group or step of a recovery run. */
public record RecoveryRunStep(
    String run,
    String uid,
    String step,
    int attempt,
    String state,
    Instant at,
    @Nullable String child,
    @Nullable String message) {}
