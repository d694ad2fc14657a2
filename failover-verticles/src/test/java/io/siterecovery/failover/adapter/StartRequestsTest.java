package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.core.group.power.Fallback;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StartRequestsTest {

  private static final String START =
      "/apis/subresources.kubevirt.io/v1/namespaces/shop/virtualmachines/db/start";

  @Test
  void an_accepted_request_is_enough() {
    assertThat(calls(Future.succeededFuture())).containsExactly(START);
  }

  @Test
  void a_start_that_is_under_way_is_enough() {
    assertThat(calls(refused(Reason.CONFLICT))).containsExactly(START);
    String recorded =
        "Internal error occurred: unable to complete request: stop/start already underway";
    assertThat(calls(Future.failedFuture(new KubernetesFailure(Reason.OTHER, 500, recorded))))
        .containsExactly(START);
  }

  @ParameterizedTest
  @EnumSource(names = {"FORBIDDEN", "NOT_FOUND", "UNREACHABLE", "OTHER"})
  void without_the_subresource_the_vm_is_started_by_its_spec(Reason reason) {
    assertThat(calls(refused(reason))).containsExactly(START, "spec", Fallback.Kind.START_BY_SPEC);
  }

  private static Future<Void> refused(Reason reason) {
    return Future.failedFuture(new KubernetesFailure(reason, 0, "refused"));
  }

  private static List<Object> calls(Future<Void> result) {
    List<Object> calls = new ArrayList<>();
    KubernetesApi cluster =
        SampleServices.answering(
            KubernetesApi.class,
            (_, arguments) -> {
              calls.add(arguments[0]);
              return result;
            });
    Future<Void> started =
        StartRequests.send(
            cluster,
            "shop",
            "db",
            () -> {
              calls.add("spec");
              return Future.succeededFuture();
            },
            fallback -> calls.add(fallback.kind()));
    assertThat(started.succeeded()).isTrue();
    return calls;
  }
}
