package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.tests.clusters.EmbeddedCluster;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the playbooks with linters. The printed playbook names the missing parts of bare API
 * servers, and installs the model of the DRBD Operator when they are there. {@link InstallationIT}
 * runs the other playbook.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("playbooks")
class PlaybooksIT {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final String KAFKA =
      " -e kafka_bootstrap_servers=kafka:9093 -e kafka_security_protocol=PLAINTEXT -e kafka_ca_secret=ca";

  @TempDir static Path home;
  private static final Vertx VERTX = Vertx.vertx();
  private static final List<KubernetesApiServer> SERVERS = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    for (String tool : List.of("ansible-playbook", "ansible-lint", "yamllint")) {
      requireTool(tool);
    }
    Files.createDirectories(home.resolve(".kube"));
    for (String name : List.of("cluster1", "cluster2", "cluster3", "cluster4", "cluster5")) {
      KubernetesApiServer server =
          KubernetesApiServer.start(
              VERTX, new KubernetesApiServer.Options(name, home.resolve(name), 0));
      SERVERS.add(server);
      String kubeconfig = server.kubeconfig("admin", "system:masters");
      Files.writeString(home.resolve(".kube/config-" + name), kubeconfig);
    }
  }

  @AfterAll
  static void stop() throws Exception {
    SERVERS.forEach(KubernetesApiServer::close);
    VERTX.close().await(10, TimeUnit.SECONDS);
  }

  static void requireTool(String tool) throws Exception {
    try {
      new ProcessBuilder(tool, "--version").redirectErrorStream(true).start().waitFor();
    } catch (IOException e) {
      System.err.println("SKIPPED: playbooks are not tested: " + tool + " is missing");
      Assumptions.abort(tool + " is missing (.ci/run names its Debian package)");
    }
  }

  @Test
  @Order(1)
  void linters_are_content() throws Exception {
    assertThat(run(0, List.of("yamllint", "-c", "ansible/.yamllint", "ansible"))).isEmpty();
    run(0, List.of("ansible-lint", "--offline", "-p", "site-recovery-infra.yml", "ansible"));
  }

  @Test
  @Order(2)
  void a_missing_prerequisite_is_named_and_nothing_changes() throws Exception {
    String printed =
        PrintedCommands.of("docs/install/install.md")
            .startingWith("ansible-playbook site-recovery-infra.yml")
            .getFirst();
    HelmCli helm = HelmCli.of(HelmCli.Release.HELM_3, home, "");
    helm.type(
        "helm install other ./charts/drbd-agent --kubeconfig ~/.kube/config-cluster1"
            + " -n elsewhere --create-namespace --set clusterName=cluster1");
    // Its tolerations are those that Piraeus sets.
    kubectl(
        "cluster1",
        """
        create -f - <<<'{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "satellite",
        "labels": {"app.kubernetes.io/component": "linstor-satellite"}}, "spec": {
        "containers": [{"name": "satellite", "image": "satellite"}], "tolerations": [
        {"key": "drbd.linbit.com/lost-quorum", "effect": "NoSchedule"}]}}'\
        """);
    String typed =
        printed.replace("dr_cluster=cluster2", "dr_cluster=off")
            + " -e qourum_cluster=cluster3 -e kafka_bootstrap_servers=kafka:9093 -e kafka_address=a:1 -e kafka_ca_secret=ca -e helm_binary="
            + helm.path();
    Files.writeString(
        home.resolve(".kube/config-off"),
        Files.readString(home.resolve(".kube/config-cluster2"))
            .replaceAll("https://\\S+", "https://127.0.0.1:" + closedPort()));
    assertThat(run(2, List.of("bash", "-c", Ansible.newest(typed))))
        .contains("qourum_cluster is not a known setting: see ansible/settings.yml")
        .contains("off is unreachable with kubeconfig")
        .contains(
            "ClusterRoleBinding siterecovery-drbd-agent on cluster1 grants permissions to"
                + " drbd-agent, and the chart would revoke them")
        .contains("as release other in namespace elsewhere. Upgrade that release")
        .contains("Nothing was changed.")
        .doesNotContain("kubernetes.core is missing")
        .contains("KubeVirt is not installed on cluster1")
        .contains("cluster1 has no storage class with provisioner linstor.csi.linbit.com")
        .contains("The LINSTOR satellites on cluster1 do not tolerate the taint")
        .contains("kafka_address applies only to the included broker")
        .contains("create secret generic control-plane-kafka")
        .contains("create secret generic ca --from-file=ca.crt")
        .contains("changed=0");
  }

  /** Pods are not started: Deployments are reported as ready, and their work is done here. */
  @Test
  @Order(3)
  void the_model_of_the_drbd_operator_is_installed() throws Exception {
    HelmCli.of(HelmCli.Release.HELM_3, home, "")
        .type("helm uninstall other --kubeconfig ~/.kube/config-cluster1 -n elsewhere");
    prepareSites(SERVERS.subList(0, 2), "cluster3");
    kubectl("cluster2", createDeployment("their-drbd-operator"));
    anUnverifiedClusterGetsNoCredential();
    assertThat(installOperatorModel(SERVERS.get(2)))
        .contains("cluster2 already has a DRBD Operator (Deployment/their-drbd-operator)");
    assertThat(kubectl("cluster1", "-n site-recovery get daemonset drbd-operator-node -o yaml"))
        .contains("registry.example.com/site-recovery/drbd-operator");
    assertThat(kubectl("cluster1", "get namespace site-recovery --show-labels"))
        .contains("pod-security.kubernetes.io/enforce=privileged");
    assertThat(kubectl("cluster2", "get daemonsets,storageclasses -A"))
        .doesNotContain("drbd-operator", "drbd-frontend");
    assertThat(kubectl("cluster2", "-n site-recovery get secret ca -o jsonpath={.data}"))
        .isEqualTo("{\"ca.crt\":\"Q0E=\"}");
    assertThat(kubectl("cluster3", "-n dr-prod get drp,pz -o wide"))
        .contains("drbd-operator")
        .containsPattern("prod +C +cluster1 +cluster2");
    String label = "-o jsonpath={.spec.template.metadata.labels.app}";
    assertThat(kubectl("cluster3", "-n site-recovery get deployment control-plane " + label))
        .isEqualTo("protection-controller");
  }

  private static void anUnverifiedClusterGetsNoCredential() throws Exception {
    recordSites("cluster3", SERVERS.get(0), SERVERS.get(4));
    assertThatThrownBy(() -> installOperatorModel(SERVERS.get(2), KAFKA + " -e wait_seconds=15"))
        .hasMessageContaining("has not verified that cluster2 is the cluster that it claims to be");
    String secrets = "-n site-recovery get secrets -o name";
    assertThat(kubectl("cluster1", secrets)).contains("drbd-agent-kafka");
    assertThat(kubectl("cluster2", secrets)).doesNotContain("drbd-agent-kafka");
    recordSites("cluster3", SERVERS.get(0), SERVERS.get(1));
  }

  private static void recordSites(
      String quorum, KubernetesApiServer primary, KubernetesApiServer dr) throws Exception {
    kubectl(quorum, recordSites(primary.kubeSystemUid(), dr.kubeSystemUid()));
  }

  /** Arguments of kubectl that do what the tenant-manager does when it has verified the sites. */
  static String recordSites(String primary, String dr) {
    return "annotate namespace dr-prod --overwrite '%s=%s'"
        .formatted(
            ApiGroups.REPLACED_SITES, new ReplacedSites(primary, dr, List.of()).annotation());
  }

  /** {@code kubectl create deployment} sends protobuf, which the embedded server cannot read. */
  static String createDeployment(String name) {
    return """
    create -f - <<<'{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "%s"},
      "spec": {"selector": {"matchLabels": {"app": "a"}}, "template": {"metadata": {"labels": {"app": "a"}},
      "spec": {"containers": [{"name": "c", "image": "none"}]}}}}'\
    """
        .formatted(name);
  }

  private static void prepareSites(List<KubernetesApiServer> sites, String quorum)
      throws Exception {
    kubectl(quorum, "create namespace site-recovery");
    kubectl(
        quorum,
        "-n site-recovery create secret generic ca --from-literal=ca.crt=CA"
            + " --from-literal=ca.p12=0");
    for (KubernetesApiServer site : sites) {
      WorkloadPlayers.installCrds(site.kubeconfig("admin", "system:masters"));
      String storage = site.equals(sites.getFirst()) ? "fast" : "fast-dr";
      kubectl(
          site.name(),
          """
          create -f - <<<'{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
          "metadata": {"name": "%s"}, "provisioner": "ceph.example"}'\
          """
              .formatted(storage));
      // The tenant-manager creates this user for the node agents.
      kubectl(
          quorum,
          "-n site-recovery create secret generic --from-literal=user=agents site-"
              + site.kubeSystemUid().substring(0, 12)
              + "-agents");
    }
    kubectl(quorum, "create namespace dr-prod");
    recordSites(quorum, sites.getFirst(), sites.getLast());
  }

  @Test
  @Order(4)
  void a_second_run_changes_nothing_even_without_the_settings_of_kafka() throws Exception {
    assertThat(installOperatorModel(SERVERS.get(2), "")).contains("changed=0");
  }

  /** It is not told again what the installation was told, such as the registry. */
  @Test
  @Order(5)
  void the_repair_of_a_sound_cluster_changes_nothing() throws Exception {
    String printed =
        PrintedCommands.of("docs/install/install.md")
            .startingWith("ansible-playbook ansible/deploy-dr-deployment.yml")
            .getFirst();
    Files.copy(home.resolve(".kube/config-cluster3"), home.resolve(".kube/config-quorum"));
    HelmCli helm = HelmCli.of(HelmCli.Release.HELM_3, home, "");
    assertThat(helm.type(Ansible.newest(printed))).contains("changed=0");
    String site = printed.replace("=quorum", "=cluster1");
    assertThat(helm.type(site + " -e deployment_model=drbd-operator")).contains("changed=0");
  }

  /** A user has applied the definitions before, without Helm's labels. */
  @Test
  @Order(6)
  void on_two_clusters_the_control_plane_runs_at_the_dr_site() throws Exception {
    prepareSites(SERVERS.subList(3, 5), "cluster5");
    kubectl("cluster5", "apply -f resource-model/crds");
    assertThat(installOperatorModel(SERVERS.get(4)))
        .contains("pgctl is configured for other clusters");
    assertThat(kubectl("cluster5", "get deployments,daemonsets -A"))
        .containsPattern("site-recovery +deployment.apps/control-plane")
        .containsPattern("site-recovery-agents +daemonset.apps/drbd-agent")
        .containsPattern("site-recovery-agents +daemonset.apps/drbd-operator-node");
    assertThat(kubectl("cluster5", "get namespace dr-prod -o yaml"))
        .contains("siterecovery.trilio.io/platform-site: \"true\"");
    assertThat(installOperatorModel(SERVERS.get(4))).as("once more").contains("changed=0");
  }

  /**
   * @param quorum the third cluster, or the DR cluster of two
   */
  private static String installOperatorModel(KubernetesApiServer quorum) throws Exception {
    return installOperatorModel(quorum, KAFKA);
  }

  private static String installOperatorModel(KubernetesApiServer quorum, String kafka)
      throws Exception {
    Path model = home.resolve("operator.yaml");
    Files.writeString(
        model, PrintedCommands.block("docs/install/install.md", "deployment_model: drbd-operator"));
    String printed =
        PrintedCommands.of("docs/install/install.md")
            .startingWith("ansible-playbook site-recovery-infra.yml")
            .getFirst();
    // Each Ansible installs one pair of sites.
    if (quorum.name().equals("cluster3")) {
      printed = Ansible.newest(printed);
    } else {
      printed =
          printed
              .replace("primary_cluster=cluster1", "primary_cluster=cluster4")
              .replace("dr_cluster=cluster2", "dr_cluster=cluster5")
              .replace(
                  "-e quorum_cluster=cluster3",
                  "-e '{\"deployment_namespaces\": [\"production\"]}'");
    }
    try (KubernetesClient client = ChartPods.client(new EmbeddedCluster(quorum));
        var _ = client.apps().deployments().inAnyNamespace().inform(ready(client))) {
      return HelmCli.of(HelmCli.Release.HELM_3, home, "")
          .type(printed.replace("-e deployment_model=linstor", "-e @" + model) + kafka);
    }
  }

  private static ResourceEventHandler<Deployment> ready(KubernetesClient client) {
    return new ResourceEventHandler<>() {
      @Override
      public void onAdd(Deployment deployment) {
        ChartPods.reportReady(client, deployment);
      }

      @Override
      public void onUpdate(Deployment old, Deployment deployment) {}

      @Override
      public void onDelete(Deployment deployment, boolean unknown) {}
    };
  }

  private static int closedPort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static String kubectl(String cluster, String arguments) throws Exception {
    Path kubeconfig = home.resolve(".kube/config-" + cluster);
    return run(0, List.of("bash", "-c", "kubectl --kubeconfig " + kubeconfig + " " + arguments));
  }

  private static String run(int exit, List<String> command) throws Exception {
    Path out = Files.createTempFile(home, "out", "");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    Map<String, String> environment = builder.environment();
    environment.put("HOME", home.toString());
    environment.put("ANSIBLE_NOCOLOR", "1");
    Process process = builder.start();
    if (!process.waitFor(20, TimeUnit.MINUTES)) {
      process.destroyForcibly().waitFor();
    }
    String message = Files.readString(out, StandardCharsets.UTF_8);
    assertThat(process.exitValue()).as(message).isEqualTo(exit);
    return message;
  }
}
