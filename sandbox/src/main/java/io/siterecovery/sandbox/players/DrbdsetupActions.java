package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.DrbdCommand.Output;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The drbdsetup commands that change a resource or read its UUIDs. Peers are named by node id. */
final class DrbdsetupActions {

  /**
   * @param numbers how many follow the resource: the peer's node id, then the volume
   */
  private record Syntax(int numbers, Set<String> options) {}

  private static final Set<String> FORCE = Set.of("--force", "--force=yes", "--force=no");
  private static final Set<String> DISCARD =
      Set.of("--discard-my-data", "--discard-my-data=yes", "--discard-my-data=no");
  private static final Map<String, Syntax> COMMANDS =
      Map.of(
          "primary",
          new Syntax(0, FORCE),
          "secondary",
          new Syntax(0, FORCE),
          "disconnect",
          new Syntax(1, FORCE),
          "connect",
          new Syntax(1, DISCARD),
          "del-path",
          new Syntax(1, Set.of()),
          "net-options",
          new Syntax(1, Set.of("--protocol=A", "--protocol=C")),
          "verify",
          new Syntax(2, Set.of("--start=0")),
          "invalidate-remote",
          new Syntax(2, Set.of("--reset-bitmap=no")),
          "get-gi",
          new Syntax(2, Set.of()));

  /** The commands that DRBD accepts only from the network namespace of the connection. */
  private static final Set<String> OF_NETWORK = Set.of("connect", "disconnect", "del-path");

  private static final String INVALID = "Failure: (162) Invalid configuration request";

  private final DrbdAdmin admin;
  private final String node;
  private final String resource;
  private final List<String> options;
  private final List<Integer> numbers;

  private DrbdsetupActions(DrbdAdmin admin, String node, List<String> words, List<String> options) {
    this.admin = admin;
    this.node = node;
    this.resource = words.get(1);
    this.options = options;
    this.numbers = words.stream().skip(2).map(Integer::valueOf).toList();
  }

  /**
   * @param inPodNetwork whether the caller's network namespace is not that of DRBD's connections
   */
  static Output run(DrbdWorld world, String node, List<String> arguments, boolean inPodNetwork) {
    List<String> words =
        arguments.stream().filter(a -> !a.startsWith("-") && !a.startsWith("ipv4:")).toList();
    List<String> options = arguments.stream().filter(a -> a.startsWith("-")).toList();
    Syntax syntax = words.isEmpty() ? null : COMMANDS.get(words.getFirst());
    if (syntax == null
        || words.size() != 2 + syntax.numbers()
        || !options.stream()
            .map(option -> option.replaceFirst("^--start=\\d+$", "--start=0"))
            .allMatch(syntax.options()::contains)
        || !words.stream().skip(2).allMatch(word -> word.matches("\\d{1,5}"))) {
      return DrbdCommand.usage(arguments);
    }
    if (!world.hasModule(node)) {
      return DrbdCommand.absent(world, node);
    }
    DrbdsetupActions actions = new DrbdsetupActions(world.admin(), node, words, options);
    return inPodNetwork && OF_NETWORK.contains(words.getFirst())
        ? actions.refuseOtherNetwork(words.getFirst())
        : actions.run(words.getFirst());
  }

  private Output run(String command) {
    if (command.equals("get-gi")) {
      return generationIds();
    }
    Optional<String> refusal =
        switch (command) {
          case "primary" -> admin.promote(node, resource, isSet("--force"));
          case "secondary" -> admin.demote(node, resource, isSet("--force"));
          case "disconnect" -> onLink(l -> ConnectionCommands.disconnect(l.owner, l::equals));
          case "connect" ->
              onLink(
                  l -> ConnectionCommands.connect(l.owner, l::equals, isSet("--discard-my-data")));
          case "verify" -> onVolume(l -> l.owner.resource.resyncs.verify(l.owner, l::equals));
          case "invalidate-remote" ->
              onVolume(l -> l.owner.resource.resyncs.copyMarked(l.owner, l::equals));
          case "del-path" ->
              onLink(l ->
                  invalid(
                      l.standAlone
                          ? "no such path"
                          : "Can not delete last path, use disconnect first!"));
          default -> onLink(this::setProtocol);
        };
    return DrbdCommand.respond(resource, refusal);
  }

  /** {@code connect} first checks that the connection is StandAlone. */
  private Output refuseOtherNetwork(String command) {
    return DrbdCommand.respond(
        resource,
        onLink(link ->
            command.equals("connect") && !link.standAlone
                ? Optional.of(ConnectionCommands.CONFIGURED)
                : invalid("connection assigned to a different network namespace")));
  }

  private static Optional<String> invalid(String why) {
    return Optional.of(INVALID + "\nadditional info from kernel:\n" + why);
  }

  private Optional<String> setProtocol(PeerLink link) {
    if (options.isEmpty()) {
      return Optional.empty();
    }
    link.protocol = options.contains("--protocol=A") ? Protocol.A : Protocol.C;
    if (link.connected()) {
      link.back().protocol = link.protocol;
    }
    return Optional.empty();
  }

  private Output generationIds() {
    return admin
        .inspect(
            node,
            resource,
            replica ->
                link(replica)
                    .filter(_ -> replica.device(numbers.get(1)).isPresent())
                    .map(DrbdsetupActions::generationIds))
        .orElse(failed(10, resource + ": No such peer device"));
  }

  private static Output generationIds(PeerLink link) {
    if (link.owner.diskful) {
      return new Output(0, List.of(GenerationIds.of(link)), List.of());
    }
    return failed(1, link.connected() ? "Device has no disk" : "Device is unconfigured");
  }

  private static Output failed(int exitCode, String message) {
    return new Output(exitCode, List.of(), List.of(message));
  }

  private Optional<String> onLink(Function<PeerLink, Optional<String>> command) {
    return admin.administer(
        node, resource, replica -> link(replica).map(command).orElse(Optional.of(INVALID)));
  }

  /** The model has one state for all volumes of a link, so the last volume stands for them. */
  private Optional<String> onVolume(Function<PeerLink, Optional<String>> command) {
    return onLink(link ->
        link.devices.getLast().volume.number() == numbers.get(1)
            ? command.apply(link)
            : Optional.empty());
  }

  private Optional<PeerLink> link(Replica replica) {
    return replica.links.stream().filter(l -> l.peer.nodeId == numbers.getFirst()).findFirst();
  }

  private boolean isSet(String option) {
    return options.contains(option) || options.contains(option + "=yes");
  }
}
