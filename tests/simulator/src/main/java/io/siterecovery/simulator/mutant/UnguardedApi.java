package io.siterecovery.simulator.mutant;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A cluster API that drops the preconditions of writes. */
class UnguardedApi extends AlteredApi {

  private final Predicate<ResourceKind> which;
  private final Supplier<Future<Void>> before;

  /**
   * @param which selects the kinds whose writes lose their preconditions
   * @param before must succeed before each of those writes
   */
  UnguardedApi(KubernetesApi sound, Predicate<ResourceKind> which, Supplier<Future<Void>> before) {
    super(sound);
    this.which = which;
    this.before = before;
  }

  @Override
  public Future<GenericKubernetesResource> patch(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return which.test(kind)
        ? before.get().compose(_ -> super.patch(kind, namespace, name, stripped(patch)))
        : super.patch(kind, namespace, name, patch);
  }

  @Override
  public Future<GenericKubernetesResource> patchStatus(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return which.test(kind)
        ? before.get().compose(_ -> super.patchStatus(kind, namespace, name, stripped(patch)))
        : super.patchStatus(kind, namespace, name, patch);
  }

  @Override
  public Future<GenericKubernetesResource> mergePatch(
      ResourceKind kind, String namespace, String name, ObjectNode patch) {
    if (!which.test(kind)) {
      return super.mergePatch(kind, namespace, name, patch);
    }
    ObjectNode bare = patch.deepCopy();
    if (bare.get("metadata") instanceof ObjectNode metadata) {
      metadata.remove("resourceVersion");
    }
    return before.get().compose(_ -> super.mergePatch(kind, namespace, name, bare));
  }

  private static JsonPatch stripped(JsonPatch patch) {
    return rebuilt(patch.toJson(), false);
  }
}
