package io.siterecovery.sandbox.kubernetes.resources;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.store.Stored;

/** The admission plugin PersistentVolumeClaimResize: a PVC grows only if its class allows it. */
record ResizeGuard(Cluster cluster) {

  void check(Call call, ObjectNode object, ObjectNode before) {
    if (call.resource().group().isEmpty()
        && call.resource().plural().equals("persistentvolumeclaims")
        && request(object).compareTo(request(before)) > 0
        && !allowsExpansion(Json.text(object, "spec", "storageClassName"))) {
      throw ApiError.forbidden(
          call.resource(),
          call.name(),
          "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize");
    }
  }

  private static Quantity request(ObjectNode pvc) {
    return new Quantity(pvc.at("/spec/resources/requests/storage").asText("0"));
  }

  private boolean allowsExpansion(String name) {
    ApiResource classes = cluster.catalog().find("storage.k8s.io", "v1", "storageclasses");
    Stored found = classes == null ? null : cluster.store().get(cluster.table(classes), "", name);
    return found != null && found.copy().path("allowVolumeExpansion").asBoolean();
  }
}
