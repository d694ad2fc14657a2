package io.siterecovery.sandbox.lab;

import io.siterecovery.sandbox.players.DeviceUses;
import io.siterecovery.sandbox.players.DeviceUses.Use;
import io.siterecovery.sandbox.players.WriteLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The writers on all nodes, and their ledgers. A resource that the lab created has a ledger of its
 * own. Any other disk has the ledger of its VM, so the blocks must follow the VM when DRBD is put
 * under the disk or taken away.
 */
final class Writers implements WriteLog {

  private static final String DRBD = "drbd:";

  /**
   * A disk on a node.
   *
   * @param disk as {@link WriteLog} names it
   */
  record Place(String node, String disk) {

    static Place of(String node, String resource, int volume) {
      return new Place(node, DRBD + resource + (volume == 0 ? "" : "/" + volume));
    }

    Optional<String> resource() {
      return disk.startsWith(DRBD)
          ? Optional.of(disk.substring(DRBD.length()).split("/", 2)[0])
          : Optional.empty();
    }
  }

  private record Instance(String vm, Object site) {}

  final DeviceUses uses = new DeviceUses();

  private final Function<String, Optional<Guest>> guests;
  private final Function<Place, String> plainDevices;
  private final Map<Place, Writer> open = new ConcurrentHashMap<>();
  private final Map<String, Ledger> ledgers = new ConcurrentHashMap<>();
  private final Map<String, Ledger> byDisk = new ConcurrentHashMap<>();
  private final Map<String, List<Ledger>> byVm = new ConcurrentHashMap<>();
  private final Map<Instance, List<Place>> running = new ConcurrentHashMap<>();
  private final CopyOnWriteArrayList<String> withoutDisk = new CopyOnWriteArrayList<>();

  Writers(Function<String, Optional<Guest>> guests, Function<Place, String> plainDevices) {
    this.guests = guests;
    this.plainDevices = plainDevices;
  }

  /** Empty when the device is open now, else the refusal. */
  Optional<String> open(Place location, String device) {
    if (open.containsKey(location)) {
      return Optional.empty();
    }
    try {
      Guest guest =
          guests.apply(location.node()).orElseThrow(() -> new IOException("the node is off"));
      var writer = new Writer(location.node(), device, guest.shell().withoutDeadline());
      Optional<String> refusal = writer.open();
      if (refusal.isEmpty() && !register(location, writer, guest)) {
        writer.close();
      }
      return refusal;
    } catch (IOException e) {
      return Optional.of("open(%s): %s".formatted(device, e.getMessage()));
    }
  }

  private synchronized boolean register(Place location, Writer writer, Guest guest) {
    if (!guests.apply(location.node()).equals(Optional.of(guest))
        || open.putIfAbsent(location, writer) != null) {
      return false;
    }
    location.resource().ifPresent(resource -> uses.track(location.node(), resource, Use.OPENED));
    return true;
  }

  /** Lets the writer of an open device begin, and returns its ledger. */
  Optional<Ledger> write(Place location, String ledger) {
    Optional<Ledger> used =
        at(location)
            .map(writer -> writer.write(ledgers.computeIfAbsent(ledger, _ -> new Ledger())));
    used.ifPresent(one -> byDisk.put(location.disk(), one));
    return used;
  }

  void close(Place location) {
    at(location)
        .ifPresent(writer -> {
          writer.close();
          forget(location, writer);
        });
  }

  synchronized void poweredOff(String node) {
    open.forEach((location, writer) -> {
      if (location.node().equals(node)) {
        writer.abandon();
        forget(location, writer);
      }
    });
  }

  private synchronized void forget(Place location, Writer writer) {
    if (open.remove(location, writer)) {
      location
          .resource()
          .filter(resource -> !resourcesOn(location.node()).contains(resource))
          .ifPresent(resource -> uses.track(location.node(), resource, Use.CLOSED));
    }
  }

  /** A later resource of the same name begins with blank disks. */
  void deleted(String resource) {
    byDisk.keySet().removeIf(disk -> isOf(disk, resource));
    ledgers.keySet().removeIf(disk -> isOf(disk, resource));
  }

  Optional<Writer> at(Place location) {
    return Optional.ofNullable(open.get(location));
  }

  List<String> resourcesOn(String node) {
    return open.keySet().stream()
        .filter(location -> location.node().equals(node))
        .flatMap(location -> location.resource().stream())
        .distinct()
        .sorted()
        .toList();
  }

  long acknowledgedBytes(String node, String resource) {
    return ledgersOf(resource).mapToLong(one -> one.acknowledgedBlocks(node)).sum()
        * Ledger.BLOCK_BYTES;
  }

  long lostBytes(String resource) {
    return ledgersOf(resource).mapToLong(this::lostBlocks).sum() * Ledger.BLOCK_BYTES;
  }

  private Stream<Ledger> ledgersOf(String resource) {
    return byDisk.entrySet().stream()
        .filter(one -> isOf(one.getKey(), resource))
        .map(Map.Entry::getValue);
  }

  private static boolean isOf(String disk, String resource) {
    return new Place("", disk).resource().equals(Optional.of(resource));
  }

  /** Reads the disk again. While two nodes have it open, it is not settled whose data counts. */
  private long lostBlocks(Ledger ledger) {
    List<Writer> writers =
        open.values().stream().filter(writer -> writer.writesTo(ledger)).toList();
    if (writers.size() == 1) {
      writers.getFirst().audit();
    }
    return ledger.lostBlocks();
  }

  @Override
  public void opened(String vm, String node, List<String> disks, Object site) {
    List<Place> locations = disks.stream().map(disk -> new Place(node, disk)).toList();
    List<Place> before = running.put(new Instance(vm, site), locations);
    if (before != null) {
      closePlain(before.stream().filter(location -> !locations.contains(location)).toList());
    }
    List<Ledger> used = new ArrayList<>();
    for (Place location : locations) {
      if (location.resource().isEmpty()) {
        open(location, plainDevices.apply(location));
      }
      Optional<Ledger> ledger =
          write(location, "disk %d of %s".formatted(locations.indexOf(location), vm));
      ledger.ifPresent(used::add);
      if (ledger.isEmpty() && guests.apply(node).isPresent()) {
        withoutDisk.addIfAbsent("%s started on %s without %s".formatted(vm, node, location.disk()));
      }
    }
    if (!used.isEmpty()) {
      byVm.put(vm, used);
    }
  }

  @Override
  public void closed(String vm, Object site) {
    closePlain(Optional.ofNullable(running.remove(new Instance(vm, site))).orElse(List.of()));
  }

  private void closePlain(List<Place> locations) {
    locations.stream().filter(location -> location.resource().isEmpty()).forEach(this::close);
  }

  @Override
  public long of(String vm) {
    return byVm.getOrDefault(vm, List.of()).stream().mapToLong(Ledger::acknowledgedBlocks).sum();
  }

  @Override
  public Map<String, Long> all() {
    Map<String, Long> all = new TreeMap<>();
    byVm.keySet().forEach(vm -> all.put(vm, of(vm)));
    return all;
  }

  @Override
  public List<String> lost() {
    List<String> lines = new ArrayList<>(withoutDisk);
    new TreeMap<>(ledgers)
        .forEach((name, ledger) -> {
          long lost = lostBlocks(ledger);
          if (lost > 0) {
            lines.add(
                "%s lost %d of %d acknowledged blocks"
                    .formatted(name.replace(DRBD, ""), lost, ledger.acknowledgedBlocks()));
          }
        });
    return lines;
  }
}
