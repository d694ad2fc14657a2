package io.siterecovery.tests.released;

import io.siterecovery.model.crd.Names;
import io.siterecovery.pgctl.Pgctl;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * What scripts rely on in pgctl: its defaults, and the exit code and the requests of each command
 * line in {@code pgctl-cases.txt}.
 */
final class PgctlSurface {

  /**
   * Intended differences from the last release: each as the failing test prints it, with words of
   * its upgrade note. Recording a release takes them into {@code pgctl.txt}, so empty this then.
   */
  static final Map<String, String> CHANGES =
      Map.of(
          "SITE_RECOVERY_HTTP_HOST: was default 0.0.0.0",
          "They now listen on 127.0.0.1",
          "Mappings in requests[].primaryStorageClass: is new: ! matches " + Names.SUBDOMAIN,
          "storage class names that cannot exist",
          "Mappings in requests[].drStorageClass: is new: ! matches " + Names.SUBDOMAIN,
          "storage class names that cannot exist");

  private static final List<String> CLUSTERS = List.of("cluster1", "cluster2", "cluster3");
  private static final String OUTPUT = "surface.txt";

  /** Runs pgctl in another JVM, which sees none of the user's clusters and can load any version. */
  static Surface present() throws IOException {
    Path home = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "pgctl-");
    String classes =
        Stream.of(
                ("target/test-classes:"
                        + System.getProperty(
                            "released.pgctl", System.getProperty("java.class.path")))
                    .split(":", -1))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .collect(Collectors.joining(":"));
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dsun.net.httpserver.nodelay=true",
                "-cp",
                classes,
                PgctlSurface.class.getName(),
                Path.of("src/test/resources").toAbsolutePath().toString())
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("log").toFile());
    builder.environment().clear();
    builder.environment().putAll(Map.of("HOME", home.toString(), "PGCTL_HOME", home.toString()));
    Process process = builder.start();
    try {
      if (process.onExit().orTimeout(3, TimeUnit.MINUTES).join().exitValue() != 0) {
        throw new IOException(Files.readString(home.resolve("log")));
      }
    } finally {
      process.destroyForcibly();
    }
    return Surface.read(Files.readString(home.resolve(OUTPUT)));
  }

  public static void main(String[] arguments) throws Exception {
    Path resources = Path.of(arguments[0]);
    Surface surface = new Surface();
    defaults((CommandLine) method("parser").invoke(null), surface);
    run("init");
    Files.readAllLines(Path.of("config")).stream()
        .filter(line -> line.contains("="))
        .forEach(line -> surface.offer("pgctl init", "writes " + line));
    try (RecordedClusters clusters =
        new RecordedClusters(resources.resolve("released/world"), CLUSTERS)) {
      configure(clusters);
      for (String line : Files.readAllLines(resources.resolve("pgctl-cases.txt"))) {
        if (!line.startsWith("#")) {
          String[] parts = line.split(" \\| ", -1);
          clusters.reset(
              parts.length > 1
                  ? RecordedClusters.Result.valueOf(parts[1])
                  : RecordedClusters.Result.COMPLETED);
          surface.offer("pgctl " + line, run(parts[0]));
          surface.offer(
              "pgctl " + line,
              "sends "
                  + (clusters.writes.isEmpty() ? "no change" : String.join(", ", clusters.writes)));
        }
      }
      for (String line : List.of("UNKNOWN=1", "FAILOVER_TIMEOUT=soon", "no setting")) {
        configure(clusters);
        Files.writeString(Path.of("config"), line, StandardOpenOption.APPEND);
        surface.offer("pgctl get pg, with the config line " + line, run("get pg"));
      }
    }
    Files.writeString(Path.of(OUTPUT), surface.write());
  }

  private static void defaults(CommandLine command, Surface surface) {
    for (var option : command.getCommandSpec().options()) {
      Object value = option.defaultValue() != null ? option.defaultValue() : option.initialValue();
      if (!option.usageHelp() && !option.versionHelp()) {
        boolean isPlain =
            value == null || value instanceof Comparable<?> || value instanceof List<?>;
        if (isPlain) {
          surface.offer(
              "defaults of " + command.getCommandSpec().qualifiedName(),
              option.longestName() + "=" + value);
        }
      }
    }
    command.getSubcommands().values().forEach(child -> defaults(child, surface));
  }

  private static void configure(RecordedClusters clusters) throws IOException {
    for (String cluster : CLUSTERS) {
      Files.writeString(
          Path.of(cluster + ".kubeconfig"),
          """
          current-context: c
          contexts: [{name: c, context: {cluster: %s, user: u}}]
          users: [{name: u, user: {token: test}}]
          clusters: [{name: %1$s, cluster: {server: "%s"}}]
          """
              .formatted(cluster, clusters.address(cluster)));
    }
    Files.writeString(Path.of("credential"), "test");
    Files.write(
        Path.of("config"),
        List.of(
            "PRIMARY_CLUSTER=cluster1",
            "DR_CLUSTER=cluster2",
            "QUORUM_CLUSTER=cluster3",
            "DEFAULT_NAMESPACE=production",
            "ONBOARDING_SERVER=" + clusters.address("onboarding")));
  }

  private static String run(String line) throws ReflectiveOperationException {
    System.out.println("$ pgctl " + line);
    return "exits with " + method("run", String[].class).invoke(null, (Object) line.split(" ", -1));
  }

  /** pgctl's only public method ends the process. */
  private static Method method(String name, Class<?>... parameters) throws NoSuchMethodException {
    Method method = Pgctl.class.getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  private PgctlSurface() {}
}
