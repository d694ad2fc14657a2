package io.siterecovery.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A label selector for the VMs of one namespace. An empty one matches all of them. */
public record VmSelector(
    @Schema(
            value =
                "Namespace of the VMs. Needed only for a group that is defined on the quorum cluster.",
            pattern = Names.LABEL,
            maxLength = Names.LABEL_LENGTH)
        @Nullable String namespace,
    @Schema(
            value = "Labels that a VirtualMachine must have.",
            maxItems = 32,
            maxLength = Names.LABEL_LENGTH)
        @Nullable Map<String, String> matchLabels,
    @Schema(value = "Further requirements for its labels.", maxItems = 32)
        @Nullable List<Requirement> matchExpressions) {

  @Rule(
      value = "(self.operator in ['In', 'NotIn']) == has(self.values)",
      message = "In and NotIn require values, and the other operators accept none")
  public record Requirement(
      @Schema(
              value = "Key of the label.",
              pattern = Names.QUALIFIED,
              maxLength = Names.QUALIFIED_LENGTH)
          String key,
      @Schema(
              value = "Relation of the label to the values.",
              words = {"In", "NotIn", "Exists", "DoesNotExist"})
          String operator,
      @Schema(
              value = "Values for In and NotIn.",
              minItems = 1,
              maxItems = 64,
              maxLength = Names.LABEL_LENGTH)
          @Nullable List<String> values) {}

  /** Whether an object with these {@code metadata.labels} matches. */
  public boolean matches(JsonNode labels) {
    return matches(ResourceJson.write(this), labels);
  }

  /** The same for any Kubernetes label selector. An unknown operator matches nothing. */
  public static boolean matches(JsonNode selector, JsonNode labels) {
    return hasAll(selector.path("matchLabels"), labels)
        && selector
            .path("matchExpressions")
            .valueStream()
            .allMatch(requirement -> meets(requirement, labels));
  }

  /** Whether the labels include all of the wanted ones. */
  public static boolean hasAll(JsonNode wanted, JsonNode labels) {
    return wanted
        .propertyStream()
        .allMatch(label -> label.getValue().equals(labels.path(label.getKey())));
  }

  private static boolean meets(JsonNode requirement, JsonNode labels) {
    JsonNode value = labels.path(requirement.path("key").asText());
    boolean listed = requirement.path("values").valueStream().anyMatch(value::equals);
    return switch (requirement.path("operator").asText()) {
      case "In" -> listed;
      case "NotIn" -> !listed;
      case "Exists" -> !value.isMissingNode();
      case "DoesNotExist" -> value.isMissingNode();
      default -> false;
    };
  }
}
