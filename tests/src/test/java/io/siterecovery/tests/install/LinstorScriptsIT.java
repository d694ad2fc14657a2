package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.siterecovery.tests.clusters.EmbeddedCluster;
import io.siterecovery.tests.clusters.TestCluster;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts in deploy/linstor. {@link LinstorIT} checks that their results fit the rest. */
@Tag("linstor")
class LinstorScriptsIT {

  static final String OPENSHIFT_4_19 = "Red Hat Enterprise Linux CoreOS 9.6.20250425-0 (Plow)";

  private static final String UBUNTU = "Ubuntu 24.04.3 LTS";
  private static final String SELECT = "deploy/linstor/select-drbd ~/.kube/config-cluster1";
  private static final Vertx VERTX = Vertx.vertx();
  private static final List<TestCluster> SERVERS = new ArrayList<>();

  @TempDir static Path home;
  private static HelmCli shell;

  @BeforeAll
  static void start() throws Exception {
    shell = HelmCli.of(HelmCli.Release.HELM_3, home, "");
    Files.createDirectories(home.resolve(".kube"));
    Path release = Files.writeString(home.resolve("piraeus.yaml"), PiraeusPlayer.release());
    for (String name : List.of("cluster1", "cluster2", "cluster3", "bare")) {
      TestCluster server = EmbeddedCluster.start(VERTX, name, home.resolve(name));
      SERVERS.add(server);
      Files.writeString(home.resolve(".kube/config-" + name), server.administrator("admin"));
      if (!name.equals("bare")) {
        kubectl(name, "apply --server-side -f " + release);
      }
    }
  }

  @AfterAll
  static void stop() throws Exception {
    SERVERS.forEach(TestCluster::close);
    VERTX.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  void the_selected_drbd_has_no_known_fault_and_follows_upgrades_of_piraeus() throws Exception {
    assertThat(shell.refused(SELECT.replace("cluster1", "bare")))
        .contains("Install the Piraeus operator");
    assertThat(shell.type(SELECT)).contains("Changed");
    assertThat(loader(UBUNTU)).isEqualTo("drbd9-noble:v9.3.5");
    assertThat(loader("Gentoo Linux")).isEqualTo("drbd9-resolute:v9.3.5");
    assertThat(shell.type(SELECT)).isEmpty();

    for (String faulty : List.of("9.2.20", "9.3.4")) {
      upgradePiraeus(faulty, "drbd9-noble, digest: 'sha256:1'");
      shell.type(SELECT);
      assertThat(loader(UBUNTU)).isEqualTo("drbd9-noble:v9.3.5");
    }
    for (String sound : List.of("9.2.21", "9.3.10", "9.4.0")) {
      upgradePiraeus(sound, "drbd9-noble");
      shell.type(SELECT);
      assertThat(loader(UBUNTU)).isEqualTo("drbd9-noble:v" + sound);
      assertThat(kubectl("cluster1", "get configmaps -o yaml")).doesNotContain("site_recovery");
    }

    String openShift418 = "Red Hat Enterprise Linux CoreOS 418.94.202505062142-0";
    kubectl("cluster1", "create -f - <<<'---\n{apiVersion: v1, kind: Node, metadata: {name: a}}'");
    kubectl(
        "cluster1",
        "patch node a --subresource=status --type=merge -p 'status: {nodeInfo: {osImage: %s}}'"
            .formatted(openShift418));
    assertThat(loader(OPENSHIFT_4_19)).as("Piraeus' choice").isEqualTo("drbd9-almalinux8:v9.4.0");
    shell.type(SELECT);
    assertThat(loader(OPENSHIFT_4_19)).isEqualTo("drbd9-almalinux9:v9.4.0");
    assertThat(loader(openShift418)).isEqualTo("drbd9-almalinux9:v9.4.0");

    shell.type(
        PrintedCommands.block("docs/install/linstor.md", "1_drbd.yaml")
            .replace("kubectl ", "kubectl --kubeconfig ~/.kube/config-cluster1 "));
    shell.type(SELECT);
    assertThat(loader(UBUNTU)).as("the user's choice").isEqualTo("drbd9-noble:v9.3.4");
  }

  @Test
  void certificates_are_replaced_only_on_request() throws Exception {
    String renew = PrintedCommands.block("docs/guides/linstor-certificates.md", "--renew").strip();
    String make = renew.replace(" --renew", "");
    assertThat(shell.refused(make.replace(".com", ".com:3371"))).contains("Leave out the scheme");
    assertThat(shell.refused(make.replace("cluster2", "bare"))).contains("nothing was changed");
    assertThat(keys("cluster3")).isEmpty();

    shell.type(make);
    List<String> first = keys("cluster3");
    assertThat(first).hasSize(4).doesNotHaveDuplicates().containsAll(keys("cluster1"));
    assertThat(shell.type(make)).isEmpty();
    kubectl("cluster2", "delete secrets --all");
    shell.type(make);
    assertThat(keys("cluster3")).isEqualTo(first);
    assertThat(keys("cluster2")).hasSize(2).isEqualTo(keys("cluster1"));

    for (String component : List.of("linstor-satellite", "piraeus-operator")) {
      kubectl(
          "cluster1",
          "create -f - <<<'---\n{apiVersion: v1, kind: Pod, metadata: {name: %1$s, labels: {app.kubernetes.io/component: %1$s}}, spec: {containers: [{name: c, image: none}]}}'"
              .formatted(component));
    }
    assertThat(shell.type(renew.replace(" ~/.kube/config-cluster2", "")))
        .contains("pod \"linstor-satellite\" deleted")
        .doesNotContain("piraeus-operator");
    assertThat(keys("cluster3")).doesNotContainAnyElementsOf(first).containsAll(keys("cluster1"));
    assertThat(shell.refused(make)).contains("config-cluster2 is from another CA");
    shell.type(renew);
    assertThat(keys("cluster3")).containsAll(keys("cluster1")).containsAll(keys("cluster2"));

    kubectl("cluster3", "delete secret linstor-api-tls");
    assertThat(shell.refused(make)).contains("has only some of the certificates");
  }

  private static void upgradePiraeus(String drbd, String image) throws Exception {
    String images = PiraeusPlayer.IMAGES.replace("9.3.3", drbd).replace("drbd9-noble", image);
    kubectl(
        "cluster1",
        "apply --server-side -f - <<'END'\n" + PiraeusPlayer.imageConfig(images) + "END");
  }

  private static String loader(String osImage) throws Exception {
    try (KubernetesClient client = ChartPods.client(SERVERS.getFirst())) {
      return new PiraeusPlayer(client)
          .moduleLoader(osImage)
          .replace("quay.io/piraeusdatastore/", "");
    }
  }

  private static List<String> keys(String cluster) throws Exception {
    return kubectl(
            cluster, "get secrets -o 'jsonpath={range .items[*]}{.data.tls\\.key}{\"\\n\"}{end}'")
        .lines()
        .toList();
  }

  private static String kubectl(String cluster, String arguments) throws Exception {
    return shell.type(
        "kubectl --kubeconfig ~/.kube/config-" + cluster + " -n piraeus-datastore " + arguments);
  }
}
