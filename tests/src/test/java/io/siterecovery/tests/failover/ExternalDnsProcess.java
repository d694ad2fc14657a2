package io.siterecovery.tests.failover;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The real external-dns, with the flags that the documentation prints. */
final class ExternalDnsProcess implements ExternalDns {

  private final List<String> command;
  private @Nullable Process process;

  ExternalDnsProcess(String program, Path kubeconfig, KnotDns server) {
    command =
        List.of(
            program,
            "--kubeconfig=" + kubeconfig,
            "--metrics-address=127.0.0.1:0",
            "--min-event-sync-interval=1s",
            "--provider=rfc2136",
            "--rfc2136-host=127.0.0.1",
            "--rfc2136-port=" + server.port(),
            "--rfc2136-zone=" + KnotDns.ZONE,
            "--rfc2136-insecure",
            "--rfc2136-axfr");
  }

  @Override
  public void pause(boolean now) {
    close();
    if (now) {
      return;
    }
    try {
      Stream<String> flags =
          Files.readAllLines(Path.of("../docs/guides/reachability.md")).stream()
              .filter(line -> line.startsWith("--source="))
              .flatMap(line -> Stream.of(line.split(" ", -1)));
      process =
          new ProcessBuilder(Stream.concat(command.stream(), flags).toList())
              .redirectErrorStream(true)
              .redirectOutput(
                  ProcessBuilder.Redirect.appendTo(Path.of("target/external-dns.log").toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
