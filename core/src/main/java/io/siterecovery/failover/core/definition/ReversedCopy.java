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
        && withAnyPowerState().map(ReversedCopy::digest).noneMatch(copied::equals)
        && !DefinitionCopy.formerDigests(ResourceKind.VIRTUAL_MACHINE, found).contains(copied);
  }

  /** The digest includes the run strategy, which each stop and start changes. That is no edit. */
  private Stream<JsonNode> withAnyPowerState() {
    Stream<JsonNode> others =
        Stream.of(
                RunStrategy.ALWAYS,
                "RerunOnFailure",
                RunStrategy.MANUAL,
                RunStrategy.ONCE,
                RunStrategy.HALTED,
                "")
            .map(strategy -> {
              ObjectNode vm = found.deepCopy();
              vm.withObject("/metadata/annotations").remove(ApiGroups.RUN_STRATEGY);
              ObjectNode spec = vm.withObject("/spec").remove(List.of("running", "runStrategy"));
              if (!strategy.isEmpty()) {
                spec.put("runStrategy", strategy);
              }
              return vm;
            });
    return Stream.concat(Stream.of(found), others);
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
