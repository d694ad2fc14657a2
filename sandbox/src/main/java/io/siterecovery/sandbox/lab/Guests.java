package io.siterecovery.sandbox.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The nodes of the lab, and the guests of those that have power. */
final class Guests implements AutoCloseable {

  private static final Pattern NAME = Pattern.compile("[a-z0-9][-a-z0-9.]{0,62}");

  private final Path folder;
  private final GuestImage image;
  private final Network network;
  private final Map<String, SiteDisk> disks = new HashMap<>();
  private final Map<String, Node> nodes = new ConcurrentHashMap<>();
  private final Map<String, Guest> running = new ConcurrentHashMap<>();
  private boolean closed;

  Guests(Path folder, GuestImage image, Network network) {
    this.folder = folder;
    this.image = image;
    this.network = network;
  }

  /** False if the node was there already. */
  synchronized boolean add(String site, String name) {
    if (nodes.containsKey(name)) {
      return false;
    }
    // The names become file names and arguments of QEMU.
    if (!NAME.matcher(site).matches()
        || !NAME.matcher(name).matches()
        || nodes.size() == Node.MAX) {
      throw new IllegalArgumentException(
          "cannot add %s at %s: the lab takes %d nodes with DNS names"
              .formatted(name, site, Node.MAX));
    }
    SiteDisk disk =
        disks.computeIfAbsent(site, _ -> new SiteDisk(folder.resolve("site-" + site + ".disk")));
    nodes.put(name, new Node(name, site, nodes.size() + 1, disk));
    return true;
  }

  Optional<Node> find(String name) {
    return Optional.ofNullable(nodes.get(name));
  }

  Node node(String name) {
    return find(name).orElseThrow(() -> new IllegalArgumentException("no node " + name));
  }

  Optional<Guest> on(String name) {
    return Optional.ofNullable(running.get(name));
  }

  /**
   * @param prepare runs before the node counts as powered
   */
  Guest start(String name, Consumer<String> changed, Consumer<Guest> prepare) {
    Guest guest;
    try {
      guest = new Guest(image, network, node(name), changed);
    } catch (IOException e) {
      throw new LabFailure(
          "%s did not start: %s. See %s".formatted(name, e.getMessage(), console(name)), e);
    }
    try {
      prepare.accept(guest);
      synchronized (this) {
        if (closed) {
          throw new LabFailure("the lab has stopped");
        }
        running.put(name, guest);
      }
      return guest;
    } catch (RuntimeException e) {
      guest.close();
      throw e;
    }
  }

  /** Returns those of the nodes that had power. */
  synchronized List<String> stop(Collection<String> names) {
    List<String> dying = names.stream().distinct().filter(running::containsKey).toList();
    List<Guest> guests = dying.stream().map(running::remove).toList();
    guests.forEach(Guest::unplug);
    guests.forEach(Guest::close);
    return dying;
  }

  Path console(String name) {
    return folder.resolve(name + ".console");
  }

  @Override
  public synchronized void close() {
    closed = true;
    stop(List.copyOf(running.keySet()));
  }
}
