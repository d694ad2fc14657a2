package io.siterecovery.failover.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VolumeHandleTest {

  @Test
  void a_handle_names_a_resource_and_perhaps_one_of_its_volumes() {
    assertThat(VolumeHandle.of("pvc-1")).isEqualTo(new VolumeHandle("pvc-1", 0));
    assertThat(VolumeHandle.of("pvc-1/2")).isEqualTo(new VolumeHandle("pvc-1", 2));
    assertThat(VolumeHandle.of("pvc-1/x")).isEqualTo(new VolumeHandle("pvc-1", 0));
  }

  @Test
  void other_drivers_handles_are_no_names_of_linstor() {
    assertThat(VolumeHandle.of("pvc-3a8b/1").isLinstorName()).isTrue();
    assertThat(VolumeHandle.of("10.0.0.1#share#x").isLinstorName()).isFalse();
    assertThat(VolumeHandle.of("pvc?delete=1").isLinstorName()).isFalse();
  }
}
