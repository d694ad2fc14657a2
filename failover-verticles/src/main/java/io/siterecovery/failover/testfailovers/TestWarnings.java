package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.testfailover.CopyWarnings;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.List;

/** Reads the evidence for a test's failure. What cannot be read never holds up the result. */
record TestWarnings(TestContext test, KubernetesApi site) {

  TestFailoverStatus addTo(TestFailoverStatus failed) {
    List<JsonNode> events = List.of();
    TestFailoverStatus next = failed;
    try {
      events = list(ResourceKind.EVENT);
    } catch (KubernetesFailure failure) {
      String why =
          failure.reason() == KubernetesFailure.Reason.FORBIDDEN
              ? "the control plane may not list Events on %s; apply the current rbac-workload.yaml there"
              : "the Events on %s could not be read";
      next =
          failed.in(
              String.valueOf(failed.phase()),
              "%.3800s; warnings may be missing, because %s"
                  .formatted(failed.message(), why.formatted(site.name())));
    }
    try {
      return new CopyWarnings(events, list(ResourceKind.VIRTUAL_MACHINE), list(ResourceKind.POD))
          .addTo(next, test.names());
    } catch (KubernetesFailure _) {
      return new CopyWarnings(events, List.of(), List.of()).addTo(next, test.names());
    }
  }

  private List<JsonNode> list(ResourceKind kind) {
    return await(site.list(kind, test.namespace(), null)).stream()
        .<JsonNode>map(KubernetesJson::tree)
        .toList();
  }
}
