package io.siterecovery.failover.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestorePointsTest {

  @ParameterizedTest
  @CsvSource({"db, 0, copy", "forensics, 0, copy original", "db, 1, copy original"})
  void a_disk_does_not_borrow_the_snapshots_of_another_disk_of_its_vm(
      String vm, int number, String lineage) {
    GroupVolume copy = new GroupVolume("db", "db-copy", Optional.of("copy"), 0, "");
    GroupVolume other = new GroupVolume(vm, "db-root", Optional.of("original"), number, "");

    assertThat(RestorePoints.lineages(List.of(copy, other), _ -> List.of("original")).get(copy))
        .containsExactly(lineage.split(" ", -1));
  }

  @Test
  void a_copy_beside_a_restored_disk_does_not_share_the_snapshots_of_their_original() {
    GroupVolume root = new GroupVolume("db", "db-root", Optional.of("restored"), 0, "");
    GroupVolume copy = new GroupVolume("db", "db-copy", Optional.of("copy"), 0, "");

    assertThat(RestorePoints.lineages(List.of(root, copy), _ -> List.of("original")))
        .containsEntry(root, List.of("restored", "original"))
        .containsEntry(copy, List.of("copy"));
  }
}
