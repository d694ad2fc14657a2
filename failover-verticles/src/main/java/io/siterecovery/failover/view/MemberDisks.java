package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.membership.ReplicaPlacement;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the disks of VMs, and other VMs that use them. */
final class MemberDisks {

  private final TenantView view;
  private final List<String> sites;
  private final BiFunction<String, String, Optional<GroupId>> memberOf;

  /**
   * @param memberOf the group of a VM, by its namespace and name
   */
  MemberDisks(
      TenantView view, List<String> sites, BiFunction<String, String, Optional<GroupId>> memberOf) {
    this.view = view;
    this.sites = sites;
    this.memberOf = memberOf;
  }

  /**
   * A disk from one member's point of view. If another member that shares it is running, that
   * node's attachment is attributed to the other member. Otherwise no member would count as stopped
   * until all are.
   */
  Disk of(String cluster, String namespace, String claim, String vm, Collection<String> members) {
    Disk disk = of(cluster, namespace, claim, members);
    return disk.attached() && members.size() > 1
        ? disk.notAttachedTo(
            view.users(cluster, namespace, claim).stream()
                .filter(other -> !other.equals(vm) && members.contains(other))
                .flatMap(other -> hosts(cluster, namespace, other))
                .collect(Collectors.toSet()))
        : disk;
  }

  private Stream<String> hosts(String cluster, String namespace, String vm) {
    return Stream.concat(
            view
                .get(
                    VirtualMachineInstanceFact.class,
                    cluster,
                    ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                    namespace,
                    vm)
                .filter(instance -> !instance.isFinal())
                .map(VirtualMachineInstanceFact::node)
                .stream(),
            view.launchers(cluster, namespace, vm).stream().map(LauncherPodFact::node))
        .filter(Objects::nonNull);
  }

  Disk of(String cluster, String namespace, String claim, Collection<String> members) {
    Optional<PersistentVolumeClaimFact> written =
        view.get(
                PersistentVolumeClaimFact.class,
                cluster,
                ResourceKind.PERSISTENT_VOLUME_CLAIM,
                namespace,
                claim)
            .map(reported -> latest(cluster, namespace, claim, reported));
    PvcBinding binding = new PvcBinding(view, namespace, claim);
    boolean foreign =
        written.filter(it -> binding.namesForeignVolume(cluster, it, sites)).isPresent();
    Optional<PersistentVolumeClaimFact> pvc =
        foreign ? written.map(MemberDisks::withoutVolume) : written;
    Optional<String> volume =
        pvc.map(PersistentVolumeClaimFact::volumeName)
            .or(() -> reservedFor(cluster, namespace, claim))
            .or(() -> pvc.isEmpty() ? lastOf(cluster, namespace, claim) : Optional.empty())
            .filter(_ -> !foreign);
    Optional<PersistentVolumeFact> pv = volume.flatMap(v -> volume(cluster, v));
    return new Disk(
        claim,
        pvc,
        pv,
        pvc.map(PersistentVolumeClaimFact::storageClass)
            .flatMap(
                s -> view.get(StorageClassFact.class, cluster, ResourceKind.STORAGE_CLASS, "", s)),
        volume.map(v -> view.attachments(cluster, v)).orElse(Map.of()),
        sharedWith(cluster, namespace, claim, volume, members),
        sites.stream()
            .filter(site -> !site.equals(cluster))
            .anyMatch(site ->
                view.list(site, ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace)
                    .containsKey(claim)),
        pv.filter(PersistentVolumeFact::replicatedByOperator)
            .map(_ -> new OperatorPvcs(view, cluster, namespace).terminatingBelow(claim))
            .orElse(List.of()));
  }

  /** Removes the name of a foreign volume, so that no reader of the disk can follow it. */
  private static PersistentVolumeClaimFact withoutVolume(PersistentVolumeClaimFact pvc) {
    return new PersistentVolumeClaimFact(
        pvc.meta(),
        pvc.storageClass(),
        null,
        pvc.phase(),
        pvc.digest(),
        pvc.stateOf(),
        pvc.sharedFiles(),
        pvc.consistencyGroup());
  }

  /**
   * An unreachable site may have recreated a PVC without reporting it. The PVC's copy at the other
   * site then references the newer object, and has the right volume.
   */
  private PersistentVolumeClaimFact latest(
      String cluster, String namespace, String claim, PersistentVolumeClaimFact reported) {
    if (!isUnreachable(cluster)) {
      return reported;
    }
    Instant createdAt = view.fromClusterClock(cluster, reported.meta().createdAt());
    return sites.stream()
        .filter(site -> !site.equals(cluster))
        .flatMap(site ->
            pvcsElsewhere(cluster, namespace, claim)
                .filter(copy ->
                    view.fromClusterClock(site, copy.meta().createdAt()).isAfter(createdAt)))
        .filter(copy -> isOfAnotherObject(copy.meta(), reported.meta()))
        .filter(copy -> !leadsToAnEarlierVolume(copy, reported, createdAt))
        .findFirst()
        .orElse(reported);
  }

