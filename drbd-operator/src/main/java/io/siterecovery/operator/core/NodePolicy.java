package io.siterecovery.operator.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.operator.core.NodeStep.Report;
import io.siterecovery.operator.core.NodeStep.Run;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides the next command for a replica from what the node has now, so it continues after a reboot
 * or its own restart at any point.
 *
 * <p>Two rules protect the data. A disk is declared up to date only while the spec names a {@code
 * sourcePVC}, and it has no peer during that time. And once a volume was reported as prepared,
 * missing files or metadata are never created again.
 */
public final class NodePolicy {

  private static final Pattern SECRET = Pattern.compile("[A-Za-z0-9+/=_-]{16,63}");

  private final Volume volume;
  private final Placement placement;
  private final NodeFacts node;
  private final Memory memory;
  private final SyncRates rates;
  private final ReplicaCommands commands;
  private final ReplicaStatus status;
  private final Optional<Replica> replica;

  private NodePolicy(ReplicaStatus status, NodeFacts node, Memory memory, SyncRates rates) {
    this.volume = status.volume();
    this.placement = status.placement();
    this.node = node;
    this.memory = memory;
    this.rates = rates;
    this.commands = new ReplicaCommands(volume, placement);
    this.status = status;
    this.replica = node.replica();
  }

  public static NodeStep next(
      ReplicaStatus status, NodeFacts node, Memory memory, SyncRates rates) {
    NodeStep step = new NodePolicy(status, node, memory, rates).decide();
    return step instanceof Run && !memory.failure().isEmpty()
        ? new Report(status.failed(node.replica(), memory.failure()))
        : step;
  }

  /**
   * The status while the node cannot be read. A volume that was never prepared has nothing on the
   * node, so a node without DRBD does not block its deletion.
   */
  public static DrbdVolumeStatus unreadable(
      ReplicaStatus status, Optional<Replica> replica, String why) {
    Volume volume = status.volume();
    return volume.isDeleting() && !volume.wasPrepared() && !volume.spec().isCutOver()
        ? status.removed()
        : status.failed(replica, why);
  }

  private NodeStep decide() {
    boolean isHeld = placement.obstacle().isEmpty();
    if (!volume.isDeleting() && isHeld && volume.spec().isCutOver()) {
      return replica.filter(Replica::isAttached).map(this::keepUp).orElseGet(this::bringUp);
    }
    if (isHeld && replica.filter(this::wouldReturnStaleData).isPresent()) {
      return waiting("the backing PVC lacks data; DRBD stays up until the disk is UpToDate");
    }
    if (replica.isPresent()) {
      return replica.get().isInUse()
          ? new Report(status.waiting(replica, inUse(isHeld)))
          : commands.down();
    }
    if (volume.isDeleting() || !isHeld) {
      return release(placement.backingVolume())
          .or(() -> release(placement.metadataVolume()))
          .orElseGet(() ->
              volume.isDeleting() ? new Report(status.removed()) : waiting(placement.obstacle()));
    }
    return release(placement.backingVolume())
        .or(this::prepare)
        .orElseGet(() -> new Report(status.prepared()));
  }

  /** Once DRBD is down, the VM starts on the backing PVC. The control plane's view may lag. */
  private boolean wouldReturnStaleData(Replica up) {
    return !volume.isDeleting()
        && volume.spec().role().equals("Primary")
        && volume.spec().sourcePVC() == null
        && !up.has(DiskState.UP_TO_DATE);
  }

  private String inUse(boolean isHeld) {
    return isHeld || volume.isDeleting()
        ? "the frontend PVC is in use; DRBD stays up until the VM stops"
        : placement.obstacle();
  }

  // --- the disks ---

  private Optional<NodeStep> release(String pv) {
    return volume.isFilesystem() && node.disk(pv) instanceof Disk.Image image
        ? image.loop().map(loop -> ReplicaCommands.detachLoop(image.path(), loop))
        : Optional.empty();
  }

  /** Empty when both disks and the metadata are there. It leaves the backing disk unopened. */
  private Optional<NodeStep> prepare() {
    return checkBacking().or(this::prepareMetadata);
  }

  private Optional<NodeStep> checkBacking() {
    boolean mayCreate = volume.givenBackingClaim().isEmpty() && !volume.wasPrepared();
    return switch (node.disk(placement.backingVolume())) {
      case Disk.Absent _ when volume.leavesDataToVm() -> Optional.empty();
      case Disk.Absent _ -> Optional.of(notAttached(placement.backingClaim()));
      case Disk.NoImage(String path) when mayCreate ->
          Optional.of(ReplicaCommands.createImage(path, volume.spec().sizeBytes()));
      case Disk.NoImage _ -> Optional.of(noImage(placement.backingClaim()));
      case Disk.Device device -> checkSize(device.bytes());
      case Disk.Image image -> checkSize(image.bytes());
    };
  }

  /** The peer's disk has {@code sizeBytes}, and DRBD refuses a peer with too small a disk. */
  private Optional<NodeStep> checkSize(long bytes) {
    return volume.spec().sourcePVC() == null || bytes <= volume.spec().sizeBytes()
        ? Optional.empty()
        : Optional.of(
            failed(
                "the disk on PVC %s has %d bytes, more than the PVC's capacity; expand the PVC to that size and protect the VM again"
                    .formatted(placement.backingClaim(), bytes)));
  }

