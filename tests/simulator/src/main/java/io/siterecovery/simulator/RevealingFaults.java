package io.siterecovery.simulator;

import static java.util.Map.entry;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import io.siterecovery.simulator.mutant.TaintMutants;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The faults that reveal each planted bug. With others it may never be found. */
final class RevealingFaults {

    /** These come on top of a site that is lost for good. */
    private static final Map<String, Set<Trouble>> OF_RESCUES =
            Map.ofEntries(
                    entry("last-words-count", EnumSet.of(Trouble.HOSTS)),
                    entry("words-without-module", EnumSet.of(Trouble.MODULES)),
                    entry("consistent-is-outdated", EnumSet.of(Trouble.CONSISTENT)),
                    entry("dead-host-is-waited-for", EnumSet.of(Trouble.HALF)),
                    entry("all-or-none", EnumSet.of(Trouble.NAMES, Trouble.COPIES)),
                    entry("one-stray-ends-all", EnumSet.of(Trouble.NAMESPACES)),
                    entry("dry-run-asks-less", EnumSet.of(Trouble.COPIES)),
                    entry("edits-stay-there", EnumSet.of(Trouble.EDITS)),
                    entry("joiners-stay-behind", EnumSet.of(Trouble.EDITS, Trouble.NAMES)),
                    entry("replicas-have-no-age", EnumSet.of(Trouble.CABLES)),
                    entry("disk-by-name", EnumSet.of(Trouble.DISKS)),
                    entry("deletion-is-missed", EnumSet.of(Trouble.CLAIMS)),
                    entry("first-volume-is-believed", EnumSet.of(Trouble.DISKS)),
                    entry("open-after-30-s", EnumSet.of(Trouble.RETURNS)));

    static Set<Trouble> of(String mutant) {
        if (OF_RESCUES.containsKey(mutant)) {
            Set<Trouble> faults = EnumSet.copyOf(OF_RESCUES.get(mutant));
            faults.add(Trouble.RESCUES);
            return faults;
        }
        if (isIn(Mutants.OF_GUARDS, mutant)) {
            return EnumSet.of(Trouble.REQUESTS);
        }
        if (isIn(Mutants.OF_USER_CHANGES, mutant)) {
            return EnumSet.of(Trouble.CHANGES, Trouble.ORDERS);
        }
        if (isIn(Mutants.OF_LOSSES, mutant)) {
            return EnumSet.of(Trouble.RESCUES, Trouble.TIMEOUTS, Trouble.REPLICATION);
        }
        if (isIn(TaintMutants.all(), mutant)) {
            return EnumSet.of(Trouble.TAINTS);
        }
        return isIn(Mutants.OF_PLANNED_ONES, mutant)
                ? Trouble.aroundPlannedOnes()
                : Trouble.usual();
    }

    private static boolean isIn(List<Mutant> mutants, String name) {
        return mutants.stream().map(Mutant::name).anyMatch(name::equals);
    }

    private RevealingFaults() {}
}
