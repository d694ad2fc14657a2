package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.RunStrategy;
import java.util.List;
import java.util.stream.Stream;

/**
 * Handles a VM that runs as the copy after a failover, so that the original is now the sync target.
 * The original is not overwritten if a user has also edited it, for example while its site was
 * disconnected.
 *
 * @param source the VM at the active site
 * @param found the VM at the standby site
 */
record ReversedCopy(JsonNode source, JsonNode found) {

  /** Whether {@code source} was copied from {@code found}. */
  boolean isOriginal() {
    return ReversedCopy.annotate(found, ApiGroups.COPY_OF).isEmpty()
        && annotate(source, ApiGroups.COPY_OF).equals(found.at("/metadata/uid").asText());
  }

  /**
   * Whether the original was changed since it was copied, and before it first followed the copy.
   */
  boolean isContested() {
    String copied = annotate(source, ApiGroups.COPIED_SPEC);
    return isOriginal()
        && !copied.isEmpty()
        && !copied.equals(annotate(found, ApiGroups.CARRIED_SPEC))
        && !copied.equals(digest(found))
        && !copied.equals(digest(beforeItsStop()))
        && !DefinitionCopy.formerDigests(ResourceKind.VIRTUAL_MACHINE, found).contains(copied);
  }

  /** An owner's stop replaces the run strategy, which only the copy remembers. That is no edit. */
  private JsonNode beforeItsStop() {
    String strategy = annotate(source, ApiGroups.RUN_STRATEGY);
    if (strategy.isEmpty() || !found.at("/spec/runStrategy").asText().equals(RunStrategy.HALTED)) {
      return found;
    }
    ObjectNode before = found.deepCopy();
    before.withObject("/spec").put("runStrategy", strategy);
    return before;
  }

  /**
   * Adds the annotations by which a later comparison recognises which of the two VMs was changed.
   */
  void annotate(ObjectNode annotations) {
    if (!isOriginal()) {
      annotations.put(ApiGroups.COPIED_SPEC, digest(source));
      return;
    }
    String copied = annotate(source, ApiGroups.COPIED_SPEC);
    if (!copied.isEmpty()) {
      annotations.put(ApiGroups.CARRIED_SPEC, copied);
    }
  }

  /**
   * Records the revisions that a patch pins on the original although the user has not pinned them,
   * so that they are unpinned again.
   */
  void recordPins(ObjectNode patch) {
    List<String> ours =
        Stream.of("/spec/instancetype/revisionName", "/spec/preference/revisionName")
            .filter(pin -> patch.at(pin).isTextual() && !source.at(pin).isTextual())
            .map(pin -> patch.at(pin).asText())
            .toList();
    if (!ours.isEmpty() && annotate(found, ApiGroups.COPY_OF).isEmpty()) {
      patch
          .withObject("/metadata/annotations")
          .put(ApiGroups.PINNED_REVISIONS, String.join(",", ours));
    }
  }

  static String digest(JsonNode vm) {
    return DefinitionCopy.digest(ResourceKind.VIRTUAL_MACHINE, vm);
  }

  private static String annotate(JsonNode object, String key) {
    return object.path("metadata").path("annotations").path(key).asText();
  }
}
