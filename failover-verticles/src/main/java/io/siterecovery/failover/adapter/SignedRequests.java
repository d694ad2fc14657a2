package io.siterecovery.failover.adapter;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.CustomKind;
import io.siterecovery.model.CustomKind.Trait;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Creates Failovers and TestFailovers with the control plane as their requester. Another user's
 * Failover therefore cannot pose as our copy, and a copy's requester is read from its original.
 */
public final class SignedRequests {

  /**
   * Creates the object. If the requester cannot be set, it is omitted rather than blocking a
   * failover.
   *
   * @param parts of the object besides its metadata
   */
  public static Future<GenericKubernetesResource> create(
      KubernetesApi cluster,
      ResourceKind kind,
      String namespace,
      String name,
      Map<String, String> annotations,
      Map<String, Object> parts) {
    return cluster
        .identify()
        .map(we -> we.user().filter(_ -> isRequest(kind)))
        .otherwise(Optional.empty())
        .compose(user -> {
          Map<String, String> signed = new HashMap<>(annotations);
          user.ifPresent(us -> signed.put(ApiGroups.ORDERED_BY, us));
          return cluster.create(kind, ResponseFacts.object(kind, namespace, name, signed, parts));
        })
        .recover(e ->
            isRequest(kind) && e instanceof KubernetesFailure f && f.reason() == Reason.FORBIDDEN
                ? cluster.create(
                    kind, ResponseFacts.object(kind, namespace, name, annotations, parts))
                : Future.failedFuture(e));
  }

  private static boolean isRequest(ResourceKind kind) {
    return CustomKind.with(Trait.REQUEST).contains(kind);
  }

  private SignedRequests() {}
}
