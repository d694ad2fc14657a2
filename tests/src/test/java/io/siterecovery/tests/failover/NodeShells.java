package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.players.DrbdWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Types the commands of a message as printed, each in a shell of the node that it names. */
final class NodeShells {

  private static final Pattern COMMAND = Pattern.compile("on (\\S+)(?:, [^:]*)?: (drbdadm [^;(]+)");

  /**
   * @return how many commands the message had
   */
  static int type(DrbdWorld drbd, String message) {
    List<MatchResult> commands = COMMAND.matcher(message).results().toList();
    commands.forEach(command -> type(drbd, command.group(1), command.group(2).strip()));
    return commands.size();
  }

  private static void type(DrbdWorld drbd, String node, String command) {
    try {
      Path tools = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "shell-");
      Path drbdsetup = Path.of(drbd.drbdsetupCommand(node, tools).getFirst());
      ProcessBuilder shell = new ProcessBuilder("bash", "-c", command);
      shell.environment().merge("PATH", drbdsetup.getParent() + ":", (old, own) -> own + old);
      Process process = shell.redirectErrorStream(true).start();
      String message = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as("on %s: %s: %s", node, command, message).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private NodeShells() {}
}
