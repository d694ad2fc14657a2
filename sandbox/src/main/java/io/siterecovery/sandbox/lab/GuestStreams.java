package io.siterecovery.sandbox.lab;

import io.siterecovery.sandbox.players.ControlServer;
import io.siterecovery.sandbox.players.DrbdHosts.Output;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the stand-in of {@code drbdsetup events2} to the real one in a guest. */
record GuestStreams(Guests guests) implements ControlServer.Streams {

  private static final Logger log = LoggerFactory.getLogger(GuestStreams.class);

  @Override
  public Optional<Output> events2(
      String node, List<String> arguments, BufferedReader in, BufferedWriter out)
      throws IOException {
    Optional<Guest> guest = guests.on(node);
    if (guest.isEmpty()) {
      return Optional.of(Guest.OFF);
    }
    if (!arguments.contains("--poll") && arguments.contains("--now")) {
      return Optional.of(guest.get().run("drbdsetup events2 " + Shell.quote(arguments)));
    }
    try (Shell shell = guest.get().shell().withoutDeadline()) {
      // The shell ends with the stream, so that it never takes stdin for commands.
      shell.send("exec drbdsetup events2 " + Shell.quote(arguments) + "\n");
      pass("stream", out, shell);
      Thread.ofVirtual().start(() -> passStdin(in, shell));
      shell.follow(line -> pass(line, out, shell));
    }
    return Optional.empty();
  }

  @Override
  public Output end(String node) {
    return new Output(0, List.of(), List.of());
  }

  private static void pass(String line, BufferedWriter out, Shell shell) {
    try {
      out.write(line + "\n");
      out.flush();
    } catch (IOException e) {
      shell.close();
    }
  }

  private static void passStdin(BufferedReader in, Shell shell) {
    try (shell) {
      for (int next = in.read(); next >= 0; next = in.read()) {
        shell.send(Character.toString(next));
      }
    } catch (IOException e) {
      log.atDebug().setCause(e).log("drbdsetup disconnected");
    }
  }
}
