package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import java.util.List;
import java.util.Optional;

/**
 * VMs that were live-migrated to a cluster outside the deployment. KubeVirt stops such a VM on its
 * former cluster, where starting it again would run it twice.
 */
public record MigratedVms(GroupObservation observed) {

  boolean include(Member member) {
    // This runs for each VM in each decision, and streams would take most of the time of a
    // decision.
    for (Site site : observed.sites()) {
      if (site.member(member.name()).filter(MigratedVms::isRecorded).isPresent()) {
        return true;
      }
    }
    return false;
  }

  static boolean isRecorded(Member member) {
    return PowerSwitch.isOff(member)
        && member
            .vm()
            .filter(vm -> vm.meta().annotations().containsKey(ApiGroups.MIGRATED_BY))
            .isPresent();
  }

  public Optional<Condition> condition() {
    List<String> away =
        observed.sites().stream()
            .flatMap(site -> site.members().stream())
            .filter(MigratedVms::isRecorded)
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
                ("these VMs were live-migrated to another cluster and are not"
                        + " started here: %s. Remove them from the group. To run one"
                        + " here again, stop it on the other cluster, delete its"
                        + " VirtualMachineInstanceMigration here, and start it"
                        + " with virtctl start")
                    .formatted(String.join(", ", away))));
  }
}
