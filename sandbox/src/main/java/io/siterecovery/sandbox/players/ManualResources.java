package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.DrbdHosts.Output;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The commands with which the DRBD Operator builds a resource of two replicas, one node at a time.
 * The kernel's configuration is lost at a reboot, and the metadata is not.
 */
final class ManualResources {

  /** Of every ordinary disk whose size is not known. */
  private static final long DISK_BYTES = 1L << 30;

  /** The generation of metadata that was just created. */
  private static final long JUST_CREATED = 0;

  private static final Output DONE = new Output(0, List.of(), List.of());
  private static final Output NO_METADATA = failed(255, "No valid meta data found");
  private static final Set<String> OF_CONFIGURED =
      Set.of(
          "new-minor",
          "new-peer",
          "new-path",
          "net-options",
          "peer-device-options",
          "connect",
          "del-peer",
          "down");

  private static final class Metadata {
    String stamp = "0000000000000000";
    String device = "";
    boolean applied = true;
    @Nullable Replica replica;
  }

  private final DrbdKernels kernels;
  private final DiskWrites writes;

  /** By device. */
  private final Map<String, Metadata> metadata = new HashMap<>();

  /** The sizes of provisioned disks, by device. */
  final Map<String, Long> sizes = new ConcurrentHashMap<>();

  /** The targets of symbolic links, by node and path. */
  private final Map<String, String> links = new HashMap<>();

  /** Changes of {@link DiskWrites}, which must not be called with the kernels' lock. */
  private record Merge(String from, String to) {}

  ManualResources(DrbdKernels kernels, DiskWrites writes) {
    this.kernels = kernels;
    this.writes = writes;
  }

  /** Empty for a command that the rest of the model answers. */
  Optional<Output> run(String node, List<String> command) {
    List<String> words = command.stream().filter(word -> !word.startsWith("-")).toList();
    List<Merge> merges = new ArrayList<>();
    Output output;
    List<String> changed;
    synchronized (kernels) {
      if (kernels.nodes.find(node).filter(DrbdNodes.Node::runsDrbd).isEmpty()) {
        return command.contains("events2")
            ? Optional.of(failed(20, "Failed to modprobe drbd"))
            : Optional.empty();
      }
      kernels.accountWrites();
      on(node).values().removeIf(own -> own.attached != null && !own.attached.up);
      output =
          switch (words.getFirst()) {
            case "blockdev" -> {
              String device = links.getOrDefault(node + words.get(1), words.get(1));
              yield printed(List.of(Long.toString(sizes.getOrDefault(device, DISK_BYTES))));
            }
            case "ln" -> {
              links.put(node + words.get(2), words.get(1));
              yield DONE;
            }
            case "drbdmeta" -> drbdmeta(node, words);
            case "drbdsetup" -> drbdsetup(node, words, command, merges);
            default -> null;
          };
      changed = command.contains("events2") ? List.of() : List.copyOf(on(node).keySet());
    }
    merges.forEach(merge -> writes.merge(merge.from(), merge.to()));
    changed.forEach(kernels::changed);
    return Optional.ofNullable(output);
  }

  /** The resource whose current data is on a backing device. */
  Optional<String> upToDateOn(String device) {
    synchronized (kernels) {
      return metadata.values().stream()
          .filter(m -> m.device.equals(device))
          .flatMap(m -> Optional.ofNullable(m.replica).stream())
          .filter(Replica::upToDate)
          .map(replica -> replica.resource.name)
          .findFirst();
    }
  }

  /** The volume with the metadata was deleted. */
  void erase(String device) {
    synchronized (kernels) {
      Optional.ofNullable(metadata.remove(device)).map(m -> m.replica).ifPresent(this::drop);
    }
  }

  private void drop(Replica replica) {
    ReplicatedResource resource = replica.resource;
    resource.replicas.remove(replica);
    resource.replicas.forEach(other -> other.links.clear());
    resource.event();
    if (resource.replicas.isEmpty()) {
      kernels.resources.remove(resource.name);
    }
  }

  /** {@code drbdmeta MINOR v09 DEVICE flex-external COMMAND ...}. */
  private Output drbdmeta(String node, List<String> words) {
    String device = words.get(3);
    Metadata found = metadata.get(device);
    if (withMinor(node, words.get(1)).filter(own -> own.attached != null).isPresent()) {
      return failed(20, "Device '%s' is configured!".formatted(words.get(1)));
    }
    if (words.get(5).equals("create-md")) {
      erase(device);
      metadata.put(device, new Metadata());
      return DONE;
    }
    if (found == null) {
      return NO_METADATA;
    }
    switch (words.get(5)) {
      case "write-dev-uuid" -> found.stamp = words.get(6);
      case "apply-al" -> found.applied = true;
      default -> {
        return printed(List.of(found.stamp));
      }
    }
    return DONE;
  }

