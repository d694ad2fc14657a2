package io.siterecovery.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatus.LastContact;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataLossTextTest {

  private static final Instant AT = Instant.parse("2026-12-26T21:39:46.500Z");

  @Test
  void only_a_verified_figure_is_shown_as_a_number() {
    assertThat(
            DataLossText.of(
                FailoverStatusDataLossBuilder.builder()
                    .verdict("NoLoss")
                    .bytes(0L)
                    .since(AT)
                    .build(),
                AT,
                false))
        .isEqualTo("none");
    assertThat(
            DataLossText.of(
                FailoverStatusDataLossBuilder.builder().verdict("Lossy").bytes(4097L).build(),
                AT,
                false))
        .isEqualTo("at most 5 KiB");
    assertThat(
            DataLossText.of(
                FailoverStatusDataLossBuilder.builder().verdict("Lossy").build(), AT, false))
        .isEqualTo("unknown");
    assertThat(
            DataLossText.of(
                FailoverStatusDataLossBuilder.builder()
                    .verdict("Unknown")
                    .bytes(0L)
                    .since(AT)
                    .build(),
                AT,
                false))
        .isEqualTo("unknown (last in sync at 21:39:46 UTC)");
    assertThat(DataLossText.of(null, AT, false)).isEqualTo("unknown");
  }

  private static DataLoss lost(int secondsLater, boolean inSync, long counted) {
    return FailoverStatusDataLossBuilder.builder()
        .verdict("Unknown")
        .since(AT)
        .countedBytes(counted)
        .lastContact(new LastContact("cluster1", AT.plusSeconds(secondsLater), inSync))
        .measurement(DataLoss.PENDING)
        .build();
  }

  @Test
  void a_site_that_was_in_sync_lost_nothing_if_it_lost_power() {
    assertThat(DataLossText.of(lost(30, true, 0), AT, false))
        .isEqualTo(
            "none if cluster1 lost power at 21:40:16 UTC; if it kept running, its writes since 21:39:46 UTC");
    assertThat(DataLossText.brief(lost(30, true, 0))).isEqualTo("none if cluster1 lost power");
  }

  @Test
  void a_site_that_was_behind_keeps_its_amount_and_has_a_time_span() {
    String writes = "the writes since 21:39:46 UTC, 3 min before cluster1 became unreachable";
    DataLoss behind = lost(150, false, 8 << 20);
    assertThat(DataLossText.of(behind, AT, false)).isEqualTo("at least 8 MiB: " + writes);
    assertThat(DataLossText.atRisk(new DataAtRisk(8 << 20, AT, true, behind.lastContact()), AT))
        .isEqualTo("at least 8 MiB: " + writes);
    assertThat(DataLossText.of(lost(150, false, 0), AT, false)).isEqualTo("at most " + writes);
    assertThat(DataLossText.brief(lost(150, false, 0)))
        .isEqualTo("3 min of writes, more if cluster1 kept running");
  }

  @Test
  void a_total_claims_only_what_holds_for_each_group() {
    DataLoss none =
        FailoverStatusDataLossBuilder.builder().verdict("NoLoss").bytes(0L).since(AT).build();
    DataLoss inSync = lost(30, true, 0);
    assertThat(total(none, none)).isEqualTo("none");
    assertThat(total(none, inSync, lost(31, true, 0))).isEqualTo("none if cluster1 lost power");
    assertThat(total(inSync, lost(31, false, 0))).startsWith("30 s of writes");
    assertThat(total(inSync, lost(30, false, 4096), lost(30, false, 4096)))
        .isEqualTo("at least 8 KiB");
    assertThat(total(inSync, lost(300, true, 0))).isEqualTo("unknown");
    assertThat(
            total(
                inSync,
                FailoverStatusDataLossBuilder.builder()
                    .verdict("Lossy")
                    .bytes(4096L)
                    .since(AT)
                    .build()))
        .isEqualTo("unknown");
    assertThat(
            total(
                none,
                FailoverStatusDataLossBuilder.builder()
                    .verdict("Lossy")
                    .bytes(4096L)
                    .since(AT)
                    .build()))
        .isEqualTo("at most 4 KiB");
  }

  private static String total(DataLoss... losses) {
    return DataLossText.brief(DataLosses.total(List.of(losses)));
  }

  @Test
  void no_loss_is_not_claimed_for_vms_that_are_not_recovered() {
    assertThat(
            DataLossText.of(
                FailoverStatusDataLossBuilder.builder()
                    .verdict("NoLoss")
                    .bytes(0L)
                    .since(AT)
                    .build(),
                AT,
                true))
        .isEqualTo("none for the VMs that fail over");
  }

  @Test
  void data_at_risk_has_the_same_wording() {
    assertThat(DataLossText.atRisk(new DataAtRisk(0, null, null, null), AT)).isEqualTo("none");
    assertThat(DataLossText.atRisk(new DataAtRisk(0, AT, true), AT))
        .isEqualTo("unknown (last in sync at 21:39:46 UTC)");
    assertThat(DataLossText.atRisk(new DataAtRisk(8192, null, true), AT))
        .isEqualTo("unknown (about 8 KiB so far)");
    assertThat(DataLossText.atRisk(null, AT)).isEqualTo("unknown");
  }

  @Test
  void a_time_on_another_day_has_its_date() {
    assertThat(DataLossText.atRisk(new DataAtRisk(0, AT, true), AT.plusSeconds(86_400)))
        .isEqualTo("unknown (last in sync at 2026-12-26 21:39:46 UTC)");
  }
}
