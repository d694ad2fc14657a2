package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * A permission that the control plane requires on a workload cluster.
 *
 * @param name of the only object that it covers; empty: all objects
 */
public record RequiredPermission(String group, String resource, String verb, String name) {

  /**
   * Every permission in a ClusterRole, so that preflight checks exactly what the manifest grants.
   */
  public static List<RequiredPermission> of(JsonNode clusterRole) {
    List<RequiredPermission> rights = new ArrayList<>();
    for (JsonNode rule : clusterRole.path("rules")) {
      JsonNode names = rule.path("resourceNames");
      for (JsonNode group : rule.path("apiGroups")) {
        for (JsonNode resource : rule.path("resources")) {
          for (JsonNode verb : rule.path("verbs")) {
            rights.add(
                new RequiredPermission(
                    group.asText(),
                    resource.asText(),
                    verb.asText(),
                    names.isEmpty() ? "" : names.get(0).asText()));
          }
        }
      }
    }
    return List.copyOf(rights);
  }

  @Override
  public String toString() {
    return verb + " " + resource + (group.isEmpty() ? "" : "." + group);
  }
}
