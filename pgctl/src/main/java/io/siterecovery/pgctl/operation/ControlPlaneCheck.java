package io.siterecovery.pgctl.operation;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.ZoneConditions;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Zone;
import java.util.List;
import java.util.Optional;

/** Diagnoses why a request has no status yet, so that pgctl can fail early with the cause. */
public final class ControlPlaneCheck {
  /**
   * @param location where the request was created
   * @return the cause; empty if none is known
   */
  static Optional<Failure> cause(Connection clusters, FailoverLocation location) {
    Optional<Site> quorum = clusters.site(Site.Role.QUORUM);
    if (quorum.isEmpty()) {
      return Optional.empty();
    }
    try {
      List<Zone> zones = zones(quorum.get());
      return clusters.workloads().stream()
          .filter(site -> site.name().equals(location.api().name()))
          .flatMap(site -> cause(zones, site, location.name()).stream())
          .findFirst();
    } catch (Failure e) {
      // The control plane may work although the quorum cluster rejects pgctl.
      return Optional.of(e)
          .filter(why -> why.kind() == Failure.Kind.UNREACHABLE)
          .map(why ->
              failure("the quorum cluster is unreachable: " + why.sentence(), "pgctl status"));
    }
  }

  private static List<Zone> zones(Site quorum) {
    return quorum.api().list(ResourceKind.PROTECTION_ZONE, null).stream().map(Zone::new).toList();
  }

  /**
   * @param site where the request was created
   */
  public static Optional<Failure> cause(List<Zone> zones, Site site, GroupName group) {
    List<Zone> covering = zones.stream().filter(zone -> zone.covers(group.namespace())).toList();
    return covering.stream()
        .filter(zone -> covering.size() == 1 || zone.names(site))
        .flatMap(zone -> cause(zone, role(zone, site)).stream())
        .findFirst();
  }

  private static Optional<Failure> cause(Zone zone, Site.Role role) {
    return zone.failing(
            role == Site.Role.PRIMARY
                ? ZoneConditions.PRIMARY_CREDENTIAL
                : ZoneConditions.DR_CREDENTIAL)
        .map(rejected ->
            failure(
                "deployment %s: %s"
                    .formatted(
                        zone.deployment(), rejected.message().lines().findFirst().orElse("")),
                replaceCredential(zone.deployment(), role.value())))
        .or(() ->
            zone.failing(ZoneConditions.KAFKA)
                .map(kafka ->
                    failure(ZoneConditions.kafkaFinding(kafka).message(), "pgctl explain kafka")));
  }

  private static Site.Role role(Zone zone, Site site) {
    if (!zone.names(site)) {
      return site.role();
    }
    return zone.primary().equals(site.name()) ? Site.Role.PRIMARY : Site.Role.DR;
  }

  /** Uses REFUSED, because UNREACHABLE would also stop the requests for other deployments. */
  private static Failure failure(String what, String command) {
    return new Failure(Failure.Kind.REFUSED, "nothing was changed: " + what + "\nNext: " + command);
  }

  public static String replaceCredential(String deployment, String role) {
    return "pgctl deployment replace-credential %s --site %s".formatted(deployment, role);
  }

  private ControlPlaneCheck() {}
}
