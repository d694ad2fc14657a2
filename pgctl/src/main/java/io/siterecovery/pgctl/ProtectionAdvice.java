package io.siterecovery.pgctl;

import static io.siterecovery.pgctl.StatusCommand.count;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports risks for the next site loss: missing replicas, groups that are not ready, unprotected
 * VMs.
 */
final class ProtectionAdvice implements Advisor {

    @Override
    public List<Advice> advise(Overview overview) {
        List<Group> idle =
                overview.groups().stream()
                        .filter(
                                group ->
                                        group.activeSite() != null
                                                && !overview.isFailingOver(group))
                        .toList();
        List<Advice> all = new ArrayList<>();
        withoutReplica(overview, idle).ifPresent(all::add);
        // An unhealthy site makes every group unready, and is reported once.
        if (overview.allHealthy()) {
            idle.forEach(group -> all.addAll(readiness(group)));
            needConfirmation(idle).ifPresent(all::add);
        }
        unprotected(overview).ifPresent(all::add);
        return Advice.bounded(all);
    }

    private static Optional<Advice> withoutReplica(Overview overview, List<Group> groups) {
        List<Group> exposed =
                groups.stream()
                        .filter(
                                group ->
                                        overview.activeSite(group)
                                                .filter(overview::isLost)
                                                .isEmpty())
                        .filter(group -> group.statusValue("replicationHealth").equals("Degraded"))
                        .toList();
        return exposed.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Advice.error(
                                "NoSecondReplica",
                                "No up-to-date replica at the other site for %s: %s"
                                        .formatted(
                                                count(exposed.size(), "group"),
                                                Advice.names(exposed, Group::id))));
    }

    private static List<Advice> readiness(Group group) {
        List<Advice> all = new ArrayList<>();
        if (!group.isReady() && !group.is(Group.INVALID) && !group.hasDiverged()) {
            String reason = group.reason(Group.READY);
            String message =
                    "%s is not ready for a planned failover (%s): %s"
                            .formatted(group.id(), reason, group.message(Group.READY));
            // With a single kubeconfig, this is the only sign that the other site is gone.
            all.add(
                    reason.equals("NotAnswering")
                            ? Advice.error(reason, message).explained()
                            : Advice.warning(reason, message));
        }
        if (group.isFalse(Group.EMERGENCY) && !group.isResyncing() && !group.hasDiverged()) {
            String reason = group.reason(Group.EMERGENCY);
            String message =
                    "%s is not ready for an emergency failover (%s): %s"
                            .formatted(group.id(), reason, group.message(Group.EMERGENCY));
            all.add(
                    reason.equals("NotRecoverable")
                            ? Advice.error(reason, message)
                            : Advice.warning(reason, message));
        }
        if (group.isFalse(Group.STANDBY_LOSS)) {
            String reason = group.reason(Group.STANDBY_LOSS);
            all.add(
                    Advice.warning(
                            reason,
                            "%s (%s): %s"
                                    .formatted(
                                            group.id(),
                                            reason,
                                            group.message(Group.STANDBY_LOSS))));
        }
        return all;
    }

    private static Optional<Advice> needConfirmation(List<Group> groups) {
        List<Group> attended =
                groups.stream()
                        .filter(group -> group.reason(Group.EMERGENCY).equals("ConfirmationNeeded"))
                        .toList();
        return attended.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Advice.info(
                                "ConfirmationNeeded",
                                "After a site loss, these groups can be recovered only once you confirm that the site is off: "
                                        + Advice.names(attended, Group::id)));
    }

    private static Optional<Advice> unprotected(Overview overview) {
        List<String> vms = overview.unprotectedVms();
        return vms.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Advice.warning(
                                "Unprotected",
                                "%s not in any protection group: %s"
                                        .formatted(
                                                count(vms.size(), "VM"),
                                                Advice.names(vms, vm -> vm))));
    }
}
