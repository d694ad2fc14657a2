package io.siterecovery.sandbox.kubernetes.resources;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.admission.Attributes;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.store.Stored;

/**
 * Serves {@code pods/binding}, by which a scheduler assigns a pod to a node. Admission sees the
 * creation of a Binding, and never the pod or its update.
 */
public record PodBinder(Cluster cluster) {

  private static final String SCHEDULED = "PodScheduled";

  public void bind(Call call, ObjectNode binding) {
    if (!Json.text(binding, "metadata", "name").equals(call.name())) {
      throw ApiError.badRequest("name in URL does not match name in Binding object");
    }
    if (Json.text(binding, "target", "name").isEmpty()) {
      throw ApiError.badRequest("target.name: Required value");
    }
    binding.put("apiVersion", "v1").put("kind", "Binding");
    Json.meta(binding).put("namespace", call.namespace());
    cluster
        .policies()
        .validate(Writer.attributes(call, Attributes.Operation.CREATE, binding, null));
    cluster.store().atomically(() -> assign(call, binding));
  }

  private Stored assign(Call call, ObjectNode binding) {
    Stored current = cluster.reader().get(call);
    ObjectNode pod = current.copy();
    String uid = Json.text(binding, "metadata", "uid");
    String node = Json.text(pod, "spec", "nodeName");
    if (!uid.isEmpty() && !uid.equals(Json.text(pod, "metadata", "uid"))) {
      throw conflict(call, "Precondition failed: UID in precondition: " + uid);
    }
    if (pod.path("metadata").has("deletionTimestamp")) {
      throw conflict(
          call, "pod %s is being deleted, cannot be assigned to a host".formatted(call.name()));
    }
    if (!node.isEmpty()) {
      throw conflict(
          call, "pod %s is already assigned to node \"%s\"".formatted(call.name(), node));
    }
    if (call.dryRun()) {
      return current;
    }
    Json.child(pod, "spec").put("nodeName", Json.text(binding, "target", "name"));
    ArrayNode conditions = Json.child(pod, "status").withArrayProperty("conditions");
    conditions.removeIf(condition -> Json.text(condition, "type").equals(SCHEDULED));
    conditions.addObject().put("type", SCHEDULED).put("status", "True");
    Stored written =
        cluster
            .store()
            .replace(cluster.table(call.resource()), current, pod, Writer.origin(call, "update"));
    if (written == null) {
      throw ApiError.modified(call.resource(), call.name());
    }
    return written;
  }

  private static ApiError conflict(Call call, String why) {
    return ApiError.conflict(call.resource(), call.name(), why);
  }
}
