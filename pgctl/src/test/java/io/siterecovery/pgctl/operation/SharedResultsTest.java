package io.siterecovery.pgctl.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.DataLosses;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatusDataLossBuilder;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.SharedCases;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** pgctl reads the result of a failover as the console does. */
class SharedResultsTest {

  static Stream<Named<JsonNode>> results() {
    return SharedCases.of("failover-results.json", "");
  }

  @ParameterizedTest
  @MethodSource("results")
  void a_failover_has_succeeded_only_when_all_its_vms_are_recovered(JsonNode one) {
    FailoverStatus status = ResourceJson.read("status", one.get("status"), FailoverStatus.class);
    assertThat(Outcome.of(status) == Outcome.SUCCEEDED).isEqualTo(one.get("succeeded").asBoolean());
  }

  static Stream<Named<JsonNode>> wording() {
    return SharedCases.of("data-loss.json", "/wording");
  }

  @ParameterizedTest
  @MethodSource("wording")
  void a_data_loss_has_the_same_words(JsonNode one) {
    Instant today = Instant.parse(SharedCases.read("data-loss.json").get("today").asText());
    DataLoss loss = ResourceJson.read("loss", one.get("loss"), DataLoss.class);
    assertThat(DataLossText.of(loss, today, one.get("partial").asBoolean()))
        .isEqualTo(one.get("text").asText());
    assertThat(DataLossText.brief(loss)).isEqualTo(one.get("brief").asText());
  }

  static Stream<Named<JsonNode>> totals() {
    return SharedCases.of("data-loss.json", "/totals");
  }

  @ParameterizedTest
  @MethodSource("totals")
  void the_losses_of_a_site_have_the_same_total(JsonNode one) {
    List<DataLoss> losses =
        one.get("risks")
            .valueStream()
            .map(risk -> ResourceJson.read("risk", risk, DataAtRisk.class))
            .map(risk ->
                FailoverStatusDataLossBuilder.builder()
                    .verdict("Unknown")
                    .since(risk.since())
                    .countedBytes(risk.bytes())
                    .lastContact(risk.lastContact())
                    .build())
            .toList();
    assertThat(DataLossText.brief(DataLosses.total(losses))).isEqualTo(one.get("brief").asText());
  }
}
