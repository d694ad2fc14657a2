package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.sandbox.players.LinstorCallListener.Stage;
import io.siterecovery.sandbox.players.LinstorRest;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.tests.failover.SnapshottedVm.Point;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Test failovers that start from existing snapshots, checked against what the guests wrote. */
@Tag("after-restore")
class EarlierTestFailoverE2E {

  private static final String TWO_SITES = "no-quorum";
  private static final String COPIES = "dr-test-isolated";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = new SharedWorld<>(SnapshottedVm.WORLD);

  private final FailoverWorld in;
  private final PgctlPrompt pgctl;
  private final LinstorRest linstor;

  EarlierTestFailoverE2E(FailoverWorld shared) {
    in = shared;
    pgctl = new PgctlPrompt(in.world);
    linstor = in.world.linstor();
  }

  @Test
  void the_last_clean_snapshot_is_found_restored_and_tested_again_at_the_other_site() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "ledger", TWO_SITES);
    assertThat(refusal(vm, "--at latest")).contains("no snapshots", "set spec.snapshots");
    Point clean = vm.firstSnapshot();
    // Users name a point by its second, so two of them must not share one.
    await().until(() -> Instant.now().isAfter(Instant.parse(clean.time()).plusSeconds(1)));
    long damage = vm.writes();
    vm.snapshot(in.primary, "ledger-damaged");
    List<String> saved = linstor.leftovers();
    int pauses = linstor.pauses().all().size();

    String nearest =
        find(
            "no snapshot at 2020-01-01T00:00Z. Use [^:]*: (\\S+)",
            refusal(vm, "--at 2020-01-01T00:00Z"));
    String said = test(vm, "--keep --at " + nearest);

    assertThat(foundByCopy(vm)).isBetween(clean.before(), clean.after()).isLessThan(damage);
    assertThat(linstor.pauses().all()).hasSize(pauses);
    assertThat(said).contains("snapshots from " + nearest, "console ledger -n " + COPIES);
    assertThat(pgctl.type(find("pgctl (test-report .*) >", said)).text()).contains(nearest);
    in.dr.ok("delete", "tfo", find("delete testfailover (\\S+)", said), "-n", NAMESPACE);
    assertThat(linstor.leftovers()).isEqualTo(saved);
    assertThat(vm.status(in.primary, "{.status.lastTest}")).isEmpty();

    test(vm, "");
    assertThat(foundByCopy(vm)).isGreaterThan(damage);
    eventually(() -> vm.condition(in.primary, "Tested"), "Proven");
    awaitRemoval(in.dr);

    assertThat(pgctl.confirm(find("snapshot: +pgctl (restore .*)", said)).code()).isZero();
    vm.assertWentBackTo(clean);
    vm.failOver(in.primary, in.dr);
    assertThat(test(vm, "--at " + nearest)).contains("passed on cluster1");
    assertThat(foundByCopy(vm)).isEqualTo(vm.wentBackTo().getFirst());
    awaitRemoval(in.primary);
  }

  @Test
  void a_copy_has_the_disks_and_the_sizes_of_its_time_and_holds_its_snapshot() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "grown", TWO_SITES);
    Point night = vm.firstSnapshot();
    String size = capacity(in.primary, NAMESPACE);
    addDisk(vm);
    in.primary.ok(
        "patch",
        "pvc",
        "grown-disk",
        "-n",
        NAMESPACE,
        "-p",
        "{\"spec\": {\"resources\": {\"requests\": {\"storage\": \"77Gi\"}}}}");
    eventually(() -> capacity(in.primary, NAMESPACE), "77Gi");
    vm.awaitReady(in.primary);

    String said = test(vm, "--keep --at " + night.time());

    assertThat(said.replaceAll("\\s+", " ")).contains("the snapshot does not have (grown-data)");
    assertThat(in.dr.ok("get", "pvc", "-n", COPIES, "-o", "name").lines())
        .containsExactly("persistentvolumeclaim/grown-disk");
    assertThat(new Quantity(capacity(in.dr, COPIES)).getNumericalAmount())
        .isEqualByComparingTo(new Quantity(size).getNumericalAmount());

    // The new disk has caused a stand-in, whose deletion shows that retention has run.
    List<String> old =
        await().atMost(TIMEOUT).until(() -> vm.snapshots(in.primary), all -> all.size() > 1);
    ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
    vm.schedule(now.getMinute() + " " + now.getHour() + " * * *", 1);
    await().atMost(TIMEOUT).until(() -> !vm.snapshots(in.primary).contains(old.getLast()));
    vm.awaitUnlocked(in.primary);
    assertThat(pgctl.confirm(find("snapshot: +pgctl (restore .* --disk root)", said)).code())
        .isZero();
    assertThat(vm.snapshots(in.primary)).contains(old.getFirst());
    in.dr.ok("delete", "tfo", find("delete testfailover (\\S+)", said), "-n", NAMESPACE);
  }

  private void addDisk(SnapshottedVm vm) {
    in.primary.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: grown-data, namespace: production}
        spec: {accessModes: [ReadWriteMany], volumeMode: Block, storageClassName: %s, resources: {requests: {storage: 1Gi}}}
        """
            .formatted(
                in.primary.field("pvc", "grown-disk", NAMESPACE, "{.spec.storageClassName}")));
    in.primary.ok(
        "patch",
        "vm",
        vm.name(),
        "-n",
        NAMESPACE,
        "--type=json",
        "-p",
        """
        [{"op": "add", "path": "/spec/template/spec/volumes/-",
          "value": {"name": "data", "persistentVolumeClaim": {"claimName": "grown-data"}}}]
        """);
    in.primary.ok("delete", "vmi", vm.name(), "-n", NAMESPACE);
    eventually(() -> in.dr.field("vm", vm.name(), NAMESPACE, "{.spec..claimName}"), "grown-data");
  }

  private static String capacity(Kubectl site, String namespace) {
    return site.field("pvc", "grown-disk", namespace, "{.status.capacity.storage}");
  }

  @Test
  void no_snapshot_of_another_namespace_can_be_tested() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "salaries", TWO_SITES);
    String resource = in.primary.field("pvc", "salaries-disk", NAMESPACE, "{.spec.volumeName}");
    in.world.drbd().linstor().createdFor(resource, "default", "previous-owner");
    vm.snapshot(in.primary, "salaries-of-the-previous-owner");
    assertThat(refusal(vm, "--at latest")).contains("was created for PVC default/previous-owner");

    in.world.drbd().linstor().createdFor(resource, NAMESPACE, "salaries-disk");
    assertThat(refusal(vm, "--at latest")).contains("has no snapshots");

    vm.snapshot(in.primary, "salaries-own");
    in.dr.apply(manifest("default", "salaries", "latest"));
    eventually(
        () -> in.dr.field("tfo", "earlier", "default", "{.status.result} {.status.message}"),
        "Failed",
        "create it in production");
    assertThat(in.dr.field("tfo", "earlier", "default", "{.status}"))
        .doesNotContain(resource, "snapshotTime");
    assertThat(
            in.dr
                .run(
                    "patch",
                    "tfo",
                    "earlier",
                    "--type=json",
                    "-p",
                    "[{\"op\": \"remove\", \"path\": \"/spec/at\"}]")
                .text())
        .contains("at is immutable");
    in.dr.ok("delete", "tfo", "earlier");

    in.dr.apply(manifest(NAMESPACE, "salaries", "yesterday"));
    eventually(
        () -> in.dr.field("tfo", "earlier", NAMESPACE, "{.status.message}"), "with its zone");
    in.dr.ok("delete", "tfo", "earlier", "-n", NAMESPACE);
  }

  /** One test, whose instance is killed after each call that changes something in LINSTOR. */
  @Test
  void a_control_plane_that_is_killed_at_each_step_leaves_the_snapshots_and_nothing_else() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "orphaned", TWO_SITES);
    Point night = vm.firstSnapshot();
    List<String> before = linstor.leftovers();
    Set<String> steps = ConcurrentHashMap.newKeySet();
    linstor.setListener((stage, call) -> {
      if (stage == Stage.DONE && !call.startsWith("GET") && steps.add(call)) {
        ProcessHandle.of(in.world.controlPlanePid()).ifPresent(ProcessHandle::destroyForcibly);
      }
    });
    try {
      in.dr.apply(manifest(NAMESPACE, "orphaned", night.time()));
      awaitRemoval(in.dr);
    } finally {
      linstor.setListener((_, _) -> {});
    }

    assertThat(steps).hasSize(5).noneMatch(call -> call.contains("/snapshots"));
    assertThat(in.dr.field("tfo", "earlier", NAMESPACE, "{.status.phase}")).isEqualTo("Succeeded");
    assertThat(foundByCopy(vm)).isBetween(night.before(), night.after());
    assertThat(linstor.leftovers()).isEqualTo(before);
    assertThat(in.dr.ok("get", "ns,pv", "-o", "name")).doesNotContain(COPIES, "/tf-");
    in.dr.ok("delete", "tfo", "earlier", "-n", NAMESPACE);
  }

  @Test
  void a_snapshot_that_is_deleted_before_it_is_copied_fails_the_test_and_leaves_nothing() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "hasty", TWO_SITES);
    String resource = in.primary.field("pvc", "hasty-disk", NAMESPACE, "{.spec.volumeName}");
    vm.snapshot(in.primary, "hasty-night");
    linstor.setListener((stage, call) -> {
      if (stage == Stage.DONE && call.equals("POST resource-definitions")) {
        in.primary.ok("delete", "vmsnapshot", "hasty-night", "-n", NAMESPACE);
        await()
            .atMost(TIMEOUT)
            .until(() -> !linstor.leftovers().toString().contains(resource + "@"));
      }
    });
    try {
      Kubectl.Answer answer = pgctl.type(command(vm, "--at latest"));
      assertThat(answer.text().replaceAll("\\s+", " "))
          .contains("hasty-disk", "was deleted before it could be copied");
      awaitRemoval(in.dr);
    } finally {
      linstor.setListener((_, _) -> {});
    }
    assertThat(linstor.leftovers()).noneMatch(one -> one.contains("tf-"));
  }

  private static String manifest(String namespace, String group, String at) {
    return """
    apiVersion: siterecovery.trilio.io/v1alpha1
    kind: TestFailover
    metadata: {name: earlier, namespace: %s}
    spec:
      protectionGroupRef: {name: %s, namespace: production}
      at: %s
      cleanupPolicy: Automatic
    """
        .formatted(namespace, group, at);
  }

  @Test
  void the_cause_of_a_failure_outlasts_the_cleanup() throws Exception {
    List<String> vms = List.of("early", "late");
    vms.forEach(vm -> in.world.addVm(NAMESPACE, vm, DiskLayout.parse(TWO_SITES)));
    vms.forEach(vm -> new SnapshottedVm(in, vm).awaitRunning(in.primary));
    in.primary.apply(group(CANONICAL, NAMESPACE, "pair", "early", "late"));
    healthy(in.primary, NAMESPACE, "pair");
    in.dr.apply(quota("late"));
    Process test = pgctl.start("test pair -n " + NAMESPACE);
    try {
      // A copy that never starts fails only after five minutes, and one that stops at once.
      eventually(
          () ->
              in.dr.ok(
                  "get",
                  "tfo",
                  "-n",
                  NAMESPACE,
                  "-o",
                  "jsonpath={..virtualMachines[?(@.name==\"early\")].state}"),
          "Running");
      refuse("late|early");
      in.dr.ok("delete", "vmi", "early", "-n", COPIES);
      eventually(() -> in.dr.field("vm", "early", COPIES, "{.status.conditions}"), "no room");
      refuse("early");

      String said = new String(test.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(said)
          .containsPattern("✗ early: .*\n +VirtualMachine FailedCreate: .*no room")
          .doesNotContain("✓ early", "may be missing");
      awaitRemoval(in.dr);
      assertThat(pgctl.type("test-report pair -n " + NAMESPACE).text()).contains("no room");
    } finally {
      test.destroy();
      in.dr.feed(quota(""), "delete", "-f", "-");
    }
  }

  private void refuse(String names) {
    String patch =
        """
        [{"op": "replace", "path": "/spec/validations/0/expression",
          "value": "!object.metadata.name.matches('^(%s)$')"}]
        """
            .formatted(names);
    in.dr.ok("patch", "validatingadmissionpolicy", "quota", "--type=json", "-p", patch);
  }

  /** Refuses some VMIs as an exhausted quota does. */
  private static String quota(String names) {
    return """
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: {name: quota}
    spec:
      matchConstraints:
        resourceRules:
        - {apiGroups: [kubevirt.io], apiVersions: ["*"], operations: [CREATE], resources: [virtualmachineinstances]}
      validations:
      - {expression: "!object.metadata.name.matches('^(%s)$')", reason: Forbidden, message: no room}
    ---
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: {name: quota}
    spec: {policyName: quota, validationActions: [Deny]}
    """
        .formatted(names);
  }

  /** Runs a test that must pass. */
  private String test(SnapshottedVm vm, String options) {
    Kubectl.Answer answer = pgctl.type(command(vm, options));
    assertThat(answer.code()).as(answer.text()).isZero();
    return answer.text();
  }

  private String refusal(SnapshottedVm vm, String options) {
    Kubectl.Answer answer = pgctl.type(command(vm, options));
    assertThat(answer.code()).as(answer.text()).isEqualTo(1);
    assertThat(answer.text()).containsOnlyOnce("✗").doesNotContain("▶", "Save the report");
    return answer.text().replaceAll("\\s+", " ");
  }

  private static String command(SnapshottedVm vm, String options) {
    return "test %s -n %s %s".formatted(vm.name(), NAMESPACE, options).strip();
  }

  private long foundByCopy(SnapshottedVm vm) {
    return in.world.drbd().writes().foundAtStart(COPIES + "/" + vm.name());
  }

  private void awaitRemoval(Kubectl site) {
    site.ok(
        "wait",
        "--for=jsonpath={.status.removedAt}",
        "tfo",
        "--all",
        "-n",
        NAMESPACE,
        "--timeout=280s");
  }

  private static String find(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
    return matcher.group(1);
  }
}
