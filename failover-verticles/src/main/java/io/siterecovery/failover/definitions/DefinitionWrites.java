package io.siterecovery.failover.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.KubernetesEvents;
import io.siterecovery.failover.adapter.RetainedVolumes;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.GuestIdentity;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.util.Optional;

/** Reads and writes the full resources that are synced between sites. */
public final class DefinitionWrites {

  private final Ports ports;
  private final Deletions deletions;

  public DefinitionWrites(Ports ports) {
    this.ports = ports;
    this.deletions = new Deletions(ports);
  }

  /**
   * @param resourceVersion the last known one; empty if it is not known
   */
  public Future<Optional<JsonNode>> read(ClusterId cluster, ObjectRef id, String resourceVersion) {
    return ports
        .cluster(cluster.name())
        .get(id.kind(), id.namespace(), id.name(), resourceVersion)
        .map(found -> found.map(KubernetesJson::tree));
  }

  public Future<JsonNode> create(ClusterId cluster, ObjectRef id, ObjectNode object) {
    GenericKubernetesResource made = KubernetesJson.object(object);
    made.setApiVersion(id.kind().apiVersion());
    made.setKind(id.kind().kind());
    return ports
        .cluster(cluster.name())
        .create(id.kind(), made)
        .map(KubernetesJson::tree)
        .compose(response -> withoutRandomSerial(cluster, id, object, response));
  }

  private Future<JsonNode> withoutRandomSerial(
      ClusterId cluster, ObjectRef id, ObjectNode copy, JsonNode made) {
    return id.kind().equals(ResourceKind.VIRTUAL_MACHINE)
        ? GuestIdentity.withoutRandomSerial(copy, made)
            .map(patch -> change(cluster, id, patch).otherwise(made))
            .orElseGet(() -> Future.succeededFuture(made))
        : Future.succeededFuture(made);
  }

  /**
   * Deletes an object, unless it is the PVC of a volume that is not retained.
   *
   * @param found as it was read; an object that has changed since is not deleted
   */
  public Future<Void> delete(
      ClusterId cluster, ObjectRef id, JsonNode found, DeletionReason reason) {
    KubernetesApi api = ports.cluster(cluster.name());
    KubernetesEvents.InvolvedObject object =
        new KubernetesEvents.InvolvedObject(
            id.kind(), id.namespace(), id.name(), found.at("/metadata/uid").asText());
    String version = found.at("/metadata/resourceVersion").asText();
    return RetainedVolumes.check(api, found.at("/spec/volumeName").asText())
        .compose(_ -> deletions.deleteUnchanged(api, object, version, reason));
  }

  public Future<JsonNode> change(ClusterId cluster, ObjectRef id, ObjectNode patch) {
    return ports
        .cluster(cluster.name())
        .mergePatch(id.kind(), id.namespace(), id.name(), patch)
        .map(KubernetesJson::tree);
  }
}
