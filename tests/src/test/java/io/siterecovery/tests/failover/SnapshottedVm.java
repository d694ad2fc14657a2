package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A VM in a group of the same name, and what its guest has written. */
record SnapshottedVm(FailoverWorld in, String name) {

  static final String NAMESPACE = "production";

  /** A snapshot that has the guest's writes up to a number between these two. */
  record Point(String time, long before, long after) {}

  /** For the tests of restores, each of which has its own VM. */
  static final SharedWorld.Kind<FailoverWorld> WORLD =
      new SharedWorld.Kind<>(FailoverWorld.class, SnapshottedVm::world, _ -> {});

  static FailoverWorld world() {
    return new FailoverWorld((folder, home, stop, boot) ->
        EmbeddedWorld.withLayouts(
            folder, home, stop, boot, Map.of("spare", DiskLayout.parse("no-quorum"))));
  }

  static SnapshottedVm protect(FailoverWorld in, String name, String layout) {
    assertThat(in.primary.field("vm", name, NAMESPACE, "{.metadata.name}"))
        .as("a VM of this name from another test, which has used the same world")
        .isEmpty();
    in.world.addVm(NAMESPACE, name, DiskLayout.parse(layout));
    return new SnapshottedVm(in, name).protect();
  }

  SnapshottedVm protect() {
    awaitRunning(in.primary);
    in.primary.apply(group(CANONICAL, NAMESPACE, name, name));
    awaitReady(in.primary);
    return this;
  }

  void schedule(String cron, int keep) {
    String patch = "{\"spec\":{\"snapshots\":{\"cron\":\"%s\",\"keep\":%d}}}".formatted(cron, keep);
    in.primary.ok("patch", "pg", name, "-n", NAMESPACE, "--type=merge", "-p", patch);
  }

  /** Sets a schedule, and waits for the snapshot that it takes at once. */
  Point firstSnapshot() {
    long before = writes();
    schedule("0 0 29 2 *", 7);
    String time =
        await()
            .atMost(TIMEOUT)
            .until(() -> status(in.dr, "{.status.lastSnapshot}"), at -> !at.isEmpty());
    awaitUnlocked(in.primary);
    return new Point(time, before, writes());
  }

  void awaitUnlocked(Kubectl site) {
    await()
        .atMost(TIMEOUT)
        .until(() -> site.field("vm", name, NAMESPACE, "{.status.snapshotInProgress}").isEmpty());
  }

  String command(String options) {
    return "restore %s -n %s %s".formatted(name, NAMESPACE, options);
  }

  /** Runs a command that must succeed. */
  String restore(String options) {
    Kubectl.Answer answer = new PgctlPrompt(in.world).type(command(options));
    assertThat(answer.code()).as(answer.text()).isZero();
    return answer.text();
  }

  long writes() {
    return in.world.drbd().writes().of(NAMESPACE + "/" + name);
  }

  /**
   * For each time that the guest started without its latest writes, the last write that it found.
   */
  List<Long> wentBackTo() {
    List<String> lost = in.world.drbd().writes().lost();
    assertThat(lost)
        .as("what DRBD has lost on restored disks")
        .noneMatch(line -> line.matches("(the new replica of )?restored-.*"));
    Pattern start =
        Pattern.compile(NAMESPACE + "/" + name + " started on \\S+ with write (\\d+) of \\d+");
    return lost.stream()
        .map(start::matcher)
        .filter(Matcher::matches)
        .map(line -> Long.valueOf(line.group(1)))
        .toList();
  }

  void assertWentBackTo(Point... points) {
    List<Long> found = wentBackTo();
    assertThat(found).hasSameSizeAs(points);
    for (int i = 0; i < points.length; i++) {
      assertThat(found.get(i)).isBetween(points[i].before(), points[i].after());
    }
  }

  String claim(Kubectl site) {
    return site.field(
        "vm", name, NAMESPACE, "{.spec.template.spec.volumes[0].persistentVolumeClaim.claimName}");
  }

  String guest(Kubectl site) {
    return site.field("vmi", name, NAMESPACE, "{.metadata.uid}");
  }

  String status(Kubectl site, String path) {
    return site.field("pg", name, NAMESPACE, path);
  }

  String condition(Kubectl site, String type) {
    return status(
        site,
        "{range .status.conditions[?(@.type==\"%s\")]}{.reason}: {.message}{end}".formatted(type));
  }

  void awaitRunning(Kubectl site) {
    await().atMost(TIMEOUT).until(() -> phase(site, NAMESPACE, name), "Running"::equals);
  }

  /** Until both sites have the same disk, and the status is about that one. */
  void awaitReady(Kubectl active) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          assertThat(claim(in.dr)).isEqualTo(claim(in.primary));
          assertThat(status(active, "{.status.virtualMachines[0].volumes[*].pvc}").split(" "))
              .containsExactlyInAnyOrder(
                  active.field("vm", name, NAMESPACE, "{.spec..claimName}").split(" "));
          assertThat(condition(active, "ReadyForFailover")).startsWith("Ready:");
        });
  }

  void failOver(Kubectl from, Kubectl to) {
    awaitReady(from);
    String target = to.equals(in.dr) ? "dr" : "primary";
    from.apply(failover(CANONICAL, NAMESPACE, name + "-to-" + target, name, target));
    completes(from, NAMESPACE, name + "-to-" + target);
    awaitRunning(to);
  }

  /** The names of its VirtualMachineSnapshots. */
  List<String> snapshots(Kubectl site) {
    return site.ok("get", "vmsnapshot", "-n", NAMESPACE, "-o", "name")
        .lines()
        .filter(line -> line.contains("/" + name + "-"))
        .toList();
  }

  /** The PVCs that were restored from its first disk. */
  List<String> copies() {
    return in.primary
        .ok(
            "get",
            "pvc",
            "-n",
            NAMESPACE,
            "-o",
            "name",
            "-l",
            "siterecovery.trilio.io/restored-from=" + name + "-disk")
        .lines()
        .toList();
  }

  /** Takes a snapshot as a user would. */
  void snapshot(Kubectl site, String snapshot) {
    site.apply(
        """
        apiVersion: snapshot.kubevirt.io/v1beta1
        kind: VirtualMachineSnapshot
        metadata: {name: %s, namespace: %s}
        spec: {source: {apiGroup: kubevirt.io, kind: VirtualMachine, name: %s}}
        """
            .formatted(snapshot, NAMESPACE, name));
    eventually(() -> site.field("vmsnapshot", snapshot, NAMESPACE, "{.status.phase}"), "Succeeded");
    awaitUnlocked(site);
  }

  /** The caller powers cluster1 on again, and resets the rate of resyncs. */
  void loseSiteDuringResync() {
    in.world.drbd().resyncRate(1);
    missWrites();
    in.world.healReplication();
    eventually(() -> status(in.dr, "{.status.syncState}"), "Syncing");
    in.world.powerOff("cluster1");
    eventually(() -> in.quorum.field("pz", "prod", "dr-prod", "{.status.verdicts}"), "SiteDown");
  }

  /** Cuts the link, and returns once the guest has written without it. */
  void missWrites() {
    in.world.cutReplication();
    eventually(() -> condition(in.primary, "ReadyForEmergency"), "DataAtRisk");
    long before = writes();
    await().atMost(TIMEOUT).until(() -> writes() > before);
  }
}
