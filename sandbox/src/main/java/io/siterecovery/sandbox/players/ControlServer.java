package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.DrbdHosts.Output;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the fake drbdsetup processes. Each sends one line, {@code secret node pid ppid program
 * arguments…}. The response begins with {@code stream} (raw text follows) or {@code once} (lines
 * {@code 1 text} and {@code 2 text} for stdout and stderr, then {@code rc n}).
 */
public final class ControlServer implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ControlServer.class);

  /** The drbdsetup of a pod that is not in the host network. It is installed beside drbdsetup. */
  public static final String IN_POD_NETWORK = "drbdsetup-in-pod-network";

  /** Runs {@code drbdsetup events2}, the only command that does not answer at once. */
  public interface Streams {

    /** Writes {@code stream} and the events to {@code out}, or returns an answer instead. */
    Optional<Output> events2(
        String node, List<String> arguments, BufferedReader in, BufferedWriter out)
        throws IOException, InterruptedException;

    /** What drbdsetup says when a stream of the node has ended. */
    Output end(String node);
  }

  private final DrbdHosts hosts;
  private final Streams streams;
  private final String secret = UUID.randomUUID().toString();
  private final ServerSocket server;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  public ControlServer(DrbdHosts hosts, Streams streams) throws IOException {
    this.hosts = hosts;
    this.streams = streams;
    this.server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().name("drbd-control").start(this::accept);
  }

  @Override
  public void close() {
    closeQuietly(server);
    open.forEach(ControlServer::closeQuietly);
  }

  /**
   * Writes the DRBD tools and linstor of a node. Only this user may read them, because they contain
   * the secret.
   */
  public Path install(String node, Path dir) {
    try (InputStream script = ControlServer.class.getResourceAsStream("/players/drbdsetup.sh")) {
      if (script == null) {
        throw new IllegalStateException("resource /players/drbdsetup.sh is missing");
      }
      String text =
          new String(script.readAllBytes(), StandardCharsets.UTF_8)
              .replace("@PORT@", Integer.toString(server.getLocalPort()))
              .replace("@SECRET@", secret)
              .replace("@NODE@", node);
      Path home = Files.createDirectories(dir.resolve(node)).toAbsolutePath();
      for (String program :
          List.of("drbdsetup", IN_POD_NETWORK, "drbdadm", "drbdmeta", "linstor")) {
        // A stand-in of the same node may be starting from the old file now.
        Path fresh = Files.createTempFile(home, program, ".new");
        Files.writeString(fresh, text.replace("@PROGRAM@", program));
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rwx------"));
        Files.move(fresh, home.resolve(program), StandardCopyOption.ATOMIC_MOVE);
      }
      return home.resolve("drbdsetup");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the drbdsetup stand-in of " + node, e);
    }
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        open.add(socket);
        Thread.ofVirtual().name("drbdsetup").start(() -> serve(socket));
      } catch (IOException e) {
        if (!server.isClosed()) {
          log.atWarn().setCause(e).log("failed to accept a drbdsetup connection");
        }
      }
    }
  }

  private void serve(Socket socket) {
    try (socket;
        var in =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        var out =
            new BufferedWriter(
                new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.UTF_8))) {
      socket.setTcpNoDelay(true);
      String hello = in.readLine();
      List<String> words = hello == null ? List.of() : List.of(hello.trim().split(" +"));
      if (words.size() < 5 || !words.getFirst().equals(secret)) {
        return;
      }
      endWith(words.get(2), socket);
      endWith(words.get(3), socket);
      String node = words.get(1);
      List<String> arguments = words.subList(5, words.size());
      boolean events = !arguments.isEmpty() && arguments.getFirst().equals("events2");
      if (words.get(4).startsWith("drbdsetup") && events) {
        Optional<Output> result =
            streams.events2(node, arguments.subList(1, arguments.size()), in, out);
        if (result.isPresent()) {
          once(result.get(), out);
        }
      } else if (words.get(4).equals("how-it-ended")) {
        once(streams.end(node), out);
      } else {
        once(hosts.run(node, words.subList(4, words.size())), out);
      }
    } catch (IOException e) {
      log.atDebug().setCause(e).log("drbdsetup disconnected");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      open.remove(socket);
    }
  }

  private static void once(Output output, BufferedWriter out) throws IOException {
    out.write("once\n");
    for (String line : output.stdout()) {
      out.write("1 " + line + "\n");
    }
    for (String line : output.stderr()) {
      out.write("2 " + line + "\n");
    }
    out.write("rc " + output.exitCode() + "\n");
    out.flush();
  }

  /** Ends a stand-in with its shell or with the process that started it. */
  private static void endWith(String pid, Socket socket) {
    long number = Long.parseLong(pid);
    if (number != ProcessHandle.current().pid()) {
      Optional<ProcessHandle> process = ProcessHandle.of(number);
      if (process.isEmpty()) {
        closeQuietly(socket);
      } else {
        var _ = process.get().onExit().thenRun(() -> closeQuietly(socket));
      }
    }
  }

  private static void closeQuietly(AutoCloseable closeable) {
    try {
      closeable.close();
    } catch (Exception e) {
      log.atDebug().setCause(e).log("already closed");
    }
  }
}
