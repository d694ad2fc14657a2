package io.siterecovery.tests.scenarios;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.UserKubeconfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumMap;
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
  private final Clusters clusters;
  private final List<Path> links = new ArrayList<>();

  /** Holds a port on which nothing listens, for each site that is cut off. */
  private final Map<Site, Socket> deadEnds = new EnumMap<>(Site.class);

  /**
   * @param folder for the configuration
   * @param settings further lines of it
   */
  Pgctl(Session session, Clusters clusters, Path folder, Map<String, String> settings) {
    this.session = session;
    this.folder = folder;
    this.clusters = clusters;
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
    links.add(Files.createSymbolicLink(kubeconfig(cluster), kubeconfig.toAbsolutePath()));
  }

  private Path kubeconfig(String cluster) {
    return folder.resolve(cluster + ".kubeconfig");
  }

  /**
   * Puts pgctl on the surviving side of an isolation, even if this machine reaches both. An
   * administrator who saw the site answer would not confirm that it is off.
   */
  void cutOff(Site site) {
    Path file = kubeconfig(clusters.name(site));
    try {
      Socket deadEnd = new Socket();
      deadEnds.put(site, deadEnd);
      deadEnd.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      // Writing through the link would overwrite the user's kubeconfig.
      Files.delete(file);
      Files.writeString(
          file,
          """
          apiVersion: v1
          kind: Config
          current-context: isolated
          contexts: [{name: isolated, context: {cluster: isolated, user: nobody}}]
          clusters: [{name: isolated, cluster: {server: "https://127.0.0.1:%d"}}]
          users: [{name: nobody, user: {token: none}}]
          """
              .formatted(deadEnd.getLocalPort()),
          StandardOpenOption.CREATE_NEW);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Undoes {@link #cutOff}, also if that has failed or has not run. */
  void reconnect(Site site) {
    Path file = kubeconfig(clusters.name(site));
    try (Socket _ = deadEnds.remove(site)) {
      Files.deleteIfExists(file);
      Files.createSymbolicLink(file, clusters.kubeconfigs().of(site).toAbsolutePath());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
      arguments.addAll(List.of("-n", clusters.namespace()));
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
