package io.siterecovery.failover.core.plan;

import io.siterecovery.model.FailoverSpec;
import java.util.Map;

/** A write that a run repeats until it observes the result. Each may run twice. */
public sealed interface RunEffect {

    record CreateFailover(String name, FailoverSpec spec, Map<String, String> annotations)
            implements RunEffect {}

    /** Clears {@code spec.hold}, which lets the Failover transfer ownership. */
    record ReleaseFailover(String name, String uid) implements RunEffect {}

    record CancelFailover(String name, String uid) implements RunEffect {}
}
