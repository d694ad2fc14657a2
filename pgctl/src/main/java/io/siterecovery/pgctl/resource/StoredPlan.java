package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Condition;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryPlanStatus.SiteRecovery;
import io.siterecovery.model.ResourceJson;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A RecoveryPlan that a site recovery follows. The control plane has assigned it its groups. */
public record StoredPlan(String namespace, String name, RecoveryPlanStatus status) {

  /** Empty until the control plane has evaluated the plan. */
  public static Optional<StoredPlan> of(JsonNode resource) {
    return ResourceJson.status(resource, RecoveryPlanStatus.class)
        .filter(status -> status.siteRecovery() != null)
        .map(status ->
            new StoredPlan(
                resource.at("/metadata/namespace").asText(),
                resource.at("/metadata/name").asText(),
                status));
  }

  public List<SiteRecovery.Stage> stages() {
    return Objects.requireNonNull(status.siteRecovery()).stages();
  }

  public List<SiteRecovery.Approval> approvals(String type, String target) {
    return Objects.requireNonNull(status.siteRecovery()).approvals().stream()
        .filter(one -> one.type().equals(type) && one.targetCluster().equals(target))
        .toList();
  }

  /** Why the plan is invalid, if it is. */
  public Optional<String> problem() {
    return Objects.requireNonNullElse(status.conditions(), List.<Condition>of()).stream()
        .filter(one -> one.type().equals("Ready") && one.reason().equals("Invalid"))
        .map(Condition::message)
        .findFirst();
  }
}
