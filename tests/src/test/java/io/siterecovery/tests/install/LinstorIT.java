package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.tests.clusters.EmbeddedCluster;
import io.siterecovery.tests.clusters.RealCluster;
import io.siterecovery.tests.clusters.TestCluster;
import io.siterecovery.tests.failover.Stepwise;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/install/linstor.md, and then the preflight on what they installed. With
 * {@code -Dpiraeus.crds=FILE}, real API servers validate the manifests against those CRDs.
 */
@Stepwise
@Tag("linstor")
class LinstorIT {

  private static final String PAGE = "docs/install/linstor.md";
  private static final String CERTIFICATES = "docs/guides/linstor-certificates.md";
  private static final List<String> NAMES = List.of("cluster1", "cluster2", "cluster3");
  private static final Vertx VERTX = Vertx.vertx();
  private static final List<TestCluster> SERVERS = new ArrayList<>();
  private static final List<KubernetesClient> CLIENTS = new ArrayList<>();

  @TempDir static Path home;
  private static HelmCli shell;

  @BeforeAll
  static void start() throws Exception {
    PlaybooksIT.requireTool("ansible-playbook");
    shell = HelmCli.of(HelmCli.Release.HELM_3, home, "");
    Files.createDirectories(home.resolve(".kube"));
    for (String name : NAMES) {
      TestCluster server =
          System.getProperty("piraeus.crds") == null
              ? EmbeddedCluster.start(VERTX, name, home.resolve(name))
              : RealCluster.start(name, home.resolve(name));
      SERVERS.add(server);
      CLIENTS.add(ChartPods.client(server));
      Files.writeString(home.resolve(".kube/config-" + name), server.administrator("admin"));
      create(name, "{apiVersion: v1, kind: Node, metadata: {name: " + name + "-a}}");
      create(name, "{apiVersion: v1, kind: Node, metadata: {name: " + name + "-b}}");
    }
    kubectl("cluster3", "create namespace site-recovery");
    // The primary site is OpenShift, and the DR site has Calico.
    define("cluster1", "ClusterVersion", "clusterversions", "config.openshift.io/v1");
    kubectl(
        "cluster1",
        "patch node cluster1-a --subresource=status --type=merge -p 'status: {nodeInfo: {osImage: %s}}'"
            .formatted(LinstorScriptsIT.OPENSHIFT_4_19));
    for (String site : NAMES.subList(0, 2)) {
      define(
          site, "AdminNetworkPolicy", "adminnetworkpolicies", "policy.networking.k8s.io/v1alpha1");
      define(
          site,
          "VolumeGroupSnapshotClass",
          "volumegroupsnapshotclasses",
          "groupsnapshot.storage.k8s.io/v1");
    }
    // Only the primary site has the snapshot API, and neither has its controller.
    define(
        "cluster1", "VolumeSnapshotClass", "volumesnapshotclasses", "snapshot.storage.k8s.io/v1");
    List<String> uids = new ArrayList<>();
    for (int site = 0; site < 2; site++) {
      WorkloadPlayers.installCrds(SERVERS.get(site).administrator("players"));
      String uid =
          CLIENTS.get(site).namespaces().withName("kube-system").get().getMetadata().getUid();
      // The tenant-manager creates this user for the node agents.
      kubectl(
          "cluster3",
          "-n site-recovery create secret generic --from-literal=user=agents site-"
              + uid.substring(0, 12)
              + "-agents");
      uids.add(uid);
    }
    kubectl("cluster3", "create namespace dr-prod");
    kubectl("cluster3", PlaybooksIT.recordSites(uids.getFirst(), uids.getLast()));
    Files.writeString(home.resolve("piraeus.yaml"), PiraeusPlayer.release());
    Files.writeString(
        home.resolve("linstor.yaml"),
        PrintedCommands.block(PAGE, "install_storage")
                .replaceFirst(
                    "(?m)^piraeus_manifest:.*", "piraeus_manifest: " + home.resolve("piraeus.yaml"))
            + "linstor_driver_toolkit: {cluster1: mirror/toolkit:4}\n");
  }

