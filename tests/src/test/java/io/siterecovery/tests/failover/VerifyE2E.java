package io.siterecovery.tests.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@code pgctl deployment verify} with both storage models. Every run waits a minute for its
 * group's release, so the runs of a test overlap. The world is its own, because the tests compare
 * all of its objects before and after.
 */
@Tag("deployment-verify")
class VerifyE2E {

  private static final String LINSTOR = "prod -n production --storage-class linstor-geo";
  private static final String OPERATOR =
      "operator -n ledger --storage-class ocs-storagecluster-ceph-rbd";
  private static final String FOUND = "found write [1-9]\\d*; the last one acknowledged was [1-9]";

  private static final String AT_SITE =
      """
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: two-sites}
      provisioner: linstor.csi.linbit.com
      parameters:
        linstor.csi.linbit.com/placementCount: "2"
        property.linstor.csi.linbit.com/DrbdOptions/Resource/quorum: "off"
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: kubevirt-edit}
      rules:
        - {apiGroups: [kubevirt.io], resources: ["*"], verbs: [get, list, create, delete]}
      """;

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.ofClass(VerifyE2E::withTheOperatorAndATenant);

  private final FailoverWorld in;
  private final PgctlPrompt admin;
  private final PgctlPrompt tenant;
  private final Set<String> before;

  VerifyE2E(FailoverWorld in) throws IOException {
    this.in = in;
    admin = new PgctlPrompt(in.world);
    tenant = new PgctlPrompt(in.world);
    for (String cluster : List.of("cluster1", "cluster2", "cluster3")) {
      tenant.logIn(cluster, in.world.apiServer(cluster).kubeconfig("tina"));
    }
    before = everything();
  }

  private static FailoverWorld withTheOperatorAndATenant() {
    FailoverWorld in = new FailoverWorld(EmbeddedWorld::withoutQuorum);
    ProtectedVms.start(in);
    in.quorum.ok("apply", "-f", "../deploy/rbac-people.yaml");
    bind(in.quorum, "siterecovery-tenant-admin", "dr-prod");
    for (Kubectl site : List.of(in.primary, in.dr)) {
      site.apply(AT_SITE);
      bind(site, "edit", "default");
      bind(site, "kubevirt-edit", "default");
    }
    return in;
  }

  @AfterEach
  void nothingIsLeftAndNothingElseIsGone() {
    await()
        .atMost(FailoverWorld.TIMEOUT.dividedBy(10))
        .untilAsserted(() -> assertThat(everything()).hasSameElementsAs(before));
    for (Kubectl site : List.of(in.primary, in.dr)) {
      assertThat(site.ok("get", "configmaps", "-A", "-o", "yaml")).doesNotContain("-verify-");
    }
    assertThat(in.world.drbd().doubleUses()).isEmpty();
  }

  @Test
  void passes_with_both_storage_models_and_cleans_up_however_it_ends() throws Exception {
    Run linstor = new Run(admin, LINSTOR + " --volume-mode Filesystem");
    Run operator = new Run(admin, OPERATOR);
    Run ofTenant = new Run(tenant, "prod -n default --storage-class two-sites -o json");
    Run oneReplica = new Run(tenant, "prod -n default --storage-class linstor-local");
    Run interrupted = new Run(admin, LINSTOR + " --skip-test");
    interrupted.signalAfter("✓ Fail over", "TERM");
    Run killed = new Run(admin, "staging -n staging --storage-class linstor-geo --skip-test");
    killed.signalAfter("✓ Fail over", "KILL");
    Run cleanup = new Run(admin, "staging -n staging --cleanup");

    for (Run run : List.of(linstor, operator)) {
      assertThat(run.end(0))
          .containsPattern("✓ Test failover .*: a copy on cluster2 " + FOUND)
          .containsPattern("✓ Fail over \\([\\d.]+ s\\): the guest on cluster2 " + FOUND)
          .containsPattern("✓ Fail back .*: the guest on cluster1 " + FOUND)
          .contains("no object or volume is left", "cluster2: Kubernetes v1.", "is verified");
    }
    assertThat(operator.end(0)).containsPattern("✓ Replicate the disk .*" + FOUND);
    assertThat(ofTenant.end(0))
        .contains("\"result\" : \"Passed\"", "The copy's data was not checked")
        .contains("you may not read PersistentVolumes");
    assertThat(oneReplica.end(1))
        .containsPattern("✗ Protect the VM .*linstor-local has placementCount=1")
        .doesNotContain("Fail over");
    assertThat(interrupted.end(143)).contains("Interrupted", "✓ Clean up");
    assertThat(cleanup.end(0)).contains("✓ Remove site-recovery-verify-");
  }

