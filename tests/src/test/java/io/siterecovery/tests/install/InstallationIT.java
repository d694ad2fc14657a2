package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.players.Delays;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.BareWorld;
import io.siterecovery.tests.clusters.EmbeddedCluster;
import io.siterecovery.tests.clusters.RealCluster;
import io.siterecovery.tests.clusters.TestCluster;
import io.siterecovery.tests.install.HelmCli.Release;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the commands of docs/install.md up to the first failover, and then those of
 * docs/operations.md, on three clusters without any part of Site Recovery. These have Kubernetes'
 * own programs, or embedded API servers where those cannot be installed.
 */
@Tag("critical")
class InstallationIT {

  private static final List<String> CLUSTERS = List.of("cluster1", "cluster2", "cluster3");
  private static final Duration GUEST = Duration.ofMillis(400);
  private static final String WAIT = "kubectl wait --for=jsonpath='{.status.%s}'=%s ";
  private static final String GROUP = "pg/web-tier -n staging --timeout=300s";
  private static final String READY = "kubectl wait --for=condition=ReadyForFailover " + GROUP;

  @TempDir Path dir;

  private final Vertx vertx = Vertx.vertx();
  private final List<TestCluster> servers = new ArrayList<>();
  private final PrintedCommands installing = PrintedCommands.of("docs/install.md");
  private final PrintedCommands operating = PrintedCommands.of("docs/operations.md");

  /** Made while a failover is under way. */
  private VeleroBackup backup = new VeleroBackup("", List.of());

  /** Whether the playbook also runs with {@code --check}, before and after the installation. */
  private boolean checks;

  InstallationIT() throws IOException {}