  private static void define(String cluster, String kind, String plural, String apiVersion)
      throws Exception {
    String[] api = apiVersion.split("/", 2);
    create(
        cluster,
        "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: %2$s.%3$s, annotations: {api-approved.kubernetes.io: unapproved}}, spec: {group: %3$s, scope: Cluster, names: {kind: %1$s, plural: %2$s}, versions: [{name: %4$s, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}"
            .formatted(kind, plural, api[0], api[1]));
  }

  @AfterAll
  static void stop() throws Exception {
    CLIENTS.forEach(KubernetesClient::close);
    SERVERS.forEach(TestCluster::close);
    VERTX.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  @Order(1)
  void a_wrong_setup_stops_the_playbook_before_any_change() throws Exception {
    create("cluster2", "{apiVersion: v1, kind: Node, metadata: {name: cluster1-a}}");
    create("cluster3", "{apiVersion: v1, kind: Node, metadata: {name: cluster1-b}}");
    create("cluster1", storageClass("linstor-geo", "ceph.example", ""));
    List<Long> before = writes();
    assertThat(
            refused(
                "-e '{linstor_driver_toolkit: {}, piraeus_manifest: absent.yaml, linstor_pool: {lvm: {}}, linstor_allowed_cidrs: 10.0.0.0/8, linstor_endpoint: \"http://a:3370\"}'"))
        .contains("More than one cluster has nodes named cluster1-a, cluster1-b.")
        .contains("The Piraeus operator is not installed on cluster3, cluster1, cluster2")
        .contains("linstor_pool must have one of lvmThinPool")
        .contains("OpenShift on cluster1 has no kernel headers")
        .contains("linstor_allowed_cidrs must be a list of CIDR ranges")
        .contains("linstor_endpoint=http://a:3370 is not valid")
        .contains("Storage class linstor-geo exists on cluster1 with another provisioner");
    assertThat(writes()).isEqualTo(before);
    kubectl("cluster2", "delete node cluster1-a");
    kubectl("cluster3", "delete node cluster1-b");
    kubectl("cluster1", "delete storageclass linstor-geo");
  }

  @Test
  @Order(2)
  void no_second_linstor_is_installed_next_to_an_existing_one() throws Exception {
    create("cluster1", storageClass("theirs", "linstor.csi.linbit.com", ""));
    List<Long> before = writes();
    assertThat(refused(""))
        .contains("LINSTOR already exists on cluster1, so no storage is installed")
        .contains("cluster2 has no LINSTOR storage class, and install_storage does not extend");
    assertThat(writes()).isEqualTo(before);
    kubectl("cluster1", "delete storageclass theirs");
  }

  @Test
  @Order(3)
  void check_mode_changes_nothing() throws Exception {
    List<Long> before = writes();
    playbook(Ansible.newest(command("--check --diff")));
    assertThat(writes()).isEqualTo(before);
  }

  @Test
  @Order(4)
  void a_storage_pool_that_was_not_created_stops_the_playbook() throws Exception {
    kubectl("cluster2", "label node cluster2-b " + PiraeusPlayer.NO_DISK + "=true");
    assertThat(playbook("! " + Ansible.newest(command("-e wait_seconds=30"))))
        .contains("on cluster2 are not ready after 30 s: cluster2-b: Device /dev/sdb not found.")
        .doesNotContain("Install the control plane", "PRIVATE KEY", "tls.key");
    kubectl("cluster2", "label node cluster2-b " + PiraeusPlayer.NO_DISK + "-");
  }

  @Test
  @Order(5)
  void the_playbook_installs_one_linstor_cluster_on_three_clusters() throws Exception {
    assertThat(playbook(command("")))
        .contains("cluster2 has no CSI snapshot controller")
        .doesNotContain("can delete volumes", "Some LINSTOR nodes");
    assertThat(field("cluster1", "volumesnapshotclass/linstor-csi-snapshot-class", ".driver"))
        .isEqualTo("linstor.csi.linbit.com");
    assertThat(field("cluster1", "linstorsatelliteconfiguration/driver-toolkit", "..image"))
        .isEqualTo("mirror/toolkit:4");
    assertThat(new PiraeusPlayer(CLIENTS.getFirst()).moduleLoader(LinstorScriptsIT.OPENSHIFT_4_19))
        .isEqualTo("quay.io/piraeusdatastore/drbd9-almalinux9:v9.3.5");
    assertThat(new PiraeusPlayer(CLIENTS.getLast()).moduleLoader("Ubuntu 24.04.3 LTS"))
        .isEqualTo("quay.io/piraeusdatastore/drbd9-noble:v9.3.5");
    assertTls(PiraeusPlayer.ADDRESS);
    for (String site : NAMES.subList(0, 2)) {
      assertThat(kubectl(site, "get adminnetworkpolicies,volumegroupsnapshotclasses -o name"))
          .isEmpty();
      assertThat(field(site, "linstorsatelliteconfiguration/storage-pool", ".spec.storagePools"))
          .isEqualTo(
              "[{\"lvmThinPool\":{},\"name\":\"vms\",\"source\":{\"hostDevices\":[\"/dev/sdb\"]}}]");
    }
    for (String cluster : NAMES) {
      assertThat(
              field(cluster, "linstorcluster/linstorcluster", ".spec.affinityController.enabled"))
          .isEqualTo("false");
    }
    assertThat(
            field(
                "cluster3",
                "-n piraeus-datastore service/linstor-controller-external",
                ".spec.loadBalancerSourceRanges"))
        .isEqualTo("[\"10.1.0.0/16\",\"10.2.0.0/16\"]");
  }

  @Test
  @Order(6)
  void the_preflight_accepts_what_was_installed() throws Exception {
    assertThat(preflight("Observing"))
        .contains("nodes ok", "satellites ok: 2 online", "tiebreaker ok", "rights ok")
        .contains("placement ok: storage class linstor-geo spreads replicas by Aux/site")
        .contains("snapshots warning: no snapshot controller was found")
        .contains("snapshots warning: the VolumeSnapshot API is not installed")
        .doesNotContain("placement warning", "affinity", "failed");
    SERVERS.forEach(server -> assertThat(server.refusals()).isEmpty());
  }

  @Test
  @Order(7)
  void a_second_run_keeps_what_an_administrator_changed() throws Exception {
    kubectl(
        "cluster1",
        "patch linstorcluster linstorcluster --type=merge -p '{\"spec\":{\"repository\":\"mirror\"}}'");
    kubectl("cluster3", "apply -f deploy/linstor/two-sites/quorum.yaml");
    String other = "-e linstor_endpoint=other:3371 -e linstor_layout=two-sites";
    assertThat(playbook(Ansible.newest(command(other)))).contains("changed=0");
    assertThat(field("cluster1", "linstorcluster/linstorcluster", ".spec"))
        .contains("mirror", PiraeusPlayer.ADDRESS);

    shell.type(PrintedCommands.block("docs/guides/operate-linstor.md", "tie-breaker/quorum.yaml"));
    assertThat(refused(other)).contains("Add -e linstor_layout=tie-breaker");
  }

  @Test
  @Order(8)
  void an_upgrade_leaves_a_linstor_without_tls_working_and_repairs_its_policy() throws Exception {
    new LinstorTls(shell, NAMES).remove();
    for (String site : NAMES.subList(0, 2)) {
      create(
          site,
          "{apiVersion: policy.networking.k8s.io/v1alpha1, kind: AdminNetworkPolicy, metadata: {name: site-recovery-linstor}, spec: {egress: [{action: Deny, to: [{namespaces: {}}, {nodes: {}}, {networks: [0.0.0.0/0]}], ports: [{portNumber: {port: 3366}}]}]}}");
    }
    create(
        "cluster2",
        "{apiVersion: apps/v1, kind: Deployment, metadata: {name: snapshots}, spec: {selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: snapshot-controller, image: none, args: [--feature-gates=CSIVolumeGroupSnapshot=true]}]}}}}");

    assertThat(playbook(Ansible.newest(command("")))).contains("can delete volumes. Turn on TLS");

    for (String cluster : NAMES) {
      assertThat(kubectl(cluster, "-n piraeus-datastore get secrets,networkpolicies -o name"))
          .isEmpty();
      assertThat(field(cluster, "linstorclusters,linstorsatelliteconfigurations", "..spec"))
          .doesNotContain("TLS", "https");
    }
    String policy = "adminnetworkpolicy/site-recovery-linstor";
    assertThat(field("cluster2", policy, "..to")).isEqualTo("[{\"namespaces\":{}}]");
    assertThat(field("cluster2", policy, "..port")).isEqualTo("3366");
    assertThat(field("cluster1", policy, "..to")).as("on OpenShift").contains("nodes");

    assertThat(field("cluster2", "volumegroupsnapshotclasses", "..driver"))
        .isEqualTo("linstor.csi.linbit.com");
    assertThat(field("cluster2", "-n piraeus-datastore deployments", "..template.metadata"))
        .contains("restartedAt");
  }

  @Test
  @Order(9)
  void the_printed_commands_turn_tls_on() throws Exception {
    for (String word :
        List.of("controller-policy.yaml", "host-network", "linstorsatelliteconfiguration site")) {
      shell.type(PrintedCommands.block(CERTIFICATES, word));
    }
    assertTls("linstor.example.com");
  }

  @Test
  @Order(10)
  void the_preflight_fails_a_wrong_setup_and_only_warns_an_active_deployment() throws Exception {
    kubectl("cluster1", "delete storageclass linstor-geo");
    create(
        "cluster1",
        storageClass(
            "old", "linstor.csi.linbit.com", "placementCount: '2', replicasOnDifferent: site"));
    create(
        "cluster2",
        "{apiVersion: v1, kind: Node, metadata: {name: cluster1-a, labels: {linbit.com/hostname: cluster1-a}}}");
    create(
        "cluster2",
        "{apiVersion: v1, kind: Pod, metadata: {name: affinity, labels: {app.kubernetes.io/component: linstor-affinity-controller}}, spec: {containers: [{name: c, image: none}]}}");
    kubectl(
        "cluster3",
        "-n piraeus-datastore " + PlaybooksIT.createDeployment("linstor-affinity-controller"));
    kubectl(
        "cluster3",
        "patch linstorsatellite cluster3-a --type=merge -p '{\"spec\":{\"patches\":[]}}'");
    assertThat(preflight("Observing"))
        .contains(
            "placement failed: storage class old",
            "nodes failed: both sites have nodes named cluster1-a")
        .contains(
            "tiebreaker warning: LINSTOR satellites on the quorum cluster use the pod network")
        .contains("runs at this site (default/affinity) and on the quorum cluster");
    assertThat(preflight("Active"))
        .contains("placement warning: storage class old", "nodes warning")
        .doesNotContain("failed");
  }

  @Test
  @Order(11)
  void a_role_from_an_earlier_release_still_passes() throws Exception {
    for (KubernetesClient site : CLIENTS.subList(0, 2)) {
      site.rbac()
          .clusterRoles()
          .withName("siterecovery-control-plane-workload")
          .edit(role -> {
            role.getRules().removeIf(rule -> rule.getApiGroups().contains("piraeus.io"));
            return role;
          });
    }
    // An API server applies a changed role a moment later.
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(preflight("Active"))
                .contains("satellites unknown: the LinstorSatellites cannot be listed", "rights ok")
                .doesNotContain("failed"));
  }

