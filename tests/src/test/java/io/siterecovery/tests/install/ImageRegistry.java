package io.siterecovery.tests.install;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The reference implementation of an image registry, on loopback.
 *
 * @param address as {@code host:port}
 */
record ImageRegistry(String address, Process process) implements AutoCloseable {

  static ImageRegistry start(Path dir) throws Exception {
    PlaybooksIT.requireTool("docker-registry");
    InetAddress loopback = InetAddress.getLoopbackAddress();
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, loopback)) {
      port = free.getLocalPort();
    }
    Path config =
        Files.writeString(
            Files.createDirectories(dir).resolve("config.yml"),
            """
            version: 0.1
            storage: {filesystem: {rootdirectory: %s}}
            http: {addr: "127.0.0.1:%d"}
            """
                .formatted(dir, port));
    Process process =
        new ProcessBuilder("docker-registry", "serve", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("log").toFile())
            .start();
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> new Socket(loopback, port).close());
    return new ImageRegistry("127.0.0.1:" + port, process);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
