package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.quickstart.FaultInjector.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives commands for a running quickstart from other local processes. The port and a secret are
 * in the state directory, which only its owner can read. A request is the secret followed by the
 * arguments, one per line. The response is {@code done} or {@code refused}, followed by a message.
 */
final class ControlChannel implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ControlChannel.class);

  private static final String FILE = "control";
  private static final String DONE = "done";
  private static final int MAX_BYTES = 4_096;

  /**
   * Timeout for a command and its response. Powering off a site also stops its agents, which is
   * slow.
   */
  private static final int DEADLINE_MILLIS = 60_000;

  private final FaultInjector faults;
  private final String secret = UUID.randomUUID().toString();
  private final ServerSocket server;

  private ControlChannel(FaultInjector faults) throws IOException {
    this.faults = faults;
    this.server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  }

  static ControlChannel open(StateFolder state, FaultInjector faults) {
    try {
      ControlChannel channel = new ControlChannel(faults);
      String access = channel.server.getLocalPort() + "\n" + channel.secret + "\n";
      Files.setPosixFilePermissions(
          state.write(FILE, access), PosixFilePermissions.fromString("rw-------"));
      Thread.ofVirtual().name("control").start(channel::accept);
      return channel;
    } catch (IOException e) {
      throw new QuickstartFailure("cannot listen on loopback: " + e.getMessage(), e);
    }
  }

  /**
   * @param folder where the quickstart keeps its state
   * @throws QuickstartFailure if none runs there
   */
  static Response send(Path folder, List<String> words) {
    if (!StateFolder.isTaken(folder)) {
      throw new QuickstartFailure(
          "no quickstart is running in %s: start one with ./quickstart, or specify its directory with --state"
              .formatted(folder));
    }
    Path file = folder.resolve(FILE);
    if (!Files.exists(file)) {
      throw new QuickstartFailure(
          "the quickstart in %s is still starting: try again in a moment".formatted(folder));
    }
    try (Socket socket = new Socket()) {
      List<String> access = Files.readAllLines(file);
      socket.connect(
          new InetSocketAddress(
              InetAddress.getLoopbackAddress(), Integer.parseInt(access.getFirst())),
          DEADLINE_MILLIS);
      socket.setSoTimeout(DEADLINE_MILLIS);
      String request = access.getLast() + "\n" + String.join("\n", words);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      socket.shutdownOutput();
      List<String> response = read(socket);
      return new Response(
          response.getFirst().equals(DONE),
          String.join("\n", response.subList(1, response.size())));
    } catch (IOException e) {
      throw new QuickstartFailure(
          "the quickstart in %s is not responding: %s".formatted(folder, e.getMessage()), e);
    }
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        Thread.ofVirtual().name("order").start(() -> serve(socket));
      } catch (IOException e) {
        if (!server.isClosed()) {
          log.atWarn().setCause(e).log("failed to accept a control connection");
        }
      }
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      socket.setSoTimeout(DEADLINE_MILLIS);
      List<String> lines = read(socket);
      if (!isSecret(lines.getFirst())) {
        return;
      }
      List<String> words = lines.subList(1, lines.size());
      Response response = faults.execute(words);
      log.atInfo()
          .addKeyValue("order", words)
          .addKeyValue("answer", response)
          .log("control command received");
      String text = (response.accepted() ? DONE : "refused") + "\n" + response.text();
      socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException | RuntimeException e) {
      log.atWarn().setCause(e).log("control command failed");
    }
  }

  private boolean isSecret(String word) {
    return MessageDigest.isEqual(
        word.getBytes(StandardCharsets.UTF_8), secret.getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> read(Socket socket) throws IOException {
    byte[] all = socket.getInputStream().readNBytes(MAX_BYTES);
    if (all.length == 0) {
      throw new IOException("connection closed");
    }
    return List.of(new String(all, StandardCharsets.UTF_8).split("\n", -1));
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
