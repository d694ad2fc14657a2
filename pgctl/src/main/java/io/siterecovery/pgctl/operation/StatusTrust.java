package io.siterecovery.pgctl.operation;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Zone;
import java.util.List;
import java.util.Optional;

/**
 * Checks whether a group's status is current. A status stays as it is when the control plane stops,
 * so a command must ask before it reports success from the status alone.
 */
public final class StatusTrust {

  /** Why the status may be outdated; empty if nothing suggests so. */
  public static Optional<String> doubt(Connection clusters, Group group) {
    try {
      List<Zone> zones =
          clusters.site(Site.Role.QUORUM).stream()
              .flatMap(quorum ->
                  quorum.api().list(ResourceKind.PROTECTION_ZONE, null).stream()
                      .map(zone -> new Zone(zone, quorum.api().now())))
              .filter(zone ->
                  zone.covers(group.namespace())
                      && zone.sites().stream().anyMatch(site -> site.equals(group.activeSite())))
              .toList();
      return zones.stream()
          .flatMap(zone -> zone.staleSince().stream())
          .findFirst()
          .map(since -> "the control plane has not updated the status since " + since);
    } catch (Failure e) {
      // Most users may not read the quorum cluster, and that says nothing about the control plane.
      return Optional.of("the quorum cluster is unreachable, so the status may be outdated")
          .filter(_ -> e.kind() == Failure.Kind.UNREACHABLE);
    }
  }

  /** Whether the status describes an earlier spec. */
  public static boolean isBehind(Group group) {
    Long observed = group.status().observedGeneration();
    return observed != null && observed < group.resource().at("/metadata/generation").asLong();
  }

  private StatusTrust() {}
}
