package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.simulator.LaggingRecovery.Late;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A control plane that is minutes behind recovers a lost site later, and no worse. */
@Tag("site-loss")
class LaggingRecoveryTest {
  @ParameterizedTest
  @CsvSource({"AGENTS, Loss", "AGENTS, Closing", "ROUTED_REPORTS, Request"})
  void unread_reports_count_as_neither_an_outage_nor_a_proof(Late late, String from) {
    assertThat(recover(late, from))
        .containsKeys("east SiteDown", "zone names the lag", "failover names the lag")
        .doesNotContainKey("step Granting during the lag");
  }

  @ParameterizedTest
  @CsvSource({"FACTS, Request", "FACTS, StartingVMs"})
  void no_step_times_out_because_of_the_lag(Late late, String from) {
    recover(late, from);
  }

  @Test
  void a_site_that_stays_down_causes_no_work_but_the_renewal_of_the_findings() {
    int renewals = (int) Duration.ofMinutes(1).dividedBy(ProtectionZoneStatus.REPORT_INTERVAL);
    assertThat(recover(Late.AGENTS, "never"))
        .containsEntry("work in a minute of the outage", renewals)
        .doesNotContainKeys("zone names the lag", "failover names the lag");
  }

  private static Map<String, Integer> recover(Late late, String from) {
    List<Outcome> outcomes = new ArrayList<>();
    Workers.ALL.run(
        List.<Job>of(new Job.Lagging(late, from)).iterator(),
        (_, outcome) -> outcomes.add(outcome));
    Outcome outcome = outcomes.getFirst();

    assertThat(outcome.violation()).isEmpty();
    assertThat(outcome.results()).containsEntry("ended Completed", LaggingRecovery.GROUPS);
    assertThat(outcome.results().keySet())
        .filteredOn(observed -> observed.startsWith("west "))
        .containsExactly("west Healthy");
    return outcome.results();
  }
}
