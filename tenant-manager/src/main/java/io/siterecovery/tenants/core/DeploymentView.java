package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import java.util.Map;
import java.util.Optional;

/** The JSON that the API returns for a deployment. It contains no credentials. */
public final class DeploymentView {

  /**
   * Describes a deployment.
   *
   * @param zone absent while the deployment is being created
   * @param request absent once it is complete
   */
  public static ObjectNode of(
      String name,
      Optional<JsonNode> zone,
      Optional<DeploymentRequest> request,
      TenantPolicy terms) {
    ObjectNode view = ResourceJson.mapper().createObjectNode();
    view.put("name", name).put("namespace", Manifests.namespaceOf(name));
    if (zone.isPresent()) {
      ofZone(zone.get(), view);
    } else {
      view.put("phase", "Provisioning");
      view.put("message", "creating the namespace and the Kafka topics, users and ACLs");
      request.ifPresent(o -> ofRequest(o, view));
    }
    view.put("isolation", terms.isolation()).put("protocol", terms.protocol());
    terms.allowedCidrs().forEach(view.putArray("allowedCidrs")::add);
    if (terms.platformSite()) {
      view.put("platformSite", true);
    }
    view.set("limits", ResourceJson.write(terms.limits()));
    ObjectNode use = view.putObject("use");
    zone.ifPresent(found ->
        found
            .at("/status/limits")
            .forEach(limit -> use.set(limit.path("name").asText(), limit.path("used"))));
    return view;
  }

  private static void ofZone(JsonNode zone, ObjectNode view) {
    JsonNode status = zone.path("status");
    boolean removing = zone.at("/metadata/deletionTimestamp").isTextual();
    view.put(
        "phase", removing ? ZoneProgress.REMOVING : status.path("phase").asText("Provisioning"));
    message(status.path("conditions"), removing).ifPresent(text -> view.put("message", text));
    JsonNode cordoned = zone.path("metadata").path("annotations").path(ApiGroups.CORDONED);
    if (cordoned.isTextual()) {
      view.put("cordoned", cordoned.asText());
    }
    ofSpec(zone.path("spec"), view);
    if (status.has("reportedAt")) {
      view.set("reportedAt", status.get("reportedAt"));
    }
    status
        .path("findings")
        .valueStream()
        .findFirst()
        .ifPresent(worst -> view.set("worstFinding", worst));
    view.set("sites", status.path("sites").isArray() ? status.path("sites") : view.arrayNode());
    view.set(
        "conditions",
        status.path("conditions").isArray() ? status.path("conditions") : view.arrayNode());
  }

  private static void ofRequest(DeploymentRequest request, ObjectNode view) {
    ofSpec(ResourceJson.write(request.zone(Map.of())), view);
  }

  private static void ofSpec(JsonNode spec, ObjectNode view) {
    for (String field :
        new String[] {
          "storageModel",
          "failureResponse",
          "automaticDelaySeconds",
          "taintPolicy",
          "drbdActions",
          "acceptedDrbdVersions",
          "historyLimit",
          "namespaces",
          "storageClassMappings",
          "timeouts"
        }) {
      if (spec.has(field)) {
        view.set(field, spec.get(field));
      }
    }
    ObjectNode clusters = view.putObject("clusters");
    for (SiteRole role : SiteRole.values()) {
      clusters.set(role.value(), spec.path(role.value()).deepCopy());
    }
  }

  /** The message of the condition that explains the phase, if that condition is not met. */
  private static Optional<String> message(JsonNode conditions, boolean removing) {
    String wanted = removing ? ZoneProgress.REMOVABLE : ZoneProgress.PREFLIGHT;
    for (JsonNode condition : conditions) {
      boolean about = condition.path("type").asText().equals(wanted);
      if (about && (removing || condition.path("status").asText().equals("False"))) {
        return Optional.of(condition.path("message").asText());
      }
    }
    return Optional.empty();
  }

  private DeploymentView() {}
}
