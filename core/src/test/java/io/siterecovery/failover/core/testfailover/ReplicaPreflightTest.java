package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.testfailover.ReplicaPreflight.SnapshotClass;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.DrbdVolumeStatusBuilder;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaPreflightTest {

  private static final SnapshotClass CEPH = new SnapshotClass("ceph", "rbd", false, true);
  private static final SnapshotClass USUAL = new SnapshotClass("usual", "rbd", true, true);
  private static final SnapshotClass KEPT = new SnapshotClass("kept", "rbd", true, false);
  private static final SnapshotClass OTHER = new SnapshotClass("other", "nfs", true, true);

  @Test
  void a_complete_replica_can_be_copied() {
    assertThat(fault(Optional.of(replica("UpToDate", "data-backing")))).isEmpty();
  }

  @Test
  void names_the_disk_that_cannot_be_copied_and_what_to_do() {
    assertThat(fault(Optional.empty())).hasValueSatisfying(says("with a ProtectionRequest"));
    assertThat(fault(Optional.of(replica("Inconsistent", "data-backing"))))
        .hasValueSatisfying(says("is Inconsistent on cluster2; wait"));
    assertThat(fault(Optional.of(replica(null, "data-backing"))))
        .hasValueSatisfying(says("unknown state"));
    assertThat(fault(Optional.of(replica("UpToDate", null))))
        .hasValueSatisfying(says("backingPVC"));
  }

  @Test
  void uses_the_requested_class_if_it_matches_the_disks_driver() {
    List<SnapshotClass> all = List.of(CEPH, KEPT, OTHER, USUAL);
    assertThat(ReplicaPreflight.choose(all, "rbd", "ceph")).contains(CEPH);
    assertThat(ReplicaPreflight.choose(all, "rbd", "other")).contains(USUAL);
    assertThat(ReplicaPreflight.choose(all, "rbd", null)).contains(USUAL);
    assertThat(ReplicaPreflight.choose(List.of(KEPT, OTHER), "rbd", "kept")).isEmpty();
  }

  private static Consumer<String> says(String words) {
    return fault -> assertThat(fault).contains("disk data of VM web").contains(words);
  }

  private static Optional<String> fault(Optional<DrbdVolumeStatus> replica) {
    return ReplicaPreflight.fault("web", "data", replica, "cluster2");
  }

  private static DrbdVolumeStatus replica(@Nullable String disk, @Nullable String backing) {
    return DrbdVolumeStatusBuilder.builder()
        .observedGeneration(1L)
        .phase("Ready")
        .drbdResource("r")
        .frontendPVC("data")
        .backingPVC(backing)
        .nodeName("n")
        .role("Secondary")
        .diskState(disk)
        .connection("Connected")
        .outOfSyncBytes(0L)
        .build();
  }
}