  private @Nullable Output drbdsetup(
      String node, List<String> words, List<String> command, List<Merge> merges) {
    String verb = words.size() < 3 ? "" : words.get(1);
    if (verb.equals("events2") && command.contains("--now")) {
      List<String> lines = new ArrayList<>();
      on(node).values().forEach(own -> lines.addAll(own.dump()));
      lines.add("exists -");
      return printed(lines);
    }
    if (verb.equals("new-resource")) {
      String name = words.get(2);
      on(node).putIfAbsent(name, new ManualReplica(name, Integer.parseInt(words.get(3))));
      return DONE;
    }
    if (verb.equals("attach")) {
      return attach(node, words, merges);
    }
    ManualReplica own = verb.isEmpty() ? null : on(node).get(words.get(2));
    if (own == null) {
      return null;
    }
    if (verb.equals("primary") && own.attached != null && own.link().isEmpty()) {
      return declareUpToDate(own, own.attached, command.contains("--force"), merges);
    }
    if (!OF_CONFIGURED.contains(verb)) {
      return null;
    }
    return switch (verb) {
      case "new-minor" -> newMinor(node, own, words.get(3));
      case "down" -> down(node, own, merges);
      default -> onPeer(own, verb, words, command);
    };
  }

  private Output newMinor(String node, ManualReplica own, String minor) {
    if (withMinor(node, minor).isPresent()) {
      return failed(10, "Failure: (161) Minor or volume exists already (delete it first)");
    }
    own.minor = minor;
    return DONE;
  }

  /** {@code drbdsetup attach MINOR DATA METADATA flexible}. */
  private Output attach(String node, List<String> words, List<Merge> merges) {
    ManualReplica own = withMinor(node, words.get(2)).orElseThrow();
    if (own.attached != null) {
      throw new AssertionError("a second attach crashes the kernel of " + node);
    }
    Metadata found = metadata.get(links.getOrDefault(node + words.get(4), words.get(4)));
    if (found == null) {
      return failed(10, "Failure: (119) No valid meta-data signature found.");
    }
    Replica replica = found.replica == null ? create(node, own) : found.replica;
    if (replica.crashedAsPrimary && !found.applied) {
      return failed(10, "Failure: (165) Unclean meta-data found.");
    }
    found.applied = false;
    found.replica = replica;
    found.device = links.getOrDefault(node + words.get(3), words.get(3));
    own.attached = replica;
    own.backing =
        kernels.nodes.get(node).site
            + ":"
            + found.device.substring(found.device.lastIndexOf('/') + 1);
    replica.resource.bringUp(replica);
    if (replica.upToDate() && replica.links.isEmpty()) {
      merges.add(new Merge(own.backing, DrbdOperator.contentOf(own.name)));
    }
    meet(own);
    return DONE;
  }

  private Replica create(String node, ManualReplica own) {
    ReplicatedResource resource =
        kernels.resources.computeIfAbsent(
            own.name,
            name ->
                new ReplicatedResource(
                    new ResourceDefinition(
                        name,
                        List.of(DISK_BYTES),
                        List.of(),
                        List.of(),
                        new Options(Protocol.C, Quorum.OFF)),
                    Integer.parseInt(own.minor),
                    kernels,
                    (a, b) -> kernels.nodes.reaches(a, b) && face(name, a, b)));
    resource.manual = true;
    var replica = new Replica(resource, node, own.nodeId, kernels.nodes.get(node).address, true);
    replica.inconsistentOnDisk = true;
    replica.generations.add(JUST_CREATED);
    resource.replicas.add(replica);
    return replica;
  }

  /** The first promotion is forced, and overrides no other replica. */
  private static Output declareUpToDate(
      ManualReplica own, Replica replica, boolean force, List<Merge> merges) {
    Optional<String> refusal = replica.resource.roles.promote(replica, force);
    replica.resource.forced = false;
    if (refusal.isEmpty()) {
      merges.add(new Merge(own.backing, DrbdOperator.contentOf(own.name)));
    }
    return refusal.map(why -> failed(17, why)).orElse(DONE);
  }

