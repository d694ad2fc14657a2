package io.siterecovery.tests.install;

import static io.siterecovery.model.Release.VERSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.tests.clusters.EmbeddedCluster;
import io.siterecovery.tests.clusters.RealCluster;
import io.siterecovery.tests.clusters.TestCluster;
import io.siterecovery.tests.install.HelmCli.Release;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the commands of docs/install/drbd-operator.md, and runs both of the operator's pods from
 * its image. The node has no DRBD, which is the first thing that a user has to be told.
 */
@Tag("drbd-operator")
class OperatorInstallationIT {

  private static final String OBJECTS =
      """
      apiVersion: v1
      kind: Namespace
      metadata: {name: shop, labels: {pod-security.kubernetes.io/enforce: restricted}}
      ---
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: plain}
      provisioner: csi.example.com
      volumeBindingMode: WaitForFirstConsumer
      ---
      apiVersion: v1
      kind: Node
      metadata: {name: node-1, labels: {kubernetes.io/hostname: node-1}}
      """;
  private static final String VOLUME =
      """
      apiVersion: drbd.io/v1alpha1
      kind: DRBDVolume
      metadata: {name: db, namespace: shop, labels: {siterecovery.trilio.io/protected-vm: db}}
      spec: {sizeBytes: 1073741824, storageClassName: plain, role: Secondary, nodeId: 1}
      """;

  /** What a provisioner, the scheduler and a kubelet would do. */
  private static final String START_HOLDER =
      """
      for claim in $(kubectl get pvc -n shop -o name | grep -v drbd$); do
        kubectl patch $claim -n shop --type=merge -p '{"spec": {"volumeName": "pv-'${claim##*-}'"}}'
      done
      pod=$(kubectl get pods -n shop -o jsonpath='{.items[0].metadata.name}')
      echo '{"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "'$pod'"}, "target": {"name": "node-1"}}' |
        kubectl create --raw /api/v1/namespaces/shop/pods/$pod/binding -f -
      kubectl patch pod $pod -n shop --subresource=status --type=merge -p '{"status": {"phase": "Running"}}'
      """;

  private static final String WAIT =
      "kubectl wait drbdvolume/db -n shop --timeout=240s --for=jsonpath=";

  private final Vertx vertx = Vertx.vertx();

  @TempDir Path dir;

  @AfterEach
  void stop() throws Exception {
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  void the_charts_pods_place_a_volume_and_report_that_the_node_has_no_drbd() throws Exception {
    Podman podman = Podman.in(Files.createDirectories(dir.resolve("podman")));
    podman.type(
        "docker build --build-arg BASE=jre -f images/drbd-operator/Containerfile"
            + " -t registry.example.com/site-recovery/drbd-operator:"
            + VERSION
            + " .");
    try (TestCluster cluster =
            RealCluster.isAvailable()
                ? RealCluster.start("cluster1", dir.resolve("cluster1"))
                : EmbeddedCluster.start(vertx, "cluster1", dir.resolve("cluster1"));
        ChartPods _ = new ChartPods(cluster, podman, dir, (_, _) -> List.of())) {
      HelmCli user = HelmCli.of(Release.HELM_3, dir, cluster.administrator("admin"));
      user.type("kubectl create namespace site-recovery");
      user.type("kubectl apply -f resource-model/crds/drbd-volume-crd.yaml");
      apply(user, OBJECTS);
      user.type(PrintedCommands.block("docs/install/drbd-operator.md", "helm install"));

      apply(user, VOLUME);
      user.type(WAIT + "'{.status.phase}'=Creating");
      user.type(START_HOLDER);
      user.type(WAIT + "'{.status.nodeName}'=node-1");
      assertThat(user.type("kubectl get drbdvolumes -A -o wide"))
          .contains("Failed", "check that the node has loaded the DRBD 9 module");
      assertThat(user.type("kubectl get pv -o jsonpath='{.items[*].spec.local.path}'"))
          .isEqualTo("/dev/drbd7000");

      if (RealCluster.isAvailable()) {
        refusesRestores(user, cluster);
      }
      user.type("kubectl delete drbdvolume db -n shop --wait=false");
      user.type("kubectl wait --for=delete pvc/db-drbd -n shop --timeout=300s");
      assertThat(user.type("kubectl get pvc -n shop")).contains("db-backing");
      assertThat(cluster.refusals()).isEmpty();
    }
  }

  /** The embedded API server takes only ConfigMaps as the parameters of a policy. */
  private static void refusesRestores(HelmCli user, TestCluster cluster) throws Exception {
    WorkloadPlayers.installCrds(cluster.administrator("players"));
    await()
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> user.type(creation("Restore", "target: {name: db}")),
            answer -> answer.contains("a restore could delete them"));
    assertThat(user.type(creation("Restore", "target: {name: new}"))).contains("created");
    assertThat(user.type(creation("Restore", "target: {name: new}, volumeRestorePolicy: InPlace")))
        .contains("an InPlace restore could delete one");
    assertThat(user.type(creation("Snapshot", "source: {name: db}")))
        .contains("the snapshot will not contain them", "created");
  }

  private static String creation(String kind, String spec) {
    return """
    kubectl create --dry-run=server -n shop -f - 2>&1 <<END || true
    apiVersion: snapshot.kubevirt.io/v1beta1
    kind: VirtualMachine%s
    metadata: {name: a}
    spec: {%s}
    END
    """
        .formatted(kind, spec);
  }

  private void apply(HelmCli user, String manifest) throws Exception {
    user.type("kubectl apply -f " + Files.writeString(dir.resolve("objects.yaml"), manifest));
  }
}
