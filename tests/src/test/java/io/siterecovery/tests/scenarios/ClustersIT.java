package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** {@code bin/scenarios --clusters}, which knows the sandbox only by kubeconfigs and commands. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("scenarios")
class ClustersIT {

  private static final Path HOME = requireNonNull(Path.of("").toAbsolutePath().getParent());
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private Path folder;
  private EmbeddedWorld world;

  @BeforeAll
  void start() throws IOException {
    folder = Files.createTempDirectory(HOME.resolve("tests/target"), "clusters-");
    world =
        EmbeddedWorld.withLayouts(
            folder.resolve("world"),
            HOME,
            Duration.ZERO,
            Duration.ZERO,
            Map.of(),
            DrbdWorld.start());
  }

  @AfterAll
  void stop() {
    world.close();
  }

  @Test
  void keeps_its_vms_for_the_next_run_which_cleans_up_after_ctrl_c() throws Exception {
    Clusters clusters =
        describe(
            "prod",
            "production",
            "{name: a, storageClass: two-sites, layout: two-sites, volumeMode: Filesystem}");
    createClassWithoutQuorum(clusters);

    assertThat(finish(scenarios("--only", "site-loss", "--keep"), 0))
        .containsPattern(
            "PASS site-loss .*\n +scenario-a +[1-9]\\d* writes acknowledged, 0 missing;.* starts checked: 2")
        .contains("Not checked: that no device is open on two nodes", "2 of 2 passed");
    String volume =
        Clusters.name(clusters.list(Site.PRIMARY, ResourceKind.PERSISTENT_VOLUME).getFirst());

    Process second = scenarios("--only", "link-cut,planned");
    await().atMost(LIMIT).until(() -> Files.exists(folder.resolve("is-cut")) || !second.isAlive());
    second.destroy();
    assertThat(finish(second, 143))
        .contains("PASS protect", "FAIL link-cut", "NOT RUN planned", "removed scenario-a")
        .doesNotContain("created and writing");
    assertThat(folder.resolve("is-cut")).doesNotExist();
    assertThat(world.drbd().exists(volume)).isFalse();
    assertNothingIsLeft(clusters);
  }

  @Test
  void repairs_a_split_brain_as_advised_and_fails_if_the_replicas_differ() throws Exception {
    Clusters clusters =
        describe("prod", "production", "{name: c, storageClass: two-sites, layout: two-sites}");
    createClassWithoutQuorum(clusters);
    // The first comparison follows the protection, and the second one is the planted fault.
    Path file = folder.resolve("clusters.yaml");
    String comparison =
        "  compareReplicas: echo $CLUSTER $NAMESPACE $VM $PVCS >>compared; test $(wc -l <compared) -lt 2\n";
    Files.writeString(
        file, Files.readString(file).replace("commands:\n", "commands:\n" + comparison));

    assertThat(finish(scenarios("--only", "split-brain"), 1))
        .containsSubsequence(
            "$ pgctl failover --all --from cluster1 --emergency",
            "$ pgctl reprotect scenario-c -n production --discard --yes",
            "$ pgctl failback --all",
            "PASS unprotect",
            "Not checked: what the guests of the isolated site wrote",
            "2 of 3 passed")
        .containsPattern(
            "FAIL split-brain .*\n  ! scenario-c: commands.compareReplicas ended with 1.*\n {4}scenario-c .* shown as diverged");
    assertThat(Files.readAllLines(folder.resolve("compared")))
        .containsOnly("cluster1 production scenario-c scenario-c");
    assertNothingIsLeft(clusters);
  }

  @Test
  void protects_reboots_and_unprotects_with_the_drbd_operator() throws Exception {
    world.startDrbdOperator();
    Clusters clusters =
        describe(
            "operator",
            "ledger",
            "{name: b, storageClass: ocs-storagecluster-ceph-rbd, layout: drbd-operator}");
    clusters
        .quorum()
        .create(
            ApiServer.path(ResourceKind.DRBD_REPLICATION_POLICY, "dr-operator"),
            KubernetesJson.mapper()
                .readTree(
                    """
                    {"apiVersion": "%s", "kind": "DRBDReplicationPolicy", "metadata": {"name": "policy"},
                     "spec": {"primaryCluster": {"name": "cluster1"}, "drCluster": {"name": "cluster2"},
                      "storageClassMappings": [{"primaryStorageClass": "ocs-storagecluster-ceph-rbd",
                                                "drStorageClass": "ocs-storagecluster-ceph-rbd"}]}}\
                    """
                        .formatted(ResourceKind.DRBD_REPLICATION_POLICY.apiVersion())));

    String output = finish(scenarios("--only", "node-reboot"), 0);
    for (String trial : List.of("protect", "node-reboot", "unprotect")) {
      assertThat(output)
          .containsPattern("PASS " + trial + " .*\n.* 0 missing; starts checked: [1-9]");
    }
    assertNothingIsLeft(clusters);
  }