  private Output down(String node, ManualReplica own, List<Merge> merges) {
    Replica replica = own.attached;
    if (replica != null) {
      boolean isCurrent = replica.upToDate();
      Optional<String> refusal = replica.resource.stop(replica);
      if (refusal.isPresent()) {
        return failed(11, refusal.get());
      }
      if (isCurrent) {
        merges.add(new Merge(DrbdOperator.contentOf(own.name), own.backing));
      }
    }
    on(node).remove(own.name);
    return DONE;
  }

  private Output onPeer(ManualReplica own, String verb, List<String> words, List<String> command) {
    ManualReplica.Peer peer = own.peer;
    if (verb.equals("new-peer") == (peer != null)) {
      return failed(10, "Failure: (162) Invalid configuration request");
    }
    if (peer == null) {
      own.peer =
          new ManualReplica.Peer(
              words.get(3),
              option(command, "--_name="),
              Protocol.valueOf(option(command, "--protocol=")),
              option(command, "--shared-secret="));
      return DONE;
    }
    switch (verb) {
      case "new-path" -> {
        if (!peer.path.isEmpty()) {
          return failed(10, "Failure: (173) Combination of local address(port) in use");
        }
        peer.path = List.copyOf(words.subList(4, 6));
      }
      case "net-options" -> peer.secret = option(command, "--shared-secret=");
      case "peer-device-options" -> {}
      case "del-peer" -> {
        own.link().ifPresent(link -> ConnectionCommands.disconnect(link.owner, _ -> true));
        own.peer = null;
      }
      default -> {
        if (peer.path.isEmpty()) {
          return failed(10, "Failure: (162) Invalid configuration request");
        }
        if (!own.connection().equals("StandAlone")) {
          return failed(10, "Failure: (125) Device has a net-config");
        }
        boolean discard =
            command.contains("--discard-my-data") || command.contains("--discard-my-data=yes");
        if (discard && own.attached != null && own.attached.primary) {
          return failed(10, ConnectionCommands.DISCARD_AT_PRIMARY);
        }
        peer.connects = true;
        own.link().ifPresent(link -> ConnectionCommands.connect(link.owner, _ -> true, discard));
        meet(own);
      }
    }
    return DONE;
  }

  /** The handshake of two replicas that have found each other. */
  private void meet(ManualReplica own) {
    Replica replica = own.attached;
    if (replica == null) {
      return;
    }
    for (Replica other : replica.resource.replicas) {
      ManualReplica theirs = on(other.node).get(own.name);
      if (theirs == null || !other.up || own.peer == null || theirs.peer == null) {
        continue;
      }
      if (own.faces(theirs) && !own.peer.secret.equals(theirs.peer.secret)) {
        own.peer.connects = false;
        theirs.peer.connects = false;
      } else if (own.faces(theirs)) {
        link(replica, other, own.peer);
        link(other, replica, theirs.peer);
        replica.resource.event();
        replica.resource.connections.connectAll(replica);
      }
    }
  }

  private static void link(Replica from, Replica to, ManualReplica.Peer peer) {
    if (from.links.isEmpty()) {
      String local = peer.path.getFirst();
      var link =
          new PeerLink(from, to, Integer.parseInt(local.substring(local.lastIndexOf(':') + 1)));
      link.connection = "Connecting";
      link.protocol = peer.protocol;
      if (to.generation() == JUST_CREATED && from.generation() != JUST_CREATED) {
        link.devices.forEach(device -> device.outOfSyncKib = device.volume.sizeKib());
      }
      from.links.add(link);
    }
  }

  private boolean face(String resource, String nodeA, String nodeB) {
    ManualReplica a = on(nodeA).get(resource);
    ManualReplica b = on(nodeB).get(resource);
    return a != null
        && b != null
        && a.faces(b)
        && a.peer != null
        && b.peer != null
        && a.peer.secret.equals(b.peer.secret);
  }

  private Map<String, ManualReplica> on(String node) {
    return kernels.nodes.get(node).manual;
  }

  private Optional<ManualReplica> withMinor(String node, String minor) {
    return on(node).values().stream().filter(own -> own.minor.equals(minor)).findFirst();
  }

  private static String option(List<String> command, String prefix) {
    return command.stream()
        .filter(word -> word.startsWith(prefix))
        .map(word -> word.substring(prefix.length()))
        .findFirst()
        .orElse("");
  }

  private static Output printed(List<String> lines) {
    return new Output(0, lines, List.of());
  }

  private static Output failed(int exitCode, String message) {
    return new Output(exitCode, List.of(), List.of(message));
  }
}
