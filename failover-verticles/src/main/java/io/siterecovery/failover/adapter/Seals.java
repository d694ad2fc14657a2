package io.siterecovery.failover.adapter;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;

/** Writes the seal by which an object is recognised as one that the control plane created. */
public final class Seals {

    /** The write tests the uid and not the version, which controllers change on a new object. */
    public static Future<GenericKubernetesResource> write(
            KubernetesApi cluster, Events.About object, String seal) {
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
