package io.siterecovery.sandbox.players;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The drbdsetup and drbdadm commands that print their output once and exit. */
final class DrbdCommand {

  record Output(int exitCode, List<String> stdout, List<String> stderr) {}

  private static final List<String> VERSION =
      List.of(
          "DRBDADM_BUILDTAG=sandbox",
          "DRBDADM_API_VERSION=2",
          "DRBD_KERNEL_VERSION_CODE=0x090303",
          "DRBD_KERNEL_VERSION=" + DrbdWorld.VERSION,
          "DRBDADM_VERSION_CODE=0x092200",
          "DRBDADM_VERSION=9.34.0");

  private static final List<String> WITHOUT_MODULE =
      List.of(
          "DRBDADM_BUILDTAG=sandbox",
          "DRBDADM_API_VERSION=2",
          "DRBD_KERNEL_VERSION_CODE=0x000000",
          "DRBDADM_VERSION_CODE=0x092200",
          "DRBDADM_VERSION=9.34.0");

  private static final int MODULE_UNLOADED = 121;

  private DrbdCommand() {}

  static Output run(DrbdWorld world, String node, String program, List<String> arguments) {
    String command = arguments.isEmpty() ? "" : arguments.getFirst();
    boolean json = arguments.contains("--json");
    if (program.equals("how-it-ended")) {
      return endOfStream(world, node);
    }
    if (program.equals("linstor")) {
      return world.linstor().run(arguments);
    }
    if (program.equals("drbdadm")) {
      if (world.hasInTreeModule(node)) {
        return withoutLegacyTool(program);
      }
      return command.equals("--version")
          ? new Output(0, world.hasModule(node) ? VERSION : WITHOUT_MODULE, List.of())
          : administer(world, node, arguments);
    }
    if (command.equals("status") && json) {
      return document(world, node, DrbdJson::status);
    }
    if (command.equals("show") && json) {
      return document(world, node, DrbdJson::show);
    }
    if (String.join(" ", arguments).matches("outdate \\d{1,7}") && world.hasModule(node)) {
      String minor = arguments.getLast();
      return respond(minor, world.admin().outdate(node, Integer.parseInt(minor)));
    }
    return DrbdsetupActions.run(
        world, node, arguments, program.equals(ControlServer.IN_POD_NETWORK));
  }

  /** A command that a user types, with its options and resource. */
  private static Output administer(DrbdWorld world, String node, List<String> arguments) {
    if (arguments.size() < 2) {
      return unknown(arguments);
    }
    String[] named = arguments.getLast().split(":", 2);
    String resource = named[0];
    Predicate<PeerLink> peers = l -> named.length == 1 || l.peer.node.equals(named[1]);
    boolean force = arguments.contains("--force");
    boolean discard = arguments.contains("--discard-my-data");
    Optional<String> refusal =
        switch (arguments.getFirst()) {
          case "primary" -> world.admin().promote(node, resource, force);
          case "secondary" -> world.admin().demote(node, resource, force);
          case "down" -> world.admin().administer(node, resource, r -> r.resource.stop(r));
          case "connect" ->
              world
                  .admin()
                  .administer(node, resource, r -> ConnectionCommands.connect(r, peers, discard));
          case "disconnect" ->
              world
                  .admin()
                  .administer(node, resource, r -> ConnectionCommands.disconnect(r, peers));
          case "suspend-io", "resume-io" -> {
            boolean suspended = arguments.getFirst().equals("suspend-io");
            world.admin().suspend(node, resource, suspended);
            yield Optional.empty();
          }
          case "verify" ->
              world.admin().administer(node, resource, r -> r.resource.resyncs.verify(r, peers));
          case "invalidate-remote" ->
              arguments.contains("--reset-bitmap=no")
                  ? world
                      .admin()
                      .administer(node, resource, r -> r.resource.resyncs.copyMarked(r, peers))
                  : Optional.of("");
          default -> Optional.of("");
        };
    return refusal.equals(Optional.of("")) ? unknown(arguments) : respond(resource, refusal);
  }

  static Output respond(String resource, Optional<String> refusal) {
    return refusal
        .map(why -> new Output(exitCode(why), List.of(), (resource + ": " + why).lines().toList()))
        .orElse(new Output(0, List.of(), List.of()));
  }

  private static int exitCode(String refusal) {
    return refusal.startsWith("Failure: ") ? 10 : refusal.contains("(-2)") ? 17 : 11;
  }

  private static Output unknown(List<String> arguments) {
    String all = String.join(" ", arguments);
    return new Output(1, List.of(), List.of("drbdadm: Unknown command '" + all + "'"));
  }

  static Output usage(List<String> arguments) {
    return new Output(
        20,
        List.of(),
        List.of("drbdsetup: unrecognized command or option: " + String.join(" ", arguments)));
  }

  /** The output without DRBD: its module is not loaded, or the machine is off. */
  static Output absent(DrbdWorld world, String node) {
    if (world.hasInTreeModule(node)) {
      return withoutLegacyTool("drbdsetup");
    }
    return new Output(
        20,
        List.of(),
        world.isPowered(node)
            ? List.of(
                "modprobe: FATAL: Module drbd not found in directory"
                    + " /lib/modules/6.1.0-sandbox",
                "Failed to modprobe drbd (No such file or directory)")
            : List.of("Could not connect to 'drbd' generic netlink family"));
  }

  /** With DRBD 8.4, each tool hands over to another program before it reads its arguments. */
  private static Output withoutLegacyTool(String program) {
    String error = "execvp() failed to exec " + program + "-84: No such file or directory";
    return new Output(20, List.of(), List.of(error));
  }

  /** The last output of an events2 stream that ends. */
  private static Output endOfStream(DrbdWorld world, String node) {
    return world.isPowered(node) && !world.hasModule(node)
        ? new Output(MODULE_UNLOADED, List.of(), List.of("all: module unloaded"))
        : new Output(0, List.of(), List.of());
  }

  private static Output document(
      DrbdWorld world, String node, Function<List<Replica>, String> json) {
    return world
        .admin()
        .document(node, json)
        .map(text -> new Output(0, text.lines().toList(), List.of()))
        .orElseGet(() -> absent(world, node));
  }
}
