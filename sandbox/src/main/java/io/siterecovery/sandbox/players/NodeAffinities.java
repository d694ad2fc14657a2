package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Node;
import java.util.Map;
import java.util.Objects;

/** The node affinity of a VMI, as the scheduler's NodeAffinity plugin evaluates it. */
record NodeAffinities(JsonNode affinity) {

  private static final ObjectMapper MAPPER = new ObjectMapper();

  static NodeAffinities of(GenericKubernetesResource vmi) {
    Object affinity = vmi.get("spec", "affinity", "nodeAffinity");
    return new NodeAffinities(
        affinity == null ? MAPPER.missingNode() : MAPPER.valueToTree(affinity));
  }

  boolean allows(Node node) {
    JsonNode required = affinity.path("requiredDuringSchedulingIgnoredDuringExecution");
    return !required.isObject()
        || required.path("nodeSelectorTerms").valueStream().anyMatch(t -> matches(t, node));
  }

  int score(Node node) {
    return affinity
        .path("preferredDuringSchedulingIgnoredDuringExecution")
        .valueStream()
        .filter(term -> matches(term.path("preference"), node))
        .mapToInt(term -> term.path("weight").asInt())
        .sum();
  }

  /** An empty term matches no node. */
  private static boolean matches(JsonNode term, Node node) {
    JsonNode expressions = term.path("matchExpressions");
    JsonNode fields = term.path("matchFields");
    Map<String, String> labels =
        Objects.requireNonNullElse(node.getMetadata().getLabels(), Map.of());
    Map<String, String> name = Map.of("metadata.name", node.getMetadata().getName());
    return !(expressions.isEmpty() && fields.isEmpty())
        && expressions.valueStream().allMatch(rule -> holds(rule, labels))
        && fields.valueStream().allMatch(rule -> holds(rule, name));
  }

  private static boolean holds(JsonNode rule, Map<String, String> values) {
    String value = values.get(rule.path("key").asText());
    boolean listed = rule.path("values").valueStream().anyMatch(v -> v.asText().equals(value));
    long bound = rule.at("/values/0").asLong();
    return switch (rule.path("operator").asText()) {
      case "In" -> listed;
      case "NotIn" -> !listed;
      case "Exists" -> value != null;
      case "DoesNotExist" -> value == null;
      case "Gt" -> value != null && isNumber(value) && Long.parseLong(value) > bound;
      case "Lt" -> value != null && isNumber(value) && Long.parseLong(value) < bound;
      default -> false;
    };
  }

  private static boolean isNumber(String value) {
    return value.matches("-?\\d{1,18}");
  }
}
