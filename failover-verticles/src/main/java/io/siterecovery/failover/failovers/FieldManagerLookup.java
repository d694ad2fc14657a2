package io.siterecovery.failover.failovers;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.RequestOrigin;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the client that set {@code force} on a Failover: the field manager, not the user.
 * Informational only.
 */
public final class FieldManagerLookup {

  private final Ports ports;

  public FieldManagerLookup(Ports ports) {
    this.ports = ports;
  }

  /**
   * Reads the user's object on the cluster where it was created.
   *
   * @param name of the Failover in {@code dr-<d>}
   */
  public Future<Optional<String>> of(String name, CustomResourceFact failover) {
    ObjectRef at =
        RequestOrigin.of(ports.tenant(), failover)
            .orElse(
                new ObjectRef(
                    FactKey.QUORUM, ResourceKind.FAILOVER, ports.tenant().namespace(), name));
    return Urgency.TELLS.during(() -> of(at.kind(), at.cluster(), at.namespace(), at.name()));
  }

  private Future<Optional<String>> of(
      ResourceKind kind, String cluster, String namespace, String name) {
    return ports
        .cluster(cluster)
        .get(kind, namespace, name)
        .compose(found ->
            kind.equals(ResourceKind.FAILOVER)
                    && found.filter(FieldManagerLookup::isOurTwin).isPresent()
                ? of(ResourceKind.ALIAS_FAILOVER, cluster, namespace, name)
                : Future.succeededFuture(found.flatMap(FieldManagerLookup::managerOfForce)));
  }

  private static boolean isOurTwin(GenericKubernetesResource object) {
    Map<String, String> annotations = object.getMetadata().getAnnotations();
    return annotations != null && annotations.containsKey(ApiGroups.ALIAS_OF);
  }

  static Optional<String> managerOfForce(GenericKubernetesResource object) {
    for (JsonNode entry : KubernetesJson.tree(object).at("/metadata/managedFields")) {
      if (entry.at("/fieldsV1/f:spec").has("f:force") && entry.hasNonNull("manager")) {
        return Optional.of(entry.path("manager").asText());
      }
    }
    return Optional.empty();
  }
}
