package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.restores.RestoredClusters;
import io.siterecovery.watchers.core.WatchedKind;
import org.junit.jupiter.api.Test;

/** Two modules that do not know each other name the kinds whose facts have a resourceVersion. */
class RestoredKindsTest {

  @Test
  void each_kind_with_versions_is_compared_after_a_restore_of_etcd() {
    assertThat(RestoredClusters.VERSIONED.values())
        .hasSameElementsAs(
            WatchedKind.all().stream()
                .filter(WatchedKind::versioned)
                .map(WatchedKind::resource)
                .toList());
  }
}
