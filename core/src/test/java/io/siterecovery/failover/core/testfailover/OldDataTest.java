package io.siterecovery.failover.core.testfailover;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.TestFailoverStatus.Disk;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OldDataTest {

  @ParameterizedTest
  @ValueSource(strings = {"a1 b1", "a1 b1 b2", "a1 b1 t1:tb", "a1:client b1"})
  void only_a_replica_that_is_cut_off_from_the_active_site_is_old(String nodes) {
    assertThat(of(new Layout(nodes))).isEmpty();
    assertThat(of(new Layout(nodes).cut()).orElseThrow())
        .endsWith("vm-disk is from " + DataLossText.time(Layout.NOTICED_AT));
  }

  @Test
  void a_missing_time_does_not_hide_it() {
    Layout layout = new Layout("a1 b1").cut();
    layout.lastInSync = null;

    assertThat(of(layout).orElseThrow()).endsWith("vm-disk is from an unknown time");
  }

  private static Optional<String> of(Layout layout) {
    return new OldData(layout.replication(), SOURCE, NOW)
        .of(List.of(new Disk("vm-disk", RESOURCE, 0, "b1", "copy")));
  }
}
