package io.siterecovery.failover.core.group.model;

import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A VM of the group at one site.
 *
 * @param takenBy the other group to which this VM belongs
 * @param demand what the VM needs of the site's nodes; empty if it does not exist there
 * @param localDiscs PersistentVolumeClaims of the VM's CDs, memory dumps and unprovisioned new
 *     disks that only this site has; {@code disks} does not contain them
 * @param unprovisioned the new disks among them
 * @param diskEntries the {@link FenceEntries} of all PVCs at this site that lead to the VM's
 *     replicated disks, or will once they are synced
 */
public record Member(
    String name,
    Optional<VirtualMachineFact> vm,
    Optional<VirtualMachineInstanceFact> instance,
    List<LauncherPodFact> launchers,
    List<Disk> disks,
    Optional<String> takenBy,
    Optional<Demand> demand,
    Set<String> localDiscs,
    List<Disk> unprovisioned,
    Set<String> diskEntries) {

  public Member(
      String name,
      Optional<VirtualMachineFact> vm,
      Optional<VirtualMachineInstanceFact> instance,
      List<LauncherPodFact> launchers,
      List<Disk> disks,
      Optional<String> takenBy,
      Optional<Demand> demand,
      Set<String> localDiscs) {
    this(name, vm, instance, launchers, disks, takenBy, demand, localDiscs, List.of(), Set.of());
  }

  public Member(
      String name,
      Optional<VirtualMachineFact> vm,
      Optional<VirtualMachineInstanceFact> instance,
      List<LauncherPodFact> launchers,
      List<Disk> disks,
      Optional<String> takenBy) {
    this(name, vm, instance, launchers, disks, takenBy, Optional.empty(), Set.of());
  }

  /** All entries that the fence has for the VM while this site does not own it. */
  public Set<String> fenceEntries() {
    Set<String> entries = new TreeSet<>(diskEntries);
    entries.add(name);
    return entries;
  }

  /** The PVCs among {@code diskEntries} that lead to DRBD devices. */
  public Stream<String> fencedClaims() {
    return diskEntries.stream().filter(FenceEntries::isClaim).map(FenceEntries::name);
  }

  /** UP if the VMI runs; DOWN if nothing is left of the VM that could write. */
  public Power power() {
    if (instance.filter(VirtualMachineInstanceFact::isRunning).isPresent()) {
      return Power.UP;
    }
    boolean gone = guestIsGone() && disks.stream().noneMatch(Disk::attached);
    return gone ? Power.DOWN : Power.BETWEEN;
  }

  /**
   * Whether nothing is left of this VM that could write. A disk may still be attached if another VM
   * shares it.
   */
  public boolean leavesDisksAlone() {
    return guestIsGone() && disks.stream().noneMatch(d -> d.attached() && d.sharedWith().isEmpty());
  }

  private boolean guestIsGone() {
    return instance.map(VirtualMachineInstanceFact::isFinal).orElse(true) && launchers.isEmpty();
  }

  /**
   * Nodes on which the guest runs or ran; an empty name stands for an unknown node. KubeVirt sets
   * the node of a VMI when the guest starts. Until then only the launcher pod shows the node.
   */
  public Set<String> guestHosts() {
    Set<String> hosts = new TreeSet<>();
    instance
        .filter(i -> !i.isFinal())
        .map(i -> Objects.requireNonNullElse(i.node(), ""))
        .filter(node -> !node.isEmpty() || launchers.isEmpty())
        .ifPresent(hosts::add);
    for (LauncherPodFact pod : launchers) {
      hosts.add(Objects.requireNonNullElse(pod.node(), ""));
    }
    return hosts;
  }

  /**
   * PVCs that are hot-plugged into the guest only. The VM does not list them, so they do not fail
   * over.
   */
  public List<String> unlistedDisks() {
    return instance
        .filter(i -> !i.isFinal())
        .map(VirtualMachineInstanceFact::addedClaims)
        .orElse(List.of())
        .stream()
        .filter(claim -> vm.filter(spec -> !spec.claims().contains(claim)).isPresent())
        .toList();
  }

  public boolean halted() {
    return vm.filter(VirtualMachineFact::halted).isPresent();
  }

  /** Whether a VMI that has to end still exists. The VM cannot start until it is gone. */
  public boolean isTerminating() {
    return instance.filter(i -> i.meta().deleting() || (halted() && !i.isFinal())).isPresent();
  }

  /** Nodes on which something is left of the VM that could write. */
  public Set<String> hosts() {
    Set<String> hosts = guestHosts();
    for (Disk disk : disks) {
      for (VolumeAttachmentFact attachment : disk.attachments().values()) {
        hosts.add(attachment.node());
      }
    }
    return hosts;
  }

  /** The effective power state. A halted VM no longer counts as running even if its VMI exists. */
  public Power effectivePower() {
    return power() == Power.UP && halted() ? Power.BETWEEN : power();
  }

  /**
   * Whether the VM is running and ready. A halted VM is never ready.
   *
   * @param byAgent whether readiness means a connected guest agent instead of the VM's own probes
   */
  public boolean ready(boolean byAgent) {
    return vm.filter(v -> !v.halted() && !v.meta().deleting()).isPresent()
        && instance
            .filter(VirtualMachineInstanceFact::isRunning)
            .filter(i -> byAgent ? i.agentAnswers() : i.ready())
            .isPresent();
  }

  /** Whether the VM cannot start without this object. */
  public boolean needs(ObjectRef id) {
    boolean isDisk =
        disks.stream()
            .anyMatch(disk ->
                disk.claim().equals(id.name())
                    || disk.pvc()
                        .map(PersistentVolumeClaimFact::volumeName)
                        .filter(id.name()::equals)
                        .isPresent());
    return isDisk
        || (id.kind().equals(ResourceKind.VIRTUAL_MACHINE) && id.name().equals(name))
        || vm
            .map(VirtualMachineFact::definition)
            .map(VirtualMachineDefinition::needs)
            .orElse(List.of())
            .stream()
            .anyMatch(
                need -> need.kind().equals(id.kind().qualified()) && need.name().equals(id.name()));
  }

  /** The reason that KubeVirt gives for not starting the VM; empty if there is none. */
  public String problem() {
    if (halted() || power() == Power.UP) {
      return "";
    }
    if (isTerminating()) {
      return "its previous VMI is still terminating";
    }
    Optional<String> status =
        vm.map(VirtualMachineFact::printableStatus)
            .filter(word -> word.contains("Err") || word.contains("BackOff"));
    Optional<String> reason = vm.map(VirtualMachineFact::problem);
    return Stream.concat(status.stream(), reason.stream()).collect(Collectors.joining(": "));
  }

  public Optional<FencingToken> fencingToken() {
    return vm.map(v -> v.meta().annotations().get(ApiGroups.CLAIM)).flatMap(FencingToken::parse);
  }

  /**
   * A disk of the VM at this site.
   *
   * @param attachments VolumeAttachments of the disk's volume, by name
   * @param sharedWith other users of the same PersistentVolumeClaim or DRBD resource, as text for
   *     users
   * @param isElsewhere whether another site has a PersistentVolumeClaim of the same name
   * @param terminatingBelow the DRBD Operator's backing PVC and metadata PVC of the disk, if they
   *     are being deleted
   */
  public record Disk(
      String claim,
      Optional<PersistentVolumeClaimFact> pvc,
      Optional<PersistentVolumeFact> pv,
      Optional<StorageClassFact> storageClass,
      Map<String, VolumeAttachmentFact> attachments,
      Optional<String> sharedWith,
      boolean isElsewhere,
      List<String> terminatingBelow) {

    public Disk(
        String claim,
        Optional<PersistentVolumeClaimFact> pvc,
        Optional<PersistentVolumeFact> pv,
        Optional<StorageClassFact> storageClass,
        Map<String, VolumeAttachmentFact> attachments,
        Optional<String> sharedWith,
        boolean isElsewhere) {
      this(claim, pvc, pv, storageClass, attachments, sharedWith, isElsewhere, List.of());
    }

    public boolean attached() {
      return !attachments.isEmpty();
    }

    /** Whether the PVC has or names a volume, so that the disk may hold data. */
    public boolean hasVolume() {
      return pv.isPresent() || pvc.map(PersistentVolumeClaimFact::volumeName).isPresent();
    }

    public Disk notAttachedTo(Set<String> hosts) {
      Map<String, VolumeAttachmentFact> own = new HashMap<>(attachments);
      own.values().removeIf(attachment -> hosts.contains(attachment.node()));
      return new Disk(claim, pvc, pv, storageClass, own, sharedWith, isElsewhere, terminatingBelow);
    }

    /** Whether the DRBD Operator created the disk at both sites. It also manages the disk. */
    public boolean isOfDrbdOperator() {
      return pv.filter(PersistentVolumeFact::replicatedByOperator).isPresent();
    }

    /** Whether the PersistentVolumeClaim was bound to a volume that no longer exists. */
    public boolean isLost() {
      return pvc.filter(claim -> claim.phase().equals("Lost")).isPresent();
    }

    /**
     * Whether a volume is reserved for the PersistentVolumeClaim, which is bound when its VM
     * starts.
     */
    public boolean waitsForItsVm() {
      return pvc.filter(claim -> claim.phase().equals("Pending")).isPresent()
          && pv.isPresent()
          && !isReleased();
    }

    /** Whether the PersistentVolumeClaim will be deleted as soon as nothing uses it. */
    public boolean isBeingDeleted() {
      return pvc.filter(claim -> claim.meta().deleting()).isPresent();
    }

    /** Whether the PV is still reserved for a deleted PVC, so that no other PVC can bind to it. */
    public boolean isReleased() {
      return pv.filter(volume -> volume.phase().equals("Released")).isPresent();
    }
  }
}
