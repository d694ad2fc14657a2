package io.siterecovery.sandbox.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KernelViewTest {

  private final KernelView view = new KernelView();

  @Test
  void a_change_keeps_the_fields_that_it_does_not_name() {
    accept(
        """
        exists -
        create resource name:r role:Secondary suspended:no force-io-failures:no
        create device name:r volume:0 minor:1000 backing_dev:none disk:Diskless client:no quorum:no
        change device name:r volume:0 minor:1000 backing_dev:/dev/vda1 disk:UpToDate quorum:yes
        change peer-device name:r peer-node-id:1 conn-name:b volume:0 peer-disk:Diskless
        change resource name:r suspended:quorum
        change resource name:r may_promote:no promotion_score:0
        """);
    assertThat(view.device("r", 0)).contains("/dev/drbd1000");
    assertThat(view.hasDisk("r")).isTrue();
    assertThat(view.isSuspended("r")).isTrue();
    assertThat(view.lostQuorum()).isFalse();

    accept("change resource name:r role:Secondary force-io-failures:yes");
    assertThat(view.isSuspended("r")).isFalse();
  }

  @Test
  void a_destroyed_device_no_longer_lacks_quorum() {
    accept("create device name:r volume:0 minor:1000 disk:Diskless client:yes quorum:no");
    assertThat(view.lostQuorum()).isTrue();
    assertThat(view.hasDisk("r")).isFalse();
    accept("destroy device name:r volume:0");
    assertThat(view.lostQuorum()).isFalse();
    assertThat(view.device("r", 0)).isEmpty();
  }

  private void accept(String lines) {
    lines.lines().forEach(view::accept);
  }
}
