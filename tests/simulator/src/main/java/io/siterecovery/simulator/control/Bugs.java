package io.siterecovery.simulator.control;

import io.siterecovery.agent.core.ActionGuard;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantExecutor;
import java.time.Duration;
import java.util.Optional;

/** A planted bug replaces decisions or connections of the product. */
public interface Bugs {

    /** The product as it is. */
    Bugs NONE = new Bugs() {};

    /** The product without changes, but its state is compressed after each event. */
    Bugs AT_REST =
            new Bugs() {
                @Override
                public boolean rests() {
                    return true;
                }
            };

    /** Does the same, and work that concerns all deployments must wait. */
    Bugs CROWDED =
            new Bugs() {
                @Override
                public boolean rests() {
                    return true;
                }

                @Override
                public TenantExecutor turns(TenantExecutor sound) {
                    return new MemoryContention(sound);
                }
            };

    default Decisions decisions(Decisions sound) {
        return sound;
    }

    default Ports ports(Ports sound) {
        return sound;
    }

    default TenantExecutor turns(TenantExecutor sound) {
        return sound;
    }

    default boolean rests() {
        return false;
    }

    /** The check that the guard of the node agents lacks. */
    default Optional<ActionGuard.Check> skippedCheck() {
        return Optional.empty();
    }

    /** Time after which a node that returned opens without a release; empty: it never does. */
    default Optional<Duration> longestWait() {
        return Optional.empty();
    }
}
