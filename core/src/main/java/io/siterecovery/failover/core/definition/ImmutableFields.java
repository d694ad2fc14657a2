package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import java.util.List;

/**
 * Fields that API servers refuse to change in an existing object. If an object differs in one of
 * them, it has to be created again.
 */
final class ImmutableFields {

  /** Whether an API server refuses this merge patch because of immutable fields. */
  static boolean forbids(ResourceKind kind, JsonNode found, JsonNode patch) {
    if (kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
      return patch.has("spec") && !accepts(found, patch.path("spec"));
    }
    if (kind.equals(ResourceKind.CONTROLLER_REVISION)) {
      return patch.has("data");
    }
    if (kind.equals(ResourceKind.SERVICE)) {
      return patch.path("spec").has("clusterIP") || patch.path("spec").has("loadBalancerClass");
    }
    boolean sealed =
        found.path("immutable").asBoolean()
            && List.of("data", "binaryData", "stringData", "immutable").stream()
                .anyMatch(patch::has);
    return sealed || (kind.equals(ResourceKind.SECRET) && patch.has("type"));
  }

  /**
   * Whether a PVC accepts the changes. A bound PVC can be expanded; an unbound PVC can have its
   * volumeName set once.
   */
  private static boolean accepts(JsonNode claim, JsonNode changes) {
    if (claim.at("/status/phase").asText().equals("Bound")) {
      return !changes.has("volumeName");
    }
    boolean named = !claim.at("/spec/volumeName").asText().isEmpty();
    return !named && changes.has("volumeName") && changes.size() == 1;
  }

  private ImmutableFields() {}
}
