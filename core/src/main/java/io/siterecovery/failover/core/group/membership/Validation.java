package io.siterecovery.failover.core.group.membership;

import io.siterecovery.common.OperatorModel;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.DiskChanges;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.BootOrder;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The result of validating a group's members.
 *
 * @param faults validation errors; any error makes the group {@code Failed}
 * @param warnings non-blocking findings
 * @param validMembers number of valid members
 */
public record Validation(List<String> faults, List<String> warnings, int validMembers) {

  private static final Set<String> NOT_COPIED =
      Set.of(
          ResourceKind.RESOURCE_CLAIM.qualified(),
          ResourceKind.RESOURCE_CLAIM_TEMPLATE.qualified());

  private static final String MOVE =
      "move the disk to a replicated storage class (see docs/guides/existing-vms.md)";

  /** Both lists quote fields of VMs, which may contain line breaks. */
  public Validation {
    faults = faults.stream().map(UserText::line).toList();
    warnings = warnings.stream().map(UserText::line).toList();
  }

  /** The same result with one more fault, if there is one. */
  public Validation and(Optional<String> fault) {
    if (fault.isEmpty()) {
      return this;
    }
    List<String> all = new ArrayList<>(faults);
    all.add(fault.get());
    return new Validation(List.copyOf(all), warnings, validMembers);
  }

  /** The same result with more warnings. */
  public Validation warning(List<String> more) {
    return new Validation(
        faults, Stream.concat(warnings.stream(), more.stream()).toList(), validMembers);
  }

  /**
   * Validates the group at the active site: VMs must exist, PVCs must be bound, and disks must be
   * replicated.
   */
  public static Validation asPrimary(
      Site site, Predicate<Member> neverRan, BootOrder bootOrder, ReplicatedDisks replicated) {
    List<String> faults = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    int sound = 0;
    for (Member member : site.members()) {
      int before = faults.size();
      faults.addAll(bootOrder.faultsOf(member.name()));
      member
          .takenBy()
          .ifPresent(other ->
              faults.add(
                  "VM %s already belongs to protection group %s".formatted(member.name(), other)));
      exists(site, member, faults)
          .ifPresent(vm -> {
            disksAsPrimary(site, member, vm, replicated, faults, warnings);
            managedByOthers(replicated.observed(), member).ifPresent(warnings::add);
            if (neverRan.test(member)) {
              faults.add(
                  ("VM %s is not running on %s, so it is not protected. To protect"
                          + " stopped VMs, set vmPower: Owner. Otherwise, start it: %s")
                      .formatted(
                          member.name(),
                          site.cluster(),
                          Commands.startVm(
                              member.name(), replicated.observed().group().namespace())));
            }
          });
      sound += faults.size() == before && bootOrder.isSound(member.name()) ? 1 : 0;
    }
    return new Validation(faults, warnings, sound);
  }

  /**
   * Validates the group at the standby site: resources must exist and storage classes must be
   * replicated. PVCs may be unbound, because CSI binds them only during a failover.
   */
  public static Validation asStandby(
      Site site, BootOrder bootOrder, boolean beingCopied, ReplicatedDisks replicated) {
    List<String> faults = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    int sound = 0;
    for (Member member : site.members()) {
      int before = faults.size();
      faults.addAll(bootOrder.faultsOf(member.name()));
      if (beingCopied && member.vm().isEmpty()) {
        continue;
      }
      exists(site, member, faults)
          .ifPresent(_ -> disksAsStandby(site, member, beingCopied, replicated, faults, warnings));
      sound += faults.size() == before && bootOrder.isSound(member.name()) ? 1 : 0;
    }
    return new Validation(faults, warnings, sound);
  }

  /** The faults in the storage classes of a site that may have to run the group. */
  public static Optional<String> unfitClasses(Site site, ReplicatedDisks replicated) {
    List<String> faults = new ArrayList<>();
    for (Member member : site.members()) {
      member
          .disks()
          .forEach(disk -> classFits(member, disk, replicated, false, faults, new ArrayList<>()));
    }
    return faults.isEmpty()
        ? Optional.empty()
        : Optional.of("on " + site.cluster() + ", " + String.join("; ", faults));
  }

  private static void disksAsStandby(
      Site site,
      Member member,
      boolean beingCopied,
      ReplicatedDisks replicated,
      List<String> faults,
      List<String> warnings) {
    for (Disk disk : member.disks()) {
      String where = "PVC " + disk.claim() + " for VM " + member.name() + " ";
      if (disk.pvc().isEmpty() && !beingCopied) {
        faults.add(where + "does not exist on " + site.cluster());
      }
      if (disk.isLost()) {
        faults.add(where + "is Lost on " + site.cluster() + ": its PV no longer exists");
      }
      classFits(member, disk, replicated, false, faults, warnings);
    }
  }

