package io.siterecovery.failover.core.group.status;

import static io.siterecovery.failover.core.group.model.GroupConditions.condition;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.power.DrbdRepairs;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.repair.BlockDifference;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.DrbdCommands;
import io.siterecovery.failover.core.repair.RefusedLinks;
import io.siterecovery.failover.core.repair.SplitBrainRepair;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.replication.Resync;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.ProtectionGroupStatus.DivergedData;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Computes a group's conditions after an emergency failover: VMs that ran at the former site,
 * disconnected replicas, and the resync. Only an operator decides which data to discard.
 */
final class EmergencyAftermath {

  static final String SPLIT_BRAIN = ConditionType.SPLIT_BRAIN_SUSPECTED.type();
  static final String REPROTECTING = ConditionType.REPROTECTING.type();

  private static final String RAN_ELSEWHERE =
      " ran although the other site is active; data written there is not on the active site's disks";

  private static final String RAN_ELSEWHERE_REASON = "RanElsewhere";

  private final GroupObservation observed;
  private final Health health;
  private final DivergedVms diverged;

  EmergencyAftermath(GroupObservation observed, Health health, DivergedVms diverged) {
    this.observed = observed;
    this.health = health;
    this.diverged = diverged;
  }

  /**
   * Condition {@code Reprotecting}: whether the other site is being brought up to date. Until that
   * has ended, no failover to that site is possible.
   */
  Condition reprotecting() {
    if (diverged.repair().isPresent()) {
      return condition(REPROTECTING, "False", "StandAlone", standAlone(diverged.repair().get()));
    }
    List<String> silent = unreportedEnds();
    if (!silent.isEmpty()) {
      return condition(
          REPROTECTING,
          "Unknown",
          "WasStandAlone",
          ("replicas were StandAlone when they were last reported, as after a split brain. They cannot be examined or repaired until the node agent reports again on "
                  + UserText.names(silent, node -> node)
                  + "\n"
                  + overwriteWarning())
              .strip());
    }
    if (!diverged.differences().isEmpty()) {
      return condition(REPROTECTING, "False", "ReplicasDiffer", differing(diverged.differences()));
    }
    Optional<Resync> resync = health.resync();
    if (resync.isPresent()) {
      return condition(REPROTECTING, "True", "Syncing", resync.get().rounded().described());
    }
    boolean repairing =
        new DrbdRepairs(observed)
            .staleLinks().stream()
                .anyMatch(command -> command.agentCanRun() && !command.hasFailed());
    return repairing
        ? condition(
            REPROTECTING,
            "True",
            "Repairing",
            "node agents are repairing replicas that still report blocks as out of sync")
        : condition(REPROTECTING, "False", "NotSyncing", overwriteWarning());
  }

  private List<String> unreportedEnds() {
    return new RefusedLinks(observed.replication(), observed.now()).unreportedNodes();
  }

  private String differing(List<BlockDifference> differences) {
    List<DrbdCommand> commands = differences.stream().map(BlockDifference::resync).toList();
    BlockDifference first = differences.getFirst();
    return "%s: %s differ between %s, where the VM runs, and %s%s. A few blocks can differ harmlessly, after a resize or in swap space, but either copy may be corrupt, so check both nodes' disks (%s). To keep the VM's copy and overwrite the other, run %s"
        .formatted(
            observed.replication().disksOf(first.resource()),
            DataLossText.bytes(first.bytes()),
            first.primary().node(),
            first.replica().name(),
            differences.size() > 1 ? " (and %d more)".formatted(differences.size() - 1) : "",
            Commands.explain("ReplicasDiffer"),
            step(Commands.reprotectDiscarding(observed.group()), commands, List.of()));
  }