  @Test
  void refuses_swapped_sites_before_it_runs_a_command() throws Exception {
    describe("prod", "production", "{name: a, storageClass: linstor-geo, layout: two-sites}");
    Path file = folder.resolve("clusters.yaml");
    Files.writeString(file, Files.readString(file).replace("world/cluster1", "world/cluster2"));
    assertThat(finish(scenarios(), 2))
        .contains("kubeconfigs.primary does not point to cluster1")
        .doesNotContain("$ commands");
  }

  /** KubeVirt returns as slowly as it did on real nodes, so that the agents start before it. */
  private Clusters describe(String deployment, String namespace, String vm) throws IOException {
    Path file = folder.resolve("clusters.yaml");
    Files.writeString(
        file,
        """
        deployment: %s
        namespace: %s
        timeoutSeconds: 180
        kubeconfigs:
          primary: world/cluster1.kubeconfig
          dr: world/cluster2.kubeconfig
          quorum: world/cluster3.kubeconfig
        commands:
          siteOff: $SANDBOX power off $CLUSTER --state world
          siteOn: $SANDBOX power on $CLUSTER --virt-api-seconds 25 --state world
          nodeOff: $SANDBOX power off $NODE --state world
          nodeOn: $SANDBOX power on $NODE --state world
          cutLink: $SANDBOX link cut --state world; touch is-cut
          restoreLink: $SANDBOX link heal --state world; rm is-cut
          isolateSite: |
            $SANDBOX api stop $CLUSTER --state world
            $SANDBOX agents off $CLUSTER --state world
            $SANDBOX link cut --state world
          reconnectSite: |
            $SANDBOX link heal --state world
            $SANDBOX agents on $CLUSTER --state world
            $SANDBOX api start $CLUSTER --state world
          drbdStatus: world/nodes/$NODE/drbdsetup status --json
        vms: [%s]
        """
            .formatted(deployment, namespace, vm));
    return new Clusters(ClusterFile.read(file).kubeconfigs(), "cluster3", deployment, namespace);
  }

  /** The sandbox's own class leaves the tie-breaker to LINSTOR. */
  private static void createClassWithoutQuorum(Clusters clusters) throws IOException {
    var shipped =
        new YAMLMapper()
            .readTree(HOME.resolve("deploy/linstor/two-sites/storage-class.yaml").toFile());
    shipped.withObject("/metadata").put("name", "two-sites");
    for (Site site : Site.values()) {
      if (clusters.find(site, ResourceKind.STORAGE_CLASS, "two-sites").isEmpty()) {
        clusters.create(site, ResourceKind.STORAGE_CLASS, shipped);
      }
    }
  }

  private Process scenarios(String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(HOME.resolve("bin/scenarios").toString()));
    command.addAll(List.of("--clusters", folder.resolve("clusters.yaml").toString()));
    command.addAll(List.of(options));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    builder.environment().put("SITE_RECOVERY_SKIP_BUILD", "1");
    builder.environment().put("SANDBOX", HOME.resolve("bin/sandbox").toString());
    return builder.start();
  }

  private String finish(Process process, int code) throws IOException, InterruptedException {
    if (!process.waitFor(LIMIT)) {
      process.destroyForcibly().waitFor();
    }
    String output = Files.readString(folder.resolve("output"));
    assertThat(process.exitValue()).as(output).isEqualTo(code);
    return output;
  }

  private static void assertNothingIsLeft(Clusters clusters) {
    for (Site site : Site.values()) {
      for (ResourceKind kind :
          List.of(
              ResourceKind.PROTECTION_GROUP,
              ResourceKind.VIRTUAL_MACHINE,
              ResourceKind.POD,
              ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
        assertThat(clusters.list(site, kind)).as("%s at %s", kind, site).isEmpty();
      }
      // A copy that the control plane has deleted keeps its finalizer for a moment.
      ResourceKind volumes = ResourceKind.PERSISTENT_VOLUME;
      await().untilAsserted(() -> assertThat(clusters.list(site, volumes)).isEmpty());
    }
  }
}
