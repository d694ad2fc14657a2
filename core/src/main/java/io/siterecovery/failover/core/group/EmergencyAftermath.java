package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.group.GroupConditions.condition;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.failover.GroupSeen.Health;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.core.proof.DrbdCommands;
import io.siterecovery.failover.core.proof.Freshness;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import io.siterecovery.failover.core.proof.Resync;
import io.siterecovery.failover.core.proof.SplitBrainRepair;
import io.siterecovery.model.Condition;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.ProtectionGroupStatus.DivergedData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The conditions of a group after an emergency: VMs that ran at the returned site, replicas that
 * DRBD does not connect, and the resync. Only a person decides which data are discarded.
 */
final class EmergencyAftermath {

    static final String SPLIT_BRAIN = "SplitBrainSuspected";
    static final String REPROTECTING = "Reprotecting";

    private static final String RAN_ELSEWHERE =
            " ran although another site holds the group; what was written there is not on the"
                    + " holder's disks";

    private static final String RAN_ELSEWHERE_REASON = "RanElsewhere";

    private final GroupObservation seen;
    private final Health health;
    private final DivergedVms diverged;

    EmergencyAftermath(GroupObservation seen, Health health, DivergedVms diverged) {
        this.seen = seen;
        this.health = health;
        this.diverged = diverged;
    }

    /**
     * Condition {@code Reprotecting}: whether the other site is being brought up to date. Until
     * that has ended, no failover to that site is possible.
     */
    Condition reprotecting() {
        if (diverged.repair().isPresent()) {
            return condition(
                    REPROTECTING, "False", "StandAlone", standAlone(diverged.repair().get()));
        }
        Optional<Resync> resync = health.resync();
        if (resync.isPresent()) {
            return condition(REPROTECTING, "True", "Syncing", resync.get().rounded().described());
        }
        boolean reconnecting =
                new DrbdRepairs(seen)
                        .staleLinks().stream()
                                .anyMatch(command -> command.agentCanRun() && !command.hasFailed());
        return reconnecting
                ? condition(
                        REPROTECTING,
                        "True",
                        "Reconnecting",
                        "node agents are reconnecting replicas that still report blocks as out of sync")
                : condition(REPROTECTING, "False", "NotSyncing", overwriteWarning());
    }

    private String standAlone(SplitBrainRepair repair) {
        ClusterId active = seen.holder().orElseThrow();
        String reprotect =
                "pgctl reprotect %s -n %s".formatted(seen.group().name(), seen.group().namespace());
        List<DrbdCommand> commands = repair.commands();
        List<DrbdCommand> manual =
                commands.stream().filter(command -> !command.agentCanRun()).toList();
        String step =
                manual.isEmpty()
                        ? reprotect + (repair.diverged().isEmpty() ? "" : " --discard")
                        : "these commands (%s): %s"
                                .formatted(
                                        DrbdCommands.whyManual(manual),
                                        DrbdCommands.shown(DrbdCommands.texts(commands)));
        if (repair.isUndecided()) {
            return "replicas are StandAlone, and their node agents do not report why. Only if DRBD's kernel log (dmesg) shows a split brain, and to keep the data of %s, run %s"
                    .formatted(active, step);
        }
        return repair.diverged().isEmpty()
                ? "replicas are StandAlone without a split brain; DRBD's kernel log (dmesg) has the cause, such as mismatched options. When that is fixed, run "
                        + step
                : "both sites have written since they were last connected, so DRBD does not connect the replicas. To keep the data of %s and discard the diverged data, run %s"
                        .formatted(active, step);
    }

    /** The user can save these writes only before the lost site connects again. */
    private String overwriteWarning() {
        return seen.replication().reports().stream()
                .filter(
                        report ->
                                seen.holder()
                                        .filter(active -> !active.equals(report.cluster()))
                                        .isPresent())
                .filter(
                        report ->
                                report.state().role().is(Role.PRIMARY)
                                        && !report.countsAt(seen.now(), Freshness.REPORT))
                .findFirst()
                .map(
                        report ->
                                "when %s reconnects, DRBD overwrites the writes that it had not replicated, unless it finds a split brain; to keep them, snapshot the backing volumes there first"
                                        .formatted(report.cluster()))
                .orElse("");
    }

