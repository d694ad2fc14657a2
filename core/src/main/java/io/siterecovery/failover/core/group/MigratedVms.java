package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import java.util.List;
import java.util.Optional;

/**
 * VMs that were migrated live to a cluster outside the group. KubeVirt switches such a VM off at
 * its former cluster. If the VM were started there again, it would run twice.
 */
record MigratedVms(GroupObservation seen) {

    boolean include(Member member) {
        // This runs for each VM in each decision, and streams would take most of the time of a
        // decision.
        for (Site site : seen.sites()) {
            if (site.member(member.name()).filter(MigratedVms::isNoted).isPresent()) {
                return true;
            }
        }
        return false;
    }

    static boolean isNoted(Member member) {
        return PowerSwitch.isOff(member)
                && member.vm()
                        .filter(vm -> vm.meta().annotations().containsKey(ApiGroups.MIGRATED_BY))
                        .isPresent();
    }

    Optional<Condition> condition() {
        List<String> away =
                seen.sites().stream()
                        .flatMap(site -> site.members().stream())
                        .filter(MigratedVms::isNoted)
                        .map(Member::name)
                        .distinct()
                        .toList();
        return away.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        GroupConditions.condition(
                                "MigratedAway",
                                "True",
                                "RunsElsewhere",
                                ("these VMs were migrated live to another cluster, and are not"
                                                + " started here: %s. Take them out of the group. If one"
                                                + " is to run here again, stop it there, delete its"
                                                + " VirtualMachineInstanceMigration here, and start it"
                                                + " (virtctl start)")
                                        .formatted(String.join(", ", away))));
    }
}
