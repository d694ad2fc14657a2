package io.siterecovery.tenants.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.bucket4j.TimeMeter;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.core.Access;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallersTest {

  private static final String OURS = "site-recovery";
  private static final String HERE = "2001:db8:0:0:0:0:0:1";

  private final List<JsonNode> asked = new ArrayList<>();
  private final CallerRateLimiter unknownTokens =
      new CallerRateLimiter(1, TimeMeter.SYSTEM_NANOTIME);
  private String audience = OURS;

  @Test
  void a_token_must_be_for_us_and_all_that_is_known_of_its_bearer_decides() {
    Callers callers = new Callers(this::answer, OURS, Clock.systemUTC(), unknownTokens);
    Callers.Caller caller = callers.caller("Bearer t", HERE);
    assertThat(asked.getFirst().at("/spec/audiences/0").asText()).isEqualTo(OURS);
    assertThat(callers.isAllowed(caller, Access.VIEW, Optional.of("web"))).isTrue();
    JsonNode subject = asked.getLast().path("spec");
    assertThat(subject.path("user").asText()).isEqualTo("jane");
    assertThat(subject.at("/extra/scopes").toString()).isEqualTo("[\"read\",\"write\"]");
  }

  @Test
  void a_token_for_another_audience_is_refused() {
    audience = "vault";
    Callers callers = new Callers(this::answer, OURS, Clock.systemUTC(), unknownTokens);
    assertThatThrownBy(() -> callers.caller("Bearer t", HERE)).isInstanceOf(Problem.class);
  }

  @Test
  void guessed_tokens_are_limited_and_known_callers_are_not_affected() {
    Callers callers = new Callers(this::answer, OURS, Clock.systemUTC(), unknownTokens);
    callers.caller("Bearer known", HERE);
    audience = "vault";
    for (int i = 0; i < 100; i++) {
      String guess = "Bearer guess-" + i;
      String address = "2001:db8:0:0:0:0:0:" + i;
      assertThatThrownBy(() -> callers.caller(guess, address)).isInstanceOf(Problem.class);
    }
    assertThat(asked).hasSizeLessThan(20);
    callers.caller("Bearer known", HERE);
    audience = OURS;
    callers.caller("Bearer new", "192.0.2.1");
  }

  private Future<JsonNode> answer(String path, ObjectNode question) {
    asked.add(question);
    String response =
        path.endsWith("tokenreviews")
            ? """
            {"status": {"authenticated": true, "audiences": ["%s"], "user":
             {"username": "jane", "groups": ["a"],
              "extra": {"scopes": ["read", "write"]}}}}\
            """
                .formatted(audience)
            : """
            {"status": {"allowed": true}}\
            """;
    try {
      return Future.succeededFuture(KubernetesJson.mapper().readTree(response));
    } catch (JsonProcessingException e) {
      return Future.failedFuture(e);
    }
  }
}