  private static String step(String reprotect, List<DrbdCommand> commands, List<String> later) {
    List<DrbdCommand> manual = commands.stream().filter(command -> !command.agentCanRun()).toList();
    List<String> lines = new ArrayList<>(DrbdCommands.texts(commands));
    if (!later.isEmpty()) {
      lines.add("wait 30 seconds, and then end the discard, so that it cannot affect later writes");
      lines.addAll(later);
    }
    return manual.isEmpty()
        ? reprotect
        : "these commands (%s): %s"
            .formatted(DrbdCommands.whyManual(manual), DrbdCommands.shown(lines));
  }

  private String standAlone(SplitBrainRepair repair) {
    String reprotect =
        repair.diverged().isEmpty()
            ? Commands.reprotect(observed.group())
            : Commands.reprotectDiscarding(observed.group());
    // DRBD does not reconnect a former Primary while its guest's writes are suspended.
    Stream<DrbdCommand> releases =
        new DrbdRepairs(observed)
            .frozenSources().stream().filter(command -> !command.agentCanRun());
    String step =
        step(
            reprotect,
            Stream.concat(releases, repair.commands().stream()).toList(),
            repair.endOfDiscards());
    if (repair.isUndecided()) {
      return "replicas are StandAlone, and the node agents report no cause. Check the kernel log (dmesg). Only if it shows a split brain and you want to keep the data %s, run %s"
          .formatted(keptSites(repair), step);
    }
    List<NodeReport> ownLosers = repair.losers().stream().filter(repair::isAtKeptSite).toList();
    if (!ownLosers.isEmpty()) {
      return "split brain: nodes of %s were written to while disconnected from each other, so DRBD refuses to reconnect them. To keep the replica that is in use, or else the one that has written most, and discard what was written on %s, run %s"
          .formatted(
              ownLosers.getFirst().cluster(),
              UserText.names(
                  ownLosers.stream().map(NodeReport::node).distinct().toList(), node -> node),
              step);
    }
    return repair.diverged().isEmpty()
        ? "replicas are StandAlone, but not because of a split brain. Find the cause, such as mismatched options, in the kernel log (dmesg), fix it, and run "
            + step
        : "split brain: both sites were written to while disconnected, so DRBD refuses to reconnect the replicas. To keep the data %s and discard the diverged data, run %s"
            .formatted(keptSites(repair), step);
  }

  private String keptSites(SplitBrainRepair repair) {
    ClusterId active = observed.activeSite().orElseThrow();
    List<String> notRecovered =
        repair.losers().stream()
            .filter(loser -> loser.cluster().equals(active) != repair.isAtKeptSite(loser))
            .flatMap(loser -> observed.replication().vmsOf(loser.state().resource()).stream())
            .distinct()
            .sorted()
            .toList();
    return notRecovered.isEmpty()
        ? "on " + active
        : "of the site where each VM last ran (%s for %s)"
            .formatted(observed.otherThan(active), UserText.names(notRecovered, vm -> vm));
  }

  /** The user can save these writes only before the lost site connects again. */
  private String overwriteWarning() {
    return observed.replication().reports().stream()
        .filter(report ->
            observed.activeSite().filter(active -> !active.equals(report.cluster())).isPresent())
        .filter(report ->
            report.state().role().is(Role.PRIMARY)
                && !report.isCurrentAt(observed.now(), Freshness.REPORT))
        .findFirst()
        .map(report ->
            "when %s reconnects, DRBD will overwrite its unreplicated writes unless it detects a split brain. To keep them, snapshot the backing volumes there first"
                .formatted(report.cluster()))
        .orElse("");
  }

