package io.siterecovery.sandbox.lab;

import io.siterecovery.sandbox.lab.Writers.Place;
import io.siterecovery.sandbox.players.ControlServer;
import io.siterecovery.sandbox.players.DeviceUses;
import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.ResourceDefinition;
import io.siterecovery.sandbox.players.WriteLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts that are QEMU guests with the user's kernel and DRBD. Every volume has 8 MiB, whatever its
 * definition says. Labs use no fixed ports, so several can run side by side.
 */
public final class Lab implements DrbdHosts {

  private static final Logger log = LoggerFactory.getLogger(Lab.class);

  private final Path folder;
  private final Network network = new Network();
  private final GuestImage image;
  private final Guests guests;
  private final Writers writers;
  private final ControlServer standIns;
  private final Map<String, Placement> created = new ConcurrentHashMap<>();

  /** Also resources that others made with drbdsetup. They exist while their nodes are off. */
  private final Set<String> visited = ConcurrentHashMap.newKeySet();

  private final Map<String, Object> switches = new ConcurrentHashMap<>();
  private final Map<String, String> boots = new ConcurrentHashMap<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final List<String> crashes = new CopyOnWriteArrayList<>();
  private final AtomicInteger minors = new AtomicInteger(1000);
  private final AtomicInteger ports = new AtomicInteger(7000);

  private Lab(LabFiles files, Path folder) throws IOException, InterruptedException {
    this.folder = folder;
    image = new GuestImage(files, folder, network);
    guests = new Guests(folder, image, network);
    writers =
        new Writers(
            guests::on, location -> disk(location.node(), location.disk().split(":", 2)[1]));
    standIns = new ControlServer(this, new GuestStreams(guests));
  }

  /**
   * Boots the kernel once, and returns a lab without nodes.
   *
   * @param files see {@link LabFiles#WHERE_TO_GET}
   * @param state gets a new folder with the disks, which go when the lab is closed, and the kernel
   *     logs, which stay
   * @throws LabFailure if files are missing or do not boot
   */
  public static Lab start(Path files, Path state) {
    return start(LabFiles.in(files), state);
  }