    /**
     * Names the VMs whose disks have diverged, or that have used their disks at the standby site,
     * until the replicas agree again.
     *
     * @param before the present conditions of the group's object
     */
    Condition splitBrain(List<Condition> before) {
        if (isFrozen(seen)) {
            return condition(
                    SPLIT_BRAIN,
                    "Unknown",
                    "Frozen",
                    "it is not known which site holds the group, so discard the data of neither;"
                            + " see Owned");
        }
        List<String> divergences =
                seen.replication().volumes().stream()
                        .map(GroupVolume::vm)
                        .distinct()
                        .flatMap(
                                vm ->
                                        diverged
                                                .of(vm, null)
                                                .map(data -> described(vm, data))
                                                .stream())
                        .toList();
        if (!divergences.isEmpty()) {
            return condition(
                    SPLIT_BRAIN,
                    "True",
                    "Diverged",
                    "data has diverged from the active site: "
                            + String.join(", ", divergences)
                            + "; the condition Reprotecting has the repair");
        }
        List<Condition> reported = reported(before);
        Optional<Condition> doubleRuns = new DoubleRuns(seen).report(reported);
        if (doubleRuns.isPresent()) {
            return doubleRuns.get();
        }
        TreeSet<String> ran = new TreeSet<>(runningElsewhere(seen));
        boolean agreed = health.verdict() == Health.Verdict.HEALTHY;
        if (!ran.isEmpty() || !agreed) {
            ran.addAll(saidBefore(reported));
        }
        return ran.isEmpty()
                ? condition(SPLIT_BRAIN, "False", "OneSide", "")
                : condition(
                        SPLIT_BRAIN,
                        "True",
                        RAN_ELSEWHERE_REASON,
                        String.join(", ", ran) + RAN_ELSEWHERE);
    }

    private static String described(String vm, DivergedData data) {
        Long bytes = data.bytes();
        return "%s on %s (%s)"
                .formatted(
                        vm,
                        data.cluster(),
                        bytes == null ? "amount unknown" : DataLossText.bytes(bytes));
    }

    /**
     * VMs that earlier conditions name, from all objects of the group. They may have been stopped
     * since, and would no longer be found as running.
     */
    private static List<String> saidBefore(List<Condition> reported) {
        return reported.stream()
                .filter(c -> c.reason().equals(RAN_ELSEWHERE_REASON))
                .map(c -> c.message().replace(RAN_ELSEWHERE, ""))
                .flatMap(names -> Stream.of(names.split(", ", -1)))
                .toList();
    }

    private List<Condition> reported(List<Condition> before) {
        Stream<Condition> ofSites =
                seen.sites().stream()
                        .flatMap(site -> site.copy().stream())
                        .map(copy -> copy.status().conditions())
                        .flatMap(conditions -> Stream.ofNullable(conditions).flatMap(List::stream));
        return Stream.concat(before.stream(), ofSites)
                .filter(c -> c.type().equals(SPLIT_BRAIN))
                .toList();
    }

    /**
     * VMs that run at the standby site. After a power cut its API server still shows them as
     * running, so DRBD has to confirm it.
     */
    static List<String> runningElsewhere(GroupObservation seen) {
        Optional<ClusterId> holder = seen.holder();
        if (holder.isEmpty() || isFrozen(seen)) {
            return List.of();
        }
        MisplacedMembers misplaced = new MisplacedMembers(seen);
        List<String> running = new ArrayList<>();
        for (Site site : seen.sites()) {
            if (!site.cluster().equals(holder.get()) && site.known()) {
                site.members().stream()
                        .filter(m -> m.power() == Power.UP && m.takenBy().isEmpty())
                        .filter(m -> !misplaced.includes(site, m))
                        .filter(m -> canWrite(seen, site, m))
                        .map(Member::name)
                        .forEach(name -> running.add(name + " on " + site.cluster()));
            }
        }
        return running;
    }

    static boolean canWrite(GroupObservation seen, Site site, Member member) {
        return seen.replication().reports().stream()
                .filter(
                        report ->
                                report.cluster().equals(site.cluster())
                                        && report.countsAt(seen.now(), Freshness.PROOF))
                .map(NodeReport::state)
                .filter(state -> seen.replication().vmsOf(state.resource()).contains(member.name()))
                .anyMatch(
                        state ->
                                state.role().is(Role.PRIMARY)
                                        && state.volumes().stream()
                                                .noneMatch(v -> Boolean.FALSE.equals(v.quorum())));
    }

    /**
     * Whether the holder is uncertain: if the quorum cluster was restored from an older backup, it
     * may name a former holder.
     */
    private static boolean isFrozen(GroupObservation seen) {
        return GroupPolicy.frozenBy(seen).isPresent();
    }
}
