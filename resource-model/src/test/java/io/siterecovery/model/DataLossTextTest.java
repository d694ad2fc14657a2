package io.siterecovery.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DataLossTextTest {

    private static final Instant AT = Instant.parse("2026-12-26T21:39:46.500Z");

    @Test
    void only_a_verified_figure_is_shown_as_a_number() {
        assertThat(DataLossText.of(new DataLoss("NoLoss", 0L, AT, null), AT, false))
                .isEqualTo("none");
        assertThat(DataLossText.of(new DataLoss("Lossy", 4097L, null, null), AT, false))
                .isEqualTo("at most 5 KiB");
        assertThat(DataLossText.of(new DataLoss("Lossy", null, null, null), AT, false))
                .isEqualTo("unknown");
        assertThat(DataLossText.of(new DataLoss("Unknown", 0L, AT, null), AT, false))
                .isEqualTo("unknown (last in sync at 21:39:46 UTC)");
        assertThat(DataLossText.of(null, AT, false)).isEqualTo("unknown");
    }

    @Test
    void no_loss_is_not_claimed_for_vms_that_are_not_recovered() {
        assertThat(DataLossText.of(new DataLoss("NoLoss", 0L, AT, null), AT, true))
                .isEqualTo("none for the VMs that fail over");
    }

    @Test
    void data_at_risk_has_the_same_wording() {
        assertThat(DataLossText.atRisk(new DataAtRisk(0, null), AT)).isEqualTo("none");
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