  public static Lab start(LabFiles found, Path state) {
    try {
      return new Lab(
          found,
          Files.createTempDirectory(Files.createDirectories(state), "guests-").toAbsolutePath());
    } catch (IOException e) {
      throw new LabFailure("cannot start the lab in %s: %s".formatted(state, e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabFailure("interrupted", e);
    }
  }

  /** As in {@code DRBD 9.3.3, drbd-utils 9.34.0, Linux 6.1.0-59-amd64}. */
  public String versions() {
    return image.versions();
  }

  /** One line for each guest that ended by itself, as after a kernel panic. */
  public List<String> crashes() {
    return List.copyOf(crashes);
  }

  /** Lost blocks, devices that were open twice, and crashes; empty if there were none. */
  public List<String> faults() {
    Stream<String> doubled =
        doubleUses().stream()
            .map(use ->
                "%s was opened on %s while in use elsewhere".formatted(use.resource(), use.node()));
    return Stream.of(writers.lost().stream(), doubled, crashes.stream())
        .flatMap(lines -> lines)
        .toList();
  }

  @Override
  public void close() {
    standIns.close();
    guests.close();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(f -> !f.toString().matches(".*\\.(console|log)")).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      log.atWarn().setCause(e).log("failed to delete the lab's disks");
    }
  }

  // --- the machines ---

  @Override
  public void addNode(String site, String node) {
    synchronized (powerSwitch(node)) {
      if (guests.add(site, node)) {
        boot(node);
      }
    }
  }

  @Override
  public void addNodes(String site, Collection<String> nodes) {
    onEach(nodes, node -> addNode(site, node));
  }

  @Override
  public Optional<String> siteOf(String node) {
    return guests.find(node).map(Node::site);
  }

  @Override
  public String addressOf(String node) {
    return guests.node(node).address();
  }

  @Override
  public boolean isPowered(String node) {
    return guests.on(node).isPresent();
  }

  @Override
  public String bootId(String node) {
    return boots.getOrDefault(node, "");
  }

  @Override
  public void powerOff(Collection<String> nodes) {
    List<String> dead = guests.stop(nodes);
    dead.forEach(writers::poweredOff);
    dead.forEach(node -> listeners.forEach(listener -> listener.powerChanged(node)));
  }

  @Override
  public void powerOn(Collection<String> nodes) {
    onEach(nodes, this::boot);
  }

  private void boot(String node) {
    synchronized (powerSwitch(node)) {
      if (isPowered(node)) {
        return;
      }
      boots.put(node, UUID.randomUUID().toString());
      guests.start(node, this::changed, guest -> bringUp(node, guest)).onCrash(() -> crashed(node));
    }
    listeners.forEach(listener -> listener.powerChanged(node));
  }

  private void bringUp(String node, Guest guest) {
    for (Placement placement : created.values()) {
      if (placement.nodes().contains(node)) {
        require(node, guest.run(placement.up(node)));
      }
    }
  }

  private void crashed(String node) {
    crashes.add("%s crashed; see %s".formatted(node, guests.console(node)));
    log.atWarn().addKeyValue("console", guests.console(node)).log("guest ended by itself");
    powerOff(List.of(node));
  }

  private Object powerSwitch(String node) {
    return switches.computeIfAbsent(node, _ -> new Object());
  }

  @Override
  public int cutLinks(Collection<String> here, Collection<String> there) {
    return network.setCut(here, there, true);
  }

  @Override
  public int healLinks(Collection<String> here, Collection<String> there) {
    return network.setCut(here, there, false);
  }

  @Override
  public String disk(String node, String volume) {
    return guests.node(node).disk().device(volume);
  }

  // --- commands ---

  @Override
  public Output run(String node, List<String> command) {
    return shell(node, Shell.quote(command));
  }

  private Output shell(String node, String line) {
    return guests.on(node).map(guest -> guest.run(line)).orElse(Guest.OFF);
  }

  @Override
  public List<String> drbdsetupCommand(String node, Path dir) {
    return List.of(standIns.install(node, dir).toString());
  }

  // --- resources ---

  /** The nodes with a disk must be on and reach each other. */
  @Override
  public void create(ResourceDefinition definition) {
    if (!visited.add(definition.name())) {
      throw new IllegalArgumentException("resource exists: " + definition.name());
    }
    var placement =
        new Placement(
            definition,
            minors.getAndAdd(definition.volumeBytes().size()),
            ports.getAndIncrement(),
            guests::node);
    List<String> powered = placement.nodes().stream().filter(this::isPowered).toList();
    onEach(powered, node -> require(node, shell(node, placement.create(node))));
    created.put(definition.name(), placement);
    String first = placement.nodes().getFirst();
    // A peer that joins during the next step could get a stale view of the disks.
    awaitPeers(placement, powered, "replication", _ -> "Established");
    require(first, shell(first, placement.skipInitialSync()));
    awaitPeers(
        placement, powered, "peer-disk", peer -> placement.hasDisk(peer) ? "UpToDate" : "Diskless");
  }

  /** Waits until each of the nodes shows this value for each other one. */
  private void awaitPeers(
      Placement placement, List<String> nodes, String field, UnaryOperator<String> wanted) {
    String resource = placement.definition().name();
    for (String node : nodes) {
      for (String peer : nodes) {
        if (!peer.equals(node)
            && (placement.hasDisk(node) || placement.hasDisk(peer))
            && !view(node).await(resource, peer, field, wanted.apply(peer))) {
          throw new LabFailure(
              "%s on %s did not show %s:%s for %s. See %s"
                  .formatted(
                      resource, node, field, wanted.apply(peer), peer, guests.console(node)));
        }
      }
    }
  }

  @Override
  public void delete(String resource) {
    Placement placement = created.get(resource);
    if (placement == null) {
      return;
    }
    if (placement.nodes().stream().anyMatch(node -> openOn(node).contains(resource))) {
      throw new IllegalStateException(resource + ": (-18) Device is held open by someone");
    }
    created.remove(resource);
    for (String node : placement.nodes()) {
      guests.on(node).ifPresent(guest -> require(node, guest.run(placement.down())));
      placement.backingVolumes(node).forEach(guests.node(node).disk()::release);
    }
    writers.deleted(resource);
    visited.remove(resource);
  }

  @Override
  public boolean exists(String resource) {
    return visited.contains(resource);
  }

  @Override
  public boolean hasDisk(String node, String resource) {
    Placement placement = created.get(resource);
    return placement == null ? view(node).hasDisk(resource) : placement.hasDisk(node);
  }

  @Override
  public boolean hasClient(String node, String resource) {
    Placement placement = created.get(resource);
    return placement != null
        && placement.definition().clients().stream().anyMatch(c -> c.node().equals(node));
  }

  @Override
  public boolean lostQuorum(String node) {
    return view(node).lostQuorum();
  }

  // --- devices ---

  @Override
  public Optional<String> open(String node, String resource, int volume) {
    Optional<String> device = view(node).device(resource, volume);
    if (device.isEmpty()) {
      return Optional.of(
          "open(/dev/drbd/by-res/%s/%d): No such device".formatted(resource, volume));
    }
    Place location = Place.of(node, resource, volume);
    Optional<String> refusal = writers.open(location, device.get());
    if (created.containsKey(resource)) {
      writers.write(location, location.disk());
    }
    return refusal;
  }

  @Override
  public void close(String node, String resource, int volume) {
    writers.close(Place.of(node, resource, volume));
  }

  @Override
  public boolean isOpen(String node, String resource, int volume) {
    return writers.at(Place.of(node, resource, volume)).isPresent();
  }

  @Override
  public List<String> openOn(String node) {
    return writers.resourcesOn(node);
  }

  @Override
  public boolean canWrite(String node, String resource) {
    return !isFrozen(node, resource)
        && writers.at(Place.of(node, resource, 0)).filter(Writer::canWrite).isPresent();
  }

  @Override
  public boolean isFrozen(String node, String resource) {
    return view(node).isSuspended(resource) && openOn(node).contains(resource);
  }

  // --- the oracle ---

  @Override
  public WriteLog writes() {
    return writers;
  }

  @Override
  public long acknowledgedBytes(String node, String resource) {
    return writers.acknowledgedBytes(node, resource);
  }

  @Override
  public long lostBytes(String resource) {
    return writers.lostBytes(resource);
  }

  @Override
  public List<DeviceUses.Event> doubleUses() {
    return writers.uses.doubled();
  }

  @Override
  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  @Override
  public void removeListener(Listener listener) {
    listeners.remove(listener);
  }

  private void changed(String resource) {
    visited.add(resource);
    listeners.forEach(listener -> listener.resourceChanged(resource));
  }

  private KernelView view(String node) {
    return guests.on(node).map(guest -> guest.view).orElseGet(KernelView::new);
  }

  private void require(String node, Output output) {
    if (output.exitCode() != 0) {
      throw new LabFailure(
          "a DRBD command on %s failed with exit code %d: %s. See %s"
              .formatted(
                  node,
                  output.exitCode(),
                  String.join("; ", output.stderr()),
                  guests.console(node)));
    }
  }

  private static void onEach(Collection<String> nodes, Consumer<String> action) {
    try {
      CompletableFuture.allOf(
              nodes.stream()
                  .map(node ->
                      CompletableFuture.runAsync(
                          () -> action.accept(node), Thread::startVirtualThread))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