  @Test
  void blocked_replication_ports_are_named() throws Exception {
    String soon = " --timeout 60";
    Run linstor = new Run(admin, "prod -n production --storage-class two-sites" + soon);
    // Disks that exist already would reveal the cut before a run has begun.
    linstor.signalAfter("✓ Check prerequisites", "STOP");
    Run operator = new Run(admin, OPERATOR + soon);
    operator.readUntil("✓ Check prerequisites");
    in.world.cutReplication();
    FailoverWorld.signal("CONT", linstor.process.pid());
    try {
      assertThat(linstor.end(1)).containsPattern("✗ .*TCP ports 7000 to 7999");
      assertThat(operator.end(1)).containsPattern("✗ .*TCP ports 7000 to 7999");
    } finally {
      in.world.healReplication();
    }
  }

  @Test
  void an_impossible_verification_is_refused_before_anything_is_created() throws Exception {
    assertThat(new Run(admin, "prod -n default --storage-class linstor-local").end(1))
        .contains("storage class linstor-local has one replica");
    assertThat(new Run(admin, "prod -n default --storage-class gold").end(1))
        .contains("storage class gold does not exist on cluster1");
    assertThat(new Run(tenant, LINSTOR).end(1))
        .containsPattern("get pods/log.* in namespace production on cluster1")
        .doesNotContain("dr-prod", "Clean up");
  }

  private static void bind(Kubectl cluster, String role, String namespace) {
    cluster.ok(
        "create", "rolebinding", role, "--clusterrole", role, "--user", "tina", "-n", namespace);
  }

  /** The objects of all kinds that a verification can cause, and the storage below them. */
  private Set<String> everything() {
    Set<String> all = new TreeSet<>(in.world.drbd().resources().names());
    all.addAll(in.world.linstor().leftovers());
    String ours =
        "protectiongroups.siterecovery.trilio.io,failovers.siterecovery.trilio.io,testfailovers,drbdvolumes,leases,secrets";
    String atSite = ",vm,pvc,pv,namespaces,volumesnapshots,volumesnapshotcontents";
    for (String cluster : List.of("cluster1", "cluster2", "cluster3")) {
      String kinds = ours + (cluster.equals("cluster3") ? ",groupownerships,protect" : atSite);
      new Kubectl(in.world.kubeconfig(cluster))
          .ok("get", kinds, "-A", "-o", "name")
          .lines()
          .forEach(name -> all.add(cluster + " " + name));
    }
    return all;
  }

  /** One pgctl process. */
  private static final class Run {
    private final Process process;
    private final BufferedReader output;
    private final StringBuilder text = new StringBuilder();

    Run(PgctlPrompt user, String arguments) throws IOException {
      process = user.start("deployment verify " + arguments);
      output = process.inputReader(UTF_8);
    }

    void signalAfter(String line, String signal) {
      readUntil(line);
      assertThat(text).contains(line);
      FailoverWorld.signal(signal, process.pid());
    }

    /** Reads until a line begins with this text, or the output ends. */
    void readUntil(String start) {
      try {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
          text.append(line).append('\n');
          if (line.startsWith(start)) {
            return;
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    String end(int code) throws InterruptedException {
      output.lines().forEach(line -> text.append(line).append('\n'));
      System.out.println(text);
      assertThat(process.waitFor()).as("%s", text).isEqualTo(code);
      return text.toString();
    }
  }
}
