package io.siterecovery.failover.adapter;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;

/** Writes the seal annotation, which identifies an object as created by the control plane. */
public final class Seals {

  /** Tests the UID, not the resourceVersion, because controllers update new objects immediately. */
  public static Future<GenericKubernetesResource> write(
      KubernetesApi cluster, KubernetesEvents.InvolvedObject object, String seal) {
    return cluster.patch(
        object.kind(),
        object.namespace(),
        object.name(),
        JsonPatch.create()
            .test("/metadata/uid", object.uid())
            .add("/metadata/annotations/" + JsonPatch.escape(ApiGroups.SEAL), seal));
  }

  private Seals() {}
}
