package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.ClusterIdentity;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Watch;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The API of a cluster. A mutant overrides the calls that it changes. */
class AlteredApi implements KubernetesApi {

  private final KubernetesApi sound;

  AlteredApi(KubernetesApi sound) {
    this.sound = sound;
  }

  /** The same ports, with altered APIs of both sites. */
  static Ports atSites(Ports p, UnaryOperator<KubernetesApi> alter) {
    return with(with(p, Ports::primary, alter.apply(p.primary())), Ports::dr, alter.apply(p.dr()));
  }

  /** The same ports, with altered APIs of all three clusters. */
  static Ports everywhere(Ports p, UnaryOperator<KubernetesApi> alter) {
    return with(atSites(p, alter), Ports::quorum, alter.apply(p.quorum()));
  }

  /** A patch with these operations. */
  static JsonPatch rebuilt(JsonNode operations, boolean withTests) {
    JsonPatch patch = JsonPatch.create();
    for (JsonNode operation : operations) {
      String path = operation.path("path").asText();
      Object value = KubernetesJson.mapper().convertValue(operation.path("value"), Object.class);
      switch (operation.path("op").asText()) {
        case "add" -> patch.add(path, value);
        case "replace" -> patch.replace(path, value);
        case "remove" -> patch.remove(path);
        default -> {
          if (withTests) {
            patch.test(path, value);
          }
        }
      }
    }
    return patch;
  }

  @Override
  public String name() {
    return sound.name();
  }

  @Override
  public Future<Boolean> isAllowed(String verb, ResourceKind kind, String namespace, String name) {
    return sound.isAllowed(verb, kind, namespace, name);
  }

  @Override
  public Future<ClusterIdentity> identify() {
    return sound.identify();
  }

  @Override
  public Future<Optional<GenericKubernetesResource>> get(
      ResourceKind kind, String namespace, String name) {
    return sound.get(kind, namespace, name);
  }

  @Override
  public Future<List<GenericKubernetesResource>> list(
      ResourceKind kind, @Nullable String namespace, @Nullable String labelSelector) {
    return sound.list(kind, namespace, labelSelector);
  }

  @Override
  public Future<GenericKubernetesResource> create(
      ResourceKind kind, GenericKubernetesResource object) {
    return sound.create(kind, object);
  }

  @Override
  public Future<GenericKubernetesResource> patch(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return sound.patch(kind, namespace, name, patch);
  }

  @Override
  public Future<GenericKubernetesResource> patchStatus(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return sound.patchStatus(kind, namespace, name, patch);
  }

  @Override
  public Future<GenericKubernetesResource> dryRunCreate(
      ResourceKind kind, GenericKubernetesResource object) {
    return sound.dryRunCreate(kind, object);
  }

  @Override
  public Future<GenericKubernetesResource> dryRunPatch(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return sound.dryRunPatch(kind, namespace, name, patch);
  }

  @Override
  public Future<GenericKubernetesResource> mergePatch(
      ResourceKind kind, String namespace, String name, ObjectNode patch) {
    return sound.mergePatch(kind, namespace, name, patch);
  }

  @Override
  public Future<Void> delete(
      ResourceKind kind, String namespace, String name, @Nullable String uid) {
    return sound.delete(kind, namespace, name, uid);
  }

  @Override
  public Future<Void> deleteUnchanged(
      ResourceKind kind, String namespace, String name, String resourceVersion) {
    return sound.deleteUnchanged(kind, namespace, name, resourceVersion);
  }

  @Override
  public Watch follow(
      ResourceKind kind, @Nullable String namespace, Selector selector, Follower handler) {
    return sound.follow(kind, namespace, selector, handler);
  }
}
