package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.failover.MissingPrerequisite;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.group.model.SwappedDisks;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the resources that a site is missing to start the group's VMs: the VMs, their PVCs, and the
 * correct PVs.
 */
record StartResources(GroupObservation observed) {

  /** The resources that the site lacks to run the group's VMs. */
  List<MissingPrerequisite> missingAt(Site site) {
    return site.members().stream()
        .flatMap(m -> missing(m).stream().map(what -> lacking(m, what)))
        .toList();
  }

  /** The disks that a planned failover would leave behind. */
  List<MissingPrerequisite> omittedDisks() {
    return observed.replication().omitted().stream()
        .map(disk -> new MissingPrerequisite(Optional.of(disk.vm()), disk.describe(), false))
        .toList();
  }

  /**
   * What only a planned failover waits for: the VMs that KubeVirt would not start at the target
   * yet, and those whose stop would switch them to other disks.
   */
  List<MissingPrerequisite> unsettledVms(ClusterId target) {
    List<MissingPrerequisite> found = new ArrayList<>();
    for (Site site : observed.sites()) {
      for (Member member : site.members()) {
        Optional<String> why =
            site.cluster().equals(target)
                ? member
                    .vm()
                    .map(VirtualMachineFact::lockedBy)
                    .map(by -> "wait for its " + by + " there")
                : SwappedDisks.of(member).map(SwappedDisks::describe);
        why.ifPresent(text ->
            found.add(lacking(member, "a usable VM %s (%s)".formatted(member.name(), text))));
      }
    }
    return found;
  }

  private MissingPrerequisite lacking(Member member, String what) {
    boolean nowhere =
        observed.sites().stream()
            .flatMap(site -> site.member(member.name()).stream())
            .allMatch(namesake -> namesake.vm().isEmpty());
    return new MissingPrerequisite(Optional.of(member.name()), what, nowhere);
  }

  private List<String> missing(Member member) {
    List<String> missing = new ArrayList<>();
    if (member.vm().isEmpty()) {
      missing.add("VM " + member.name());
    } else if (member.vm().get().meta().deleting()) {
      missing.add(
          "a usable VM %s (it is being deleted; check its finalizers)".formatted(member.name()));
    }
    for (Disk disk : member.disks()) {
      if (disk.pvc().isEmpty()) {
        missing.add("PVC " + disk.claim());
      } else if (disk.pv().isEmpty()) {
        missing.add("the PV of PVC " + disk.claim());
      } else if (disk.isLost()) {
        missing.add("a usable PVC %s (it is Lost)".formatted(disk.claim()));
      } else if (disk.isBeingDeleted()) {
        missing.add("a usable PVC %s (it is being deleted)".formatted(disk.claim()));
      } else if (disk.isReleased()) {
        String pv = Objects.requireNonNull(disk.pvc().orElseThrow().volumeName());
        missing.add(
            "an available PV for PVC %s (the PV is still reserved for a deleted PVC). To free it, run on that cluster: %s"
                .formatted(disk.claim(), Commands.rebindPv(pv)));
      } else {
        otherVolume(member, disk).ifPresent(missing::add);
      }
    }
    return missing;
  }

  /**
   * Detects a PVC that is not verifiably backed by the VM's replicated volume. Despite its name, it
   * may be a different disk.
   */
  private Optional<String> otherVolume(Member member, Disk disk) {
    String named = disk.pv().map(PersistentVolumeFact::volumeHandle).orElse("");
    String handle = named.endsWith("/0") ? named.substring(0, named.length() - 2) : named;
    return observed.replication().volumes().stream()
        .filter(v -> v.vm().equals(member.name()) && v.pvc().equals(disk.claim()))
        .filter(v -> v.resource().isEmpty() || !v.handle().equals(handle))
        .findFirst()
        .map(v ->
            "the correct volume for PVC %s (it refers to %s, but the VM's disk is %s)"
                .formatted(
                    disk.claim(), handle, v.resource().isPresent() ? v.handle() : "unknown"));
  }
}
