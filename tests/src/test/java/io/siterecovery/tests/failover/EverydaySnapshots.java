package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tests.failover.EverydayTruth.Saved;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the owner of a VM does with its snapshots. Each restore is checked against the guest. */
record EverydaySnapshots(EverydayWorld world) {

  /** A schedule that is never due again, so that the clock does not change a sequence. */
  void schedule(EverydayVm vm) {
    String patch = "{\"spec\": {\"snapshots\": {\"cron\": \"0 0 29 2 *\"}}}";
    world.at(vm.site).ok("patch", "pg", vm.group, "-n", vm.namespace, "--type=merge", "-p", patch);
  }

  void take(EverydayVm vm, String name) {
    Kubectl site = world.at(vm.site);
    // Users name a point by its second, so two of them must not share one.
    world.soon(() ->
        assertThat(world.truth.snapshots(vm))
            .allMatch(one -> one.at().plusSeconds(3).isBefore(Instant.now())));
    site.apply(
        """
        apiVersion: snapshot.kubevirt.io/v1beta1
        kind: VirtualMachineSnapshot
        metadata: {name: %s, namespace: %s}
        spec: {source: {apiGroup: kubevirt.io, kind: VirtualMachine, name: %s}}
        """
            .formatted(name, vm.namespace, vm.name));
    world.soon(() ->
        assertThat(site.field("vmsnapshot", name, vm.namespace, "{.status.phase}"))
            .isEqualTo("Succeeded"));
    world.soon(() ->
        assertThat(site.field("vm", vm.name, vm.namespace, "{.status.snapshotInProgress}"))
            .isEmpty());
  }

  /** KubeVirt, and so pgctl, would offer them for the next VM of that name. */
  void deleteAll(EverydayVm vm) {
    for (String site : world.hasOperator ? List.<String>of() : EverydayTruth.SITES) {
      world.truth.all(site, "virtualmachinesnapshots.snapshot.kubevirt.io").stream()
          .filter(one -> one.at("/metadata/namespace").asText().equals(vm.namespace))
          .filter(one -> one.at("/spec/source/name").asText().equals(vm.name))
          .map(one -> one.at("/metadata/name").asText())
          .forEach(name ->
              world
                  .at(site)
                  .ok("delete", "vmsnapshot", name, "-n", vm.namespace, "--ignore-not-found"));
    }
  }

  void checkList(EverydayVm vm) {
    world.claims.assertListed(vm, world.attempt(command(vm, "--list")).text());
  }

  /**
   * @param which {@code oldest} or {@code newest}
   */
  void restore(EverydayVm vm, String which) {
    checkList(vm);
    List<Saved> all = world.truth.snapshots(vm);
    Saved point = which.equals("oldest") ? all.getFirst() : all.getLast();
    Instant at = point.at();
    String only =
        point.disks().equals(vm.resources.keySet())
            ? ""
            : " --disk " + String.join(",", point.disks());
    int earlier = world.truth.losses(vm).size();
    String said = world.pgctl(command(vm, "--yes --at " + second(at) + only));
    vm.wayBack = find("(--switch-to \\S+)", said);

    world.awaitRunning(vm);
    List<String> losses = world.truth.losses(vm);
    assertThat(losses.subList(earlier, losses.size()))
        .as("the disks of %s that have gone back to %s", vm, point)
        .hasSameSizeAs(point.disks())
        .allSatisfy(loss ->
            assertThat(Long.parseLong(find("with write (\\d+)", loss)))
                .isBetween(value(vm.writes.floorEntry(at)), value(vm.writes.ceilingEntry(at))));
  }

  void switchBack(EverydayVm vm) {
    world.pgctl(command(vm, "--yes " + vm.wayBack));
    assertThat(world.truth.claims(vm.site, vm).entrySet().stream().map(String::valueOf))
        .contains(find(" (.*)", vm.wayBack).split(",", -1));
    vm.wayBack = "";
  }

  /** Returns the name of the new PVC. */
  String copy(EverydayVm vm) {
    Saved newest = world.truth.snapshots(vm).getLast();
    String options =
        "--yes --copy-only --disk %s --at %s"
            .formatted(Collections.max(newest.disks()), second(newest.at()));
    return find("into PVC (\\S+)", world.pgctl(command(vm, options)));
  }

  /** The DRBD Operator's disks have no snapshots, and pgctl must say so. */
  void assertRefused(EverydayVm vm) {
    Kubectl.Answer answer = world.attempt(command(vm, "--yes --at latest"));
    assertThat(answer.code()).isEqualTo(1);
    assertThat(answer.text()).contains("DRBD Operator");
  }

  private static String command(EverydayVm vm, String options) {
    return "restore %s -n %s %s".formatted(vm.name, vm.namespace, options);
  }

  private static Instant second(Instant at) {
    return at.truncatedTo(ChronoUnit.SECONDS);
  }

  private static long value(Map.Entry<Instant, Long> entry) {
    return Objects.requireNonNull(entry).getValue();
  }

  private static String find(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
    return matcher.group(1);
  }
}