  /** A copy has no owner, so the VM at the standby site counts too. */
  private static Optional<String> managedByOthers(GroupObservation observed, Member member) {
    return observed.sites().stream()
        .flatMap(site ->
            site
                .member(member.name())
                .flatMap(Member::vm)
                .map(VirtualMachineFact::definition)
                .map(VirtualMachineDefinition::managedBy)
                .stream())
        .findFirst()
        .map(owner ->
            ("VM %s is managed by %s, which does not fail over and may delete or replace the VM."
                    + " Pause that controller before a failover")
                .formatted(member.name(), owner));
  }

  private static Optional<VirtualMachineFact> exists(
      Site site, Member member, List<String> faults) {
    if (member.vm().isEmpty()) {
      faults.add("VM %s does not exist on %s".formatted(member.name(), site.cluster()));
    }
    return member.vm();
  }

  private static void disksAsPrimary(
      Site site,
      Member member,
      VirtualMachineFact vm,
      ReplicatedDisks replicated,
      List<String> faults,
      List<String> warnings) {
    for (String disk : vm.unprotectable()) {
      warnings.add(
          "VM %s: disk %s cannot be replicated and will be empty after a failover"
              .formatted(member.name(), disk));
    }
    List<String> discs =
        Optional.ofNullable(vm.definition()).map(VirtualMachineDefinition::discs).orElse(List.of());
    for (String disc : new TreeSet<>(member.localDiscs())) {
      warnings.add(
          (discs.contains(disc)
                  ? "VM %s: PVC %s is a CD-ROM or memory dump and is not replicated; after a failover the VM starts without it"
                  : "VM %s: PVC %s is not bound yet; until it is, the VM fails over without this disk")
              .formatted(member.name(), disc));
    }
    VirtualMachineDefinition definition = vm.definition();
    for (Need need : definition == null ? List.<Need>of() : definition.needs()) {
      if (NOT_COPIED.contains(need.kind())) {
        warnings.add(
            ("VM %s: %s %s is not synced; create one with the same name at the other site,"
                    + " or the VM cannot start there")
                .formatted(member.name(), need.kind().replaceFirst("\\..*", ""), need.name()));
      }
    }
    GroupObservation observed = replicated.observed();
    warnings.addAll(unprotectedDisks(observed, site, member));
    DiskChanges changes =
        DiskChanges.of(
            member.vm(),
            observed
                .site(observed.otherThan(site.cluster()))
                .flatMap(other -> other.member(member.name()))
                .flatMap(Member::vm));
    for (Disk disk : member.disks()) {
      disk.sharedWith()
          .ifPresent(other ->
              faults.add("PVC %s for VM %s: %s".formatted(disk.claim(), member.name(), other)));
      if (disk.pvc().isEmpty() && changes.isExtra(disk.claim()) && !disk.hasVolume()) {
        // CDI creates the PVC only after the VM names its DataVolume.
        warnings.add(
            "VM %s: PVC %s does not exist yet; until it does, planned failovers wait, and an emergency failover starts the VM without this disk"
                .formatted(member.name(), disk.claim()));
      } else if (disk.pvc().isEmpty()) {
        faults.add("PVC %s for VM %s: does not exist".formatted(disk.claim(), member.name()));
      } else if (!disk.pvc().get().phase().equals("Bound") && !disk.waitsForItsVm()) {
        faults.add(
            "PVC %s for VM %s: is %s, not Bound"
                .formatted(disk.claim(), member.name(), disk.pvc().get().phase()));
      } else if (disk.isBeingDeleted() && disk.isOfDrbdOperator()) {
        faults.add(
            "PVC %s for VM %s: is being deleted. Restart the VM, and the DRBD Operator creates the PVC again with its data"
                .formatted(disk.claim(), member.name()));
      } else if (disk.isBeingDeleted()) {
        faults.add(
            ("PVC %s for VM %s: is being deleted and will be removed when the VM stops. Stop"
                    + " the VM, recreate the PVC with spec.volumeName %s,"
                    + " and start the VM")
                .formatted(disk.claim(), member.name(), disk.pvc().get().volumeName()));
      }
      classFits(member, disk, replicated, true, faults, warnings);
    }
  }

  /** KubeVirt stores the state of a TPM or EFI in file systems only. */
  private static String howToUnshare(String claim, PersistentVolumeClaimFact pvc) {
    if (pvc.stateOf() == null) {
      return "Copy it to a PVC with volumeMode: Block, which also supports live migration";
    }
    // Up to version 1.3 KubeVirt finds the state by this name, and always asks for such a PVC.
    boolean foundByName = claim.equals("persistent-state-for-" + pvc.stateOf());
    return "It holds the VM's TPM, EFI or changed block tracking state. Stop the VM, "
        + (foundByName
            ? "back up the PVC's files, recreate the PVC under the same name"
                + " with accessModes: [ReadWriteOnce], and restore the files"
            : "copy the PVC to one with accessModes: [ReadWriteOnce] and the same"
                + " labels, and delete this one. KubeVirt creates such PVCs if the"
                + " StorageProfile of the class offers only ReadWriteOnce for"
                + " volumeMode: Filesystem");
  }