  private Optional<NodeStep> prepareMetadata() {
    return switch (node.disk(placement.metadataVolume())) {
      case Disk.Absent _ -> Optional.of(notAttached(volume.metadataClaim()));
      case Disk.NoImage _ when volume.wasPrepared() -> Optional.of(noImage(volume.metadataClaim()));
      case Disk.NoImage(String path) ->
          Optional.of(ReplicaCommands.createImage(path, volume.metadataBytes()));
      case Disk.Image image ->
          image.loop().isPresent()
              ? checkMetadata(image.loop().get())
              : Optional.of(ReplicaCommands.attachLoop(image.path()));
      case Disk.Device device -> checkMetadata(device.path());
    };
  }

  private Optional<NodeStep> checkMetadata(String device) {
    if (node.stamp(device).filter(placement.stamp()::equalsIgnoreCase).isPresent()) {
      return Optional.empty();
    }
    // With new metadata the peer would overwrite this disk, which may have the latest writes.
    return Optional.of(
        volume.wasPrepared()
            ? failed(
                "PVC %s has lost DRBD's metadata. PVC %s is unchanged; see \"Lost metadata\" in docs/install/drbd-operator.md"
                    .formatted(volume.metadataClaim(), placement.backingClaim()))
            : commands.createMetadata(device));
  }

  private Optional<String> device(String pv) {
    return switch (node.disk(pv)) {
      case Disk.Device device -> Optional.of(device.path());
      case Disk.Image image -> image.loop();
      case Disk.Absent _, Disk.NoImage _ -> Optional.empty();
    };
  }

  // --- DRBD ---

  /** As with drbdadm, the peer is configured before the disk and connected after it. */
  private NodeStep bringUp() {
    Optional<NodeStep> unprepared = prepare();
    if (unprepared.isPresent()) {
      return unprepared.get();
    }
    if (node.disk(placement.backingVolume()) instanceof Disk.Image image
        && image.loop().isEmpty()) {
      return ReplicaCommands.attachLoop(image.path());
    }
    if (replica.isEmpty()) {
      return commands.newResource();
    }
    if (replica.get().device().isEmpty()) {
      return commands.newDevice();
    }
    return configurePeer(replica.get())
        .orElseGet(() ->
            commands.attach(
                device(placement.backingVolume()).orElseThrow(),
                device(placement.metadataVolume()).orElseThrow()));
  }

  private NodeStep keepUp(Replica up) {
    if (volume.spec().sourcePVC() != null && up.peer().isEmpty()) {
      if (up.has(DiskState.INCONSISTENT)) {
        return commands.declareUpToDate();
      }
      // Closing the device does not demote a replica that a command has promoted.
      if (up.isPrimary() && !(up.isInUse() && "Ready".equals(volume.status().phase()))) {
        return commands.demote();
      }
    }
    return configurePeer(up)
        .or(() -> connect(up))
        .orElseGet(() -> new Report(status.up(up, withoutPeer(up))));
  }

  private Optional<DrbdVolumeSpec.Peer> wantedPeer() {
    return Optional.ofNullable(volume.spec().peer())
        .filter(peer -> peer.secretName() != null && volume.spec().sourcePVC() == null);
  }

  private Optional<NodeStep> configurePeer(Replica up) {
    Optional<Peer> wanted = wantedPeer().flatMap(Peer::of);
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    Peer peer = wanted.get();
    if (up.peer().isEmpty()) {
      return secret().map(secret -> commands.newPeer(peer, secret));
    }
    String local = Peer.address(status.endpoint());
    DrbdResourceState.Peer known = up.peer().get();
    List<String> addresses = List.of(local, peer.address());
    if (!known.name().equals(peer.node())
        || up.paths().stream()
            .anyMatch(path -> !List.of(path.local(), path.peer()).equals(addresses))) {
      return Optional.of(commands.deletePeer(known.nodeId()));
    }
    return up.paths().isEmpty() ? Optional.of(commands.newPath(local, peer)) : Optional.empty();
  }

  /** Once for each process, so that changed settings also reach an existing connection. */
  private Optional<NodeStep> connect(Replica up) {
    if (memory.connected() || wantedPeer().flatMap(Peer::of).isEmpty() || up.peer().isEmpty()) {
      return Optional.empty();
    }
    boolean isStandAlone = up.peer().get().connection().is(ConnectionState.STAND_ALONE);
    return secret().map(secret -> commands.connect(secret, rates, isStandAlone));
  }

  private Optional<String> secret() {
    return wantedPeer()
        .filter(peer -> volume.secret().equals(peer.secretName()))
        .flatMap(_ -> node.secret())
        .filter(SECRET.asMatchPredicate());
  }

  /** Why the spec's peer is not configured; empty if it is, or if the spec has none yet. */
  private String withoutPeer(Replica up) {
    Optional<DrbdVolumeSpec.Peer> wanted = wantedPeer();
    if (wanted.isPresent() && Peer.of(wanted.get()).isEmpty()) {
      return Peer.RULE;
    }
    return wanted.isEmpty() || up.peer().isPresent()
        ? ""
        : "waiting for Secret %s, whose key %s needs 16 to 63 letters and digits; the kubelet delivers it within about 2 minutes"
            .formatted(volume.secret(), DrbdVolumeSpec.SECRET_KEY);
  }

  // --- reports ---

  private NodeStep notAttached(String claim) {
    return waiting(
        "waiting for the kubelet to attach PVC %s to %s; if this lasts, check the chart's kubeletDir"
            .formatted(claim, placement.node()));
  }

  private NodeStep noImage(String claim) {
    return failed("PVC %s has no regular file disk.img; check its content".formatted(claim));
  }

  private NodeStep waiting(String message) {
    return new Report(status.waiting(replica, message));
  }

  private NodeStep failed(String message) {
    return new Report(status.failed(replica, message));
  }
}
