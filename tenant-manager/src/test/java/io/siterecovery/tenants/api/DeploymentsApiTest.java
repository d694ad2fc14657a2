package io.siterecovery.tenants.api;

import static io.siterecovery.tenants.reconciler.DeploymentReconciler.FORCE_REMOVAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.platform.KubernetesJson;
import org.junit.jupiter.api.Test;

class DeploymentsApiTest {

  private final ObjectNode zone = KubernetesJson.mapper().createObjectNode();

  @Test
  void a_removal_is_forced_if_its_caller_asks_for_that() {
    assertThat(isForcedAfterRequest(true)).isTrue();
  }

  @Test
  void an_annotation_that_a_tenant_has_set_does_not_force_a_removal() {
    zone.withObject("/metadata/annotations").put(FORCE_REMOVAL, "true");

    assertThat(isForcedAfterRequest(false)).isFalse();
  }

  @Test
  void a_second_request_leaves_a_running_removal_forced() {
    zone.withObject("/metadata/annotations").put(FORCE_REMOVAL, "true");
    zone.withObject("/metadata").put("deletionTimestamp", "2026-01-01T00:00:00Z");

    assertThat(isForcedAfterRequest(false)).isTrue();
  }

  private boolean isForcedAfterRequest(boolean force) {
    ObjectNode patch = DeploymentsApi.removalPatch(zone, force);
    ObjectNode annotations = zone.withObject("/metadata/annotations");
    annotations.setAll(patch.withObject("/metadata/annotations"));
    return annotations.path(FORCE_REMOVAL).asText().equals("true");
  }
}
