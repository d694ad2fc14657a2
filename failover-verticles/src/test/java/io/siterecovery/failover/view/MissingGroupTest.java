package io.siterecovery.failover.view;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.view.facts.TenantView;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Decides when a group without any object counts as missing, and when its object may still arrive.
 */
class MissingGroupTest {

  private final TenantView view = new TenantView(_ -> {});
  private final GroupViews views =
      new GroupViews(
          view,
          SampleTenant.between(SOURCE.name(), TARGET.name()),
          _ -> Optional.empty(),
          _ -> SyncResult.NONE);

  @Test
  void a_site_that_is_confirmed_unreachable_is_not_waited_for() {
    site(FactKey.QUORUM, true, true, 60);
    site(TARGET.name(), true, true, 60);
    site(SOURCE.name(), false, false, 60);
    assertThat(views.absenceCounts(NOW)).isTrue();
    site(SOURCE.name(), false, true, 1);
    assertThat(views.absenceCounts(NOW)).as("it may be back in a moment").isFalse();
    site(SOURCE.name(), true, false, 60);
    assertThat(views.absenceCounts(NOW)).as("it is being listed").isFalse();
  }

  @Test
  void absence_counts_only_with_the_quorum_cluster_and_a_site_in_reach() {
    site(FactKey.QUORUM, true, true, 60);
    site(TARGET.name(), false, true, 60);
    site(SOURCE.name(), false, true, 60);
    assertThat(views.absenceCounts(NOW)).isFalse();
    site(TARGET.name(), true, true, 60);
    assertThat(views.absenceCounts(NOW)).isTrue();
    site(FactKey.QUORUM, true, false, 60);
    assertThat(views.absenceCounts(NOW)).isFalse();
  }

  private void site(String cluster, boolean reachable, boolean complete, int seconds) {
    view.apply(
        FactKey.reachability(cluster),
        new ReachabilityFact(reachable, complete, NOW.minusSeconds(seconds), "site", ""));
  }
}
