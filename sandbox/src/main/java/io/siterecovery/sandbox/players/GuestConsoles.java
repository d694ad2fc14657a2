package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.siterecovery.sandbox.players.BootDisks.Content;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Simulates the serial consoles of one cluster's guests. No code runs: a boot sector with the
 * banner of pgctl's test guest behaves as that program does, and every other guest prints nothing.
 */
final class GuestConsoles implements PodLogs {

  static final String CONTAINER = "guest-console-log";
  private static final String BANNER = "\nSite Recovery test guest\n";

  private final DrbdHosts drbd;

  /** By {@code <namespace>/<launcher pod>}. */
  private final Map<String, Guest> guests = new ConcurrentHashMap<>();

  GuestConsoles(DrbdHosts drbd) {
    this.drbd = drbd;
  }

  /**
   * Boots a guest whose disk is open. Saying so again changes nothing.
   *
   * @param disk its name in {@link WriteLog#opened}
   * @param resource the DRBD resource below it
   */
  void boot(VmKey vm, String pod, String node, String disk, Optional<String> resource) {
    if (drbd instanceof DrbdWorld model) {
      guests.computeIfAbsent(
          vm.namespace() + "/" + pod,
          _ -> new Guest(vm, node, disk, resource, model.writes().bootDisks));
    }
  }

  /** After a live migration, the guest prints to the log of its new pod. */
  void move(VmKey vm, String pod, String node) {
    for (Guest guest : List.copyOf(guests.values())) {
      if (guest.vm.equals(vm)) {
        guests.values().remove(guest);
        guest.move(node);
        guests.put(vm.namespace() + "/" + pod, guest);
      }
    }
  }

  /** Lets each running guest write once. */
  void tick() {
    guests.values().forEach(Guest::write);
  }

  /**
   * Ends a VM's guest, and forgets its log as the kubelet does with the pod.
   *
   * @param graceful whether the power button was pressed
   */
  void stop(VmKey vm, boolean graceful) {
    guests.values().removeIf(guest -> guest.vm.equals(vm) && guest.stop(graceful));
  }

  @Override
  public Log of(String namespace, String pod, String container) {
    if (!container.equals(CONTAINER)) {
      throw ApiError.badRequest("container %s is not valid for pod %s".formatted(container, pod));
    }
    Guest guest = guests.get(namespace + "/" + pod);
    if (guest == null) {
      throw ApiError.badRequest(
          "container \"%s\" in pod \"%s\" is waiting to start: PodInitializing"
              .formatted(container, pod));
    }
    if (!drbd.isPowered(guest.node)) {
      throw new ApiError(500, "InternalError", "dial " + guest.node + ": no route to host");
    }
    return guest;
  }

  private final class Guest implements Log {
    private final VmKey vm;
    private volatile String node;
    private final String disk;
    private final Optional<String> resource;
    private final BootDisks disks;
    private final StringBuilder text = new StringBuilder();
    private final Optional<Content> program;
    private long number;
    private boolean ended;

    Guest(VmKey vm, String node, String disk, Optional<String> resource, BootDisks disks) {
      this.vm = vm;
      this.node = node;
      this.disk = disk;
      this.resource = resource;
      this.disks = disks;
      program =
          disks
              .read(disk, this, lostBytes())
              .filter(content -> content.bootSector().contains(BANNER));
      if (program.isPresent()) {
        number = program.get().highest();
        text.append(BANNER).append("found ").append(number).append(" missing 0\n");
      }
    }

    private long lostBytes() {
      return resource.map(drbd::lostBytes).orElse(0L);
    }

    synchronized void move(String target) {
      node = target;
      text.setLength(0);
    }

    synchronized void write() {
      if (program.isEmpty() || ended) {
        return;
      }
      if (!drbd.isPowered(node)) {
        ended = true;
      } else if (resource.isEmpty() || drbd.canWrite(node, resource.get())) {
        disks.write(disk, this, new Content(program.get().bootSector(), ++number), lostBytes());
        text.append("wrote ").append(number).append('\n');
      } else if (drbd instanceof DrbdWorld model && model.failsWrites(node, resource.get())) {
        text.append("failed ").append(number + 1).append('\n');
      }
    }

    synchronized boolean stop(boolean graceful) {
      if (graceful && program.isPresent() && !ended && drbd.isPowered(node)) {
        text.append("stopped ").append(number).append('\n');
      }
      ended = true;
      return true;
    }

    @Override
    public synchronized String text() {
      return text.toString();
    }

    @Override
    public synchronized boolean hasEnded() {
      return ended;
    }
  }
}
