package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.group.model.DiskChanges;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.group.model.SwappedDisks;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the state of one group member on one cluster. */
final class MemberViews {

  private final TenantView view;
  private final GroupMembership rosters;
  private final MemberDisks disks;
  private final List<ClusterId> sites;
  private final Set<String> passedTaints;

  /**
   * @param passedTaints keys of taints that do not prevent a failover
   */
  MemberViews(
      TenantView view, GroupMembership rosters, List<ClusterId> sites, Set<String> passedTaints) {
    this.view = view;
    this.rosters = rosters;
    this.sites = sites;
    this.passedTaints = passedTaints;
    this.disks =
        new MemberDisks(view, sites.stream().map(ClusterId::name).toList(), rosters::memberOf);
  }

  /**
   * @param members all VMs of the group
   */
  Member of(ClusterId cluster, GroupId group, String name, Collection<String> members) {
    String namespace = group.namespace();
    Optional<VirtualMachineFact> vm = definition(cluster, namespace, name);
    List<Disk> unprovisioned = unprovisioned(cluster, namespace, name, vm);
    Set<String> local =
        Stream.concat(
                vm.stream().flatMap(v -> disks.localDiscs(cluster.name(), namespace, v).stream()),
                unprovisioned.stream().map(Disk::claim))
            .collect(Collectors.toSet());
    Optional<VirtualMachineInstanceFact> instance = instance(cluster, namespace, name);
    Optional<SwappedDisks> swapped = SwappedDisks.of(vm, instance);
    Stream<String> claims =
        vm.or(() -> namesake(cluster, namespace, name)).stream()
            .flatMap(v ->
                Stream.concat(
                    swapped.map(disks -> disks.in(v.claims())).orElse(v.claims()).stream(),
                    view.stateDisks(cluster.name(), namespace, name).stream()));
    List<Disk> own =
        claims
            .filter(claim -> !local.contains(claim))
            .map(claim -> disks.of(cluster.name(), namespace, claim, name, members))
            .toList();
    return new Member(
        name,
        vm,
        instance,
        view.launchers(cluster.name(), namespace, name),
        own,
        rosters.takenBy(cluster, group, name),
        vm.map(VirtualMachineFact::definition)
            .map(definition -> demand(cluster, namespace, name, definition)),
        local,
        unprovisioned,
        diskEntries(cluster, group, name, own));
  }

