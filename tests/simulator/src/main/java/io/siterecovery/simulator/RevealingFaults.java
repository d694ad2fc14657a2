package io.siterecovery.simulator;

import static java.util.Map.entry;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import io.siterecovery.simulator.mutant.TaintMutants;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The faults that expose each planted bug. Other faults may never trigger it. */
final class RevealingFaults {

  /** Faults that are added to a permanent site loss. */
  private static final Map<String, Set<FaultKind>> OF_RESCUES =
      Map.ofEntries(
          entry("last-words-count", EnumSet.of(FaultKind.HOSTS)),
          entry("words-without-module", EnumSet.of(FaultKind.MODULES)),
          entry("consistent-is-outdated", EnumSet.of(FaultKind.CONSISTENT)),
          entry("dead-host-is-waited-for", EnumSet.of(FaultKind.HALF)),
          entry("retry-at-lost-site", EnumSet.of(FaultKind.MIDWAY)),
          entry("all-or-none", EnumSet.of(FaultKind.NAMES, FaultKind.COPIES)),
          entry("one-stray-ends-all", EnumSet.of(FaultKind.NAMESPACES)),
          entry("dry-run-asks-less", EnumSet.of(FaultKind.COPIES)),
          entry("edits-stay-there", EnumSet.of(FaultKind.EDITS)),
          entry("joiners-stay-behind", EnumSet.of(FaultKind.EDITS, FaultKind.NAMES)),
          entry("replicas-have-no-age", EnumSet.of(FaultKind.CABLES)),
          entry("disks-always-match", EnumSet.of(FaultKind.PORTS)),
          entry("disk-by-name", EnumSet.of(FaultKind.DISKS)),
          entry("deletion-is-missed", EnumSet.of(FaultKind.CLAIMS)),
          entry("first-volume-is-believed", EnumSet.of(FaultKind.DISKS)),
          entry("outage-release-holds-nothing", EnumSet.of(FaultKind.RETURNS, FaultKind.BROKER)),
          entry("open-after-30-s", EnumSet.of(FaultKind.RETURNS)));

  private static final Map<String, String> NAMED =
      Map.of(
          "tie-breaker-proves-data",
          "thirdsite,rescues,replication",
          "diskless-is-stopped",
          "diskless,stubborn",
          "frontends-are-unmapped",
          "operator",
          "outage-releases-no-boot",
          "broker,nodes",
          "only-members-run-twice",
          "doubles",
          "pods-are-overlooked",
          "pods",
          "history-ignored",
          "failbacks",
          "no-stop-in-an-emergency",
          "failbacks,replication,stubborn",
          "pods-are-not-exempt",
          "thirdsite,sites,emergencies,freezes");

  static Set<FaultKind> of(String mutant) {
    if (NAMED.containsKey(mutant)) {
      return FaultKind.parse(NAMED.get(mutant));
    }
    if (OF_RESCUES.containsKey(mutant)) {
      Set<FaultKind> faults = EnumSet.copyOf(OF_RESCUES.get(mutant));
      faults.add(FaultKind.RESCUES);
      return faults;
    }
    if (isIn(Mutants.OF_START_GUARD, mutant)) {
      return EnumSet.of(FaultKind.RESCUES, FaultKind.RETURNS, FaultKind.NODES);
    }
    if (isIn(Mutants.OF_SNAPSHOTS, mutant)) {
      return EnumSet.of(FaultKind.SNAPSHOTS);
    }
    if (isIn(Mutants.OF_GUARDS, mutant)) {
      return EnumSet.of(FaultKind.REQUESTS);
    }
    if (isIn(Mutants.OF_USER_CHANGES, mutant)) {
      return EnumSet.of(FaultKind.CHANGES, FaultKind.ORDERS);
    }
    if (isIn(Mutants.OF_NETWORKS, mutant)) {
      return EnumSet.of(FaultKind.NETWORKS, FaultKind.ORDERS, FaultKind.CALLS, FaultKind.PAUSES);
    }
    if (isIn(Mutants.OF_LOSSES, mutant)) {
      return EnumSet.of(FaultKind.RESCUES, FaultKind.TIMEOUTS, FaultKind.REPLICATION);
    }
    if (isIn(TaintMutants.all(), mutant)) {
      return EnumSet.of(FaultKind.TAINTS);
    }
    return isIn(Mutants.OF_PLANNED_ONES, mutant)
        ? FaultKind.aroundPlannedOnes()
        : FaultKind.usual();
  }

  private static boolean isIn(List<Mutant> mutants, String name) {
    return mutants.stream().map(Mutant::name).anyMatch(name::equals);
  }

  private RevealingFaults() {}
}
