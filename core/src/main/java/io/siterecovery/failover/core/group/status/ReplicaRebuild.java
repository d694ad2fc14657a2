package io.siterecovery.failover.core.group.status;

import io.siterecovery.common.OperatorModel;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.group.membership.ReplicaPlacement;
import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ManualCommand.LinstorChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The condition {@code ReplicasRebuilt}: the disks that a replaced site still lacks, with the
 * LINSTOR commands that add them, and their progress. It is absent once every disk is UpToDate
 * there.
 *
 * <p>The message has a summary, then one line for each disk, then one line for each command.
 */
public final class ReplicaRebuild {

  static final String CONDITION = "ReplicasRebuilt";

  /** More would not fit into a message. The others follow when these are done. */
  private static final int MAX_DISKS = 50;

  /** Users paste the commands into a shell, and some names in them come from tenants. */
  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]*");

  /** The state of a disk at the new cluster, the most urgent first. */
  private enum Stage {
    NO_SOURCE("NoSourceReplica"),
    MISSING("ReplicasMissing"),
    SYNCING("Syncing"),
    LOST_PEERS("LostNodesRemain"),
    DONE("");

    private final String reason;

    Stage(String reason) {
      this.reason = reason;
    }
  }

  private record Progress(GroupVolume volume, String resource, Stage stage) {}

  private final GroupObservation observed;
  private final Site active;
  private final Site standby;

  /** Nodes of the new cluster whose agents have reported all their resources. */
  private final List<String> nodes;

  private ReplicaRebuild(GroupObservation observed, Site active, Site standby) {
    this.observed = observed;
    this.active = active;
    this.standby = standby;
    this.nodes =
        standby.replacement().orElseThrow().stream()
            .filter(this::isReporting)
            .map(Host::node)
            .sorted()
            .toList();
  }

  /**
   * @param disks the progress of each disk, or what prevents any
   */
  record Report(Condition condition, List<String> disks, List<ManualCommand> commands) {}

  public static Optional<Condition> condition(GroupObservation observed) {
    return of(observed).map(Report::condition);
  }

  static Optional<Report> of(GroupObservation observed) {
    return observed
        .activeSite()
        .flatMap(observed::site)
        .flatMap(active ->
            observed.sites().stream()
                .filter(site -> !site.cluster().equals(active.cluster()))
                .filter(site -> site.known() && site.replacement().isPresent())
                .findFirst()
                .flatMap(standby -> new ReplicaRebuild(observed, active, standby).report()));
  }

  private Optional<Report> report() {
    List<Progress> all =
        observed.replication().volumes().stream()
            .flatMap(v -> v.resource().map(r -> new Progress(v, r, stage(v, r))).stream())
            .sorted(Comparator.comparing(Progress::stage))
            .toList();
    List<Progress> open = all.stream().filter(p -> p.stage() != Stage.DONE).toList();
    // A resync after an ordinary outage is not a rebuild.
    if (open.isEmpty()
        || !(wasReported() || open.getFirst().stage().compareTo(Stage.MISSING) <= 0)) {
      return Optional.empty();
    }
    String summary =
        "%s was replaced, and %d of %d disks are not replicated to it yet."
            .formatted(standby.cluster(), open.size(), all.size());
    if (nodes.isEmpty()) {
      String message = summary + " No node agent is reporting from it; install the node agents";
      return report("AgentsMissing", List.of(message), List.of(message), List.of());
    }
    List<Progress> shown = open.stream().limit(MAX_DISKS).toList();
    List<ManualCommand> commands = commands(shown);
    List<String> lines = new ArrayList<>();
    lines.add(
        summary
            + (commands.isEmpty()
                ? " Failover to it is possible once they are synced"
                : " Run these commands in the pod of the LINSTOR controller. The new nodes must"
                    + " be LINSTOR satellites before replicas are created on them"));
    List<String> disks =
        shown.stream().map(disk -> disk.volume().describe() + ": " + describe(disk)).toList();
    lines.addAll(disks);
    commands.forEach(command -> lines.add(command.command()));
    return report(open.getFirst().stage().reason, lines, disks, commands);
  }

  private Stage stage(GroupVolume volume, String resource) {
    List<NodeReport> there = withDisk(volume, resource, standby);
    if (!there.isEmpty()) {
      if (there.stream().noneMatch(r -> isUpToDate(r, volume))) {
        return Stage.SYNCING;
      }
      return lostPeers(resource).findAny().isPresent() ? Stage.LOST_PEERS : Stage.DONE;
    }
    return withDisk(volume, resource, active).stream().anyMatch(r -> isUpToDate(r, volume))
        ? Stage.MISSING
        : Stage.NO_SOURCE;
  }

  private String describe(Progress disk) {
    return switch (disk.stage()) {
      case NO_SOURCE ->
          ("no node of %s reports an up-to-date replica to sync from. If there is none,"
                  + " remove the VM from the group and restore it from a backup")
              .formatted(active.cluster());
      case MISSING ->
          disk(disk).filter(Disk::isOfDrbdOperator).isPresent()
              ? "no replica. To create one, run: " + OperatorModel.PROTECT_AGAIN
              : "no replica";
      case SYNCING -> syncing(disk);
      case LOST_PEERS -> "up to date, but DRBD still waits for nodes of the old cluster";
      case DONE -> "up to date";
    };
  }

  /** In steps of 10 %, so that not every figure of DRBD causes a write of the status. */
  private String syncing(Progress disk) {
    NodeReport target = withDisk(disk.volume(), disk.resource(), standby).getFirst();
    return target.state().peers().stream()
        .flatMap(peer -> peer.volumes().stream())
        .filter(volume -> volume.volume() == disk.volume().number())
        .flatMap(volume -> Stream.ofNullable(volume.donePercent()))
        .max(Comparator.naturalOrder())
        .map(done -> "syncing to %s, %d%% done".formatted(target.node(), ((int) (done / 10)) * 10))
        .orElse("the replica on %s is waiting to be synced".formatted(target.node()));
  }

  private List<ManualCommand> commands(List<Progress> open) {
    List<Progress> ofLinstor =
        open.stream()
            .filter(p -> p.stage() != Stage.NO_SOURCE && isPlain(p.resource()))
            .filter(p -> disk(p).filter(Disk::isOfDrbdOperator).isEmpty())
            .toList();
    return Stream.concat(
            ofLinstor.stream()
                .flatMap(p -> lostPeers(p.resource()))
                .map(Peer::name)
                .sorted()
                .map(node ->
                    new ManualCommand(
                        null,
                        "linstor node lost " + node,
                        new LinstorChange(LinstorChange.REMOVE_NODE, node, null, null))),
            ofLinstor.stream().filter(p -> p.stage() == Stage.MISSING).map(this::creation))
        .distinct()
        .toList();
  }

  /**
   * Peers that went with the old cluster: no cluster has a node of that name, or a new node has the
   * name and does not know the resource. Tie-breakers at a third site are neither.
   */
  private Stream<Peer> lostPeers(String resource) {
    List<String> present = reports(resource, standby).map(NodeReport::node).toList();
    return reports(resource, active)
        .flatMap(report -> report.state().peers().stream())
        .filter(peer -> !peer.connection().is(ConnectionState.CONNECTED))
        .filter(peer -> isPlain(peer.name()) && !present.contains(peer.name()))
        .filter(peer ->
            nodes.contains(peer.name()) || observed.replication().removed().contains(peer.name()));
  }

  private ManualCommand creation(Progress disk) {
    Optional<String> pool =
        disk(disk)
            .flatMap(Disk::storageClass)
            .flatMap(storage -> new ReplicaPlacement(storage.parameters()).pool())
            .filter(ReplicaRebuild::isPlain);
    String node = node(disk.volume().vm());
    return new ManualCommand(
        null,
        "linstor resource create "
            + node
            + " "
            + disk.resource()
            + pool.map(" --storage-pool "::concat).orElse(""),
        new LinstorChange(LinstorChange.ADD_REPLICA, node, disk.resource(), pool.orElse(null)));
  }

  /**
   * One node for all disks of a VM: the one that has some of them already, or else the one with the
   * name of the lost node that had them. That name is free once the listed nodes are removed, while
   * LINSTOR may still have an old node under any other.
   */
  private String node(String vm) {
    List<GroupVolume> volumes = observed.replication().of(Set.of(vm)).volumes();
    Stream<String> current =
        volumes.stream()
            .flatMap(v -> v.resource().stream().flatMap(r -> withDisk(v, r, standby).stream()))
            .map(NodeReport::node);
    Stream<String> former =
        volumes.stream()
            .flatMap(v -> v.resource().stream())
            .flatMap(this::lostPeers)
            .filter(peer -> peer.volumes().stream().noneMatch(v -> Boolean.TRUE.equals(v.client())))
            .map(Peer::name)
            .sorted();
    return Stream.concat(current, former)
        .filter(nodes::contains)
        .findFirst()
        .orElseGet(() -> nodes.get(Math.floorMod(vm.hashCode(), nodes.size())));
  }

  /** The disk at the new cluster, whose storage class may have other pools, or else its source. */
  private Optional<Disk> disk(Progress progress) {
    return Stream.of(standby, active)
        .flatMap(site -> site.members().stream())
        .flatMap(member -> member.disks().stream())
        .filter(disk -> disk.claim().equals(progress.volume().pvc()) && disk.pvc().isPresent())
        .findFirst();
  }

  private List<NodeReport> withDisk(GroupVolume volume, String resource, Site site) {
    return reports(resource, site).filter(r -> r.disk(volume.number()).isPresent()).toList();
  }

  private Stream<NodeReport> reports(String resource, Site site) {
    return observed.replication().reportsOf(resource, site.cluster()).stream()
        .filter(r -> !r.state().volumes().isEmpty());
  }

  private boolean wasReported() {
    return active.copy().stream()
        .flatMap(copy ->
            Objects.requireNonNullElse(copy.status().conditions(), List.<Condition>of()).stream())
        .anyMatch(condition -> condition.type().equals(CONDITION));
  }

  private boolean isReporting(Host host) {
    return isPlain(host.node())
        && host.heartbeat() instanceof Heartbeat.Received heartbeat
        && heartbeat.complete()
        && Freshness.REPORT.isAlive(heartbeat.appendedAt(), observed.now());
  }

  private static boolean isUpToDate(NodeReport report, GroupVolume volume) {
    return report.disk(volume.number()).filter(d -> d.disk().is(DiskState.UP_TO_DATE)).isPresent();
  }

  private static boolean isPlain(String name) {
    return PLAIN_NAME.matcher(name).matches();
  }

  private static Optional<Report> report(
      String reason, List<String> lines, List<String> disks, List<ManualCommand> commands) {
    return Optional.of(
        new Report(
            GroupConditions.condition(CONDITION, "False", reason, String.join("\n", lines)),
            disks,
            commands));
  }
}
