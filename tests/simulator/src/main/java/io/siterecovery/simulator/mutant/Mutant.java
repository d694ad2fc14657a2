package io.siterecovery.simulator.mutant;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.mutant.AlteredDecisions.GroupActions;
import io.siterecovery.simulator.mutant.AlteredDecisions.Steps;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A planted bug.
 *
 * @param name the value for {@code --mutant}
 * @param what a description of the bug
 * @param bugs creates a new instance for each schedule
 */
public record Mutant(String name, String what, Supplier<Bugs> bugs) {

    static Mutant deciding(String name, String what, UnaryOperator<Decisions> alter) {
        return new Mutant(name, what, () -> new OtherDecisions(alter));
    }

    /** Failovers decide from an altered observation. */
    static Mutant seeing(String name, String what, UnaryOperator<Observation> alter) {
        return deciding(name, what, sound -> AlteredDecisions.withObservation(sound, alter));
    }

    /** Alters the decisions of some failover steps. */
    static Mutant stepping(String name, String what, Steps alter) {
        return deciding(name, what, sound -> AlteredDecisions.stepping(sound, alter));
    }

    /** Alters the effects that were decided for a group. */
    static Mutant doing(String name, String what, GroupActions alter) {
        return deciding(name, what, sound -> AlteredDecisions.doing(sound, alter));
    }

    static Mutant acting(String name, String what, UnaryOperator<Ports> alter) {
        return new Mutant(name, what, () -> new OtherPorts(alter));
    }

    static Mutant waiting(String name, String what, UnaryOperator<TenantExecutor> alter) {
        return new Mutant(name, what, () -> new OtherExecutor(alter));
    }

    private record OtherDecisions(UnaryOperator<Decisions> alter) implements Bugs {
        @Override
        public Decisions decisions(Decisions sound) {
            return alter.apply(sound);
        }
    }

    private record OtherPorts(UnaryOperator<Ports> alter) implements Bugs {
        @Override
        public Ports ports(Ports sound) {
            return alter.apply(sound);
        }
    }

    private record OtherExecutor(UnaryOperator<TenantExecutor> alter) implements Bugs {
        @Override
        public TenantExecutor turns(TenantExecutor sound) {
            return alter.apply(sound);
        }
    }
}
