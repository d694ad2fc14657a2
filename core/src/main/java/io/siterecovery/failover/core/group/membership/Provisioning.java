package io.siterecovery.failover.core.group.membership;

import io.siterecovery.common.CdiAnnotations;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.DiskChanges;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.group.model.PendingMembers.Wait;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.RunStrategy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the VMs and disks that are still being created.
 *
 * <p>CDI imports, clones and uploads into a temporary PVC, and binds that volume to the VM's PVC
 * only at the end. For minutes or hours, the VM's PVC is therefore missing or {@code Pending}, and
 * a new VM does not run. As a member, that VM would count as an outage and block the failover of
 * the others, although it has no data to protect. So it joins its group when it is complete.
 *
 * <p>Safety: only a VM that no group has marked or fenced waits, and only while the other site has
 * neither the VM nor one of its PVCs. There is then nothing that could start a second time.
 */
public record Provisioning(String namespace) {

  /**
   * The VMs that wait, by name.
   *
   * @param sites with all VMs that the group lists
   */
  public Map<String, Wait> newVms(List<Site> sites) {
    Map<String, Wait> waiting = new TreeMap<>();
    for (Site site : sites) {
      for (Member member : site.members()) {
        if (member.fencingToken().isEmpty() && isNew(member, site, sites)) {
          waitOf(site, member).ifPresent(wait -> waiting.put(member.name(), wait));
        }
      }
    }
    return waiting;
  }

  private static boolean isNew(Member member, Site site, List<Site> sites) {
    return member.vm().filter(vm -> !vm.meta().deleting()).isPresent()
        && member.takenBy().isEmpty()
        && site.fencedBy(member.name()).isEmpty()
        && sites.stream()
            .filter(other -> !other.cluster().equals(site.cluster()))
            .flatMap(other -> other.member(member.name()).stream())
            .allMatch(namesake -> namesake.vm().isEmpty() && namesake.instance().isEmpty())
        && member.disks().stream().allMatch(disk -> willBeReplicated(member, disk));
  }

  /** Any other disk fails validation now, so that users do not wait for a useless import. */
  private static boolean willBeReplicated(Member member, Disk disk) {
    if (disk.isElsewhere()
        || disk.isLost()
        || disk.isBeingDeleted()
        || disk.sharedWith().isPresent()) {
      return false;
    }
    return disk.pvc()
        .map(pvc ->
            !Boolean.TRUE.equals(pvc.sharedFiles())
                && disk.storageClass().filter(ReplicaPlacement::spans).isPresent())
        .orElseGet(() -> !disk.hasVolume() && awaitsDataVolumes(member));
  }

  /**
   * KubeVirt creates no VMI before the VM's DataVolumes have their PVCs. If any other PVC is
   * missing, it creates one and reports the error there.
   */
  private static boolean awaitsDataVolumes(Member member) {
    return (!member.halted() && member.instance().isEmpty())
        || member
            .vm()
            .map(VirtualMachineFact::printableStatus)
            .filter("Provisioning"::equals)
            .isPresent();
  }

  private Optional<Wait> waitOf(Site site, Member member) {
    String vm = member.name();
    Optional<Disk> unbound = member.disks().stream().filter(disk -> !disk.hasVolume()).findFirst();
    Optional<Disk> failed = member.disks().stream().filter(Provisioning::hasFailed).findFirst();
    if (failed.isPresent()) {
      return Optional.of(
          new Wait(
              site.cluster(),
              "VM %s is not protected, because %s".formatted(vm, failure(site, failed.get())),
              true));
    }
    if (unbound.isPresent()) {
      String why =
          "VM %s is not protected yet, because PVC %s is still being provisioned. It joins the group automatically%s"
              .formatted(
                  vm,
                  unbound.get().claim(),
                  member.halted() ? ". If the PVC waits for its first consumer, start the VM" : "");
      return Optional.of(new Wait(site.cluster(), why, false));
    }
    return isBeforeFirstBoot(member)
        ? Optional.of(
            new Wait(
                site.cluster(),
                "VM %s is not protected yet, because it is still starting%s. It joins the group when it runs"
                    .formatted(
                        vm,
                        member.problem().isEmpty() ? "" : " (%.120s)".formatted(member.problem())),
                false))
        : Optional.empty();
  }

  private static boolean isBeforeFirstBoot(Member member) {
    boolean isStarting =
        member
            .instance()
            .map(guest -> !guest.isRunning() && !guest.isFinal())
            .orElseGet(() -> member.vm().filter(Provisioning::startsAutomatically).isPresent());
    return isStarting
        && member.disks().stream().anyMatch(disk -> has(disk, CdiAnnotations::isOfDataVolume));
  }

  private static boolean startsAutomatically(VirtualMachineFact vm) {
    return Boolean.TRUE.equals(vm.running())
        || RunStrategy.starts(String.valueOf(vm.runStrategy()));
  }

  /**
   * A sentence about each disk that was added to a protected VM, and that CDI fails to populate.
   */
  public List<String> failedDisks(Site site, Member member) {
    return member.unprovisioned().stream()
        .filter(Provisioning::hasFailed)
        .map(disk -> "VM %s: %s".formatted(member.name(), failure(site, disk)))
        .toList();
  }

  /**
   * The PVCs that CDI has finished at the standby site after their VM failed over without them. The
   * VM at the active site lacks them although no user has removed them, so they must not be taken
   * from the VM at the standby site.
   */
  public static Stream<String> finishedAfterFailover(Member standby, Member active) {
    DiskChanges changes = DiskChanges.of(standby.vm(), active.vm());
    return standby.disks().stream()
        .filter(disk -> changes.added().contains(disk.claim()))
        .filter(disk -> !disk.isElsewhere() && has(disk, CdiAnnotations::isOfDataVolume))
        .filter(disk -> disk.pv().filter(pv -> !wasSynced(pv)).isPresent())
        .map(Disk::claim);
  }

  private static boolean wasSynced(PersistentVolumeFact volume) {
    Map<String, String> marks = volume.meta().annotations();
    return marks.containsKey(ApiGroups.RECLAIM_POLICY) || marks.containsKey(ApiGroups.COPY_OF);
  }

  private String failure(Site site, Disk disk) {
    return "CDI cannot populate PVC %s. To see why, %s"
        .formatted(
            disk.claim(),
            Commands.runOn(
                site.cluster(),
                "kubectl describe datavolume %s -n %s".formatted(disk.claim(), namespace)));
  }

  private static boolean hasFailed(Disk disk) {
    return !disk.hasVolume() && has(disk, CdiAnnotations::hasFailed);
  }

  private static boolean has(Disk disk, Predicate<Map<String, String>> annotations) {
    return disk.pvc().map(pvc -> pvc.meta().annotations()).filter(annotations).isPresent();
  }
}
