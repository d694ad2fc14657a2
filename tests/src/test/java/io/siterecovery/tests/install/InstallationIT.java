package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.Release;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.BareWorld;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Types the commands of the pages on installing, upgrading and uninstalling, with pods from the
 * pushed images.
 *
 * <p>These are three Kubernetes control planes and ten JVMs with the timeouts that we ship. Beside
 * the end-to-end tests on two slow cores, the broker misses its own heartbeats and the deployment
 * never becomes healthy, so this class runs after them.
 */
@Tag("installation")
@Tag("exclusive")
class InstallationIT {

  private static final String WAIT = "kubectl wait --for=jsonpath='{.status.%s}'=%s ";
  private static final String GROUP = "pg/web-tier -n staging --timeout=300s";
  private static final String READY = "kubectl wait --for=condition=ReadyForFailover " + GROUP;
  private static final String GUESTS =
      "kubectl get vmi -n staging -o jsonpath='{.items[*].metadata.uid}'";
  private static final String ROLLOUT =
      "kubectl -n site-recovery rollout status --timeout=900s deployment/";

  /** The API servers are on loopback. The usual timeouts would assert speed on a shared machine. */
  private static final String SETTINGS =
      " -e '{\"allowed_cidrs\": [\"127.0.0.0/8\"], \"wait_seconds\": 900, \"site_recovery_values\": {\"controlPlane\": {\"replicas\": 1}}}'";

  /** The last release. */
  private static final String RELEASED = "13dbd71dc";

  private final PrintedCommands installing = PrintedCommands.of("docs/install/install.md");
  private final PrintedCommands upgrading = PrintedCommands.of("docs/guides/upgrade.md");
  private final PrintedCommands uninstalling = PrintedCommands.of("docs/install/uninstall.md");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path dir;

  private BareClusters in;

  /** Made while a failover is under way. */
  private VeleroBackup backup = new VeleroBackup("", List.of());

  InstallationIT() throws IOException {}

  @BeforeEach
  void start() throws Exception {
    PlaybooksIT.requireTool("ansible-playbook");
    in = new BareClusters(dir);
    in.pushImages();
  }

  @AfterEach
  void stop() {
    if (in != null) {
      in.close();
    }
  }

  @Test
  @Tag("critical")
  void from_the_images_to_the_first_failover_an_upgrade_and_the_end() throws Exception {
    String output = in.quorum.type(playbook() + SETTINGS);
    System.out.println(output);
    assertThat(output)
        .contains(
            "http://localhost:8080",
            "deployment verify prod -n default --storage-class linstor-geo");
    logInAsPrinted(output);
    assertThat(in.quorum.type("bin/pgctl version"))
        .contains(
            "Client Version: " + Release.VERSION, "Control Plane Version: " + Release.VERSION);
    assertThat(in.quorum.type("bin/pgctl deployment preflight prod"))
        .contains("agents: 3 reporting");
    // The product documents print this after the playbook.
    in.quorum.type(
        "helm install site-manager ./charts/site-manager --namespace site-recovery --dry-run=server");

    theBrokerCannotGetTheTokensOfOthers();

    protect();
    loseTheBroker();
    moveThereAndBack(in.primary, in.quorum);
    in.assertThatRbacRefusedNothing();
    uninstall();
  }

  @Test
  void after_the_end_a_backup_is_restored_and_all_is_installed_again() throws Exception {
    String check = playbook() + SETTINGS + " --check --diff";
    List<Long> before = in.writesOfTheUser();
    in.quorum.type(check);
    assertThat(in.writesOfTheUser()).isEqualTo(before);
    in.quorum.type(Ansible.newest(playbook()) + SETTINGS);
    assertThat(in.quorum.type(check)).contains("changed=0");

    protect();
    moveThereAndBack(in.primary, in.quorum);
    in.assertThatRbacRefusedNothing();
    uninstall();
    backup.lose(in.quorum);
    installAgain();
  }

