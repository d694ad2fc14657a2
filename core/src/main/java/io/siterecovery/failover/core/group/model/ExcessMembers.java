package io.siterecovery.failover.core.group.model;

import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpecMemberBuilder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * VMs added to a group beyond the deployment's VM limit. Until the limit allows them, they get no
 * fencing token and are neither synced nor failed over. Existing members stay protected and fail
 * over without them, so a limit never blocks a failover.
 *
 * @param allowed number of VMs that the deployment may protect
 * @param has number of VMs that the deployment protects
 */
public record ExcessMembers(Set<String> vms, int allowed, int has) {

  public static final ExcessMembers NONE = new ExcessMembers(Set.of(), 0, 0);

  /**
   * @param members the group's VMs in the order of its spec
   * @param newcomers the VMs among them that were never protected; the first of them become
   *     members, as far as the limit allows
   */
  public static ExcessMembers of(
      List<String> members, List<String> newcomers, int allowed, int has) {
    // A group needs at least one member. So a new group keeps its first VM even if the limit is
    // reached.
    int least = newcomers.size() == members.size() ? 1 : 0;
    int free = Math.max(least, allowed - has);
    return newcomers.size() <= free
        ? NONE
        : new ExcessMembers(
            new LinkedHashSet<>(newcomers.subList(free, newcomers.size())), allowed, has);
  }

  public List<String> without(List<String> members) {
    return vms.isEmpty() ? members : members.stream().filter(vm -> !vms.contains(vm)).toList();
  }

  /**
   * The spec without the excess VMs. They are also removed from {@code dependsOn}, so that no VM
   * waits for them.
   */
  public ProtectionGroupSpec without(ProtectionGroupSpec spec) {
    return without(spec, vms);
  }

  static ProtectionGroupSpec without(ProtectionGroupSpec spec, Set<String> vms) {
    if (vms.isEmpty()) {
      return spec;
    }
    List<ProtectionGroupSpec.Member> members = new ArrayList<>();
    for (ProtectionGroupSpec.Member member : spec.virtualMachines()) {
      if (!vms.contains(member.name())) {
        members.add(
            ProtectionGroupSpecMemberBuilder.builder(member)
                .dependsOn(waitedFor(member.dependsOn(), vms))
                .build());
      }
    }
    return spec.withVirtualMachines(members);
  }

  private static @Nullable List<String> waitedFor(
      @Nullable List<String> others, Set<String> absent) {
    return others == null ? null : others.stream().filter(vm -> !absent.contains(vm)).toList();
  }

  /** The reason as text for users; empty if there are no excess VMs. */
  public Optional<String> refusal() {
    return vms.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "VM limit reached (%d protected, limit %d); not protected: VM %s"
                .formatted(has, allowed, String.join(", ", vms)));
  }
}
