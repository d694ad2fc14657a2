package io.siterecovery.pgctl.release;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.DirectRelease;
import io.siterecovery.common.SiteVms;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.pgctl.cluster.ApiServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A start guard that keeps VMs from starting at a site.
 *
 * @param object the Namespace, read before {@code boots}
 * @param boots the current boot IDs of the site's nodes
 * @param booted the nodes whose boot it has not released
 */
record ClosedGuard(
    String deployment, JsonNode object, StartGuard guard, Set<String> boots, List<String> booted) {

  /**
   * @param only null: all namespaces
   */
  static List<ClosedGuard> at(ApiServer site, @Nullable String only) {
    List<JsonNode> namespaces =
        only == null
            ? site.list(ResourceKind.NAMESPACE, null)
            : site.find(ApiServer.path(ResourceKind.NAMESPACE, null, only)).stream().toList();
    List<JsonNode> nodes = site.list(ResourceKind.NODE, null);
    Set<String> boots = DirectRelease.boots(nodes);
    List<ClosedGuard> closed = new ArrayList<>();
    for (JsonNode namespace : namespaces) {
      for (String deployment : deployments(namespace)) {
        StartGuard.of(deployment, namespace)
            .filter(guard -> DirectRelease.isClosed(guard, boots))
            .map(
                guard -> new ClosedGuard(deployment, namespace, guard, boots, booted(nodes, guard)))
            .ifPresent(closed::add);
      }
    }
    return closed;
  }

  private static List<String> deployments(JsonNode namespace) {
    String prefix = StartGuard.label("");
    return namespace
        .at("/metadata/labels")
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(label -> label.startsWith(prefix))
        .map(label -> label.substring(prefix.length()))
        .toList();
  }

  private static List<String> booted(List<JsonNode> nodes, StartGuard guard) {
    return nodes.stream()
        .filter(node -> {
          String boot = node.at("/status/nodeInfo/bootID").asText();
          String manual = node.at("/metadata/annotations").path(ApiGroups.DRBD_RELEASE).asText();
          return !guard.boots().contains(boot) && !manual.contains(boot);
        })
        .map(node -> node.at("/metadata/name").asText())
        .toList();
  }

  String namespace() {
    return object.at("/metadata/name").asText();
  }

  boolean holds(String vm) {
    return booted.isEmpty() ? guard.holds(vm) : guard.covers(Set.of(vm));
  }

  SiteVms vms(ApiServer site) {
    return SiteVms.of(
        site.list(ResourceKind.VIRTUAL_MACHINE, namespace()),
        site.list(ResourceKind.VIRTUAL_MACHINE_INSTANCE, namespace()),
        site.find(ApiServer.path(ResourceKind.CONFIG_MAP, namespace(), ApiGroups.FENCE)));
  }
}
