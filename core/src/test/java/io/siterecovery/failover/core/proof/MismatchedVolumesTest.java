package io.siterecovery.failover.core.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MismatchedVolumesTest {

  @Test
  void a_pvc_is_one_disk_only_if_it_leads_to_one_volume_at_both_sites() {
    assertThat(of(volume("root", "pvc-1", 0), volume("data", "pvc-2", 0))).isEmpty();
    assertThat(of(volume("root", "pvc-1", 0), volume("root", "pvc-0", 0)))
        .containsExactly(
            "PVC root of VM web is bound to volume pvc-1 at one site and to pvc-0 at the other");
    assertThat(of(volume("root", "cg-1", 0), volume("root", "cg-1", 1)))
        .as("volumes of one resource")
        .containsExactly(
            "PVC root of VM web is bound to volume cg-1 at one site and to cg-1/1 at the other");
  }

  private static List<String> of(GroupVolume... volumes) {
    return MismatchedVolumes.of(new Replication(List.of(volumes), List.of())).stream()
        .map(ProofGap::message)
        .toList();
  }

  private static GroupVolume volume(String claim, String resource, int number) {
    return new GroupVolume("web", claim, Optional.of(resource), number, "");
  }
}