  private static void classFits(
      Member member,
      Disk disk,
      ReplicatedDisks replicated,
      boolean isAtActiveSite,
      List<String> faults,
      List<String> warnings) {
    if (disk.pvc().isEmpty() || disk.isOfDrbdOperator()) {
      return;
    }
    String where = "PVC " + disk.claim() + " for VM " + member.name() + ": ";
    if (replicated.needsOperator(disk)) {
      faults.add(where + howToReplicate(member, replicated.observed().group()));
      return;
    }
    if (Boolean.TRUE.equals(disk.pvc().get().sharedFiles())) {
      faults.add(
          where
              + "is a ReadWriteMany file system, which LINSTOR exports over NFS from this"
              + " site, so the VM cannot start at the other site. "
              + howToUnshare(disk.claim(), disk.pvc().get()));
    }
    List<String> ofClass = new ArrayList<>();
    classReplicates(where, disk, ofClass, warnings);
    if (replicated.include(member, disk)) {
      ofClass.forEach(
          fault -> warnings.add(fault + ". The disk is nevertheless replicated by DRBD"));
    } else if (isAtActiveSite && !ofClass.isEmpty() && isOfOtherStorage(disk)) {
      // This is the first refusal that most users see, and refusals do not show warnings. At the
      // standby site the class is at fault, and moving the disk would not help.
      faults.add(ofClass.getFirst() + ". To fix this, " + MOVE);
    } else {
      faults.addAll(ofClass);
      if (!ofClass.isEmpty()) {
        warnings.add(where + remedy(disk));
      }
    }
  }

  private static String howToReplicate(Member member, GroupId group) {
    return member.disks().stream().anyMatch(Disk::isOfDrbdOperator)
        ? "is not replicated, because it was added after the VM's protection. To replicate it, run: "
            + OperatorModel.PROTECT_AGAIN
        : "is not replicated by the DRBD Operator. Remove the VM from the group, and add it again after you have run: "
            + Commands.protect(member.name(), group.namespace());
  }

  private static boolean isOfOtherStorage(Disk disk) {
    return !holdsState(disk)
        && disk.storageClass()
            .filter(its -> !its.provisioner().equals(ReplicaPlacement.PROVISIONER))
            .isPresent();
  }

  private static boolean holdsState(Disk disk) {
    return disk.pvc().map(PersistentVolumeClaimFact::stateOf).isPresent();
  }

  private static String remedy(Disk disk) {
    return holdsState(disk)
        ? "holds the VM's TPM, EFI or changed block tracking state; set vmStateStorageClass in the KubeVirt"
            + " configuration to a replicated storage class and let KubeVirt recreate the PVC"
        : MOVE + ", or add a replica at the other site";
  }

  private static void classReplicates(
      String where, Disk disk, List<String> faults, List<String> warnings) {
    if (disk.pvc().isEmpty()) {
      return;
    }
    String name = String.valueOf(disk.pvc().get().storageClass());
    if (disk.storageClass().isEmpty()) {
      faults.add(where + "Storage class " + name + " does not exist");
      return;
    }
    StorageClassFact storageClass = disk.storageClass().get();
    if (!storageClass.provisioner().equals(ReplicaPlacement.PROVISIONER)) {
      faults.add(
          where
              + "Storage class %s has provisioner %s, %s required for geo-replication"
                  .formatted(name, storageClass.provisioner(), ReplicaPlacement.PROVISIONER));
      return;
    }
    ReplicaPlacement placement = new ReplicaPlacement(storageClass.parameters());
    if (placement.count() < ReplicaPlacement.MINIMUM) {
      faults.add(
          where
              + "Storage class %s has placementCount=%d, minimum %d required for"
                  .formatted(name, placement.count(), ReplicaPlacement.MINIMUM)
              + " geo-replication");
    }
    if (!placement.isReplicated()) {
      faults.add(where + "Storage class " + name + " has a layerList without drbd");
    }
    String warning =
        "Storage class "
            + name
            + " does not set replicasOnDifferent, so all replicas may be placed at one site";
    if (!placement.spreads() && !warnings.contains(warning)) {
      warnings.add(warning);
    }
  }

  /** A warning for each disk that a failover would leave behind until a user acts. */
  public static List<String> unprotectedDisks(GroupObservation observed, Site site, Member member) {
    return Stream.concat(
            unlistedDisks(member).stream(),
            new Provisioning(observed.group().namespace()).failedDisks(site, member).stream())
        .toList();
  }

  private static List<String> unlistedDisks(Member member) {
    return member.unlistedDisks().stream()
        .map(claim ->
            "VM %s: PVC %s is hot-plugged into the running instance only and is not protected; add it to the VM spec"
                .formatted(member.name(), claim))
        .toList();
  }
}
