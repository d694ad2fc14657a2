package io.siterecovery.failover.core.replication;

import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.LinkProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * DRBD's reports about the disks of a group: its volumes, and the last report of each node about
 * each resource.
 *
 * @param volumes of all members, in order; a volume without a known DRBD resource has a fault
 *     instead
 * @param reports of every node for every resource of these volumes
 * @param removed hosts that DRBD still lists as peers although no Node and no agent of that name
 *     exists on either site
 * @param unreportedPeers hosts that DRBD lists as peers and whose agents never reported any of
 *     these disks
 * @param nodes the state of these nodes and of those that the VMs are on, for sites whose API
 *     server is reachable now
 * @param omitted disks that may hold data, and that their VM would start without after a failover
 * @param signsOfLife reports on other disks of the deployment that show a connection to one of
 *     these nodes whose own agent is silent
 */
public record Replication(
    List<GroupVolume> volumes,
    List<NodeReport> reports,
    Set<String> removed,
    List<Host> unreportedPeers,
    Map<String, NodeState> nodes,
    List<GroupVolume> omitted,
    List<NodeReport> signsOfLife) {

  public Replication {
    volumes = byResource(volumes);
    reports = reportsByResource(reports);
    removed = Set.copyOf(removed);
    unreportedPeers = List.copyOf(unreportedPeers);
    nodes = Map.copyOf(nodes);
    omitted = List.copyOf(omitted);
    signsOfLife = List.copyOf(signsOfLife);
  }

  public Replication(
      List<GroupVolume> volumes,
      List<NodeReport> reports,
      Set<String> removed,
      List<Host> unreportedPeers) {
    this(volumes, reports, removed, unreportedPeers, Map.of(), List.of(), List.of());
  }

  public Replication(List<GroupVolume> volumes, List<NodeReport> reports, Set<String> removed) {
    this(volumes, reports, removed, List.of());
  }

  public Replication(List<GroupVolume> volumes, List<NodeReport> reports) {
    this(volumes, reports, Set.of());
  }

  private static Indexed<GroupVolume> byResource(List<GroupVolume> volumes) {
    return Indexed.by(volume -> volume.resource().orElse(""), volumes);
  }

  private static Indexed<NodeReport> reportsByResource(List<NodeReport> reports) {
    return Indexed.by(report -> report.state().resource(), reports);
  }

  /** A node and the last heartbeat of its agent. */
  public record Host(ClusterId cluster, String node, Heartbeat heartbeat) {

    public boolean isAliveAt(Instant now) {
      return heartbeat instanceof Heartbeat.Received heartbeat
          && Freshness.PROOF.isAlive(heartbeat.appendedAt(), now);
    }
  }

  /**
   * A disk of a member.
   *
   * @param resource the DRBD resource; empty if the chain VM → PVC → PV → handle is broken
   * @param number the volume's number within the resource
   * @param fault where the chain is broken, as text
   */
  public record GroupVolume(
      String vm, String pvc, Optional<String> resource, int number, String fault) {

    /** Names the disk by its PVC and VM, which users know. */
    public String describe() {
      return "disk " + pvc + " of VM " + vm;
    }

    /** The volume's handle in its PersistentVolume; empty if the resource is not known. */
    public String handle() {
      String name = resource.orElse("");
      return number == 0 ? name : name + "/" + number;
    }
  }

  /**
   * The last report of one node about one resource.
   *
   * @param acknowledgedOffset the highest offset of {@code site-<id>.drbd} that was acknowledged to
   *     the node's agent before it sent this report
   * @param reportedAt when Kafka appended the report
   * @param stateSince the same for the first report that differs from it only in its counters
   */
  public record NodeReport(
      ClusterId cluster,
      String siteId,
      String node,
      DrbdResourceState state,
      Heartbeat heartbeat,
      long acknowledgedOffset,
      Instant reportedAt,
      Instant stateSince,
      AgentActions actions) {

    public NodeReport(
        ClusterId cluster,
        String siteId,
        String node,
        DrbdResourceState state,
        Heartbeat heartbeat,
        long acknowledgedOffset) {
      this(
          cluster,
          siteId,
          node,
          state,
          heartbeat,
          acknowledgedOffset,
          state.observedAt(),
          state.observedAt(),
          AgentActions.MANUAL);
    }

    /**
     * The node's disk of one volume; empty on a client without a disk, and if the disk has failed.
     */
    public Optional<Volume> disk(int number) {
      return volume(number).filter(v -> !v.disk().is(DISKLESS));
    }

    public Optional<Volume> volume(int number) {
      for (Volume volume : state.volumes()) {
        if (volume.volume() == number) {
          return Optional.of(volume);
        }
      }
      return Optional.empty();
    }

    /** Whether the node has lost its disk of one volume. A client never had one. */
    public boolean hasFailedDisk(int number) {
      return volume(number)
          .filter(v -> v.disk().is(DISKLESS) && Boolean.FALSE.equals(v.client()))
          .isPresent();
    }

    /** Converts a time in this report from the node's clock to the control plane's. */
    public Instant fromNodeClock(Instant time) {
      // The node's clock may have been set since the report, which was made before it was appended.
      Duration atMost = Duration.between(state.observedAt(), reportedAt);
      return time.plus(atMost.compareTo(clockBehind()) < 0 ? atMost : clockBehind());
    }

    /** What the node's clock shows at a time of the control plane. */
    public Instant toNodeClock(Instant time) {
      return time.minus(clockBehind());
    }

    public Duration clockBehind() {
      return heartbeat instanceof Heartbeat.Received last ? last.clockBehind() : Duration.ZERO;
    }

    public boolean hasDisk() {
      return state.volumes().stream().anyMatch(v -> !v.disk().is(DISKLESS));
    }

    public boolean isConnectedTo(String peer) {
      return state.peers().stream()
          .anyMatch(
              one -> one.name().equals(peer) && one.connection().is(ConnectionState.CONNECTED));
    }

    public boolean isInUse() {
      return state.role().is(PRIMARY)
          || state.volumes().stream().anyMatch(v -> Boolean.TRUE.equals(v.open()));
    }

    /** Whether the report is current. */
    public boolean isCurrentAt(Instant now, Freshness freshness) {
      return freshness.isCurrent(heartbeat, state.incarnation(), now);
    }

    /** Why the report is not current. */
    public ReplicaIssue whyNotCurrent(Instant now, Freshness freshness) {
      return issue(
          switch (heartbeat) {
            case Heartbeat.Received heartbeat when freshness.isAlive(heartbeat.appendedAt(), now) ->
                heartbeat.moduleLoaded()
                    ? NodeProblem.AGENT_RELOADING
                    : NodeProblem.MODULE_NOT_LOADED;
            case Heartbeat.Received _, Heartbeat.Missing _ -> NodeProblem.AGENT_NOT_REPORTING;
          });
    }

    public ReplicaIssue issue(NodeProblem problem) {
      return new ReplicaIssue.OnNode(node, problem);
    }

    public ReplicaIssue issue(DrbdResourceState.Peer peer, LinkProblem problem) {
      return new ReplicaIssue.OnLink(node, peer.name(), problem);
    }
  }

  /** The last heartbeat of a node's agent. */
  public sealed interface Heartbeat {
    record Missing() implements Heartbeat {}

    /**
     * @param complete the agent has read everything that DRBD reports in this run of its stream
     * @param moduleLoaded DRBD's module is loaded in the node's kernel
     * @param reloadingSince if it is not complete: when it last was, as far as is known
     * @param clockBehind how far the node's clock is behind the control plane's; negative if it is
     *     ahead
     */
    record Received(
        String incarnation,
        Instant appendedAt,
        boolean complete,
        boolean moduleLoaded,
        Optional<Instant> reloadingSince,
        Duration clockBehind)
        implements Heartbeat {

      public Received(
          String incarnation,
          Instant appendedAt,
          boolean complete,
          boolean moduleLoaded,
          Optional<Instant> reloadingSince) {
        this(incarnation, appendedAt, complete, moduleLoaded, reloadingSince, Duration.ZERO);
      }

      public Received withClockBehind(Duration behind) {
        return new Received(
            incarnation, appendedAt, complete, moduleLoaded, reloadingSince, behind);
      }

      public Received(String incarnation, Instant appendedAt, boolean complete) {
        this(incarnation, appendedAt, complete, true, Optional.empty());
      }

      public Received withReloadingSince(Optional<Instant> since) {
        return new Received(incarnation, appendedAt, complete, moduleLoaded, since, clockBehind);
      }
    }
  }

  public Replication without(Set<String> vms) {
    return vms.isEmpty() ? this : filter(v -> !vms.contains(v.vm()));
  }

  /** The nodes of both sites that have these disks, or that DRBD lists as peers. */
  public Stream<Host> hosts() {
    return Stream.concat(
            reports.stream().map(r -> new Host(r.cluster(), r.node(), r.heartbeat())),
            unreportedPeers.stream())
        .distinct();
  }

  public Replication withOmitted(List<GroupVolume> disks) {
    return new Replication(volumes, reports, removed, unreportedPeers, nodes, disks, signsOfLife);
  }

  public Replication withNodes(Map<String, NodeState> states) {
    return new Replication(
        volumes, reports, removed, unreportedPeers, states, omitted, signsOfLife);
  }

  public Replication withSignsOfLife(List<NodeReport> others) {
    return new Replication(volumes, reports, removed, unreportedPeers, nodes, omitted, others);
  }

  public NodeVerdicts verdicts(Instant now) {
    return new NodeVerdicts(this, now);
  }

  /** Names the disks in a resource by their PVCs and VMs, which users know. */
  public String disksOf(String resource) {
    return byResource(volumes).with(resource).stream()
        .map(GroupVolume::describe)
        .distinct()
        .collect(Collectors.joining(", "));
  }

  public ReplicaIssue ofDisks(String resource, ReplicaIssue issue) {
    return new ReplicaIssue.OfDisks(disksOf(resource), resource, issue);
  }

  public Set<String> vmsOf(String resource) {
    return byResource(volumes).with(resource).stream()
        .map(GroupVolume::vm)
        .collect(Collectors.toSet());
  }

  /** Numbers of the group's volumes in a resource. */
  public Set<Integer> numbersOf(String resource) {
    return byResource(volumes).with(resource).stream()
        .map(GroupVolume::number)
        .collect(Collectors.toSet());
  }

  /** The same with the volumes of these VMs only. */
  public Replication of(Set<String> vms) {
    return filter(v -> vms.contains(v.vm()));
  }

  public Replication filter(Predicate<GroupVolume> kept) {
    return new Replication(
        volumes.stream().filter(kept).toList(),
        reports,
        removed,
        unreportedPeers,
        nodes,
        omitted.stream().filter(kept).toList(),
        signsOfLife);
  }

  /** All resources of the VMs that use this one. */
  public List<String> usedWith(String resource) {
    Set<String> vms = vmsOf(resource);
    return volumes.stream()
        .filter(volume -> vms.contains(volume.vm()))
        .flatMap(volume -> volume.resource().stream())
        .distinct()
        .toList();
  }

  public List<NodeReport> reportsOf(String resource, ClusterId cluster) {
    return reportsOf(resource).stream().filter(r -> r.cluster().equals(cluster)).toList();
  }

  public List<NodeReport> reportsOf(String resource) {
    return reportsByResource(reports).with(resource);
  }
}