  @Test
  @Order(12)
  void a_lost_controller_is_not_replaced_by_an_empty_one() throws Exception {
    kubectl("cluster3", "delete linstorcluster linstorcluster");
    assertThat(refused("")).contains("A new controller would not know their volumes");
  }

  @Test
  @Order(13)
  void the_manifests_can_be_applied_by_hand() throws Exception {
    for (String cluster : NAMES) {
      kubectl(
          cluster,
          "delete linstorclusters,linstorsatelliteconfigurations,linstorsatellites,storageclasses --all");
      kubectl(cluster, "-n piraeus-datastore delete secrets,services,networkpolicies --all");
    }
    kubectl("cluster2", "delete node cluster1-a");
    kubectl("cluster2", "apply -f deploy/rbac-workload.yaml");
    kubectl("cluster1", "apply -f deploy/rbac-workload.yaml");
    for (String word : List.of("controller-service.yaml", "deploy/linstor/site.yaml")) {
      shell.type(PrintedCommands.block(PAGE, word).replace(" apply ", " apply --validate=strict "));
    }
    assertTls("linstor.example.com");
    for (KubernetesClient client : CLIENTS) {
      new PiraeusPlayer(client).reconcile();
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(preflight("Observing"))
                .contains("placement ok", "nodes ok")
                .doesNotContain("failed", "tiebreaker", "placement warning"));
  }

