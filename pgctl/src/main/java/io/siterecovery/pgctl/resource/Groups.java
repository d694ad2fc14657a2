package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads ProtectionGroups from clusters. */
public final class Groups {

  /** Reads the group from this cluster; empty if it does not exist or cannot be read. */
  public static Optional<Group> find(Site site, GroupName name) {
    try {
      return Optional.of(read(site, name));
    } catch (Failure e) {
      return Optional.empty();
    }
  }

  public static Group read(Site site, GroupName name) {
    JsonNode found =
        site.api()
            .get(ApiServer.path(ResourceKind.PROTECTION_GROUP, name.namespace(), name.name()));
    return new Group(site.name(), found);
  }

  /** All groups of a cluster, or of one namespace. */
  public static List<Group> list(Site site, @Nullable String namespace) {
    return site.api().list(ResourceKind.PROTECTION_GROUP, namespace).stream()
        .map(group -> new Group(site.name(), group))
        .toList();
  }

  /** The not-found message for a group. It suggests other namespaces that have the name. */
  public static String notFoundMessage(Connection clusters, GroupName name) {
    Set<String> otherNamespaces = new LinkedHashSet<>();
    for (Site site : clusters.workloads()) {
      try {
        for (JsonNode group : site.api().list(ResourceKind.PROTECTION_GROUP, null)) {
          JsonNode metadata = group.path("metadata");
          if (metadata.path("name").asText().equals(name.name())) {
            otherNamespaces.add(metadata.path("namespace").asText());
          }
        }
      } catch (Failure e) {
        // The hint is optional.
      }
    }
    otherNamespaces.remove(name.namespace());
    return "ProtectionGroup "
        + Failure.quoted(name.name())
        + " not found in namespace "
        + name.namespace()
        + (clusters.deployment == null ? "" : " of deployment " + clusters.deployment)
        + (otherNamespaces.isEmpty()
            ? ". To list all groups, run: pgctl get pg -A"
            : ". It exists in "
                + String.join(", ", otherNamespaces)
                + ": add -n "
                + otherNamespaces.iterator().next());
  }

  private Groups() {}
}
