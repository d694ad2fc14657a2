package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.group.membership.AddedDisks;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the replication state of a group's disks from the facts of a deployment. */
final class Replications {

  private final TenantView view;
  private final Tenant tenant;
  private final boolean agentsRunActions;

  Replications(TenantView view, Tenant tenant) {
    this.view = view;
    this.tenant = tenant;
    this.agentsRunActions = tenant.zone().agentsRunDrbdActions();
  }

  /**
   * All reports on all volumes: those at the active site, plus those that only the other site has,
   * because disks outlive their VM.
   */
  Replication of(List<Site> sites, Optional<ObservedOwnership> ownership) {
    Optional<ClusterId> activeSite = ownership.flatMap(o -> o.ownership().owner().home());
    Optional<Site> from =
        sites.stream().filter(s -> activeSite.map(s.cluster()::equals).orElse(true)).findFirst();
    List<GroupVolume> volumes =
        from.map(site -> volumes(knowingVolumes(site, sites), sites)).orElse(List.of());
    List<NodeReport> reports =
        volumes.stream()
            .flatMap(v -> v.resource().stream())
            .distinct()
            .flatMap(r -> withoutRetired(view.agents().drbd(r).stream().map(this::report).toList()))
            .toList();
    List<NodeReport> all = new ArrayList<>(reports);
    sites.stream()
        .filter(this::isForgotten)
        .forEach(site -> all.addAll(placeholders(site.cluster(), sites, reports)));
    Replication replication =
        new Replication(volumes, all, removed(sites, all), unreportedPeers(sites, all));
    return replication
        .withNodes(nodes(sites, replication))
        .withSignsOfLife(signsOfLife(sites, replication))
        .withOmitted(from.map(active -> omitted(active, sites, ownership)).orElse(List.of()));
  }

  /** Reading every disk of the deployment is costly, so it is done only for a node in doubt. */
  private List<NodeReport> signsOfLife(List<Site> sites, Replication replication) {
    List<String> inDoubt =
        replication
            .hosts()
            .filter(host ->
                sites.stream()
                    .anyMatch(site -> site.known() && site.cluster().equals(host.cluster())))
            .filter(host ->
                replication.reports().stream()
                    .anyMatch(report -> hasOutlived(report, host.heartbeat())))
            .map(Host::node)
            .toList();
    return inDoubt.isEmpty()
        ? List.of()
        : sites.stream()
            .flatMap(site -> view.agents().drbdOf(site.cluster().name()).stream())
            .filter(routed ->
                routed.state().peers().stream()
                    .anyMatch(peer ->
                        inDoubt.contains(peer.name())
                            && peer.connection().is(ConnectionState.CONNECTED)))
            .map(this::report)
            .toList();
  }

  /**
   * An agent withdraws its reports itself, so those of a dead node stay forever. They would block
   * planned failovers, and date every later data loss back to the node's death. So they stop
   * counting once the node is retired: it is given up, its agent has fallen silent, and none of the
   * other replicas has it in its configuration any more, so it can never connect again.
   *
   * @param reports about one resource
   */
  private Stream<NodeReport> withoutRetired(List<NodeReport> reports) {
    List<NodeReport> kept = reports.stream().filter(report -> !isGivenUp(report)).toList();
    return reports.stream()
        .filter(report ->
            kept.contains(report)
                || kept.stream()
                    .noneMatch(other -> other.hasDisk() && hasOutlived(other, report.heartbeat()))
                || kept.stream()
                    .flatMap(other -> other.state().peers().stream())
                    .anyMatch(peer -> peer.name().equals(report.node())));
  }

  /**
   * Deleted, or out of service. The last view of a lost site counts too, or its retired nodes would
   * be back on the day of its loss.
   */
  private boolean isGivenUp(NodeReport report) {
    return node(new Host(report.cluster(), report.node(), report.heartbeat()))
        .map(node -> NodeState.of(node) == NodeState.OUT_OF_SERVICE)
        .orElseGet(() -> !view.list(report.cluster().name(), ResourceKind.NODE, "").isEmpty());
  }

  private static boolean hasOutlived(NodeReport survivor, Heartbeat other) {
    return survivor.heartbeat() instanceof Heartbeat.Received later
        && !(other instanceof Heartbeat.Received last
            && Freshness.REPORT.isAlive(last.appendedAt(), later.appendedAt()));
  }

  /** A VM that was not recovered fails over from the standby site. */
  private List<GroupVolume> omitted(
      Site active, List<Site> sites, Optional<ObservedOwnership> ownership) {
    Set<String> left =
        ownership.map(o -> o.ownership().notRecoveredAt(active.cluster())).orElse(Set.of());
    AddedDisks added = new AddedDisks(sites, view.agents()::drbd);
    List<GroupVolume> omitted = new ArrayList<>();
    for (Site site : sites) {
      boolean isActive = site.cluster().equals(active.cluster());
      site.members().stream()
          .filter(member -> isActive != left.contains(member.name()))
          .flatMap(member -> added.omitted(site, member))
          .forEach(omitted::add);
    }
    return omitted;
  }

