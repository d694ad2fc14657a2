package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ProtectionZoneStatusBuilder;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ZoneReportTest {

  private static final ProtectionZoneStatus NEW =
      ProtectionZoneStatusBuilder.builder().phase("Active").build();
  private static final Instant SINCE = NOW.minusSeconds(10);

  @Test
  void a_confirmed_site_status_is_reported_once_with_its_health_checks() {
    ProtectionZoneStatus well = report(NEW, SiteHealth.HEALTHY, true, NOW);
    assertThat(condition(well).status()).isEqualTo("True");
    ProtectionZoneStatus ill = report(well, SiteHealth.SITE_DOWN, true, NOW);
    assertThat(ill.phase()).isEqualTo("Active");
    assertThat(condition(ill).status()).isEqualTo("False");
    assertThat(condition(ill).reason()).isEqualTo("SiteDown");
    assertThat(condition(ill).message()).isEqualTo("cluster1 is down: a; b");
    assertThat(well.verdicts()).isEqualTo("Healthy");
    assertThat(ill.verdicts()).isEqualTo("cluster1 SiteDown, cluster2 Healthy");
    assertThat(ZoneReport.changedSites(well, ill))
        .extracting(SiteStatus::name)
        .containsExactly("cluster1");
    assertThat(report(ill, SiteHealth.SITE_DOWN, true, NOW.plusSeconds(60))).isEqualTo(ill);
    assertThat(ZoneReport.changedSites(ill, ill)).isEmpty();
  }

  @Test
  void since_advances_with_every_change_of_the_status() {
    ProtectionZoneStatus down = report(NEW, SiteHealth.LINK_DOWN, true, NOW);
    assertThat(since(down)).isEqualTo(SINCE);

    ProtectionZoneStatus recovered = report(down, SiteHealth.HEALTHY, true, NOW.plusSeconds(60));
    assertThat(since(recovered)).isEqualTo(NOW.plusSeconds(60));
    assertThat(report(recovered, SiteHealth.HEALTHY, true, NOW.plusSeconds(90)))
        .isEqualTo(recovered);
  }

  @Test
  void an_outage_dates_from_when_the_site_was_lost() {
    ProtectionZoneStatus healthy = report(NEW, SiteHealth.HEALTHY, true, NOW);
    Instant lost = NOW.plusSeconds(30);
    Diagnosis down = new Diagnosis(SOURCE, SiteHealth.SITE_DOWN, true, lost, lost, List.of("a"));
    assertThat(
            since(
                ZoneReport.of(healthy, Map.of(SOURCE, Optional.of(down)), 3, lost.plusSeconds(5))))
        .isEqualTo(lost);
  }

  private static Instant since(ProtectionZoneStatus status) {
    return Objects.requireNonNull(Objects.requireNonNull(status.sites()).getFirst().since());
  }

  @Test
  void a_suspicion_changes_nothing() {
    ProtectionZoneStatus well = report(NEW, SiteHealth.HEALTHY, true, NOW);
    assertThat(report(well, SiteHealth.SITE_DOWN, false, NOW)).isEqualTo(well);
  }

  private static ProtectionZoneStatus report(
      ProtectionZoneStatus before, SiteHealth source, boolean confirmed, Instant now) {
    Map<ClusterId, Optional<Diagnosis>> diagnoses = new LinkedHashMap<>();
    diagnoses.put(
        SOURCE,
        Optional.of(new Diagnosis(SOURCE, source, confirmed, SINCE, SINCE, List.of("a", "b"))));
    diagnoses.put(
        TARGET,
        Optional.of(new Diagnosis(TARGET, SiteHealth.HEALTHY, true, SINCE, SINCE, List.of("c"))));
    return ZoneReport.of(before, diagnoses, 3, now);
  }

  private static Condition condition(ProtectionZoneStatus status) {
    assertThat(status.conditions()).hasSize(1);
    return Objects.requireNonNull(status.conditions()).getFirst();
  }
}
