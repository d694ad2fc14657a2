package io.siterecovery.failover.view.facts;

import io.siterecovery.common.HaController;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.core.group.membership.SpecRevision;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps a changed fact to the groups that it affects. It selects as few as is safe, so that a busy
 * group does not enqueue all others. A fact with unknown impact affects all groups.
 */
final class ChangeDetector {

  private static final Change EVERYTHING = new Change.Everything();

  private static final Set<String> SYNC_ANNOTATIONS =
      Set.of(ApiGroups.COPIED_SPEC, ApiGroups.CARRIED_SPEC, ApiGroups.SEAL, ApiGroups.LAST_SYNC);

  private final Disks disks;
  private final Function<String, Collection<ClusterFact>> nodes;

  /**
   * @param nodes the nodes of a cluster
   */
  ChangeDetector(Disks disks, Function<String, Collection<ClusterFact>> nodes) {
    this.disks = disks;
    this.nodes = nodes;
  }

  /** The change between two facts about one object, one of which may be missing. */
  Change of(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    ClusterFact subject = after == null ? Objects.requireNonNull(before) : after;
    return switch (subject) {
      case VirtualMachineFact _ -> machine(key, before, after);
      case VirtualMachineInstanceFact _ -> guest(key, before, after);
      case LauncherPodFact pod ->
          isOnlyExempted(before, after)
              ? new Change.Machines(key.namespace(), Set.of())
              : new Change.Running(key.namespace(), Set.of(pod.vm()));
      case PersistentVolumeClaimFact pvc -> pvc(key, pvc);
      case PersistentVolumeFact _ -> disks.volume(key.cluster(), key.name());
      case VolumeAttachmentFact at -> running(disks.volume(key.cluster(), at.volume()));
      case FenceFact _ -> fence(key, before, after);
      case ConfigurationFact _ -> disks.needing(key);
      case CustomResourceFact _ -> resource(key, before, after);
      case NodeFact _, StorageClassFact _, ReachabilityFact _ -> EVERYTHING;
    };
  }

  /** The control plane's own annotation of a pod changes no decision. */
  private static boolean isOnlyExempted(@Nullable ClusterFact before, @Nullable ClusterFact after) {
    return before instanceof LauncherPodFact was
        && after instanceof LauncherPodFact is
        && is.meta().annotations().containsKey(HaController.IGNORE_FAIL_OVER)
        && was.meta().uid().equals(is.meta().uid())
        && was.meta().deleting() == is.meta().deleting()
        && was.phase().equals(is.phase())
        && Objects.equals(was.node(), is.node())
        && Objects.equals(was.size(), is.size());
  }

  /** The change of a VM. Its status is written frequently, and most of it is not in the fact. */
  private Change machine(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    if (!(before instanceof VirtualMachineFact was)
        || !(after instanceof VirtualMachineFact is)
        || !undefined(was).equals(undefined(is))
        || !Resizing.keepsNodes(host(was), host(is), nodes.apply(key.cluster()))) {
      return new Change.Machines(key.namespace(), withSharers(key, before, after));
    }
    return digest(was).equals(digest(is))
        ? new Change.Machines(key.namespace(), Set.of())
        : new Change.Rewritten(key, digest(is));
  }

  /**
   * An edit that changes a VM's node requirements. The group's status update can be deferred, but
   * syncing the VM should not be.
   */
  static Optional<Change> resized(
      FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    return before instanceof VirtualMachineFact was
            && after instanceof VirtualMachineFact is
            && !Objects.equals(host(was), host(is))
        ? Optional.of(new Change.Rewritten(key, digest(is)))
        : Optional.empty();
  }

  private static @Nullable HostNeeds host(VirtualMachineFact vm) {
    VirtualMachineDefinition definition = vm.definition();
    return definition == null ? null : definition.host();
  }

  /** A VM and the VMs that share a disk with it, because their eligibility depends on it. */
  private Set<String> withSharers(
      FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    Set<String> vms = new HashSet<>(Set.of(key.name()));
    Stream.of(Optional.ofNullable(before), Optional.ofNullable(after))
        .flatMap(Optional::stream)
        .flatMap(fact -> ((VirtualMachineFact) fact).claims().stream())
        .forEach(claim -> vms.addAll(disks.users(key.namespace(), claim)));
    return vms;
  }

  private static String digest(VirtualMachineFact vm) {
    VirtualMachineDefinition definition = vm.definition();
    return definition == null ? "" : definition.digest();
  }

