package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ServiceAnswer;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinstorCheckTest {
  private final ManualTime time = new ManualTime(Instant.EPOCH);
  private Future<ServiceAnswer> answer =
      Future.succeededFuture(new ServiceAnswer(200, MissingNode.getInstance()));
  private int calls;
  private final LinstorCheck check =
      new LinstorCheck(
          SampleServices.of(
              new TenantView(_ -> {}),
              SampleServices.answering(KubernetesApi.class, this::call),
              SampleServices.answering(Decisions.class, (_, _) -> null),
              time));

  @Test
  void refuses_until_the_service_has_a_ready_pod_and_shares_the_answer_for_a_moment() {
    Future<ServiceAnswer> up = answer;
    answer = failure(503, "no endpoints available for service \"linstor-controller\"");
    assertThat(reason()).contains("LinstorUnavailable");
    answer = up;
    assertThat(reason()).contains("LinstorUnavailable");
    assertThat(calls).isOne();

    time.pass(Duration.ofSeconds(2));
    assertThat(reason()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "0, timed out waiting for a response",
    "403, services/proxy is forbidden",
    "404, services linstor-controller not found",
    "503, error trying to reach service: dial tcp: i/o timeout"
  })
  void a_controller_that_is_only_unreachable_from_here_refuses_nothing(int code, String message) {
    answer = failure(code, message);
    assertThat(reason()).isEmpty();
    assertThat(calls).isOne();
  }

  private Optional<String> reason() {
    return check.refusal().result().map(Refusal::reason);
  }

  private static Future<ServiceAnswer> failure(int code, String message) {
    return Future.failedFuture(
        new KubernetesFailure(KubernetesFailure.Reason.OTHER, code, message));
  }

  private Object call(String method, Object[] arguments) {
    if (method.equals("name")) {
      return "quorum";
    }
    calls++;
    return answer;
  }
}
