package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.ReplicaNodes;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.model.ApiGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which nodes the VMs of a group prefer at a site. The preference is prepared at both sites
 * while the group is idle, so a failover neither writes it nor waits for it.
 */
public final class AffinityPolicy {

  private static final Set<String> ENDED = Set.of("Succeeded", "Failed");

  /**
   * A VM whose preference has to change.
   *
   * @param weights by node; empty to remove the preference
   */
  public record Update(String name, VirtualMachineFact observed, Map<String, Integer> weights) {}

  public static List<Update> updates(GroupObservation observed, ClusterId cluster) {
    Optional<Site> site = observed.site(cluster).filter(Site::known);
    if (site.isEmpty() || !isIdle(observed)) {
      return List.of();
    }
    FencingToken ours =
        observed
            .ownership()
            .orElseThrow()
            .ownership()
            .fencingToken(observed.deployment(), observed.group());
    boolean isActive = observed.activeSite().equals(Optional.of(cluster));
    ReplicaNodes replicas = new ReplicaNodes(observed.replication(), cluster);
    List<Update> updates = new ArrayList<>();
    for (Member member : site.get().members()) {
      // A VM that has to be halted must not lose that write to a conflict with this one.
      boolean mayRun = isActive && site.get().fencedBy(member.name()).isEmpty();
      if (member.fencingToken().filter(ours::sameGroup).isEmpty()
          || !(mayRun || member.halted())
          || isBusy(member)) {
        continue;
      }
      VirtualMachineFact vm = member.vm().orElseThrow();
      wanted(member, vm, replicas)
          .filter(weights -> !weights.equals(current(vm)))
          .ifPresent(weights -> updates.add(new Update(member.name(), vm, weights)));
    }
    return List.copyOf(updates);
  }

  /** Whether a VM that belongs to no group still has the preference. */
  public static boolean isLeftOver(VirtualMachineFact vm) {
    return !current(vm).isEmpty() && !vm.meta().annotations().containsKey(ApiGroups.CLAIM);
  }

  /** The weights that a VM has now. */
  public static Map<String, Integer> current(VirtualMachineFact vm) {
    VirtualMachineDefinition definition = vm.definition();
    return definition == null || definition.replicaAffinity() == null
        ? Map.of()
        : definition.replicaAffinity();
  }

  /**
   * Whether a change of this version of the VM leaves no {@code RestartRequired}, whatever
   * KubeVirt's rollout strategy. KubeVirt removes that condition when the guest has stopped.
   */
  public static boolean isBetweenRuns(
      VirtualMachineFact vm, Optional<VirtualMachineInstanceFact> instance) {
    if (instance.filter(guest -> !guest.isFinal()).isPresent()) {
      return instance.get().meta().deleting() && "Stopping".equals(vm.printableStatus());
    }
    return !vm.hasPendingStart()
        && (vm.halted()
            || ("Manual".equals(vm.runStrategy()) && "Stopped".equals(vm.printableStatus())));
  }

  private static boolean isIdle(GroupObservation observed) {
    return observed.definition().filter(definition -> !definition.paused()).isPresent()
        && observed.activeSite().isPresent()
        && observed.ownership().filter(o -> o.ownership().lock().isEmpty()).isPresent()
        && observed.frozenBy().isEmpty();
  }

  /** KubeVirt refuses the change during a snapshot, a restore or a live migration. */
  private static boolean isBusy(Member member) {
    return member.vm().filter(vm -> vm.lockedBy() == null && !vm.meta().deleting()).isEmpty()
        || member.launchers().stream().filter(pod -> !ENDED.contains(pod.phase())).count() > 1;
  }

  /** Empty while it is not known. */
  private static Optional<Map<String, Integer>> wanted(
      Member member, VirtualMachineFact vm, ReplicaNodes replicas) {
    VirtualMachineDefinition definition = vm.definition();
    if (definition == null || member.disks().stream().anyMatch(disk -> disk.pv().isEmpty())) {
      return Optional.empty();
    }
    // The volumes of the DRBD Operator have a node affinity.
    if (Boolean.TRUE.equals(definition.ownPreferences())
        || member.disks().stream().anyMatch(Member.Disk::isOfDrbdOperator)) {
      return Optional.of(Map.of());
    }
    // A node that reboots reports no replica for a while, which must not undo the preference.
    return replicas.areKnown(member.name()) || current(vm).isEmpty()
        ? Optional.of(replicas.weights(member.name()))
        : Optional.empty();
  }

  private AffinityPolicy() {}
}
