package io.siterecovery.sandbox.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.api.Selector;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.util.List;

/** The {@code matchConstraints} of a policy or {@code matchResources} of a binding. */
record ResourceMatch(JsonNode match) {

  /**
   * Whether a write matches. A match without rules selects all writes, like a binding without
   * matchResources.
   */
  boolean matches(Attributes write, JsonNode namespaceObject) {
    JsonNode rules = match.path("resourceRules");
    if (rules.size() > 0 && !any(rules, write)) {
      return false;
    }
    if (any(match.path("excludeResourceRules"), write)) {
      return false;
    }
    JsonNode selector = match.path("objectSelector");
    JsonNode before = write.before();
    return (Selector.selects(selector, write.subject())
            || (before != null && Selector.selects(selector, before)))
        && (namespaceObject.isMissingNode()
            || Selector.selects(match.path("namespaceSelector"), namespaceObject));
  }

  private static boolean any(JsonNode rules, Attributes write) {
    for (JsonNode rule : rules) {
      if (matchesRule(rule, write)) {
        return true;
      }
    }
    return false;
  }

  private static boolean matchesRule(JsonNode rule, Attributes write) {
    ApiResource resource = write.resource();
    String scope = Json.text(rule, "scope");
    boolean inScope =
        scope.isEmpty()
            || scope.equals("*")
            || scope.equals(resource.namespaced() ? "Namespaced" : "Cluster");
    JsonNode names = rule.path("resourceNames");
    // With matchPolicy Equivalent (the default), a rule for one version of a resource applies
    // to all its versions.
    boolean anyVersion = rule.path("apiVersions").size() > 0;
    return inScope
        && anyVersion
        && has(rule.path("apiGroups"), resource.group())
        && has(rule.path("operations"), write.operation().name())
        && hasResource(rule.path("resources"), resource.plural(), write.subresource())
        && (names.isEmpty() || Json.strings(names).contains(write.name()));
  }

  private static boolean has(JsonNode values, String wanted) {
    List<String> texts = Json.strings(values);
    return texts.contains("*") || texts.contains(wanted);
  }

  private static boolean hasResource(JsonNode values, String plural, String subresource) {
    List<String> texts = Json.strings(values);
    if (subresource.isEmpty()) {
      return texts.contains("*") || texts.contains("*/*") || texts.contains(plural);
    }
    return texts.contains("*/*")
        || texts.contains(plural + "/*")
        || texts.contains("*/" + subresource)
        || texts.contains(plural + "/" + subresource);
  }
}