  private static void assertTls(String host) throws Exception {
    new LinstorTls(shell, NAMES).assertThatAllPartsTrustEachOther(host);
  }

  /** Runs the printed command, while pods become ready and Piraeus reports its state. */
  private static String playbook(String command) throws Exception {
    FutureTask<String> run = new FutureTask<>(() -> shell.type(command));
    Thread.startVirtualThread(run);
    await()
        .atMost(Duration.ofMinutes(11))
        .pollInterval(Duration.ofSeconds(1))
        // A CRD is served a moment after its creation.
        .ignoreExceptionsInstanceOf(KubernetesClientException.class)
        .until(() -> {
          for (KubernetesClient client : CLIENTS) {
            new PiraeusPlayer(client).reconcile();
          }
          KubernetesClient quorum = CLIENTS.getLast();
          for (Deployment one :
              quorum.apps().deployments().inNamespace("site-recovery").list().getItems()) {
            if (one.getStatus() == null || one.getStatus().getReadyReplicas() == null) {
              ChartPods.reportReady(quorum, one);
            }
          }
          return run.isDone();
        });
    return run.get();
  }

  private static String refused(String more) throws Exception {
    String output = shell.type("! " + Ansible.newest(command(more)));
    assertThat(output).contains("Nothing was changed.");
    return output;
  }

