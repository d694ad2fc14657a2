package io.siterecovery.failover.core.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.failover.core.status.RiskRecord.Peak;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.RiskStatus;
import io.siterecovery.model.ResourceJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RiskRecordTest {

  private static final Instant NOW = Instant.parse("2026-12-22T12:00:00Z");

  @Test
  void a_peak_counts_at_once_and_its_end_after_a_minute() {
    Peak none = new Peak(0, NOW);
    assertThat(none.next(100, NOW)).isSameAs(none);
    Peak high = none.next(5_000_000, NOW);
    assertThat(high.bytes()).isEqualTo(8 << 20);
    assertThat(high.next(7_000_000, NOW.plusSeconds(90))).isSameAs(high);
    assertThat(high.next(0, NOW.plusSeconds(59))).isSameAs(high);
    assertThat(high.next(0, NOW.plusSeconds(60)).bytes()).isZero();
  }

  @Test
  void a_deployment_without_data_at_risk_stores_nothing() {
    assertThat(RiskRecord.with(null, 0, false, NOW)).isNull();
    List<RiskStatus> past = RiskRecord.with(null, 8, false, NOW);
    assertThat(RiskRecord.with(past, 8, false, NOW.plusSeconds(60))).isSameAs(past);
    assertThat(RiskRecord.with(past, 0, false, NOW.plusSeconds(60)))
        .containsExactly(
            new RiskStatus(NOW, 8, null), new RiskStatus(NOW.plusSeconds(60), 0, null));
  }

  @Test
  void an_unknown_risk_is_recorded_apart_from_none() {
    List<RiskStatus> past = RiskRecord.with(null, 0, true, NOW);
    assertThat(RiskRecord.with(past, 0, true, NOW.plusSeconds(60))).isSameAs(past);
    assertThat(RiskRecord.with(past, 0, false, NOW.plusSeconds(60)))
        .containsExactly(
            new RiskStatus(NOW, 0, true), new RiskStatus(NOW.plusSeconds(60), 0, null));
  }

  @Test
  void a_day_is_kept_and_how_it_began() {
    List<RiskStatus> past = null;
    for (int hour = 0; hour <= 30; hour++) {
      past = RiskRecord.with(past, hour + 1, false, NOW.plus(Duration.ofHours(hour)));
    }
    assertThat(past)
        .hasSize(25)
        .first()
        .isEqualTo(new RiskStatus(NOW.plusSeconds(6 * 3600), 7, null));
    for (int second = 0; second < 300; second++) {
      past =
          RiskRecord.with(past, second, false, NOW.plus(Duration.ofHours(31)).plusSeconds(second));
    }
    assertThat(past).hasSize(200);
  }

  /** Format 5 had no history. */
  @Test
  void a_zone_that_has_no_past_yet_is_read() throws Exception {
    String stored = "{\"phase\": \"Active\", \"verdicts\": \"Healthy\"}";
    ProtectionZoneStatus status =
        ResourceJson.read(
            "status", new ObjectMapper().readTree(stored), ProtectionZoneStatus.class);
    assertThat(status.dataAtRisk()).isNull();
    assertThat(status.risking(RiskRecord.with(status.dataAtRisk(), 8, false, NOW)).phase())
        .isEqualTo("Active");
  }
}