  @Test
  void with_helm_each_mistake_names_its_fix_and_the_printed_commands_install() throws Exception {
    HelmCli shell = in.withContexts();
    for (String chart : installing.startingWith("helm install ")) {
      boolean isMistaken = chart.startsWith("helm install site-recovery ");
      shell.type(
          in.withRegistry(chart) + (isMistaken ? "/typo --set controlPlane.replicas=1" : ""));
    }
    shell.type(installing.startingWith("bin/pgctl init").getFirst());
    String create =
        installing.startingWith("bin/pgctl deployment create").getFirst()
            + " --allowed-cidrs 127.0.0.0/8 --accept-drbd-version 9.3.3";
    assertThat(shell.refused(create))
        .contains(
            "cluster3 cannot pull the image "
                + in.registry.address()
                + "/typo/site-recovery/broker",
            "global.imageRegistry");

    String upgrade = upgrading.startingWith("helm upgrade site-recovery").getFirst();
    shell.type(
        upgrade
            + " --set broker.address=127.0.0.1:1,global.imageRegistry="
            + in.registry.address());
    shell.type(ROLLOUT + "tenant-manager");
    assertThat(shell.refused(create.replace(" prod ", " first ") + " --timeout 60"))
        .contains(
            "The node agents of cluster2 have not reported. They must reach Kafka at 127.0.0.1:1");
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofSeconds(5))
        .until(
            () -> shell.type("bin/pgctl status"),
            text -> text.contains("Waiting for the first report of the node agents"));

