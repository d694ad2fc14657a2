package io.siterecovery.sandbox.players;

import static io.siterecovery.sandbox.players.PeerLink.yes;

import io.siterecovery.sandbox.players.EventObject.Field;
import io.siterecovery.sandbox.players.ResourceDefinition.OnNoQuorum;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A resource on one node: its disk, its role and its connections. */
final class Replica {

  private static final Set<String> COUNTS_AS_LOCAL =
      Set.of("Consistent", "Inconsistent", "UpToDate");

  final ReplicatedResource resource;
  final String node;
  final int nodeId;
  final String address;

  /** False for a tie-breaker or a client: it has the resource and no data of its own. */
  boolean diskful;

  final List<Device> devices;
  final List<PeerLink> links = new ArrayList<>();

  /** Configured in this node's kernel; false before bring-up and while the node is off. */
  boolean up;

  /** False for a diskless node with {@code tiebreaker no}. */
  boolean votes = true;

  /** A diskless node that was added to run the VM. */
  boolean client;

  /** Created for an attachment, and removed with it. */
  boolean temporary;

  /** What guests on this node were told is written. */
  long acknowledgedKib;

  boolean primary;

  /** Such a Primary stays Primary when its devices are closed. */
  boolean promotedByCommand;

  /** {@code force-io-failures}: it was demoted while a device was open. */
  boolean failsIo;

  boolean quorum = true;

  /** It had quorum since its start, and has none now. Only that suspends I/O. */
  boolean lostQuorum;

  /** {@code drbdadm suspend-io}. */
  boolean suspendedByUser;

  /** The state of the disks of all volumes, which are brought up, lost and copied together. */
  String disk = "Diskless";

  /** The generations of the disk's data, newest last. DRBD keeps them as UUIDs. */
  List<Long> generations = new ArrayList<>();

  /** Whether the disk is marked as Outdated. This survives a reboot. */
  boolean outdatedOnDisk;

  boolean inconsistentOnDisk;

  /** Its host is gone for good. Only its peers' configuration still has it. */
  boolean destroyed;

  /** It lost power as Primary, and has not been resynced since. */
  boolean crashedAsPrimary;

  /** It started the current generation, and has been Primary since. */
  boolean startedGeneration;

  /** How much of all acknowledged writes the disk has. */
  long contentKib;

  Replica(ReplicatedResource resource, String node, int nodeId, String address, boolean diskful) {
    this.resource = resource;
    this.node = node;
    this.nodeId = nodeId;
    this.address = address;
    this.diskful = diskful;
    this.devices = resource.volumes.stream().map(Device::new).toList();
  }

  PeerLink linkTo(Replica peer) {
    return links.stream().filter(l -> l.peer.equals(peer)).findFirst().orElseThrow();
  }

  long generation() {
    return generations.getLast();
  }

  boolean upToDate() {
    return disk.equals("UpToDate");
  }

  /** At least one of its devices is in use. */
  boolean open() {
    return devices.stream().anyMatch(d -> d.open);
  }

  Optional<Device> device(int volume) {
    return devices.stream().filter(d -> d.volume.number() == volume).findFirst();
  }

  /** Whether writes of a guest on this node are acknowledged. */
  boolean writing() {
    return up
        && primary
        && quorum
        && !suspendedByUser
        && open()
        && reachesUpToDateData()
        && links.stream().noneMatch(PeerLink::blocksWrites);
  }

  /** Whether a guest on this node hangs in the kernel, where not even SIGKILL ends it. */
  boolean frozen() {
    return up && primary && open() && (suspendedForQuorum() || awaitsTimeout());
  }

  /** State changes need an answer from each connected peer, so they wait for its timeout. */
  boolean awaitsTimeout() {
    return links.stream().anyMatch(l -> l.connected() && !l.live());
  }

  boolean suspendedForQuorum() {
    return lostQuorum && resource.options.onNoQuorum() == OnNoQuorum.SUSPEND_IO;
  }

  void setQuorum(boolean now) {
    lostQuorum = !now && (quorum || lostQuorum);
    quorum = now;
  }

  void resetRole() {
    primary = false;
    promotedByCommand = false;
    startedGeneration = false;
    failsIo = false;
    suspendedByUser = false;
  }

  void store(int volume, long kib) {
    if (diskful) {
      devices.get(volume).writtenKib += kib;
      contentKib += kib;
    }
  }

