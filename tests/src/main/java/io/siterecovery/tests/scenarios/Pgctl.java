package io.siterecovery.tests.scenarios;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.UserKubeconfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The real pgctl, with a configuration of its own, and confined to the suite's namespace. */
final class Pgctl {

  /** A failover stops VMs and then starts them, and each may take the time limit. */
  private static final int WAITS_IN_A_COMMAND = 2;

  private final Session session;
  private final Path folder;
  private final String namespace;
  private final List<Path> links = new ArrayList<>();

  /**
   * @param folder for the configuration
   * @param settings further lines of it
   */
  Pgctl(Session session, Clusters clusters, Path folder, Map<String, String> settings) {
    this.session = session;
    this.folder = folder;
    namespace = clusters.namespace();
    Map<String, String> config = new LinkedHashMap<>(settings);
    try {
      Files.createDirectories(folder);
      for (Site site : Site.values()) {
        config.put(site + "_CLUSTER", clusters.name(site));
        link(clusters.name(site), clusters.kubeconfigs().of(site));
      }
      config.put("QUORUM_CLUSTER", clusters.quorumName());
      link(clusters.quorumName(), clusters.kubeconfigs().quorum());
      Files.write(
          folder.resolve("config"),
          config.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A link, so that no credential stays behind with the transcript. */
  private void link(String cluster, Path kubeconfig) throws IOException {
    links.add(
        Files.createSymbolicLink(
            folder.resolve(cluster + ".kubeconfig"), kubeconfig.toAbsolutePath()));
  }

  /**
   * @throws Failure if a kubeconfig does not work from pgctl's folder
   */
  void requireKubeconfigs() {
    for (Path link : links) {
      try {
        UserKubeconfig.read(List.of(link)).access(null);
      } catch (Failure e) {
        throw Failure.configuration(
            e.sentence()
                + ". A kubeconfig must not have relative paths; make one with: kubectl config view --minify --flatten");
      }
    }
  }

  /** Runs a command line, without the name of the program. */
  Program.Result run(String words) {
    session.endIfInterrupted();
    Program.Result result = run(words, session::isInterrupted);
    session.endIfInterrupted();
    return result;
  }

  /** The same, but Ctrl-C does not end it. */
  Program.Result runToEnd(String words) {
    return run(words, () -> false);
  }

  private Program.Result run(String words, BooleanSupplier unwanted) {
    List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
    if (!arguments.contains("-n")) {
      arguments.addAll(List.of("-n", namespace));
    }
    session.log("$ pgctl " + String.join(" ", arguments));
    Stream<String> program = Stream.of(session.home().resolve("bin/pgctl").toString());
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(program, arguments.stream()).toList())
            .redirectErrorStream(true);
    builder.environment().put("SITE_RECOVERY_SKIP_BUILD", "1");
    builder.environment().put("PGCTL_HOME", folder.toString());
    Program.Result result =
        Program.run(
            builder,
            session.pace().limit().multipliedBy(WAITS_IN_A_COMMAND),
            unwanted,
            line -> session.log("  | " + line));
    session.log("exit code " + result.code());
    return result;
  }
}
