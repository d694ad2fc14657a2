package io.siterecovery.sandbox.players;

import static io.siterecovery.sandbox.players.PlayersWorld.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.crd.Crd;
import io.siterecovery.sandbox.lab.Lab;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The DRBD Operator with the rights of its manifests, while this test writes the specs as the
 * control plane does. With {@code SITE_RECOVERY_LAB_FILES} it runs on real DRBD.
 */
@Tag("drbd-operator")
class DrbdOperatorIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("wait.seconds", 300));
  private static final String ACCOUNT = "system:serviceaccount:site-recovery:drbd-operator";
  private static final String VM = NAMESPACE + "/db";
  private static final String DISK =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: pv-db}
      spec:
        volumeMode: Block
        accessModes: [ReadWriteOnce]
        capacity: {storage: 1Gi}
        csi: {driver: csi.example.com, volumeHandle: db}
        claimRef: {namespace: production, name: db}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: db, namespace: production}
      spec: {volumeMode: Block, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
      """;

  @TempDir static Path dir;
  private static Vertx vertx;
  private static DrbdHosts hosts;
  private static PlayersWorld east;
  private static PlayersWorld west;
  private static DrbdOperator operator;

  @BeforeAll
  static void start() throws IOException {
    vertx = Vertx.vertx();
    String files = Objects.requireNonNullElse(System.getenv("SITE_RECOVERY_LAB_FILES"), "");
    hosts =
        files.isEmpty()
            ? DrbdWorld.start()
            : Lab.start(Path.of(files), Path.of("target/operator-lab"));
    east = new PlayersWorld(vertx, dir, "east", hosts, Delays.NONE, List.of("east-1"));
    west = new PlayersWorld(vertx, dir, "west", hosts, Delays.NONE, List.of("west-1"));
    operator = DrbdOperator.start(hosts, List.of(install("east", east), install("west", west)));
  }

  private static DrbdOperator.Site install(String name, PlayersWorld site) throws IOException {
    apply(site, "{apiVersion: v1, kind: Namespace, metadata: {name: site-recovery}}");
    apply(site, Crd.DRBD_VOLUME.toYaml());
    for (String file : List.of("rbac-controller", "rbac-node", "own-objects")) {
      apply(site, Files.readString(Path.of("../drbd-operator/deploy", file + ".yaml")));
    }
    return new DrbdOperator.Site(
        name,
        site.nodes,
        site.server.kubeconfig("players", "system:masters"),
        site.server.kubeconfig(ACCOUNT),
        site.server.kubeconfig(ACCOUNT + "-node"));
  }

  @AfterAll
  static void stop() throws Exception {
    operator.close();
    east.close();
    west.close();
    hosts.close();
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  void a_disk_is_replicated_and_unprotected_without_losing_a_write() {
    apply(east, DISK);
    run(east, "db");
    operator.noSpace("west", true);
    create(east, "role: Primary, nodeId: 0, sourcePVC: db");
    create(west, "role: Secondary, nodeId: 1");
    reaches(west, "phase", "Failed");
    assertThat(status(west, "message")).startsWith("no space left");
    operator.noSpace("west", false);
    reaches(east, "phase", "Prepared");
    reaches(west, "phase", "Prepared");
    assertThat(status(east, "backingPVC")).isEqualTo("db");

    stop(east);
    patch(east, "\"cutover\": true");
    restartOperator();
    reaches(east, "phase", "Ready");
    run(east, "db-drbd");
    patch(east, "\"sourcePVC\": null, \"backingPVC\": \"db\"");
    pair(east, west);
    reaches(east, "connection", "Connecting");
    pair(west, east);
    inSync();

    hosts.cutLinks(east.nodes, west.nodes);
    reaches(east, "message", "no connection to " + status(west, "endpoint"));
    assertThat(status(east, "phase")).isEqualTo("Ready");
    hosts.healLinks(east.nodes, west.nodes);
    inSync();

    upgradeAndDrain();

    // The Primary crashes under its VM.
    hosts.powerOff(east.nodes);
    reaches(west, "connection", "Connecting");
    reaches(east, "phase", "Pending");
    assertThat(status(east, "message")).startsWith("node east-1 is unreachable");
    assertThat(status(east, "role")).isEmpty();
    hosts.powerOn(east.nodes);
    inSync();
    cordon(east, true);
    stop(east);
    until("the end of the budget once the VM has stopped", () -> budgets(east).isEmpty());
    cordon(east, false);
    run(west, "db-drbd");
    restartOperator();
    stop(west);
    run(east, "db-drbd");

    stop(east);
    patch(east, "\"cutover\": false");
    reaches(east, "phase", "Prepared");
    run(east, "db");
    for (PlayersWorld site : List.of(east, west)) {
      volume(site).delete();
      until("the deletion", () -> volume(site).get() == null);
    }
    assertThat(claims(east)).containsExactly("db");
    assertThat(claims(west)).containsExactly("db-backing");
    stop(east);
    assertThat(hosts.writes().lost()).isEmpty();
    assertThat(hosts.doubleUses()).isEmpty();
  }

  /** The VM runs at east throughout. */
  private static void upgradeAndDrain() {
    String holder = holder(east).getMetadata().getUid();
    // The last release had no budgets.
    operator.silent(true);
    budgets(east).forEach(budget -> east.human.resource(budget).delete());
    cordon(east, true);
    operator.silent(false);
    until("the budget of the VM's holder", () -> budgets(east).size() == 1);

    cordon(west, true);
    until("the end of the standby's budget", () -> budgets(west).isEmpty());
    west.human.resource(holder(west)).delete();
    reaches(west, "message", "node west-1 is drained; replication resumes when you uncordon it");
    reaches(east, "connection", "Connecting");
    cordon(west, false);
    inSync();
    until("the standby's budget", () -> budgets(west).size() == 1);

    assertThat(budgets(east)).hasSize(1);
    assertThat(holder(east).getMetadata().getUid()).isEqualTo(holder);
    assertThat(east.runs("db")).isTrue();
    cordon(east, false);
  }

  private static void cordon(PlayersWorld site, boolean on) {
    site.human
        .nodes()
        .withName(site.nodes.getFirst())
        .patch(
            PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"unschedulable\": " + on + "}}");
  }

  private static List<PodDisruptionBudget> budgets(PlayersWorld site) {
    return site.human.policy().v1().podDisruptionBudget().inNamespace(NAMESPACE).list().getItems();
  }

  private static Pod holder(PlayersWorld site) {
    return site.human
        .pods()
        .inNamespace(NAMESPACE)
        .withLabel("drbd.io/resource")
        .list()
        .getItems()
        .getFirst();
  }

  @Test
  void the_controller_cannot_delete_other_pvcs_or_reach_the_host() {
    apply(
        east,
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: other, namespace: default}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """);
    String pod =
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: p, namespace: default, labels: {drbd.io/resource: r}}
        spec:
          automountServiceAccountToken: false
          volumes: [{name: host, hostPath: {path: /srv}}]
          containers:
            - {name: c, image: i, securityContext: {runAsNonRoot: true, allowPrivilegeEscalation: false}}
        """;
    try (var api = new ClusterApi(east.server.kubeconfig(ACCOUNT))) {
      KubernetesClient controller = api.client();
      var claim = controller.persistentVolumeClaims().inNamespace("default").withName("other");
      assertThatThrownBy(claim::delete).hasMessageContaining("can only delete objects");
      assertThatThrownBy(() -> controller.resource(pod).create())
          .hasMessageContaining("can only create unprivileged holder pods");
      String budget =
          """
          apiVersion: policy/v1
          kind: PodDisruptionBudget
          metadata: {name: b, namespace: default, labels: {drbd.io/resource: r}}
          spec: {minAvailable: 1, selector: {matchLabels: {app: other}}}
          """;
      assertThatThrownBy(() -> controller.resource(budget).create())
          .hasMessageContaining("PodDisruptionBudgets for holder pods");
    }
  }

  private static void restartOperator() {
    operator.silent(true);
    operator.silent(false);
  }

  /** Runs the VM on a PVC until its guest has written. */
  private static void run(PlayersWorld site, String claim) {
    site.vm("db", true, claim);
    until("the VM on " + claim, () -> site.runs("db"));
    long before = hosts.writes().of(VM);
    until("a write to " + claim, () -> hosts.writes().of(VM) > before);
  }

  private static void stop(PlayersWorld site) {
    site.delete("db");
    until("the VM's end", () -> site.isStopped("db") && site.get("db") == null);
  }

  private static void create(PlayersWorld site, String spec) {
    apply(
        site,
        """
        apiVersion: drbd.io/v1alpha1
        kind: DRBDVolume
        metadata: {name: db, namespace: %s, labels: {siterecovery.trilio.io/protected-vm: db}}
        spec: {sizeBytes: 1073741824, storageClassName: plain, %s}
        """
            .formatted(NAMESPACE, spec));
  }

  private static void pair(PlayersWorld site, PlayersWorld peer) {
    apply(
        site,
        """
        apiVersion: v1
        kind: Secret
        metadata: {name: db-drbd-peer, namespace: %s}
        stringData: {sharedSecret: only0for0this0test}
        """
            .formatted(NAMESPACE));
    patch(
        site,
        """
        "cutover": true,
        "peer": {"cluster": "other", "endpoint": "%s", "nodeName": "%s", "secretName": "db-drbd-peer"}
        """
            .formatted(status(peer, "endpoint"), status(peer, "nodeName")));
  }

  private static void inSync() {
    for (PlayersWorld site : List.of(west, east)) {
      reaches(site, "connection", "Connected");
      reaches(site, "diskState", "UpToDate");
      reaches(site, "phase", "Ready");
    }
  }

  private static void reaches(PlayersWorld site, String field, String value) {
    until(field + " " + value, () -> status(site, field).equals(value));
  }

  private static void until(String what, Callable<Boolean> condition) {
    try {
      await().atMost(TIMEOUT).until(condition);
    } catch (RuntimeException e) {
      throw new AssertionError(
          "waited for %s: %s %s"
              .formatted(what, tree(east).path("status"), tree(west).path("status")),
          e);
    }
  }

  /** Empty while the status is outdated. */
  private static String status(PlayersWorld site, String field) {
    JsonNode volume = tree(site);
    boolean isCurrent =
        volume.at("/metadata/generation").asLong()
            == volume.at("/status/observedGeneration").asLong();
    return isCurrent ? volume.path("status").path(field).asText() : "";
  }

  private static JsonNode tree(PlayersWorld site) {
    return ResourceJson.mapper().valueToTree(volume(site).get());
  }

  private static void patch(PlayersWorld site, String fields) {
    volume(site).patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {" + fields + "}}");
  }

  private static Resource<GenericKubernetesResource> volume(PlayersWorld site) {
    return site.human
        .genericKubernetesResources("drbd.io/v1alpha1", "DRBDVolume")
        .inNamespace(NAMESPACE)
        .withName("db");
  }

  private static List<String> claims(PlayersWorld site) {
    return site.human.persistentVolumeClaims().inNamespace(NAMESPACE).list().getItems().stream()
        .map(claim -> claim.getMetadata().getName())
        .toList();
  }

  private static void apply(PlayersWorld site, String manifest) {
    for (HasMetadata object : site.human.resourceList("---\n" + manifest).items()) {
      site.human.resource(object).create();
    }
  }
}