  /** The last view of an unreachable site proves nothing: the node may have changed since. */
  private Map<String, NodeState> nodes(List<Site> sites, Replication replication) {
    Map<String, NodeState> states = new HashMap<>();
    for (Site site : sites) {
      String cluster = site.cluster().name();
      if (site.known() && !view.list(cluster, ResourceKind.NODE, "").isEmpty()) {
        Stream.concat(
                replication
                    .hosts()
                    .filter(host -> host.cluster().equals(site.cluster()))
                    .map(Host::node),
                site.members().stream().flatMap(member -> member.hosts().stream()))
            .filter(node -> !node.isEmpty())
            .distinct()
            .forEach(node ->
                states.put(
                    node,
                    view.get(NodeFact.class, cluster, ResourceKind.NODE, "", node)
                        .map(NodeState::of)
                        .orElse(NodeState.NOT_READY)));
      }
    }
    return states;
  }

  private Optional<NodeFact> node(Host host) {
    return view.get(NodeFact.class, host.cluster().name(), ResourceKind.NODE, "", host.node());
  }

  /** Whether the Nodes of a site are not known: it was lost, and so was Kafka's data. */
  private boolean isForgotten(Site site) {
    return !site.known() && view.list(site.cluster().name(), ResourceKind.NODE, "").isEmpty();
  }

  /**
   * An empty report from a non-reporting agent, for each peer that is not known to be elsewhere.
   * Without it, verification would treat these nodes as absent and overlook a connection to them.
   */
  private List<NodeReport> placeholders(
      ClusterId site, List<Site> sites, List<NodeReport> reports) {
    Map<String, NodeReport> found = new TreeMap<>();
    for (NodeReport report : reports) {
      String resource = report.state().resource();
      report.state().peers().stream()
          .map(Peer::name)
          .filter(name ->
              sites.stream()
                  .map(Site::cluster)
                  .noneMatch(other -> !other.equals(site) && exists(other.name(), name)))
          .filter(name -> reports.stream().noneMatch(r -> r.node().equals(name)))
          .forEach(name -> found.put(resource + "/" + name, placeholder(site, name, resource)));
    }
    return List.copyOf(found.values());
  }

  private NodeReport placeholder(ClusterId site, String node, String resource) {
    DrbdResourceState nothing =
        new DrbdResourceState(
            node,
            resource,
            "",
            0,
            Instant.EPOCH,
            Word.parse(Role.class, "Unknown"),
            List.of(),
            null,
            null,
            null,
            List.of(),
            List.of());
    String siteId = view.reachability(site.name()).map(ReachabilityFact::siteId).orElse("");
    return new NodeReport(site, siteId, node, nothing, new Heartbeat.Missing(), -1);
  }

  /**
   * Hosts that DRBD lists but that never reported a disk: they were off when it was created, or
   * have no agent.
   */
  private List<Host> unreportedPeers(List<Site> sites, List<NodeReport> reports) {
    return reports.stream()
        .flatMap(r -> r.state().peers().stream())
        .map(Peer::name)
        .distinct()
        .filter(name -> reports.stream().noneMatch(r -> r.node().equals(name)))
        .flatMap(name -> sites.stream().flatMap(site -> host(site.cluster(), name)))
        .toList();
  }

  private Stream<Host> host(ClusterId cluster, String name) {
    return exists(cluster.name(), name)
        ? Stream.of(new Host(cluster, name, heartbeat(cluster.name(), name)))
        : Stream.empty();
  }

  /** The hosts of a cluster that replaced a lost one; empty for any other cluster. */
  Optional<List<Host>> ofReplacement(ClusterId cluster) {
    String role =
        cluster.name().equals(tenant.primary()) ? ReplacedSites.PRIMARY : ReplacedSites.DR;
    if (!tenant.granted().replaced().wasReplaced(role)) {
      return Optional.empty();
    }
    return Optional.of(
        view.agents().heartbeats(cluster.name()).stream()
            .flatMap(all -> all.beats().entrySet().stream())
            .map(heartbeat ->
                new Host(cluster, heartbeat.getKey(), toHeartbeat(heartbeat.getValue())))
            .toList());
  }

  private Heartbeat heartbeat(String cluster, String node) {
    return view.agents()
        .heartbeat(cluster, node)
        .map(last -> toHeartbeat(last).withClockBehind(view.agents().clockBehind(cluster, node)))
        .<Heartbeat>map(
            last -> last.withReloadingSince(view.agents().reloadingSince(cluster, node)))
        .orElse(new Heartbeat.Missing());
  }

  /** Hosts that were removed from a cluster and remain in DRBD's configuration. */
  private Set<String> removed(List<Site> sites, List<NodeReport> reports) {
    List<String> clusters = sites.stream().map(site -> site.cluster().name()).toList();
    boolean listed =
        clusters.stream().noneMatch(c -> view.list(c, ResourceKind.NODE, "").isEmpty());
    return reports.stream()
        .filter(_ -> listed)
        .flatMap(r -> r.state().peers().stream())
        .filter(peer -> !peer.connection().is(ConnectionState.CONNECTED))
        // A tie-breaker may be on neither site, and be down.
        .filter(peer -> !peer.volumes().stream().allMatch(v -> Boolean.TRUE.equals(v.client())))
        .map(Peer::name)
        .filter(name -> clusters.stream().noneMatch(c -> exists(c, name)))
        .filter(name -> reports.stream().noneMatch(r -> r.node().equals(name)))
        .collect(Collectors.toSet());
  }