  void markUpToDate() {
    disk = "UpToDate";
    outdatedOnDisk = false;
  }

  /** Exchanges the states of the disks with the peers that can be reached. */
  void notifyPeers() {
    liveLinks().forEach(l -> l.back().peerDisk = disk);
    liveLinks().forEach(l -> l.peerDisk = l.peer.disk);
  }

  Optional<PeerLink> primaryPeer() {
    return connectedLinks().filter(l -> l.peerRole.equals("Primary")).findFirst();
  }

  Stream<PeerLink> connectedLinks() {
    return links.stream().filter(PeerLink::connected);
  }

  Stream<PeerLink> liveLinks() {
    return links.stream().filter(PeerLink::live);
  }

  boolean reachesUpToDateData() {
    return upToDate() || connectedLinks().anyMatch(l -> l.peerDisk.equals("UpToDate"));
  }

  long upToDateReplicas() {
    return (upToDate() ? 1 : 0)
        + connectedLinks().filter(l -> l.peerDisk.equals("UpToDate")).count();
  }

  /** As drbdsetup prints it: writes are blocked. */
  String suspended() {
    String reasons =
        Stream.of(suspendedByUser ? "user" : "", suspendedForQuorum() ? "quorum" : "")
            .filter(reason -> !reason.isEmpty())
            .collect(Collectors.joining(","));
    return reasons.isEmpty() ? "no" : reasons;
  }

  /** As drbdsetup computes it; drbd-facts.md 1.2. */
  long promotionScore() {
    long replicas = upToDateReplicas();
    if (!quorum || failsIo || replicas == 0) {
      return 0;
    }
    return (COUNTS_AS_LOCAL.contains(disk) ? 10_000 : 0)
        + (upToDate() ? 100L * Math.min(devices.size(), 99) : 0)
        + Math.min(replicas, 99);
  }

  boolean mayPromote() {
    return !primary && primaryPeer().isEmpty() && promotionScore() > 0;
  }

  /** In the order of one kernel event: resource, connections, devices, peer devices, paths. */
  List<EventObject> objects() {
    if (!up) {
      return List.of();
    }
    var objects = new ArrayList<EventObject>();
    String name = "name:" + resource.name;
    objects.add(
        new EventObject(
            "resource",
            resource.name,
            name,
            name,
            List.of(
                Field.of("role", primary ? "Primary" : "Secondary"),
                Field.of("suspended", suspended()),
                Field.of("force-io-failures", yes(failsIo)),
                Field.statistic("write-ordering", diskful ? "flush" : "none"),
                Field.grouped("may_promote", yes(mayPromote()), Field.ALWAYS),
                Field.grouped("promotion_score", Long.toString(promotionScore()), Field.ALWAYS))));
    links.forEach(l -> objects.add(l.connectionObject()));
    devices.forEach(d -> objects.add(object(d)));
    links.forEach(l -> objects.addAll(l.peerObjects()));
    return List.copyOf(objects);
  }

  private EventObject object(Device device) {
    Volume volume = device.volume;
    String group = "device";
    boolean attached = !disk.equals("Diskless") && !disk.equals("Detaching");
    boolean sized = attached || (!diskful && reachesUpToDateData());
    boolean blocked = !suspended().equals("no");
    return new EventObject(
        "device",
        resource.name,
        volume.keys(resource.name),
        "name:%s volume:%d".formatted(resource.name, volume.number()),
        List.of(
            Field.grouped(
                "backing_dev",
                attached && !disk.equals("Attaching") ? backingDevice(volume) : "none",
                group),
            Field.grouped("disk", disk, group),
            Field.grouped("client", yes(!diskful), group),
            Field.grouped("open", yes(device.open), group),
            Field.grouped("quorum", yes(quorum), group),
            Field.statistic("size", sized ? volume.sizeKib() : 0),
            Field.statistic("read", device.readKib),
            Field.statistic("written", device.writtenKib),
            Field.statistic("al-writes", 0),
            Field.statistic("bm-writes", 0),
            Field.statistic("upper-pending", blocked && device.open && primary ? 1 : 0),
            Field.statistic("lower-pending", 0),
            Field.statistic("al-suspended", "no"),
            Field.grouped("blocked", blocked ? "upper" : "no", Field.BLOCKED)));
  }

  String backingDevice(Volume volume) {
    return diskful ? "/dev/storage/%s_%05d".formatted(resource.name, volume.number()) : "none";
  }
}