  /**
   * A delayed write can create the copy of a PVC after that PVC was replaced. Such a copy is newer
   * than the replacement, but its volume is older.
   */
  private boolean leadsToAnEarlierVolume(
      PersistentVolumeClaimFact copy, PersistentVolumeClaimFact reported, Instant createdAt) {
    String name = copy.volumeName();
    return name != null
        && !name.equals(reported.volumeName())
        && sites.stream()
            .flatMap(site ->
                volume(site, name)
                    .map(pv -> view.fromClusterClock(site, pv.meta().createdAt()))
                    .stream())
            .anyMatch(createdAt::isAfter);
  }

  private Optional<PersistentVolumeFact> volume(String cluster, String name) {
    return view.get(PersistentVolumeFact.class, cluster, ResourceKind.PERSISTENT_VOLUME, "", name);
  }

  boolean isUnreachable(String cluster) {
    return view.reachability(cluster).filter(r -> !r.reachable()).isPresent();
  }

  private static boolean isOfAnotherObject(ObjectMeta copy, ObjectMeta reported) {
    String copyOf = copy.annotations().get(ApiGroups.COPY_OF);
    return copyOf != null && !copyOf.equals(reported.uid());
  }

  /** PVCs of the VM's CD-ROMs that exist at only one site and are not synced. */
  Set<String> localDiscs(String cluster, String namespace, VirtualMachineFact vm) {
    VirtualMachineDefinition definition = vm.definition();
    List<String> discs = definition == null ? null : definition.discs();
    return discs == null
        ? Set.of()
        : discs.stream()
            .filter(claim ->
                ReplicaPlacement.isLocal(
                    of(cluster, namespace, claim, List.of()), sites, view.agents()::drbd))
            .collect(Collectors.toSet());
  }

  /** Whether a PVC is still empty, and will be replicated once it is provisioned. */
  boolean awaitsProvisioning(String cluster, String namespace, String claim) {
    Disk disk = of(cluster, namespace, claim, List.of());
    return !disk.hasVolume()
        && !disk.isElsewhere()
        && !disk.isBeingDeleted()
        && disk.pvc().filter(pvc -> !Boolean.TRUE.equals(pvc.sharedFiles())).isPresent()
        && disk.storageClass().filter(ReplicaPlacement::spans).isPresent();
  }

  /**
   * The volume reserved for an unbound PVC; empty if there are several, because the cluster may
   * choose any.
   */
  private Optional<String> reservedFor(String cluster, String namespace, String claim) {
    Set<String> volumes = view.volumesFor(cluster, namespace, claim);
    return volumes.size() == 1 ? volumes.stream().findFirst() : Optional.empty();
  }

  /**
   * The volume of a deleted PVC that has several because it was recreated earlier. This is the
   * newest one, provided that the PVC at the other site uses it too.
   */
  private Optional<String> lastOf(String cluster, String namespace, String claim) {
    Map<Instant, List<String>> byAge = new HashMap<>();
    for (String name : view.volumesFor(cluster, namespace, claim)) {
      volume(cluster, name)
          .ifPresent(volume ->
              byAge.computeIfAbsent(volume.meta().createdAt(), _ -> new ArrayList<>()).add(name));
    }
    return byAge.keySet().stream()
        .max(Comparator.naturalOrder())
        .map(byAge::get)
        .filter(youngest -> youngest.size() == 1)
        .map(List::getFirst)
        .filter(volume ->
            pvcsElsewhere(cluster, namespace, claim)
                .anyMatch(other -> volume.equals(other.volumeName())));
  }

  private Stream<PersistentVolumeClaimFact> pvcsElsewhere(
      String cluster, String namespace, String claim) {
    return sites.stream()
        .filter(site -> !site.equals(cluster))
        .flatMap(site ->
            view
                .get(
                    PersistentVolumeClaimFact.class,
                    site,
                    ResourceKind.PERSISTENT_VOLUME_CLAIM,
                    namespace,
                    claim)
                .stream());
  }

  /**
   * Another user of the disk, if any. A disk fails over with its group, so no other VM may write to
   * it.
   */
  private Optional<String> sharedWith(
      String cluster,
      String namespace,
      String claim,
      Optional<String> volume,
      Collection<String> members) {
    Optional<String> user =
        view.users(cluster, namespace, claim).stream()
            .filter(vm -> !members.contains(vm))
            .filter(vm -> counts(cluster, namespace, vm))
            .findFirst()
            .map(vm -> "is also used by VM " + vm + inGroup(namespace, vm));
    return user.or(() ->
        volume
            .flatMap(v -> view.neighbour(cluster, v, namespace, members))
            .map(other ->
                "shares its DRBD resource with "
                    + other
                    + ", so they can only fail over together"));
  }

  /**
   * Whether a VM counts as a user of the disk. One that is off and in no group does not write to
   * it.
   */
  private boolean counts(String cluster, String namespace, String vm) {
    return memberOf.apply(namespace, vm).isPresent()
        || view.get(
                VirtualMachineInstanceFact.class,
                cluster,
                ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                namespace,
                vm)
            .isPresent();
  }

  private String inGroup(String namespace, String vm) {
    return memberOf
        .apply(namespace, vm)
        .map(group -> ", which belongs to protection group " + group)
        .orElse(", which is not in the group");
  }
}