  /**
   * The VM without its digest, versions and node requirements, which change with edits to its spec.
   */
  private static VirtualMachineFact undefined(VirtualMachineFact vm) {
    ObjectMeta meta = vm.meta();
    VirtualMachineDefinition definition = vm.definition();
    return new VirtualMachineFact(
        new ObjectMeta(
            meta.uid(),
            "",
            0,
            meta.createdAt(),
            meta.deletedAt(),
            withoutSyncAnnotations(meta.annotations())),
        vm.running(),
        vm.runStrategy(),
        vm.claims(),
        vm.unprotectable(),
        vm.printableStatus(),
        definition == null
            ? null
            : new VirtualMachineDefinition(
                "",
                definition.needs(),
                definition.openInterfaces(),
                definition.keepsState(),
                definition.openFirmware(),
                definition.nodes(),
                null,
                definition.discs(),
                definition.replicaAffinity(),
                definition.ownPreferences(),
                definition.managedBy()),
        vm.problem(),
        vm.lockedBy(),
        vm.startRequested(),
        vm.pins());
  }

  /** The annotations except the sync bookkeeping, which changes with every sync. */
  private static Map<String, String> withoutSyncAnnotations(Map<String, String> annotations) {
    if (Collections.disjoint(annotations.keySet(), SYNC_ANNOTATIONS)) {
      return annotations;
    }
    Map<String, String> rest = new HashMap<>(annotations);
    rest.keySet().removeAll(SYNC_ANNOTATIONS);
    return rest;
  }

  /** Reduces a change of VMs to their power state. */
  static Change running(Change change) {
    return change instanceof Change.Machines(var namespace, var vms)
        ? new Change.Running(namespace, vms)
        : change;
  }

  /** Reduces a change of VMs to the counters of their disks. */
  static Change written(Change change) {
    return change instanceof Change.Machines(var namespace, var vms)
        ? new Change.Written(namespace, vms)
        : change;
  }

  private Change pvc(FactKey key, PersistentVolumeClaimFact pvc) {
    Set<String> vms = disks.users(key.namespace(), key.name());
    if (vms.isEmpty() && pvc.meta().deleting()) {
      // It may be below a disk of the DRBD Operator.
      return new Change.Namespace(key.namespace());
    }
    if (disks.needing(key) instanceof Change.Machines(_, var readers) && !readers.isEmpty()) {
      vms = new HashSet<>(vms);
      vms.addAll(readers);
    }
    return new Change.Machines(key.namespace(), vms);
  }

  /** The change of a VMI. The identity of its guest is part of the copied definition. */
  private static Change guest(
      FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    Change running = new Change.Running(key.namespace(), Set.of(key.name()));
    return addresses(before).equals(addresses(after))
            && firmware(before).equals(firmware(after))
            && !swapsDisks(before, after)
        ? running
        : new Change.Machines(key.namespace(), Set.of(key.name()));
  }

  private static boolean swapsDisks(@Nullable ClusterFact before, @Nullable ClusterFact after) {
    return before instanceof VirtualMachineInstanceFact was
        && after instanceof VirtualMachineInstanceFact is
        && !Objects.equals(was.claims(), is.claims());
  }

  private static Map<String, String> addresses(@Nullable ClusterFact guest) {
    return guest instanceof VirtualMachineInstanceFact fact && fact.macs() != null
        ? fact.macs()
        : Map.of();
  }

  private static String firmware(@Nullable ClusterFact guest) {
    return guest instanceof VirtualMachineInstanceFact fact
        ? Stream.of(fact.firmwareUuid(), fact.firmwareSerial())
            .filter(Objects::nonNull)
            .collect(Collectors.joining("/"))
        : "";
  }

  private Change fence(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    if (before == null && after instanceof FenceFact created && created.claims().isEmpty()) {
      return new Change.Machines(key.namespace(), Set.of());
    }
    if (!(before instanceof FenceFact was) || !(after instanceof FenceFact is)) {
      return new Change.Namespace(key.namespace());
    }
    Set<String> entries = new HashSet<>(was.claims().keySet());
    entries.addAll(is.claims().keySet());
    entries.removeIf(entry -> Objects.equals(was.claims().get(entry), is.claims().get(entry)));
    Set<String> vms = new HashSet<>();
    for (String entry : entries) {
      vms.addAll(
          FenceEntries.isVm(entry)
              ? Set.of(entry)
              : disks.users(key.namespace(), FenceEntries.name(entry)));
    }
    // No VM names a second PVC of a disk, or one underneath it.
    return vms.isEmpty() && !entries.isEmpty()
        ? new Change.Namespace(key.namespace())
        : new Change.Machines(key.namespace(), vms);
  }

  private static Change resource(
      FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    CustomResourceFact was = before instanceof CustomResourceFact f ? f : null;
    CustomResourceFact is = after instanceof CustomResourceFact f ? f : null;
    boolean onQuorum = key.cluster().equals(FactKey.QUORUM);
    if (is(key, ResourceKind.GROUP_OWNERSHIP)) {
      return ownership(was, is);
    }
    if (is(key, ResourceKind.PROTECTION_GROUP)) {
      return sameSpec(was, is)
          ? group(key, Objects.requireNonNull(was), Objects.requireNonNull(is))
          : onQuorum ? EVERYTHING : specChange(key, was, is);
    }
    if (is(key, ResourceKind.FAILOVER) && onQuorum) {
      return new Change.Operation(key.name(), operatedOn(is).or(() -> operatedOn(was)));
    }
    if (is(key, ResourceKind.PROTECTION_ZONE)) {
      return isZoneReport(key, was, is)
          ? new Change.Machines(key.namespace(), Set.of())
          : EVERYTHING;
    }
    boolean alias =
        is(key, ResourceKind.ALIAS_PROTECTION_GROUP) || is(key, ResourceKind.ALIAS_FAILOVER);
    return onQuorum && alias
        ? EVERYTHING
        : new Change.Resource(key, groupInStatus(is).or(() -> groupInStatus(was)));
  }

