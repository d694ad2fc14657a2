package io.siterecovery.sitemanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailoverRequestsTest {

  private static final Instant NOW = Instant.parse("2026-12-21T12:00:00.123Z");

  @Test
  void a_planned_move_says_no_more_than_was_asked() {
    JsonObject request =
        FailoverRequests.of(
            new JsonObject("{\"group\":\"web\",\"namespace\":\"shop\",\"target\":\"dr\"}"),
            Optional.of("ada"),
            NOW);
    assertThat(request.getJsonObject("metadata").getString("name"))
        .isEqualTo("web-failover-261221-120000123");
    assertThat(request.getJsonObject("metadata").getJsonObject("annotations"))
        .isEqualTo(new JsonObject().put("siterecovery.trilio.io/ordered-by", "ada"));
    assertThat(request.getJsonObject("spec"))
        .isEqualTo(
            new JsonObject()
                .put("protectionGroup", "web")
                .put("protectionGroupNamespace", "shop")
                .put("targetCluster", "dr"));
  }

  @Test
  void a_test_failover_records_its_requester() {
    JsonObject test =
        FailoverRequests.test(
            new JsonObject("{\"group\":\"web\",\"namespace\":\"shop\"}"), Optional.of("ada"), NOW);
    assertThat(test.getString("kind")).isEqualTo("TestFailover");
    assertThat(test.getJsonObject("metadata"))
        .isEqualTo(
            new JsonObject()
                .put("name", "web-test-261221-120000123")
                .put(
                    "annotations",
                    new JsonObject().put("siterecovery.trilio.io/ordered-by", "ada")));
  }

  @Test
  void groups_with_the_same_name_can_fail_over_at_the_same_moment() {
    RequestTimestamps times = new RequestTimestamps(Clock.fixed(NOW, ZoneOffset.UTC));
    assertThat(List.of("shop", "bank", "mail"))
        .extracting(namespace -> failover(namespace, times.next()))
        .containsExactly(
            "web-failover-261221-120000123",
            "web-failover-261221-120000124",
            "web-failover-261221-120000125");
  }

  private static String failover(String namespace, Instant at) {
    JsonObject body =
        new JsonObject().put("group", "web").put("namespace", namespace).put("target", "dr");
    return FailoverRequests.of(body, Optional.empty(), at)
        .getJsonObject("metadata")
        .getString("name");
  }

  @Test
  void force_and_emergency_are_passed_on_as_given() {
    JsonObject spec =
        FailoverRequests.of(
                new JsonObject(
                    "{\"group\":\"web\",\"target\":\"dr\",\"emergency\":true,"
                        + "\"force\":true,\"reason\":\"=1+1 \\\"fire\\\"\"}"),
                Optional.empty(),
                NOW)
            .getJsonObject("spec");
    assertThat(spec.getString("failoverType")).isEqualTo("emergency");
    assertThat(spec.getBoolean("force")).isTrue();
    assertThat(spec.getString("reason")).isEqualTo("=1+1 \"fire\"");
  }

  @Test
  void only_dry_runs_created_by_the_console_can_be_deleted() {
    JsonObject body = new JsonObject("{\"group\":\"web\",\"target\":\"dr\",\"dryRun\":true}");
    String dryRun =
        FailoverRequests.of(body, Optional.empty(), NOW)
            .getJsonObject("metadata")
            .getString("name");
    assertThat(FailoverRequests.isDryRun(dryRun)).isTrue();
    assertThat(FailoverRequests.isDryRun("web-failover-261221-120000123")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{\"group\":\"web\"}",
        "{\"group\":\"web\",\"target\":\"dr\",\"dryrun\":true}",
        "{\"group\":7,\"target\":\"dr\"}",
        "{\"group\":\"../x\",\"target\":\"dr\"}",
        "{\"group\":\"web\",\"target\":\"dr\",\"force\":\"yes\"}"
      })
  void an_invalid_request_body_is_rejected(String body) {
    assertThatThrownBy(() -> FailoverRequests.of(new JsonObject(body), Optional.empty(), NOW))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