    shell.type(upgrade + " --set broker.address=");
    shell.type(ROLLOUT + "broker");
    assertThat(shell.type("bin/pgctl deployment connect-agents"))
        .contains(in.quorumPods.addressOf("site-recovery", "broker-external") + ":9094");
    assertThat(shell.type(create.replace("production", "staging") + " --timeout 900"))
        .contains("The deployment is active");
    assertThat(shell.type("kubectl get pz prod -n dr-prod -o jsonpath={.spec.drbdActions}"))
        .isEqualTo("Agent");
    protect();
    failOver("first");
    in.assertThatRbacRefusedNothing();
  }

  /** Builds the last release from Git, which is too slow for CI. */
  @ParameterizedTest(name = "with the user's own Kafka: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("campaign")
  void an_upgrade_of_the_last_release_keeps_its_vms_protected(boolean ownKafka) throws Exception {
    Path old = Files.createDirectories(dir.resolve("released"));
    // The images have a path of their own, because the release may have today's version number.
    String images = in.registry.address() + "/released";
    in.podman.type(
        """
        git archive %s | tar -x -C %s
        cd %2$s
        SITE_RECOVERY_SKIP_BUILD= bin/images %s --insecure --java-base jre --debian-base jre --drbd-utils drbd-utils
        """
            .formatted(RELEASED, old, images));
    String install =
        PrintedCommands.of(old.resolve("docs/install/install.md").toString())
            .startingWith("ansible-playbook site-recovery-infra.yml")
            .getFirst()
            .replace("registry.example.com", images);
    String settings =
        ownKafka
            ? SETTINGS.replace("}}}", "}, \"tenantManager\": {\"kafkaReplication\": 1}}}")
            : SETTINGS;
    in.quorum.type("cd %s; %s%s%s".formatted(old, install, settings, ownKafka ? ownKafka() : ""));
    protect();
    String guests = in.primary.type(GUESTS);

    String typo = " -e image_registry=" + in.registry.address() + "/typo";
    assertThat(in.quorum.refused(playbook() + typo + settings))
        .contains("cannot pull the image", "-e image_registry");
    in.primary.type(READY);
    in.quorum.type(playbook() + settings);
    String deployments = in.quorum.type("kubectl get deployments -n site-recovery -o wide");
    assertThat(deployments)
        .contains("control-plane:" + Release.VERSION, "site-manager:" + Release.VERSION)
        .doesNotContain(images);
    assertThat(deployments.contains("broker")).as(deployments).isNotEqualTo(ownKafka);
    assertThat(in.primary.type(GUESTS)).isEqualTo(guests);
    failOver("upgraded");
  }

  /** Starts a Kafka and stores its logins. Returns the playbook's settings for it. */
  private String ownKafka() throws Exception {
    BareWorld.OwnKafka kafka = in.world.startKafka();
    PrintedCommands preparing = PrintedCommands.of("docs/install/kafka.md");
    in.quorum.type(preparing.startingWith("kubectl create namespace").getFirst());
    for (String secret : preparing.startingWith("kubectl -n site-recovery create secret")) {
      String user = secret.replaceFirst(".*user=(\\S+).*", "$1");
      in.quorum.type(secret.replace("…", Objects.requireNonNull(kafka.users().get(user))));
    }
    return " -e kafka_security_protocol=SASL_PLAINTEXT -e kafka_bootstrap_servers="
        + kafka.bootstrap();
  }

  /** The simulated nodes run the DRBD version that they were recorded from. */
  private String playbook() {
    return in.withRegistry(
        installing
            .startingWith("ansible-playbook site-recovery-infra.yml")
            .getFirst()
            .replace(".yml ", ".yml -e '{accepted_drbd_versions: [9.3.3]}' "));
  }

  private void logInAsPrinted(String output) throws Exception {
    Matcher login = Pattern.compile("Log in with the output of: ([^\"]+)").matcher(output);
    assertThat(login.find()).as(output).isTrue();
    String console = "http://" + in.quorumPods.loopbackOf("site-recovery", "console") + ":8080";
    String token = in.quorum.type(login.group(1)).strip();
    String siteToken =
        in.dr
            .type(
                PrintedCommands.of("docs/guides/site-manager.md")
                    .startingWith("kubectl -n site-recovery create token siterecovery-group-editor")
                    .getFirst())
            .strip();
    try (HttpClient http = HttpClient.newHttpClient()) {
      String cookie =
          http.send(post(console, "/api/session", token).build(), BodyHandlers.discarding())
              .headers()
              .firstValue("Set-Cookie")
              .orElseThrow()
              .replaceFirst(";.*", "");
      var atSite =
          http.send(
              post(console, "/api/deployments/prod/sites/cluster2/session", siteToken)
                  .header("Cookie", cookie)
                  .build(),
              BodyHandlers.ofString());
      assertThat(atSite.statusCode()).as(atSite.body()).isBetween(200, 204);
    }
  }

  private void theBrokerCannotGetTheTokensOfOthers() throws Exception {
    String create =
        "kubectl create --dry-run=server --as=system:serviceaccount:site-recovery:siterecovery-broker -f - <<<"
            + " '{\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"type\": \"kubernetes.io/service-account-token\", \"metadata\": {\"name\": \"broker-ca\","
            + " \"namespace\": \"site-recovery\", \"annotations\": {\"kubernetes.io/service-account.name\": \"siterecovery-admin\"}}}'";
    assertThat(in.quorum.refused(create)).contains("The broker may create only its own Secrets");
  }

  private static HttpRequest.Builder post(String console, String path, String token) {
    return HttpRequest.newBuilder(URI.create(console + path))
        .header("Origin", console)
        .POST(BodyPublishers.ofString("{\"token\": \"" + token + "\"}"));
  }

  private void protect() throws Exception {
    Files.writeString(
        dir.resolve("group.yaml"),
        PrintedCommands.block("docs/guides/protect-vms.md", "kind: ProtectionGroup"));
    Files.writeString(
        dir.resolve("there.yaml"),
        PrintedCommands.block("docs/guides/failover.md", "kind: Failover"));
    in.primary.type("kubectl apply -f " + dir.resolve("group.yaml"));
    in.primary.type(READY);
  }

  private void failOver(String name) throws Exception {
    in.primary.type(READY);
    in.primary.type(
        "sed 's/name: web-tier-to-dr/name: %s/' %s | kubectl apply -f -"
            .formatted(name, dir.resolve("there.yaml")));
    in.primary.type(
        WAIT.formatted("state", "Completed") + "failover/" + name + " -n staging --timeout=300s");
  }

  /** The next broker has no topics, and knows neither the agents nor the deployment's users. */
  private void loseTheBroker() throws Exception {
    String guests = in.primary.type(GUESTS);

    in.quorumPods.kill("site-recovery", "broker");
    in.quorum.type(
        "kubectl wait pz/prod -n dr-prod --timeout=300s --for=condition=KafkaAvailable=False");
    in.quorumPods.resume("site-recovery", "broker");
    long start = System.nanoTime();
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () ->
                in.quorum.type(
                    "kubectl get pz/prod -n dr-prod -o jsonpath={.status.conditions[*].type}"),
            types -> !types.contains("KafkaAvailable"));
    in.quorum.type(WAIT.formatted("verdicts", "Healthy") + "pz/prod -n dr-prod --timeout=300s");
    in.primary.type(READY);
    System.out.println(
        "Ready for failover again after " + Duration.ofNanos(System.nanoTime() - start));
    assertThat(in.primary.type(GUESTS)).isEqualTo(guests).isNotBlank();
  }

  /**
   * Moves a group to the other site and back. An upgrade during the failback replaces the control
   * plane.
   */
  private void moveThereAndBack(HelmCli primary, HelmCli quorum) throws Exception {
    String page = "docs/guides/failover.md";
    String failover = Files.readString(dir.resolve("there.yaml"));
    Files.writeString(
        dir.resolve("back.yaml"),
        failover
            .replace("web-tier-to-dr", "back")
            .replace("targetCluster: dr", "targetCluster: primary"));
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
        upgrading.startingWith("helm upgrade site-recovery").getFirst()
            + " --set controlPlane.manyDeployments=true");
    quorum.type(upgrading.startingWith("kubectl -n site-recovery rollout status").getFirst());
    primary.type(vmi + WorkloadPlayers.HANGS + "-");
    primary.type(WAIT.formatted("state", "Completed") + "failover/back -n staging --timeout=300s");
  }

  private void uninstall() throws Exception {
    for (String line : uninstalling.startingWith("helm uninstall ")) {
      for (HelmCli cluster :
          line.contains("drbd-agent") ? List.of(in.primary, in.dr) : List.of(in.quorum)) {
        cluster.type(line);
      }
    }
    for (HelmCli site : List.of(in.primary, in.dr)) {
      // The second installation of the chart needs this token.
      site.type("kubectl -n site-recovery get serviceaccount siterecovery-control-plane");
    }
    assertThat(in.primary.type("kubectl get vmi,pg -n staging"))
        .contains("web-vm-1", "web-vm-2", "web-tier");
    assertThat(in.quorum.type("kubectl get own -A")).contains("web-tier");
  }

  /**
   * Installs everything again and restores the backup, which comes while the control plane starts,
   * as Velero restores pods first. It is older than the last move: no group may move by itself, and
   * the group says which command lets it go on.
   */
  private void installAgain() throws Exception {
    HelmCli primary = in.primary;
    HelmCli shell = in.withContexts();
    String before = primary.type(GUESTS);
    backup.restoreNamespace(in.quorum, dir);
    shell.type(
        in.withRegistry(installing.startingWith("helm install site-recovery").getFirst())
            + " --set controlPlane.replicas=1");
    backup.restore(in.quorum, dir);
    for (String agents : installing.startingWith("helm install drbd-agent")) {
      shell.type(in.withRegistry(agents));
    }
    shell.type(ROLLOUT + "broker");
    // The new Service has another address.
    shell.type("bin/pgctl deployment connect-agents");
    shell.type(WAIT.formatted("phase", "Active") + "pz/prod -n dr-prod --timeout=900s");
    in.quorum.type(
        "kubectl wait failovers --all -n dr-prod --for=jsonpath='{.status.state}'=Failed"
            + " --timeout=300s");
    primary.type(
        "kubectl wait --for=jsonpath='{.status.conditions[?(@.type==\"Owned\")].reason}'=Frozen "
            + GROUP);
    assertThat(primary.type(GUESTS)).isEqualTo(before).isNotBlank();
    String advice =
        primary.type(
            "kubectl get pg web-tier -n staging -o"
                + " jsonpath='{.status.conditions[?(@.type==\"Owned\")].message}'");
    Matcher command = Pattern.compile("kubectl patch groupownership .* -p '[^']+'").matcher(advice);
    assertThat(command.find()).as(advice).isTrue();
    in.quorum.type(command.group());
    primary.type(WAIT.formatted("activeCluster", "cluster1") + GROUP);
    primary.type(READY);
    assertThat(primary.type(GUESTS)).isEqualTo(before);
    failOver("again");
  }
}
