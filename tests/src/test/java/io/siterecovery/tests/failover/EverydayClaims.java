package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.tests.failover.EverydayTruth.Saved;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Compares what Site Recovery says about a VM with {@link EverydayTruth}. */
record EverydayClaims(EverydayTruth truth) {

  /** A listed time is that of the point's first disk, in whole seconds. */
  private static final Duration SPREAD = Duration.ofSeconds(10);

  JsonNode group(EverydayVm vm) {
    return truth.get(vm.site, "protectiongroups.siterecovery.trilio.io", vm.namespace, vm.group);
  }

  JsonNode condition(EverydayVm vm, String type) {
    return group(vm)
        .at("/status/conditions")
        .valueStream()
        .filter(one -> one.path("type").asText().equals(type))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private boolean says(EverydayVm vm, String type) {
    return condition(vm, type).path("status").asText().equals("True");
  }

  /** The deployment's findings that name a namespace. */
  List<JsonNode> findings(String namespace) {
    return findings().filter(one -> one.findValuesAsText("namespace").contains(namespace)).toList();
  }

  Stream<JsonNode> findings() {
    return truth
        .get("cluster3", "protectionzones.siterecovery.trilio.io", "dr-prod", "prod")
        .at("/status/findings")
        .valueStream();
  }

  /** The faults that are reported for the VM's group. Advice that is only {@code Info} is none. */
  List<String> complaints(EverydayVm vm) {
    JsonNode status = group(vm).path("status");
    return Stream.of(
            status.path("warnings").valueStream(),
            Stream.concat(
                    status.path("findings").valueStream(),
                    findings().filter(one -> concerns(one, vm)))
                .filter(one -> !one.path("severity").asText().equals("Info")),
            Stream.of("ReadyForFailover", "Synced")
                .filter(type -> !says(vm, type))
                .map(type -> condition(vm, type)))
        .flatMap(some -> some)
        .map(String::valueOf)
        .distinct()
        .toList();
  }

  private static boolean concerns(JsonNode finding, EverydayVm vm) {
    return finding
        .path("subjects")
        .valueStream()
        .filter(subject -> subject.path("namespace").asText().equals(vm.namespace))
        .anyMatch(subject -> List.of(vm.name, vm.group).contains(subject.path("name").asText()));
  }

  /** Fails if a claim is better than the truth. A status may lag, so callers try for a while. */
  void assertTrue(EverydayVm vm) {
    if (complaints(vm).isEmpty()) {
      assertThat(truth.gaps(vm))
          .as("what is wrong with %s, which is reported as ready", vm)
          .isEmpty();
    }
    if (says(vm, "SnapshotsCurrent")) {
      assertThat(truth.snapshots(vm))
          .as("the snapshots of %s, whose group says %s", vm, condition(vm, "SnapshotsCurrent"))
          .anyMatch(one -> one.disks().equals(vm.resources.keySet()));
    }
  }

  /** Fails unless the VM is fully protected, and Site Recovery says so. */
  void assertHealthy(EverydayVm vm) {
    JsonNode group = group(vm);
    assertThat(complaints(vm)).as("the complaints about the group of %s", vm).isEmpty();
    assertThat(group.at("/status/observedGeneration")).isEqualTo(group.at("/metadata/generation"));
    assertThat(group.at("/status/activeCluster").asText()).as("%s", vm).isEqualTo(vm.site);
    assertThat(
            group
                .at("/status/virtualMachines")
                .valueStream()
                .filter(member -> member.path("name").asText().equals(vm.name))
                .flatMap(member -> member.findValuesAsText("pvc").stream()))
        .as("the disks that the status has for %s", vm)
        .containsExactlyInAnyOrderElementsOf(truth.claims(vm.site, vm).values());
    if (group.path("spec").has("snapshots")) {
      assertThat(says(vm, "SnapshotsCurrent"))
          .as("%s: %s", vm, condition(vm, "SnapshotsCurrent"))
          .isTrue();
    }
    assertTrue(vm);
  }

  /**
   * Fails unless {@code pgctl restore --list} has exactly the snapshots that can be restored, each
   * with the right number of disks, status and sites.
   */
  void assertListed(EverydayVm vm, String list) {
    List<Saved> restorable = truth.snapshots(vm).reversed();
    List<String> rows = list.lines().filter(row -> row.matches("\\d{4}-.*")).toList();
    assertThat(rows).as("%s has %s", vm, restorable).hasSameSizeAs(restorable);
    for (int i = 0; i < rows.size(); i++) {
      Saved one = restorable.get(i);
      String row = rows.get(i);
      int all = vm.resources.size();
      assertThat(row)
          .as("%s has %s", vm, one)
          .matches(_ -> covers(row, one.at()), "its time")
          .contains(" %d/%d".formatted(one.disks().size(), all))
          .contains(one.disks().size() == all ? " Ready " : " Lacks ");
      assertThat(EverydayTruth.SITES.stream().filter(row::contains))
          .as("the sites of %s in %s", vm, row)
          .containsExactlyElementsOf(EverydayTruth.SITES.stream().filter(one::isOn).toList());
    }
  }

  private static boolean covers(String row, Instant at) {
    Instant listed = Instant.parse(row.substring(0, row.indexOf(' ')));
    return !at.isBefore(listed) && at.isBefore(listed.plus(SPREAD));
  }
}
