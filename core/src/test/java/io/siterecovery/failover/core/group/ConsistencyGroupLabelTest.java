package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** linstor-csi ignores the label of a consistency group unless it sees it at the creation. */
class ConsistencyGroupLabelTest extends GroupScene {

  @Test
  void labeled_disks_that_are_separate_resources_are_a_finding() {
    assertThat(mismatches(disk("log", "db", "pvc-2"), disk("data", "db", "pvc-3")))
        .singleElement()
        .asString()
        .contains("log, data are separate DRBD resources");
  }

  @Test
  void a_group_is_none_even_with_a_labeled_disk_beside_it() {
    assertThat(
            mismatches(
                disk("log", "db", "cg-1/0"),
                disk("data", "db", "cg-1/1"),
                disk("root", "db", "pvc-2")))
        .isEmpty();
  }

  @Test
  void neither_are_disks_without_the_label() {
    assertThat(mismatches(disk("log", null, "pvc-2"), disk("data", "db", "pvc-3"))).isEmpty();
  }

  @Test
  void nor_disks_of_the_drbd_operator_which_has_no_consistency_groups() {
    driver = PersistentVolumeFact.DRBD_OPERATOR;
    assertThat(mismatches(disk("log", "db", "pvc-2"), disk("data", "db", "pvc-3"))).isEmpty();
  }

  private List<String> mismatches(Disk... disks) {
    settled();
    source.others =
        List.of(
            new Member(
                "db",
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(disks),
                Optional.empty()));
    return requireNonNull(statuses().getFirst().status().findings()).stream()
        .filter(finding -> finding.reason().equals("ReplicationMismatch"))
        .flatMap(finding -> finding.details().stream())
        .filter(detail -> detail.contains("consistency group"))
        .toList();
  }

  private Disk disk(String name, @Nullable String label, String handle) {
    return new Disk(
        name,
        Optional.of(
            new PersistentVolumeClaimFact(
                meta(name, Map.of()), "linstor", name, "Bound", null, null, null, label)),
        Optional.of(
            new PersistentVolumeFact(
                meta(name, Map.of()), driver, handle, GROUP.namespace(), name, "Bound", null)),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        false);
  }
}