  /**
   * Names the VMs whose disks have diverged, or that have used their disks at the standby site,
   * until the replicas agree again.
   */
  Condition splitBrain() {
    if (isFrozen(observed)) {
      return condition(
          SPLIT_BRAIN,
          "Unknown",
          "Frozen",
          "the active site is unknown, so do not discard data at either site;"
              + " see the Owned condition");
    }
    List<String> divergences =
        observed.replication().volumes().stream()
            .filter(_ -> diverged.repair().isPresent())
            .map(GroupVolume::vm)
            .distinct()
            .flatMap(vm -> diverged.of(vm, null).map(data -> described(vm, data)).stream())
            .toList();
    if (!divergences.isEmpty()) {
      return condition(
          SPLIT_BRAIN,
          "True",
          "Diverged",
          "data has diverged from the active site: "
              + String.join(", ", divergences)
              + "\nTo repair it, see the Reprotecting condition");
    }

    boolean isUnexamined = !unreportedEnds().isEmpty();
    // The restart of an agent must not resolve the alert. A lost site has a finding of its own.
    Optional<Condition> known =
        new StoredIncidents(observed)
            .divergence()
            .filter(_ -> isUnexamined && observed.sites().stream().allMatch(Site::known));
    if (known.isPresent()) {
      return condition(SPLIT_BRAIN, "True", "Diverged", known.get().message());
    }
    Optional<Condition> doubleRuns = new DoubleRuns(observed).report();
    if (doubleRuns.isPresent()) {
      return doubleRuns.get();
    }
    List<String> ran =
        ranElsewhere().entrySet().stream().map(vm -> vm.getKey() + " on " + vm.getValue()).toList();
    if (ran.isEmpty() && isUnexamined) {
      return condition(SPLIT_BRAIN, "Unknown", "WasStandAlone", "see the Reprotecting condition");
    }
    return ran.isEmpty()
        ? condition(SPLIT_BRAIN, "False", "OneSide", "")
        : condition(
            SPLIT_BRAIN, "True", RAN_ELSEWHERE_REASON, String.join(", ", ran) + RAN_ELSEWHERE);
  }

  /** The standby site by VM, for those that have run there since the replicas last agreed. */
  Map<String, String> ranElsewhere() {
    Map<String, String> ran = new TreeMap<>(runningElsewhere(observed));
    if (diverged.repair().filter(repair -> !repair.diverged().isEmpty()).isEmpty()
        && (!ran.isEmpty() || health.state() != Health.State.HEALTHY)) {
      new StoredIncidents(observed).ranElsewhere().forEach(ran::putIfAbsent);
    }
    return ran;
  }

  private static String described(String vm, DivergedData data) {
    Long bytes = data.bytes();
    return "%s on %s (%s)"
        .formatted(
            vm, data.cluster(), bytes == null ? "amount unknown" : DataLossText.bytes(bytes));
  }

  /**
   * VMs that run at the standby site. After a power cut its API server still shows them as running,
   * so DRBD has to confirm it.
   */
  static Map<String, String> runningElsewhere(GroupObservation observed) {
    Optional<ClusterId> activeSite = observed.activeSite();
    if (activeSite.isEmpty() || isFrozen(observed)) {
      return Map.of();
    }

    Map<String, String> running = new TreeMap<>();
    for (Site site : observed.sites()) {
      if (!site.cluster().equals(activeSite.get()) && site.known()) {
        site.members().stream()
            .filter(m -> m.power() == Power.UP && m.takenBy().isEmpty())
            .filter(m -> canWrite(observed, site, m))
            .map(Member::name)
            .forEach(name -> running.put(name, site.cluster().name()));
      }
    }
    return Collections.unmodifiableMap(running);
  }

  static boolean canWrite(GroupObservation observed, Site site, Member member) {
    return observed.replication().reports().stream()
        .filter(report ->
            report.cluster().equals(site.cluster())
                && report.isCurrentAt(observed.now(), Freshness.PROOF))
        .map(NodeReport::state)
        .filter(state -> observed.replication().vmsOf(state.resource()).contains(member.name()))
        .anyMatch(EmergencyAftermath::takesWrites);
  }

  static boolean takesWrites(DrbdResourceState state) {
    return state.role().is(Role.PRIMARY)
        && state.volumes().stream().noneMatch(v -> Boolean.FALSE.equals(v.quorum()));
  }

  /**
   * Whether the active site is uncertain: a quorum cluster restored from an older backup may name a
   * former one.
   */
  private static boolean isFrozen(GroupObservation observed) {
    return observed.frozenBy().isPresent();
  }
}