  private static String command(String more) throws Exception {
    return PrintedCommands.of("docs/install/install.md")
            .startingWith("ansible-playbook site-recovery-infra.yml")
            .getFirst()
        + " -e kafka_bootstrap_servers=kafka:9093 -e kafka_security_protocol=PLAINTEXT -e @"
        + home.resolve("linstor.yaml")
        + " "
        + more;
  }

  /** The findings at both sites, without those about the agents, which do not run here. */
  private static String preflight(String phase) throws Exception {
    JsonNode zone =
        KubernetesJson.mapper()
            .readTree(kubectl("cluster3", "-n dr-prod get protectionzone prod -o json"));
    zone.withObject("/status").put("phase", phase);
    String token =
        kubectl("cluster3", "-n site-recovery create token siterecovery-tenant-manager").strip();
    String account =
        SERVERS
            .getLast()
            .administrator("unused")
            .replaceFirst("client-certificate-data: \\S+", "token: " + token)
            .replaceFirst("(?m)^ *client-key-data: .*\n?", "");
    return new TenantManagerPreflight(VERTX, account).of(zone);
  }

  private static String storageClass(String name, String provisioner, String parameters) {
    return "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: %s}, provisioner: %s, parameters: {%s}}"
        .formatted(name, provisioner, parameters);
  }

  private static List<Long> writes() {
    return SERVERS.stream().map(server -> server.writesOf("admin")).toList();
  }

  private static void create(String cluster, String yaml) throws Exception {
    kubectl(cluster, "create -f - <<'END'\n---\n" + yaml + "\nEND");
  }

  private static String field(String cluster, String object, String path) throws Exception {
    return kubectl(cluster, "get " + object + " -o 'jsonpath={" + path + "}'");
  }

  private static String kubectl(String cluster, String arguments) throws Exception {
    return shell.type("kubectl --kubeconfig ~/.kube/config-" + cluster + " " + arguments);
  }
}
