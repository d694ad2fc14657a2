package io.siterecovery.simulator;

import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.DrbdCommands;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the {@code drbdadm} repairs that a status prints, as an administrator who pastes them into a
 * shell on each node and knows nothing else about the replicas.
 */
record NodeShell(World world, EventQueue events, RunTrace trace) {

  private static final Pattern WAIT = Pattern.compile("wait (\\d+) seconds, and then([^\"]*)");

  private static final String DRBDADM = "drbdadm [\\w-]+(?: --[\\w=-]+)* [\\w:-]*\\w";
  private static final Pattern LINE =
      Pattern.compile("on ([\\w-]+): (%1$s(?: && %1$s)*)".formatted(DRBDADM));
  private static final Pattern PARTS =
      Pattern.compile("drbdadm (.+?)(?: --start=\\d+)? ([\\w-]+)(?::([\\w-]+))?");

  private static final Pattern DRBDSETUP =
      Pattern.compile("drbdsetup ([\\w-]+(?: --[\\w=-]+)*) ([\\w-]*\\w)(?: (\\d+)(?: 0)?)?");

  /** Rewrites drbdsetup's commands, which name a peer by its node ID, to their equivalents. */
  static String asDrbdadm(World world, String text) {
    return DRBDSETUP
        .matcher(text)
        .replaceAll(command ->
            "drbdadm $1 $2"
                + Optional.ofNullable(world.resources().get(command.group(2))).stream()
                    .flatMap(disk -> disk.replicas().stream())
                    .filter(replica -> String.valueOf(replica.nodeId()).equals(command.group(3)))
                    .map(replica -> ":" + replica.node())
                    .findFirst()
                    .orElse(""));
  }

  /** Returns whether the text has any commands. */
  boolean runAll(String text) {
    return runNow(
        WAIT.matcher(text)
            .replaceAll(wait -> {
              String later = wait.group(2);
              events.after(Long.parseLong(wait.group(1)) * EventQueue.SECOND, () -> runNow(later));
              return "";
            }));
  }

  private boolean runNow(String text) {
    Matcher lines = LINE.matcher(asDrbdadm(world, text));
    boolean any = false;
    while (lines.find()) {
      any = true;
      String line = lines.group();
      trace.log("user", () -> line);
      for (String command : lines.group(2).split(" && ", -1)) {
        if (!run(lines.group(1), command)) {
          break;
        }
      }
    }
    return any;
  }

  private boolean run(String node, String command) {
    Matcher parts = PARTS.matcher(command);
    DrbdResource disk = parts.matches() ? world.resources().get(parts.group(2)) : null;
    if (disk == null || !disk.isOn(node) || !disk.on(node).isUp()) {
      return false;
    }
    DrbdCommands drbd = disk.commands();
    Replica replica = disk.on(node);
    List<Replica> peers =
        parts.group(3) == null
            ? disk.replicas().stream().filter(r -> !r.equals(replica)).toList()
            : List.of(disk.on(parts.group(3)));
    return switch (parts.group(1)) {
      case "secondary" -> drbd.secondary(replica);
      case "secondary --force" -> {
        drbd.forceSecondary(replica);
        yield true;
      }
      case "disconnect" -> {
        peers.forEach(peer -> drbd.disconnect(replica, peer));
        yield true;
      }
      case "connect" -> peers.stream().allMatch(peer -> drbd.connect(replica, peer, false));
      case "connect --discard-my-data" ->
          peers.stream().allMatch(peer -> drbd.connect(replica, peer, true));
      case "verify" -> drbd.verify(replica, peers.getFirst());
      case "invalidate-remote --reset-bitmap=no" -> drbd.resync(replica, peers.getFirst());
      // A forced promotion needs a decision about the source, which Rescuer makes.
      default -> false;
    };
  }
}
