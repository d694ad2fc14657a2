package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.Difference;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Changes that a site makes to its copy of a VM, such as a node selector added by a webhook. They
 * are recorded on the copy and are not synced back to the original after a failover.
 */
record SiteChanges(String text, JsonNode copy, JsonNode source) {

  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final ObjectNode NOTHING = JSON.createObjectNode();

  static final SiteChanges NONE = new SiteChanges("", NOTHING, NOTHING);

  /**
   * @param wanted the copy as we write it
   * @param form the copy that was found, in the same form
   */
  static SiteChanges of(JsonNode wanted, JsonNode form, JsonNode found, JsonNode source) {
    return DefinitionPolicy.annotation(found, ApiGroups.COPY_OF).isEmpty()
        ? NONE
        : new SiteChanges(Difference.patch(form, wanted).toString(), found, source);
  }

  /**
   * The record is valid only until the source changes, because the site may then mutate the copy
   * differently.
   */
  boolean areRecorded() {
    return !text.isEmpty()
        && text.equals(DefinitionPolicy.annotation(copy, ApiGroups.SITE_CHANGES))
        && ReversedCopy.digest(source)
            .equals(DefinitionPolicy.annotation(copy, ApiGroups.COPIED_SPEC));
  }

  /** The merge patch that records the changes on the copy; empty if they are already recorded. */
  Optional<ObjectNode> toRecord() {
    if (text.isEmpty() || areRecorded()) {
      return Optional.empty();
    }
    ObjectNode patch = JSON.createObjectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.set("resourceVersion", copy.at("/metadata/resourceVersion"));
    metadata
        .putObject("annotations")
        .put(ApiGroups.SITE_CHANGES, text)
        .put(ApiGroups.COPIED_SPEC, ReversedCopy.digest(source));
    return Optional.of(patch);
  }

  /**
   * Removes the changes of the copy's site from the definition that the original will get.
   *
   * @param wanted definition of the original, made from the copy
   */
  static void takeBack(ObjectNode wanted, JsonNode copy, JsonNode original) {
    takeBack(
        wanted, recordedOn(copy), DefinitionCopy.asItIs(ResourceKind.VIRTUAL_MACHINE, original));
  }

  /** Whether the VM's site has changed the rules that choose its node. */
  static boolean affectScheduling(JsonNode vm) {
    JsonNode guest = recordedOn(vm).at("/spec/template/spec");
    return Stream.of(
            "/nodeSelector",
            "/affinity",
            "/tolerations",
            "/topologySpreadConstraints",
            "/domain/cpu/model",
            "/domain/cpu/features",
            "/domain/machine")
        .anyMatch(field -> !guest.at(field).isMissingNode());
  }

  private static JsonNode recordedOn(JsonNode vm) {
    try {
      return JSON.readTree(DefinitionPolicy.annotation(vm, ApiGroups.SITE_CHANGES));
    } catch (JsonProcessingException notOurs) {
      // Another program has written the annotation, so the changes are not known.
      return NOTHING;
    }
  }

  /** A field that a user has changed again since then is carried to the original. */
  private static void takeBack(ObjectNode wanted, JsonNode changes, ObjectNode original) {
    changes
        .properties()
        .forEach(change -> {
          String name = change.getKey();
          JsonNode before = original.path(name);
          JsonNode now = wanted.path(name);
          if (change.getValue() instanceof ObjectNode inner && now instanceof ObjectNode part) {
            takeBack(part, inner, before instanceof ObjectNode o ? o : NOTHING);
            if (part.isEmpty() && before.isMissingNode()) {
              wanted.remove(name);
            }
          } else if (change.getValue().isNull()
              ? now.isMissingNode()
              : now.equals(change.getValue())) {
            if (before.isMissingNode()) {
              wanted.remove(name);
            } else {
              wanted.set(name, before.deepCopy());
            }
          }
        });
  }
}
