package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.Manifests.Manifest;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads and writes objects on the quorum cluster. Blocks, so call it on a virtual-thread context.
 */
public record Quorum(KubernetesCluster cluster, DeletionEvents deletions) {

  public Optional<JsonNode> get(ResourceKind kind, String namespace, String name) {
    return await(cluster.get(kind, namespace, name)).map(KubernetesJson::tree);
  }

  /** Creates an object; returns false if one of that name exists. */
  public boolean create(Manifest manifest) {
    try {
      await(cluster.create(manifest.kind(), KubernetesJson.object(manifest.object())));
      return true;
    } catch (KubernetesFailure e) {
      if (e.reason() == Reason.ALREADY_EXISTS) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Creates an object, or patches the existing one if we manage it and a field differs. Objects
   * that someone else created are left unchanged.
   */
  public void ensure(Manifest manifest) {
    Optional<JsonNode> present = get(manifest.kind(), manifest.namespace(), manifest.name());
    if (present.isEmpty()) {
      create(manifest);
    } else if (isOurs(present.get()) && !KubernetesJson.covers(present.get(), manifest.object())) {
      await(
          cluster.mergePatch(
              manifest.kind(), manifest.namespace(), manifest.name(), manifest.object()));
    }
  }

  public void merge(ResourceKind kind, String namespace, String name, ObjectNode patch) {
    await(cluster.mergePatch(kind, namespace, name, patch));
  }

  /** Deletes an object if the tenant-manager created it. */
  public void deleteIfOurs(ResourceKind kind, String namespace, String name, Cause cause) {
    get(kind, namespace, name).filter(Quorum::isOurs).ifPresent(ours -> delete(kind, ours, cause));
  }

  /** Deletes an object with a UID precondition, unless it is already terminating. */
  public void delete(ResourceKind kind, JsonNode object, Cause cause) {
    JsonNode metadata = object.path("metadata");
    if (metadata.hasNonNull("deletionTimestamp")) {
      return;
    }
    String namespace = metadata.path("namespace").asText("");
    String name = metadata.path("name").asText();
    try {
      await(cluster.delete(kind, namespace, name, metadata.path("uid").asText()));
      deletions.deleted(cluster, kind, namespace, name, cause);
    } catch (KubernetesFailure e) {
      if (e.reason() != Reason.NOT_FOUND) {
        throw e;
      }
    }
  }

  /** The decoded values of a Secret; empty if it does not exist. */
  public Optional<Map<String, SecretText>> secret(String namespace, String name) {
    return get(ResourceKind.SECRET, namespace, name).map(Quorum::decoded);
  }

  /**
   * Whether the tenant-manager created the object. Only such objects may be changed and deleted.
   */
  public static boolean isOurs(JsonNode object) {
    return object
        .path("metadata")
        .path("labels")
        .path(Manifests.MANAGED_BY)
        .asText()
        .equals(Manifests.MANAGER);
  }

  private static Map<String, SecretText> decoded(JsonNode secret) {
    Map<String, SecretText> values = new TreeMap<>();
    secret
        .path("data")
        .properties()
        .forEach(entry -> {
          try {
            values.put(
                entry.getKey(),
                SecretText.of(Base64.getDecoder().decode(entry.getValue().asText())));
          } catch (IllegalArgumentException e) {
            values.put(entry.getKey(), SecretText.of(""));
          }
        });
    return values;
  }
}