  /**
   * Whether only the status of a ProtectionZone has changed. Site health and usage change it
   * frequently, and no decision depends on it.
   */
  static boolean isZoneReport(
      FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    return before instanceof CustomResourceFact was
        && after instanceof CustomResourceFact is
        && is(key, ResourceKind.PROTECTION_ZONE)
        && sameSpec(was, is)
        && was.meta().deleting() == is.meta().deleting()
        && was.status().path("conditions").equals(is.status().path("conditions"));
  }

  private static Change ownership(
      @Nullable CustomResourceFact was, @Nullable CustomResourceFact is) {
    CustomResourceFact any = is == null ? Objects.requireNonNull(was) : is;
    String namespace = any.spec().path("namespace").asText();
    if (is == null) {
      return new Change.Namespace(namespace);
    }
    GroupId group = new GroupId(namespace, any.spec().path("group").asText());
    return was == null ? new Change.GroupSpec(group, Set.of()) : new Change.Group(group);
  }

  private static Change specChange(
      FactKey key, @Nullable CustomResourceFact was, @Nullable CustomResourceFact is) {
    Set<String> vms = new HashSet<>();
    for (CustomResourceFact fact : new CustomResourceFact[] {was, is}) {
      if (fact != null) {
        fact.spec()
            .path("virtualMachines")
            .forEach(member -> vms.add(member.path("name").asText()));
      }
    }
    return new Change.GroupSpec(new GroupId(key.namespace(), key.name()), vms);
  }

  private static boolean sameSpec(
      @Nullable CustomResourceFact was, @Nullable CustomResourceFact is) {
    return was != null
        && is != null
        && was.meta().uid().equals(is.meta().uid())
        && was.spec().equals(is.spec())
        && Objects.equals(was.labels(), is.labels())
        && withoutRevision(was).equals(withoutRevision(is));
  }

  /** A new revision only records a spec that both objects already have. */
  private static Map<String, String> withoutRevision(CustomResourceFact group) {
    Map<String, String> rest = new HashMap<>(group.meta().annotations());
    rest.remove(SpecRevision.ANNOTATION);
    return rest;
  }

  private static Change group(FactKey key, CustomResourceFact was, CustomResourceFact is) {
    Optional<GroupId> group = group(key, is);
    boolean statusOnly =
        was.meta().deleting() == is.meta().deleting() && was.finalizers().equals(is.finalizers());
    if (statusOnly
        && was.status().equals(is.status())
        && !key.cluster().equals(FactKey.QUORUM)
        && !was.meta().annotations().equals(is.meta().annotations())) {
      // Only its revision is new. That of an original in dr-<d> goes into the status of its copies.
      return new Change.Machines(key.namespace(), Set.of());
    }
    return group
        .<Change>map(g -> statusOnly ? new Change.GroupStatus(g) : new Change.Group(g))
        .orElse(EVERYTHING);
  }

  /** The group of an object. A group in {@code dr-<d>} has the namespace of its VMs. */
  private static Optional<GroupId> group(FactKey key, CustomResourceFact is) {
    String namespace =
        key.cluster().equals(FactKey.QUORUM)
            ? is.spec().at("/virtualMachines/0/namespace").asText()
            : key.namespace();
    return namespace.isEmpty() ? Optional.empty() : Optional.of(new GroupId(namespace, key.name()));
  }

  private static Optional<GroupId> operatedOn(@Nullable CustomResourceFact failover) {
    return Optional.ofNullable(failover)
        .map(f -> f.status().at("/operation/group").asText())
        .filter(text -> text.contains("/"))
        .map(GroupId::parse);
  }

  private static Optional<GroupId> groupInStatus(@Nullable CustomResourceFact object) {
    return Optional.ofNullable(object)
        .map(o -> o.status().path("group").asText())
        .filter(text -> text.contains("/"))
        .map(GroupId::parse);
  }

  private static boolean is(FactKey key, ResourceKind kind) {
    return key.kind().equals(kind.qualified());
  }

  /** Finds the VMs that use a disk, on any cluster. */
  interface Disks {

    /** VMs that use a PVC. */
    Set<String> users(String namespace, String claim);

    /** The VMs that refer to an object. */
    Change needing(FactKey key);

    /** The VMs that use a volume. */
    Change volume(String cluster, String volume);
  }
}