  /** The other site's VM counts too, because its disks are about to be synced to this one. */
  private Set<String> diskEntries(ClusterId cluster, GroupId group, String name, List<Disk> own) {
    String namespace = group.namespace();
    ClusterId other = otherThan(cluster);
    Set<String> claims = new TreeSet<>(view.stateDisks(other.name(), namespace, name));
    definition(other, namespace, name)
        .ifPresent(namesake -> {
          claims.addAll(namesake.claims());
          claims.removeAll(disks.localDiscs(other.name(), namespace, namesake));
        });
    own.forEach(disk -> claims.add(disk.claim()));
    if (claims.isEmpty()) {
      // The disks of a member outlast a VM that was deleted at both sites.
      claims.addAll(rosters.recordedClaims(group, name));
    }
    FencedDisks fenced = new FencedDisks(view, cluster.name(), other.name(), namespace);
    return claims.stream()
        .filter(claim -> !isOfAnotherGroup(group, claim))
        .flatMap(fenced::of)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * A disk that the VMs of two groups name stays with the group that has fenced it. The other group
   * is invalid, and would otherwise fence the disk at its active site.
   */
  private boolean isOfAnotherGroup(GroupId group, String claim) {
    String namespace = group.namespace();
    return sites.stream()
        .flatMap(site -> view.fence(site.name(), namespace).stream())
        .flatMap(fence -> Stream.ofNullable(fence.claims().get(FenceEntries.ofClaim(claim))))
        .flatMap(token -> FencingToken.parse(token).stream())
        .map(token -> GroupId.ofOwnership(token.group()))
        .anyMatch(fencer ->
            !fencer.equals(group) && groupsUsing(namespace, claim).anyMatch(fencer::equals));
  }

  /** The groups with a VM that names a PVC, at either site. */
  Stream<GroupId> groupsUsing(String namespace, String claim) {
    Set<String> vms =
        sites.stream()
            .flatMap(site -> view.users(site.name(), namespace, claim).stream())
            .collect(Collectors.toSet());
    return vms.stream().flatMap(vm -> rosters.memberOf(namespace, vm).stream());
  }

  private ClusterId otherThan(ClusterId cluster) {
    return sites.getFirst().equals(cluster) ? sites.getLast() : sites.getFirst();
  }

  /**
   * The new disks that the VM fails over without. A guest cannot write to a disk without a volume,
   * even if its VMI lists the disk as hot-plugged.
   */
  private List<Disk> unprovisioned(
      ClusterId cluster, String namespace, String name, Optional<VirtualMachineFact> vm) {
    ClusterId other = otherThan(cluster);
    Optional<VirtualMachineFact> namesake = definition(other, namespace, name);
    DiskChanges changes = DiskChanges.of(vm, namesake);
    Predicate<String> isAdded =
        namesake.isPresent()
            ? changes::isExtra
            : claim ->
                instance(cluster, namespace, name)
                    .filter(guest -> wasStartedWithout(guest, claim))
                    .isPresent();
    return vm.stream()
        .flatMap(spec -> spec.claims().stream())
        .filter(isAdded)
        .filter(claim -> disks.awaitsProvisioning(cluster.name(), namespace, claim))
        .map(claim -> disks.of(cluster.name(), namespace, claim, List.of(name)))
        .toList();
  }

  private static boolean wasStartedWithout(VirtualMachineInstanceFact guest, String claim) {
    List<String> used = guest.claims();
    return guest.isRunning() && used != null && !used.contains(claim);
  }

  private Optional<VirtualMachineFact> definition(
      ClusterId cluster, String namespace, String name) {
    return view.get(
        VirtualMachineFact.class, cluster.name(), ResourceKind.VIRTUAL_MACHINE, namespace, name);
  }

  /**
   * The VM at the other site, if this site is unreachable and last reported it as deleted: the VM
   * may have been recreated since, with new disks.
   */
  private Optional<VirtualMachineFact> namesake(ClusterId cluster, String namespace, String name) {
    return disks.isUnreachable(cluster.name())
        ? sites.stream()
            .filter(site -> !site.equals(cluster))
            .flatMap(site -> definition(site, namespace, name).stream())
            .findFirst()
        : Optional.empty();
  }

  private Optional<VirtualMachineInstanceFact> instance(
      ClusterId cluster, String namespace, String name) {
    return view.get(
        VirtualMachineInstanceFact.class,
        cluster.name(),
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        namespace,
        name);
  }

  Nodes nodes(ClusterId cluster) {
    Map<String, NodeFact> nodes = new HashMap<>();
    view.list(cluster.name(), ResourceKind.NODE, "")
        .forEach((name, fact) -> {
          if (fact instanceof NodeFact node) {
            nodes.put(name, node);
          }
        });
    return new Nodes(nodes, passedTaints);
  }

  /** For a VM that may be in no group, and so has no remembered size. */
  Demand demand(ClusterId cluster, SiteObjectName vm, VirtualMachineDefinition definition) {
    Optional<PodSize> running =
        sites.stream()
            .flatMap(site -> view.launchers(site.name(), vm.namespace(), vm.name()).stream())
            .map(LauncherPodFact::size)
            .filter(Objects::nonNull)
            .findFirst();
    return demand(cluster, vm.namespace(), vm.name(), definition)
        .with(running, Demand.Ignored.NOTHING);
  }

  private Demand demand(
      ClusterId cluster, String namespace, String name, VirtualMachineDefinition definition) {
    Demand vm =
        Demand.of(
            namespace,
            name,
            definition,
            sizeByType(namespace, name),
            networkDevices(cluster, definition));
    return vm.among(replicaNodes(cluster, namespace, name), takenNodes(cluster, vm));
  }

  /** By anti-affinity rule of a VM, the nodes on which other VMs with that rule run. */
  private Map<String, Set<String>> takenNodes(ClusterId cluster, Demand vm) {
    if (vm.apart().isEmpty()) {
      return Map.of();
    }
    Map<String, Set<String>> taken = new HashMap<>();
    view.list(cluster.name(), ResourceKind.VIRTUAL_MACHINE_INSTANCE, vm.namespace())
        .forEach((other, fact) -> {
          if (fact instanceof VirtualMachineInstanceFact guest
              && !other.equals(vm.name())
              && !guest.isFinal()
              && guest.node() != null) {
            String node = guest.node();
            definition(cluster, vm.namespace(), other)
                .map(VirtualMachineFact::definition)
                .map(VirtualMachineDefinition::host)
                .map(HostNeeds::apart)
                .orElse(List.of())
                .forEach(rule -> taken.computeIfAbsent(rule, _ -> new HashSet<>()).add(node));
          }
        });
    return Collections.unmodifiableMap(taken);
  }

  /** The frontend PVCs have the same names at both sites, so either site's VM will do. */
  private Set<String> replicaNodes(ClusterId cluster, String namespace, String name) {
    Map<String, ClusterFact> volumes =
        view.list(cluster.name(), ResourceKind.DRBD_VOLUME, namespace);
    if (volumes.isEmpty()) {
      return Set.of();
    }
    List<String> claims =
        Stream.concat(Stream.of(cluster), sites.stream())
            .flatMap(site -> definition(site, namespace, name).stream())
            .findFirst()
            .map(VirtualMachineFact::claims)
            .orElse(List.of());
    return volumes.values().stream()
        .filter(CustomResourceFact.class::isInstance)
        .map(fact -> ((CustomResourceFact) fact).status())
        .filter(status -> claims.contains(status.path("frontendPVC").asText()))
        .map(status -> status.path("nodeName").asText(""))
        .filter(node -> !node.isEmpty())
        .collect(Collectors.toSet());
  }

  /** The devices that the VM's networks need. The networks of the other cluster may need others. */
  private List<String> networkDevices(ClusterId cluster, VirtualMachineDefinition vm) {
    return vm.needs().stream()
        .filter(need -> need.kind().equals(ResourceKind.NETWORK_ATTACHMENT.qualified()))
        .flatMap(network ->
            view
                .get(
                    ConfigurationFact.class,
                    cluster.name(),
                    ResourceKind.NETWORK_ATTACHMENT,
                    network.namespace(),
                    network.name())
                .stream())
        .map(network -> network.meta().annotations().get(ConfigurationFact.NETWORK_DEVICE))
        .filter(Objects::nonNull)
        .toList();
  }

  /** The size of a VM by its instance type, which is known where the VM runs. */
  private Map<String, Long> sizeByType(String namespace, String name) {
    return sites.stream()
        .flatMap(site -> instance(site, namespace, name).stream())
        .map(VirtualMachineInstanceFact::amounts)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(Map.of());
  }
}
