package io.siterecovery.failover.core.group.power;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineFact.RevisionPin;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.UnpinRevisions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.model.ApiGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Removes the {@code revisionName} that Site Recovery wrote into the spec of a VM.
 *
 * <p>The pin gives a VM the same instance type and preference at both sites. But KubeVirt refuses
 * to change the instance type of a pinned VM. Once KubeVirt has recorded the revision in the VM's
 * status, the VM keeps it without the pin. Pins that users wrote stay.
 */
final class RevisionPins {

  static List<GroupEffect> toRemove(GroupObservation observed, Site site, List<Member> members) {
    List<GroupEffect> effects = new ArrayList<>();
    for (Member member : members) {
      VirtualMachineFact vm = member.vm().orElseThrow();
      List<String> fields =
          vm.revisionPins().stream()
              .filter(pin -> pin.inStatus() && isOurs(vm, pin))
              .map(RevisionPin::field)
              .filter(field -> isUnpinnedElsewhere(observed, site, member.name(), field))
              .toList();
      if (!fields.isEmpty() && !vm.meta().deleting()) {
        effects.add(new UnpinRevisions(site.cluster(), member.name(), vm, fields));
      }
    }
    return effects;
  }

  /** A copy is created with its pins. An original gets one when it is updated from its copy. */
  private static boolean isOurs(VirtualMachineFact vm, RevisionPin pin) {
    Map<String, String> annotations = vm.meta().annotations();
    return annotations.containsKey(ApiGroups.COPY_OF)
        || List.of(annotations.getOrDefault(ApiGroups.PINNED_REVISIONS, "").split(","))
            .contains(pin.revision());
  }

  /** A pin that both sites have is the user's, or that of a KubeVirt version that needs it. */
  private static boolean isUnpinnedElsewhere(
      GroupObservation observed, Site site, String vm, String field) {
    return observed.sites().stream()
        .filter(other -> !other.cluster().equals(site.cluster()))
        .flatMap(other -> other.member(vm).stream())
        .flatMap(member -> member.vm().stream())
        .anyMatch(namesake ->
            namesake.revisionPins().stream().noneMatch(pin -> pin.field().equals(field)));
  }

  private RevisionPins() {}
}
