package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.players.ControlServer;
import io.siterecovery.sandbox.players.Delays;
import io.siterecovery.sandbox.quickstart.BareWorld;
import io.siterecovery.tests.clusters.RealCluster;
import io.siterecovery.tests.clusters.TestCluster;
import io.siterecovery.tests.install.HelmCli.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * What a new user has: three clusters with Kubernetes' own API servers, VMs at the first, an empty
 * registry, and a shell whose home has a kubeconfig and a context for each cluster.
 */
final class BareClusters implements AutoCloseable {

  private static final List<String> NAMES = List.of("cluster1", "cluster2", "cluster3");
  private static final Duration GUEST = Duration.ofMillis(400);

  final HelmCli primary;
  final HelmCli dr;
  final HelmCli quorum;
  final Podman podman;
  final ImageRegistry registry;
  final BareWorld world;
  final ChartPods quorumPods;

  private final List<TestCluster> servers = new ArrayList<>();
  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  BareClusters(Path dir) throws Exception {
    try {
      Path home = Files.createDirectories(dir.resolve("home"));
      Path kube = Files.createDirectories(home.resolve(".kube"));
      HelmCli shell = HelmCli.of(Release.HELM_3, home, "");
      podman = Podman.in(Files.createDirectories(dir.resolve("podman")));
      registry = hold(ImageRegistry.start(dir.resolve("registry")));
      for (String name : NAMES) {
        servers.add(hold(RealCluster.start(name, dir.resolve(name))));
        Files.writeString(kube.resolve("config-" + name), servers.getLast().administrator("admin"));
      }
      primary = shell.on(kube.resolve("config-cluster1"));
      dr = shell.on(kube.resolve("config-cluster2"));
      quorum = shell.on(kube.resolve("config-cluster3"));
      world =
          hold(
              BareWorld.start(
                  dir.resolve("world"),
                  servers.get(0).administrator("players"),
                  servers.get(1).administrator("players"),
                  new Delays(GUEST, GUEST)));
      pods(0, dir).serveLogs(world.logs(0));
      pods(1, dir).serveLogs(world.logs(1));
      quorumPods = pods(2, dir);
      quorumPods.runOn("quorum-1");
    } catch (Exception | Error e) {
      close();
      throw e;
    }
  }

  /** Runs the printed command, with local base images in place of those from the internet. */
  void pushImages() throws Exception {
    String printed =
        PrintedCommands.of("docs/install/install.md").startingWith("bin/images ").getFirst();
    podman.type(
        withRegistry(printed)
            + " --insecure --java-base jre --debian-base jre --drbd-utils drbd-utils");
    // The nodes share this image store, but must find the images in the registry.
    podman.type(
        "docker images -q --filter 'reference=127.0.0.1*/site-recovery/*' | xargs -n1 docker untag");
  }

  String withRegistry(String printed) {
    return printed.replace("registry.example.com", registry.address());
  }

  /**
   * A shell with the contexts {@code cluster1} to {@code cluster3}, each with a user of its own.
   */
  HelmCli withContexts() throws Exception {
    String file =
        quorum.type(
            """
            for name in cluster1 cluster2 cluster3; do
              sed -E "s/\\"admin\\"/$name/" ~/.kube/config-$name > ~/$name
            done
            KUBECONFIG=~/cluster3:~/cluster1:~/cluster2 kubectl config view --flatten > ~/.kube/config
            echo ~/.kube/config
            """);
    return quorum.on(Path.of(file.strip()));
  }

  List<Long> writesOfTheUser() {
    return servers.stream().map(server -> server.writesOf("admin")).toList();
  }

  void assertThatRbacRefusedNothing() {
    assertThat(servers).allSatisfy(server -> assertThat(server.refusals()).isEmpty());
  }

  private ChartPods pods(int cluster, Path dir) throws IOException {
    Path files = Files.createDirectories(dir.resolve("pods-" + NAMES.get(cluster)));
    return hold(
        new ChartPods(
            servers.get(cluster),
            podman,
            files,
            (node, hostNetwork) -> drbd(node, hostNetwork, files)));
  }

  /** The stand-ins for a node's kernel; the image's user may run them. */
  private List<String> drbd(String node, boolean hostNetwork, Path files) throws IOException {
    Path drbdsetup =
        Path.of(world.drbd().drbdsetupCommand(node, files).getFirst())
            .resolveSibling(hostNetwork ? "drbdsetup" : ControlServer.IN_POD_NETWORK);
    for (Path program : List.of(drbdsetup, drbdsetup.resolveSibling("drbdadm"))) {
      Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return List.of(
        drbdsetup + ":/usr/sbin/drbdsetup",
        drbdsetup.resolveSibling("drbdadm") + ":/usr/sbin/drbdadm");
  }

  private <T extends AutoCloseable> T hold(T resource) {
    started.push(resource);
    return resource;
  }

  @Override
  public void close() {
    while (!started.isEmpty()) {
      try {
        started.pop().close();
      } catch (Exception e) {
        System.err.println("cannot stop a part of the clusters: " + e);
      }
    }
  }
}
