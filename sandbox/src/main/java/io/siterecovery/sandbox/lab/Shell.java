package io.siterecovery.sandbox.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.siterecovery.sandbox.players.DrbdHosts.Output;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** A shell in a guest. {@code lab/serve.sh} is the other end. */
final class Shell implements AutoCloseable {

  /** Generous, because an emulated guest on a busy machine is slow. */
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Socket socket;
  private final BufferedReader in;
  private final String secret;

  Shell(int port, String secret) throws IOException {
    this.secret = secret;
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      send(secret + "\n");
      if (!next().equals(secret)) {
        throw new IOException("port %d does not lead to a guest".formatted(port));
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** A command line in which each word stays one word, whatever it contains. */
  static String quote(List<String> words) {
    return words.stream()
        .map(word -> "'" + word.replace("'", "'\\''").replace("\n", "'\"$NL\"'") + "'")
        .collect(Collectors.joining(" "));
  }

  /** From now on a command may take any time, as I/O that DRBD has suspended does. */
  Shell withoutDeadline() throws IOException {
    socket.setSoTimeout(0);
    return this;
  }

  Output run(String line) throws IOException {
    send(line + "\n");
    List<String> stdout = new ArrayList<>();
    Output end = follow(stdout::add);
    // The answer begins with a line break of its own.
    if (!stdout.isEmpty() && stdout.getLast().isEmpty()) {
      stdout.removeLast();
    }
    return new Output(end.exitCode(), List.copyOf(stdout), end.stderr());
  }

  /** Sends text to the shell, or to the command that it runs. */
  void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  /** Passes on the running command's stdout as it comes, and returns the rest of the answer. */
  Output follow(Consumer<String> stdout) throws IOException {
    String line = next();
    for (; !line.startsWith(secret); line = next()) {
      stdout.accept(line);
    }
    int exitCode = Integer.parseInt(line.substring(secret.length()).strip());
    List<String> stderr = new ArrayList<>();
    for (line = next(); !line.equals(secret); line = next()) {
      stderr.add(line);
    }
    return new Output(exitCode, List.of(), List.copyOf(stderr));
  }

  private String next() throws IOException {
    String line = in.readLine();
    if (line == null) {
      throw new EOFException("the guest closed the connection");
    }
    return line;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      LoggerFactory.getLogger(Shell.class).atDebug().setCause(e).log("already closed");
    }
  }
}