  @AfterEach
  void stop() throws Exception {
    servers.forEach(TestCluster::close);
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  /** In the fourth shard, the next test takes the same steps first. */
  @Test
  @Tag("shard-1")
  @Tag("shard-2")
  @Tag("shard-3")
  void from_the_images_to_the_first_failover_an_upgrade_and_the_end() throws Exception {
    type((_, _) -> {});
  }

  @Test
  @Tag("shard-4")
  void after_the_end_a_backup_is_restored_and_all_is_installed_again() throws Exception {
    checks = true;
    type(
        (world, clusters) -> {
          backup.lose(clusters.getLast());
          installAgain(world.kafka(), clusters);
        });
  }

  /** Commands that follow all others. */
  private interface Afterwards {
    void type(BareWorld world, List<HelmCli> clusters) throws Exception;
  }

  private void type(Afterwards afterwards) throws Exception {
    PlaybooksIT.requireTool("ansible-playbook");
    Path home = Files.createDirectories(dir.resolve("home"));
    Files.createDirectories(home.resolve(".kube"));
    HelmCli helm = HelmCli.of(Release.HELM_3, home, "");
    Podman podman = Podman.in(Files.createDirectories(dir.resolve("podman")));
    buildImages(podman);
    startServers();
    try (BareWorld world =
        BareWorld.start(
            dir.resolve("world"),
            server("cluster1").administrator("players"),
            server("cluster2").administrator("players"),
            new Delays(GUEST, GUEST))) {
      List<HelmCli> clusters =
          CLUSTERS.stream().map(cluster -> helm.on(kubeconfig(cluster, home))).toList();
      try (ChartPods _ = pods(world, "cluster1", podman);
          ChartPods _ = pods(world, "cluster2", podman);
          ChartPods _ = pods(world, "cluster3", podman)) {
        install(world, clusters.getLast());
        moveThereAndBack(clusters.getFirst(), clusters.getLast());
        for (String cluster : CLUSTERS) {
          assertThat(server(cluster).refusals()).as(cluster).isEmpty();
        }
        uninstall(clusters);
        afterwards.type(world, clusters);
      }
    }
  }

  /**
   * Builds the images without pushing them: there is no registry, and the clusters' nodes have the
   * images.
   */
  private void buildImages(Podman podman) throws Exception {
    String printed = PrintedCommands.block("docs/install.md", "docker build");
    podman.type(
        printed
            .replaceAll("(?m)^(mvn|docker push|docker build .*drbd-utils$).*", "")
            .replace("docker build ", "docker build --build-arg BASE=jre "));
  }

  private void startServers() throws Exception {
    boolean real = RealCluster.isAvailable();
    for (String name : CLUSTERS) {
      servers.add(
          real
              ? RealCluster.start(name, dir.resolve(name))
              : EmbeddedCluster.start(vertx, name, dir.resolve(name)));
    }
  }

  private TestCluster server(String cluster) {
    return servers.get(CLUSTERS.indexOf(cluster));
  }

  private Path kubeconfig(String cluster, Path home) {
    try {
      return Files.writeString(
          home.resolve(".kube/config-" + cluster), server(cluster).administrator("admin"));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private ChartPods pods(BareWorld world, String cluster, Podman podman) throws IOException {
    Path files = Files.createDirectories(dir.resolve("pods-" + cluster));
    return new ChartPods(server(cluster), podman, files, node -> drbd(world, node, files));
  }

  /** The stand-ins for a node's kernel; the image's user may run them. */
  private static List<String> drbd(BareWorld world, String node, Path files) throws IOException {
    Path drbdsetup = Path.of(world.drbd().drbdsetupCommand(node, files).getFirst());
    for (Path program : List.of(drbdsetup, drbdsetup.resolveSibling("drbdadm"))) {
      Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return List.of(
        drbdsetup + ":/usr/sbin/drbdsetup",
        drbdsetup.resolveSibling("drbdadm") + ":/usr/sbin/drbdadm");
  }

  private void install(BareWorld world, HelmCli quorum) throws Exception {
    quorum.type(installing.startingWith("kubectl create namespace").getFirst());
    for (String secret : installing.startingWith("kubectl -n site-recovery create secret")) {
      String typed = secret;
      for (Map.Entry<String, String> user : world.kafkaUsers().entrySet()) {
        if (secret.contains("=" + user.getKey())) {
          typed = secret.replace("…", user.getValue());
        }
      }
      quorum.type(typed);
    }
    String playbook =
        installing
            .startingWith("ansible-playbook site-recovery-infra.yml")
            .getFirst()
            .replace("kafka.example.com:9093", world.kafka());
    assertThat(playbook).contains(world.kafka());
    playbook +=
        " -e kafka_security_protocol=SASL_PLAINTEXT"
            + " -e '{\"allowed_cidrs\": [\"127.0.0.0/8\"], \"site_recovery_values\":"
            + " {\"controlPlane\": {\"replicas\": 1},"
            + " \"tenantManager\": {\"kafkaReplication\": 1}}}'";
    String check = playbook + " --check --diff";
    if (checks) {
      List<Long> before = writesOfUsers();
      quorum.type(check);
      assertThat(writesOfUsers()).isEqualTo(before);
    }
    quorum.type(playbook);
    // The manual's timeout is for a machine of its own. Here it would assert speed.
    String wait =
        installing.startingWith("kubectl --kubeconfig ~/.kube/config-cluster3").getFirst();
    quorum.type(
        wait.replace("--timeout=300s", "--timeout=900s").strip()
            + " || { kubectl get protectionzones -A -o yaml; false; }");
    if (checks) {
      assertThat(quorum.type(check)).contains("changed=0");
    }
  }

  private List<Long> writesOfUsers() {
    return servers.stream().map(server -> server.writesOf("admin")).toList();
  }

  /**
   * Moves a group to the other site and back. An upgrade during the failback replaces the control
   * plane.
   */
  private void moveThereAndBack(HelmCli primary, HelmCli quorum) throws Exception {
    String page = "docs/failover.md";
    Files.writeString(
        dir.resolve("group.yaml"), PrintedCommands.block(page, "kind: ProtectionGroup"));
    String failover = PrintedCommands.block(page, "kind: Failover");
    Files.writeString(dir.resolve("there.yaml"), failover);
    Files.writeString(
        dir.resolve("back.yaml"),
        failover
            .replace("web-tier-to-dr", "back")
            .replace("targetCluster: dr", "targetCluster: primary"));
    primary.type("kubectl apply -f " + dir.resolve("group.yaml"));
    primary.type(READY);
    primary.type("kubectl apply -f " + dir.resolve("there.yaml"));
    primary.type(PrintedCommands.of(page).startingWith("kubectl wait").getFirst());

    primary.type(WAIT.formatted("activeCluster", "cluster2") + GROUP);
    primary.type(READY);
    String vmi = "kubectl --kubeconfig ~/.kube/config-cluster2 -n staging annotate vmi web-vm-1 ";
    primary.type(vmi + WorkloadPlayers.HANGS + "=yes");
    primary.type("kubectl apply -f " + dir.resolve("back.yaml"));
    primary.type(WAIT.formatted("step", "StoppingVMs") + "failover/back -n staging --timeout=300s");
    backup = VeleroBackup.of(quorum, "dr-prod");
    quorum.type(
        operating.startingWith("helm upgrade site-recovery").getFirst()
            + " --set controlPlane.manyDeployments=true");
    quorum.type(operating.startingWith("kubectl -n site-recovery rollout status").getFirst());
    primary.type(vmi + WorkloadPlayers.HANGS + "-");
    primary.type(WAIT.formatted("state", "Completed") + "failover/back -n staging --timeout=300s");
  }

  private void uninstall(List<HelmCli> clusters) throws Exception {
    clusters.getLast().type(operating.startingWith("helm uninstall site-recovery").getFirst());
    for (HelmCli site : clusters.subList(0, 2)) {
      site.type(operating.startingWith("helm uninstall drbd-agent").getFirst());
      // The second installation of the chart needs this token.
      site.type("kubectl -n site-recovery get serviceaccount siterecovery-control-plane");
    }
    assertThat(clusters.getFirst().type("kubectl get vmi,pg -n staging"))
        .contains("web-vm-1", "web-vm-2", "web-tier");
    assertThat(clusters.getLast().type("kubectl get own -A")).contains("web-tier");
  }

  /**
   * Installs everything again and restores the backup, which comes while the control plane starts,
   * as Velero restores pods first. It is older than the last move: no group may move by itself, and
   * the group says which command lets it go on.
   */
  private void installAgain(String kafka, List<HelmCli> clusters) throws Exception {
    HelmCli primary = clusters.getFirst();
    String guests = "kubectl get vmi -n staging -o jsonpath='{.items[*].metadata.uid}'";
    String before = primary.type(guests);
    backup.restoreNamespace(clusters.getLast(), dir);
    clusters
        .getLast()
        .type(
            installing
                    .startingWith("helm install site-recovery")
                    .getFirst()
                    .replace("kafka.example.com:9093", kafka)
                + " --set kafka.securityProtocol=SASL_PLAINTEXT"
                + " --set controlPlane.replicas=1,tenantManager.kafkaReplication=1");
    backup.restore(clusters.getLast(), dir);
    for (int site = 1; site <= 2; site++) {
      clusters
          .get(site - 1)
          .type(
              installing
                  .startingWith("helm install drbd-agent")
                  .getFirst()
                  .replace("cluster1", "cluster" + site));
    }
    clusters
        .getLast()
        .type(installing.startingWith("kubectl --kubeconfig ~/.kube/config-cluster3").getFirst());
    clusters
        .getLast()
        .type(
            "kubectl wait failovers --all -n dr-prod --for=jsonpath='{.status.state}'=Failed"
                + " --timeout=300s");
    primary.type(
        "kubectl wait --for=jsonpath='{.status.conditions[?(@.type==\"Owned\")].reason}'=Frozen "
            + GROUP);
    assertThat(primary.type(guests)).isEqualTo(before).isNotBlank();
    String advice =
        primary.type(
            "kubectl get pg web-tier -n staging -o"
                + " jsonpath='{.status.conditions[?(@.type==\"Owned\")].message}'");
    Matcher command =
        Pattern.compile("kubectl delete groupownership \\S+ -n [-\\w]+").matcher(advice);
    assertThat(command.find()).as(advice).isTrue();
    clusters.getLast().type(command.group());
    primary.type(WAIT.formatted("activeCluster", "cluster1") + GROUP);
    primary.type(READY);
    assertThat(primary.type(guests)).isEqualTo(before);
    primary.type(
        "sed 's/name: web-tier-to-dr/name: again/' %s | kubectl apply -f -"
            .formatted(dir.resolve("there.yaml")));
    primary.type(WAIT.formatted("state", "Completed") + "failover/again -n staging --timeout=300s");
  }
}
