package io.siterecovery.tests.failover;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** Knot DNS on loopback. It is authoritative for {@link #ZONE}, and accepts dynamic updates. */
final class KnotDns implements AutoCloseable {

  static final String ZONE = "apps.example.com";
  private static final String SERVER = "/usr/sbin/knotd";

  private final int port;
  private final Process server;

  /** Skips the test if Knot is not installed, unless all tools are required. */
  KnotDns(Path folder) throws IOException {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of(SERVER)) || Boolean.getBoolean("tools.required"),
        "Knot DNS is not installed (Debian: the packages knot and knot-dnsutils)");
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Files.writeString(
        folder.resolve(ZONE + ".zone"),
        """
        @ 30 SOA ns admin 1 3600 600 86400 30
        @ 30 NS ns
        ns 30 A 127.0.0.1
        """);
    Path settings =
        Files.writeString(
            folder.resolve("knot.conf"),
            """
            server:
              listen: 127.0.0.1@%1$d
              rundir: %2$s
            database:
              storage: %2$s
            acl:
              - id: loopback
                address: 127.0.0.1
                action: [update, transfer]
            zone:
              - domain: %3$s
                storage: %2$s
                acl: loopback
            """
                .formatted(port, folder, ZONE));
    Path log = folder.resolve("knot.log");
    server =
        new ProcessBuilder(SERVER, "-c", settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    await()
        .atMost(FailoverWorld.TIMEOUT)
        .failFast("Knot has ended, see " + log, () -> !server.isAlive())
        .ignoreExceptions()
        .until(() -> resolve("ns." + ZONE).equals("127.0.0.1"));
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  /** The addresses of a name, one on each line. */
  String resolve(String name) {
    return resolve(name, "A");
  }

  String resolve(String name, String type) {
    return run("", "kdig", "@127.0.0.1", "-p", "" + port, "+short", name, type);
  }

  int port() {
    return port;
  }

  /** Replaces the records of a name and type, by RFC 2136. */
  void replace(String name, String type, int ttl, List<String> targets) {
    StringBuilder script = new StringBuilder();
    script.append("server 127.0.0.1 %d%nzone %s.%ndel %s. %s%n".formatted(port, ZONE, name, type));
    targets.forEach(
        target -> script.append("add %s. %d %s %s%n".formatted(name, ttl, type, target)));
    run(script + "send\n", "knsupdate");
  }

  private static String run(String input, String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      try (var in = process.getOutputStream()) {
        in.write(input.getBytes(StandardCharsets.UTF_8));
      }
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException(command[0] + " failed: " + output);
      }
      return output.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    server.destroyForcibly().onExit().join();
  }
}
