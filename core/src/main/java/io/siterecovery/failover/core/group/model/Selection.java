package io.siterecovery.failover.core.group.model;

import io.siterecovery.model.UnprotectedVm;
import java.util.List;

/**
 * What a group's selector has found at the active site.
 *
 * @param refused VMs that match, and were not added
 * @param unmatched members that do not match
 * @param whyNone for a group without members, why no VM has joined and what to do; otherwise empty
 */
public record Selection(List<UnprotectedVm> refused, List<String> unmatched, String whyNone) {
  public static final Selection NONE = new Selection(List.of(), List.of(), "");

  /** The refused VMs that may have a running namesake at the other site. */
  public List<String> ambiguous() {
    return refused.stream()
        .filter(vm -> vm.reason().equals(UnprotectedVm.AMBIGUOUS))
        .map(UnprotectedVm::name)
        .toList();
  }

  public List<String> warnings() {
    return unmatched.stream()
        .map(
            "VM %s does not match spec.selector. It stays protected until you remove it from spec.virtualMachines"
                ::formatted)
        .toList();
  }
}
