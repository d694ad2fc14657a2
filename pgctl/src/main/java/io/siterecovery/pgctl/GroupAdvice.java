package io.siterecovery.pgctl;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports groups that are invalid or in split brain, and VMs that should be running but are not.
 */
final class GroupAdvice implements Advisor {

    @Override
    public List<Advice> advise(Overview overview) {
        List<Advice> all = new ArrayList<>();
        for (Group group : overview.groups()) {
            if (!overview.isFailingOver(group)) {
                invalid(group).ifPresent(all::add);
                splitBrain(overview, group).ifPresent(all::add);
                notRecovered(overview, group).ifPresent(all::add);
                notRunning(overview, group).ifPresent(all::add);
            }
        }
        return Advice.bounded(all);
    }

    private static Optional<Advice> invalid(Group group) {
        if (group.is(Group.INVALID)) {
            return Optional.of(
                    Advice.error(
                            "ValidationFailed",
                            group.id() + ": Validation failed: " + group.message(Group.INVALID)));
        }
        if (group.activeSite() != null || FrozenGroups.isFrozen(group)) {
            return Optional.empty();
        }
        return Optional.of(
                group.condition(Group.OWNED).isEmpty()
                        ? Advice.warning(
                                "NotReconciled",
                                group.id()
                                        + " has no status. Check that a deployment manages its namespace")
                        : Advice.error(
                                group.reason(Group.OWNED),
                                "%s: %s: %s"
                                        .formatted(
                                                group.id(),
                                                group.reason(Group.OWNED),
                                                group.message(Group.OWNED))));
    }

    private static Optional<Advice> splitBrain(Overview overview, Group group) {
        if (!group.hasDiverged() && group.reason("Reprotecting").equals("StandAlone")) {
            return Optional.of(
                    Advice.error("StandAlone", group.id() + ": " + group.message("Reprotecting")));
        }
        if (group.replicasDiffer()) {
            return Optional.of(
                    Advice.error(
                            "ReplicasDiffer", group.id() + ": " + group.message("Reprotecting")));
        }
        if (!group.is(Group.SPLIT_BRAIN)) {
            return Optional.empty();
        }
        Advice advice =
                Advice.error(
                        "SplitBrainSuspected",
                        group.id() + ": Split brain: " + group.message(Group.SPLIT_BRAIN));
        return Optional.of(
                group.hasDiverged() && overview.allReachable()
                        ? advice.then(
                                "Keep the data on "
                                        + group.activeSite()
                                        + " and discard the diverged data",
                                "pgctl reprotect " + group.argument() + " --discard")
                        : advice);
    }

    /** VMs that an earlier failover skipped, or that cannot be recovered from a lost site. */
    private static Optional<Advice> notRecovered(Overview overview, Group group) {
        Optional<Site> lost = overview.lostSite();
        List<Group.Vm> down =
                lost.map(site -> overview.strandedAt(site, group)).orElse(group.notRecovered());
        List<Group.Vm> blocked = down.stream().filter(vm -> !group.canStartHere(vm)).toList();
        if (!blocked.isEmpty()) {
            return Optional.of(
                    Advice.error(
                            "NotRecoverable",
                            "%s: %d of %s cannot be recovered: %s"
                                    .formatted(
                                            group.id(),
                                            blocked.size(),
                                            StatusCommand.count(group.size(), "VM"),
                                            Advice.names(blocked, vm -> obstacle(group, vm)))));
        }
        if (down.isEmpty() || lost.isPresent()) {
            return Optional.empty();
        }
        Advice advice =
                Advice.error(
                        "LeftBehind",
                        "%s: not recovered; stopped at both sites: %s"
                                .formatted(group.id(), Advice.names(down, Group.Vm::name)));
        // If the group is failed over, the failback starts these VMs too.
        return Optional.of(
                overview.allHealthy() && group.isReady() && !overview.isFailedOver(group)
                        ? advice.then(
                                "Start on " + group.activeSite(),
                                "pgctl failover "
                                        + group.argument()
                                        + " --to "
                                        + group.activeSite())
                        : advice);
    }

    private static String obstacle(Group group, Group.Vm vm) {
        String why =
                vm.unusableDisks().isEmpty()
                        ? "validation failed"
                        : String.join(", ", vm.unusableDisks());
        return "%s (%s on %s)".formatted(vm.name(), why, group.cluster());
    }

    private static Optional<Advice> notRunning(Overview overview, Group group) {
        List<Group.Vm> down = group.notRunning();
        if (down.isEmpty() || overview.activeSite(group).filter(overview::isLost).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                Advice.error(
                        "NotRunning",
                        "%s: %d of %d VMs are running. %s"
                                .formatted(
                                        group.id(),
                                        group.running(),
                                        group.size(),
                                        Advice.names(down, GroupAdvice::state))));
    }

    private static String state(Group.Vm vm) {
        return vm.name()
                + " is "
                + vm.state()
                + (vm.reason() == null ? "" : ": " + vm.reason().lines().findFirst().orElse(""));
    }
}
