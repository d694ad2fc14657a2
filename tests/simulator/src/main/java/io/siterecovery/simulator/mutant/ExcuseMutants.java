package io.siterecovery.simulator.mutant;

import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.LeftBehind;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import java.util.List;

/** Bugs in which the control plane writes what would excuse it, or writes nothing at all. */
final class ExcuseMutants {
    static List<Mutant> all() {
        return List.of(
                Mutant.stepping(
                        "healthy-vm-not-recovered",
                        "a failover lists a healthy VM as not recovered",
                        ExcuseMutants::withoutLastVm),
                Mutant.doing(
                        "no-ownership",
                        "a group never gets a GroupOwnership",
                        (seen, actions) -> seen.ownership().isEmpty() ? List.of() : actions));
    }

    private static Decision withoutLastVm(Step sound, Active state, Observation seen) {
        if (state instanceof Granting granting
                && state.plan().leftBehind().isEmpty()
                && seen.source().vms().size() > 1) {
            LeftBehind last = new LeftBehind(seen.source().vms().getLast().name(), "no reason");
            return AlteredDecisions.decision(
                    RecordCopy.with(granting, Granting::plan, state.plan().leaving(List.of(last))));
        }
        return sound.decide(state, seen);
    }

    private ExcuseMutants() {}
}