  private boolean exists(String cluster, String node) {
    return view.list(cluster, ResourceKind.NODE, "").containsKey(node)
        || view.agents().heartbeat(cluster, node).isPresent();
  }

  /** The active site, or the other one if no volume of the active site is known any more. */
  private Site knowingVolumes(Site active, List<Site> sites) {
    boolean forgotten =
        !active.known()
            && view.list(active.cluster().name(), ResourceKind.PERSISTENT_VOLUME, "").isEmpty();
    return sites.stream().filter(site -> forgotten && site.known()).findFirst().orElse(active);
  }

  private List<GroupVolume> volumes(Site activeSite, List<Site> sites) {
    List<GroupVolume> volumes = new ArrayList<>(volumesOn(activeSite, sites).toList());
    Set<String> handles =
        volumes.stream().map(GroupVolume::handle).collect(Collectors.toCollection(HashSet::new));
    for (Site other : sites) {
      volumesOn(other, sites)
          .filter(v -> v.resource().isPresent() && handles.add(v.handle()))
          .forEach(volumes::add);
    }
    for (Member member : activeSite.members()) {
      if (member.vm().isEmpty() && volumes.stream().noneMatch(v -> v.vm().equals(member.name()))) {
        String fault = "VM " + member.name() + " does not exist at either site";
        volumes.add(new GroupVolume(member.name(), "?", Optional.empty(), 0, fault));
      }
    }
    return volumes;
  }

  private Stream<GroupVolume> volumesOn(Site site, List<Site> sites) {
    AddedDisks added = new AddedDisks(sites, view.agents()::drbd);
    return site.members().stream()
        .flatMap(m ->
            m.disks().stream()
                .filter(d -> !added.staysAt(site, m, d))
                .map(d -> volume(m, d, sites)));
  }

  private static GroupVolume volume(Member member, Disk disk, List<Site> sites) {
    Optional<String> handle =
        disk.pv().or(() -> copyOfVolume(disk, sites)).map(PersistentVolumeFact::volumeHandle);
    if (handle.isEmpty()) {
      String fault =
          disk.pvc().isEmpty()
              ? "its PVC does not exist"
              : volumeName(disk)
                  .map(name -> "its PV " + name + " is missing, or is not a DRBD volume")
                  .orElse("its PVC is not bound to a volume");
      return new GroupVolume(member.name(), disk.claim(), Optional.empty(), 0, fault);
    }
    VolumeHandle volume = VolumeHandle.of(handle.get());
    return new GroupVolume(
        member.name(), disk.claim(), Optional.of(volume.resource()), volume.number(), "");
  }

  /**
   * The PV's copy at the other site, found by the volume name in the PVC. Used if a site was lost
   * before it reported a new volume.
   */
  private static Optional<PersistentVolumeFact> copyOfVolume(Disk disk, List<Site> sites) {
    Optional<String> name = volumeName(disk);
    return name.isEmpty()
        ? Optional.empty()
        : sites.stream()
            .flatMap(site -> site.members().stream())
            .flatMap(member -> member.disks().stream())
            .filter(other -> volumeName(other).equals(name))
            .flatMap(other -> other.pv().stream())
            .findFirst();
  }

  private static Optional<String> volumeName(Disk disk) {
    return disk.pvc().map(PersistentVolumeClaimFact::volumeName);
  }

  private NodeReport report(RoutedDrbdState routed) {
    String node = routed.state().node();
    return new NodeReport(
        new ClusterId(routed.cluster()),
        routed.siteId(),
        node,
        routed.state(),
        heartbeat(routed.cluster(), node),
        view.agents().acknowledgedOffset(routed.cluster(), node),
        routed.appendedAt(),
        view.agents().stateSince(routed),
        actions(routed.cluster(), node));
  }

  private AgentActions actions(String cluster, String node) {
    if (!agentsRunActions) {
      return AgentActions.MANUAL;
    }
    return view.agents()
        .heartbeat(cluster, node)
        .map(RoutedBeat::actions)
        .flatMap(Word::known)
        .map(support ->
            switch (support) {
              case ENABLED -> AgentActions.ENABLED;
              case DISABLED -> AgentActions.DISABLED;
              case NO_ACCESS -> AgentActions.NO_ACCESS;
              case OTHER_NETWORK -> AgentActions.OTHER_NETWORK;
            })
        .orElse(AgentActions.UNSUPPORTED);
  }

  static Heartbeat.Received toHeartbeat(RoutedBeat heartbeat) {
    boolean moduleLoaded = !AgentBeat.NO_KERNEL_MODULE.equals(heartbeat.stream());
    return new Heartbeat.Received(
        heartbeat.incarnation(),
        heartbeat.appendedAt(),
        heartbeat.complete(),
        moduleLoaded,
        Optional.empty());
  }
}
