package io.siterecovery.tests.clusters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.siterecovery.tests.Quickstarts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ./quickstart --clusters DIR} on three clusters of Kubernetes' own programs: restores of
 * their etcd while the control plane runs, and a recovery plan. Each test leaves the group at the
 * primary site.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("quickstart")
class RealKubernetesIT {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Duration TIMEOUT = Duration.ofMinutes(9);
  private static final String GROUP = "pg/web-tier";
  private static final String OWNED = "{.status.conditions[?(@.type==\"Owned\")].%s}";
  private static final String GUESTS =
      "get vmi web-vm-1 web-vm-2 --ignore-not-found -o jsonpath='{..metadata.uid}'";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path dir;

  private static final List<RealCluster> clusters = new ArrayList<>();
  private static final List<Process> quickstart = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    for (String role : List.of("primary", "dr", "quorum")) {
      clusters.add(RealCluster.start(role, dir.resolve(role)));
      Files.writeString(
          dir.resolve(role + ".kubeconfig"), clusters.getLast().administrator("admin"));
    }
    Path log = dir.resolve("quickstart.log");
    quickstart.add(
        new ProcessBuilder(
                ROOT.resolve("quickstart").toString(),
                "--clusters=" + dir,
                "--vm-stop-seconds=0",
                "--vm-boot-seconds=0",
                "--state=" + dir.resolve("state"))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start());
    await()
        .atMost(TIMEOUT)
        .until(() ->
            !quickstart.getFirst().isAlive() || Files.readString(log).contains("Ctrl-C stops"));
    assertThat(Files.readString(log)).contains("failover completed", "Ctrl-C stops");
  }

  @AfterAll
  static void stop() throws InterruptedException {
    try {
      for (Process process : quickstart) {
        Quickstarts.stop(process);
      }
    } finally {
      clusters.forEach(RealCluster::close);
    }
  }

  @Test
  @Order(1)
  void a_quorum_cluster_restored_from_before_the_last_failover_freezes_the_group_until_a_user_acts()
      throws Exception {
    RealCluster quorum = clusters.getLast();
    quorum.snapshot();
    move("away", "dr");
    String guests = kubectl("dr", GUESTS);

    quorum.restore();
    waitFor("dr", GROUP, OWNED.formatted("reason"), "Frozen");
    String advice =
        kubectl("dr", "get %s -o jsonpath='%s'".formatted(GROUP, OWNED.formatted("message")));
    Matcher command =
        Pattern.compile("kubectl (patch groupownership .* -p '[^']+')").matcher(advice);
    assertThat(command.find()).as(advice).isTrue();
    assertThatThrownBy(
            () -> kubectl("quorum", "delete groupownership staging.web-tier -n dr-staging"))
        .hasMessageContaining("pgctl unfreeze");
    kubectl("quorum", command.group(1));
    waitFor("dr", GROUP, OWNED.formatted("reason"), "Held");

    assertThat(kubectl("dr", GUESTS)).isEqualTo(guests).isNotBlank();
    assertThat(kubectl("primary", GUESTS)).isBlank();
    move("home", "primary");
  }

  @Test
  @Order(2)
  void a_site_from_before_the_last_move_gets_its_vms_halted_and_fenced_again() throws Exception {
    RealCluster primary = clusters.getFirst();
    primary.snapshot();
    move("away-again", "dr");
    String guests = kubectl("dr", GUESTS);

    primary.restoreWithBump();
    kubectl("primary", "wait vmi web-vm-1 web-vm-2 --for=delete --timeout=120s");
    kubectl("primary", "wait --for=condition=Fenced --timeout=120s " + GROUP);
    assertThat(
            kubectl(
                "primary",
                "patch vm web-vm-1 --type merge -p"
                    + " '{\"spec\":{\"running\":null,\"runStrategy\":\"Always\"}}'"
                    + " 2>&1 || true"))
        .contains("site-recovery-fence");

    assertThat(kubectl("dr", GUESTS)).isEqualTo(guests).isNotBlank();
    move("home-again", "primary");
  }

  @Test
  @Order(3)
  void the_example_plan_runs_with_an_approval_by_a_verified_user() throws Exception {
    String groups = "-f state/manifests/shop-groups.yaml -n ''";
    kubectl("primary", "apply " + groups);
    kubectl("primary", "wait --for=condition=ReadyForFailover --timeout=120s " + groups);
    kubectl("quorum", "apply -f state/manifests/shop-plan.yaml -n dr-prod");
    kubectl("quorum", "wait --for=condition=Ready --timeout=120s recoveryplan/shop -n dr-prod");

    String run = "recoveryrun/shop-1 -n dr-prod";
    kubectl("quorum", request("RecoveryRun", "admin", "plan: shop, targetCluster: dr"));
    waitFor("quorum", run, "{.status.phase}", "Waiting");
    String approval =
        "run: shop-1, runUid: %s, step: dba, attempt: 1, action: Approve"
            .formatted(kubectl("quorum", "get " + run + " -o jsonpath={.metadata.uid}"));
    assertThatThrownBy(() -> kubectl("quorum", request("RecoveryDecision", "dba", approval)))
        .hasMessageContaining("ordered-by");
    kubectl("quorum", request("RecoveryDecision", "admin", approval));

    String result = "{.status.result} {.status.decisions[0].user}";
    waitFor("quorum", run, result, "Verified admin");
  }

  @Test
  @Order(4)
  void a_pod_on_a_protected_pvc_is_refused_only_at_the_standby_site() throws Exception {
    String pvc = kubectl("dr", "get vm web-vm-1 -o jsonpath='{..claimName}'").split(" ", 2)[0];
    String pod =
        """
        create --dry-run=server -f - <<EOF
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "reader"}, "spec": {
          "containers": [{"name": "reader", "image": "reader"}],
          "volumes": [{"name": "disk", "persistentVolumeClaim": {"claimName": "%s"}}]}}
        EOF\
        """;
    assertThatThrownBy(() -> kubectl("dr", pod.formatted(pvc)))
        .hasMessageContainingAll("PVC staging/" + pvc, "pgctl test");
    assertThat(kubectl("dr", pod.formatted("unprotected"))).contains("created");
    assertThat(kubectl("primary", pod.formatted(pvc))).contains("created");
  }

  private static String request(String kind, String user, String spec) {
    return """
    create -n dr-prod -f - <<EOF
    apiVersion: siterecovery.trilio.io/v1alpha1
    kind: %s
    metadata: {name: shop-1, annotations: {siterecovery.trilio.io/ordered-by: %s}}
    spec: {%s}
    EOF\
    """
        .formatted(kind, user, spec);
  }

  private static void move(String name, String target) throws Exception {
    kubectl("primary", "wait --for=condition=ReadyForFailover --timeout=120s " + GROUP);
    kubectl(
        "primary",
        """
        apply -f - <<EOF
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: Failover
        metadata: {name: %s}
        spec: {protectionGroup: web-tier, targetCluster: %s}
        EOF\
        """
            .formatted(name, target));
    String get = "get failover %s -o jsonpath='{.status.state}: {.status.message}'".formatted(name);
    assertThat(patiently().until(() -> kubectl("primary", get), ended -> !ended.startsWith(":")))
        .startsWith("Completed");
  }

  private static void waitFor(String cluster, String object, String path, String value) {
    String get = "get %s -o jsonpath='%s'".formatted(object, path);
    patiently().until(() -> kubectl(cluster, get), value::equals);
  }

  private static ConditionFactory patiently() {
    return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500));
  }

  /** Returns the output of a command that must succeed. */
  private static String kubectl(String cluster, String arguments)
      throws IOException, InterruptedException {
    String line =
        "kubectl --kubeconfig %s.kubeconfig --cache-dir cache -n staging %s"
            .formatted(cluster, arguments);
    Path out = dir.resolve("kubectl.out");
    int exit =
        new ProcessBuilder("bash", "-c", line)
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile())
            .start()
            .waitFor();
    assertThat(exit).as("%s: %s", line, Files.readString(out)).isZero();
    return Files.readString(out);
  }
}
