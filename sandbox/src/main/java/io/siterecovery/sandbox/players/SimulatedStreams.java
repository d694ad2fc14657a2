package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.DrbdHosts.Output;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the stand-in of {@code drbdsetup events2} to a simulated kernel. */
record SimulatedStreams(DrbdWorld world) implements ControlServer.Streams {

  private static final Logger log = LoggerFactory.getLogger(SimulatedStreams.class);

  @Override
  public Optional<Output> events2(
      String node, List<String> arguments, BufferedReader in, BufferedWriter out)
      throws IOException, InterruptedException {
    Optional<Events2Options> options = Events2Options.parse(arguments);
    if (options.isEmpty()) {
      return Optional.of(shown(DrbdCommand.usage(arguments)));
    }
    Optional<EventStream> stream = world.admin().stream(node, options.get());
    if (stream.isEmpty()) {
      return Optional.of(shown(DrbdCommand.absent(world, node)));
    }
    out.write("stream\n");
    out.flush();
    EventStream lines = stream.get();
    Thread reader =
        Thread.ofVirtual()
            .name("drbdsetup-stdin")
            .start(() -> readCommands(node, lines, options.get(), in));
    try {
      for (List<String> next = lines.nextLines(); !next.isEmpty(); next = lines.nextLines()) {
        for (String line : next) {
          out.write(line);
          out.write('\n');
        }
        out.flush();
      }
    } finally {
      world.admin().unsubscribe(node, lines);
      reader.interrupt();
    }
    return Optional.empty();
  }

  @Override
  public Output end(String node) {
    return world.run(node, List.of("how-it-ended"));
  }

  private static Output shown(DrbdCommand.Output output) {
    return new Output(output.exitCode(), output.stdout(), output.stderr());
  }

  /** {@code n} asks for changes, a newline is nothing, anything else (or the end) ends it. */
  private void readCommands(
      String node, EventStream stream, Events2Options options, BufferedReader in) {
    try {
      for (int c = in.read(); c >= 0; c = in.read()) {
        if (c == 'n' && options.poll()) {
          world.admin().poll(node, stream, options);
        } else if (c != '\n') {
          break;
        }
      }
    } catch (IOException e) {
      log.atDebug().setCause(e).log("drbdsetup disconnected");
    }
    stream.end();
  }
}
