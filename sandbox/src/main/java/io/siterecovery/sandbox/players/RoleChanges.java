package io.siterecovery.sandbox.players;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Promotes and demotes the replicas of a resource, either on command or automatically when a device
 * is opened or closed. Errors use the kernel's wording.
 */
final class RoleChanges {

  private static final String FAILED = "State change failed: ";
  private static final String DETAILS = "\nadditional info from kernel:\n";
  private static final DateTimeFormatter OPENED_AT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS");

  /**
   * @param errno what {@code open()} reports
   * @param details the kernel's additional information, if it has any
   */
  private record Refusal(String errno, String reason, String details) {}

  private final ReplicatedResource resource;

  RoleChanges(ReplicatedResource resource) {
    this.resource = resource;
  }

  /** Empty when the device is now open and the resource Primary. */
  Optional<String> open(Replica replica, int number) {
    Optional<Device> found = replica.device(number);
    if (found.isEmpty() || !replica.up) {
      return Optional.of("open: No such device or address (DRBD does not run here)");
    }
    Device device = found.get();
    if (device.open) {
      return Optional.empty();
    }
    Optional<Refusal> refusal = replica.primary ? Optional.empty() : refusal(replica, false);
    if (refusal.isPresent()) {
      return Optional.of(
          "open(/dev/drbd%d): %s: %s%s"
              .formatted(
                  device.volume.minor(), refusal.get().errno(), FAILED, refusal.get().reason()));
    }
    device.open = true;
    device.openedAt = LocalDateTime.now(ZoneId.systemDefault());
    resource.event();
    device.readKib += GuestWrites.BLOCK_KIB;
    if (!replica.primary) {
      becomePrimary(replica);
    }
    resource.writes.opened(replica);
    resource.writes.completePending(replica);
    return Optional.empty();
  }

  /** The last close demotes the node, unless a command has promoted it. */
  void close(Replica replica, int number) {
    Optional<Device> device = replica.device(number).filter(d -> d.open);
    if (device.isEmpty()) {
      return;
    }
    boolean last = replica.devices.stream().filter(d -> d.open).count() == 1;
    if (last && replica.primary && !replica.promotedByCommand) {
      becomeSecondary(replica);
    }
    replica.failsIo &= !last;
    device.get().open = false;
    resource.event(replica);
    resource.connections.retry();
  }

  /**
   * {@code drbdsetup primary}.
   *
   * @param force declares the data here good, even on an Inconsistent disk, and the unreachable
   *     peers Outdated, although they are never told and may still write
   */
  Optional<String> promote(Replica replica, boolean force) {
    Optional<Refusal> refusal = replica.primary ? Optional.empty() : refusal(replica, force);
    if (refusal.isPresent()) {
      return refusal.map(r -> FAILED + r.reason() + r.details());
    }
    replica.promotedByCommand = true;
    if (replica.primary) {
      return Optional.empty();
    }
    if (!replica.quorum || !replica.reachesUpToDateData()) {
      override(replica);
    }
    becomePrimary(replica);
    return Optional.empty();
  }

  /** {@code drbdsetup outdate}. */
  Optional<String> outdate(Replica replica) {
    if (replica.primary) {
      return Optional.of(FAILED + "(-2) Need access to UpToDate data");
    }
    if (replica.upToDate() || replica.disk.equals("Consistent")) {
      replica.disk = "Outdated";
      replica.outdatedOnDisk = true;
      replica.notifyPeers();
      resource.event(replica);
    }
    return Optional.empty();
  }

  private void override(Replica replica) {
    resource.forced = true;
    replica.links.stream().filter(l -> !l.connected()).forEach(l -> l.peerDisk = "Outdated");
    replica.setQuorum(true);
    if (replica.diskful && !replica.upToDate()) {
      replica.generations.add(resource.kernel.newGeneration());
      replica.inconsistentOnDisk = false;
      replica.markUpToDate();
    }
    replica.notifyPeers();
    replica
        .liveLinks()
        .filter(l -> !l.peer.diskful)
        .forEach(l -> l.peer.setQuorum(QuorumCount.holds(l.peer)));
  }

  /**
   * {@code drbdsetup secondary}.
   *
   * @param force demotes a node with open devices, whose pending and further I/O then fails
   */
  Optional<String> demote(Replica replica, boolean force) {
    if (!replica.primary) {
      return Optional.empty();
    }
    if (replica.open() && !force) {
      return Optional.of(heldOpen(replica));
    }
    replica.failsIo = replica.open();
    becomeSecondary(replica);
    return Optional.empty();
  }

  static String heldOpen(Replica replica) {
    return FAILED
        + "(-12) Device is held open by someone"
        + DETAILS
        + replica.devices.stream()
            .filter(d -> d.open)
            .map(RoleChanges::opener)
            .collect(Collectors.joining("\n"));
  }

  private static String opener(Device device) {
    return """
    /dev/drbd%d open_cnt:1, writable:1; list of openers follows
    drbd%1$d opened by qemu-kvm (pid %1$d) at %s\
    """
        .formatted(device.volume.minor(), OPENED_AT.format(device.openedAt));
  }

  private void becomePrimary(Replica replica) {
    replica.primary = true;
    replica.crashedAsPrimary = false;
    replica.liveLinks().forEach(l -> l.back().peerRole = "Primary");
    resource.event(replica);
    resource.connections.outdateThoseBehind(replica);
  }

  private void becomeSecondary(Replica replica) {
    replica.primary = false;
    replica.promotedByCommand = false;
    replica.startedGeneration = false;
    replica.liveLinks().forEach(l -> l.back().peerRole = "Secondary");
    resource.event();
  }

  /**
   * Why the kernel does not make this replica Primary.
   *
   * @param force overrides quorum and the state of the disk, but not another Primary
   */
  private Optional<Refusal> refusal(Replica replica, boolean force) {
    if (!resource.twoPrimaries && replica.primaryPeer().isPresent()) {
      return refused("Wrong medium type", "(-1) Multiple primaries not allowed by config", "");
    }
    Optional<Replica> objector =
        replica
            .liveLinks()
            .map(l -> l.peer)
            .filter(p -> p.primaryPeer().filter(l -> !l.peer.equals(replica)).isPresent())
            .findFirst();
    if (!resource.twoPrimaries && objector.isPresent()) {
      return refused(
          "Input/output error",
          "(-10) State change was refused by peer node",
          DETAILS
              + "Declined by peer %s (id: %d), see the kernel log there"
                  .formatted(objector.get().node, objector.get().nodeId));
    }
    if (replica.awaitsTimeout()) {
      return refused("Resource temporarily unavailable", "(-23) Timeout in operation", "");
    }
    if (force) {
      return Optional.empty();
    }
    if (!replica.quorum) {
      return refused("Input/output error", "(-25) No quorum", DETAILS + QuorumCount.votes(replica));
    }
    return replica.reachesUpToDateData()
        ? Optional.empty()
        : refused("Input/output error", "(-2) Need access to UpToDate data", "");
  }

  private static Optional<Refusal> refused(String errno, String reason, String details) {
    return Optional.of(new Refusal(errno, reason, details));
  }
}
