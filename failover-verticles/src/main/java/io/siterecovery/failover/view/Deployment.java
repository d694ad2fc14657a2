package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.Tenant;
import java.util.Optional;
import java.util.stream.Stream;

/** The state of the deployment as a whole, from its own ProtectionZone. */
final class Deployment {

  private final TenantView view;
  private final Tenant tenant;

  /**
   * The view version at which the zone was parsed. Every reconcile needs it, so it is cached per
   * version.
   */
  private long readAt = -1;

  private boolean leaving;
  private Optional<CustomResourceFact> zone = Optional.empty();
  private UnlistedNamespaces unlisted;
  private DeploymentRestrictions restrictions = DeploymentRestrictions.NONE;

  Deployment(TenantView view, Tenant tenant) {
    this.view = view;
    this.tenant = tenant;
    this.unlisted = UnlistedNamespaces.of(view, tenant);
  }

  /**
   * Whether the deployment is being removed or is releasing this namespace, and nothing blocks
   * that. Groups are then released as if they were deleted, but objects created by users are kept.
   */
  boolean leaving(String namespace) {
    read();
    return leaving || unlisted.releases(namespace);
  }

  boolean isBeingRemoved() {
    read();
    return leaving;
  }

  UnlistedNamespaces unlisted() {
    read();
    return unlisted;
  }

  DeploymentRestrictions restrictions() {
    read();
    return restrictions;
  }

  private void read() {
    if (readAt != view.version()) {
      readAt = view.version();
      leaving = isLeaving();
      unlisted = readUnlisted();
      restrictions =
          zones().findAny().isPresent() ? cordonRestrictions() : DeploymentRestrictions.NONE;
    }
  }

  /** Reads the namespaces again only if the zone has changed or does not list all of them. */
  private UnlistedNamespaces readUnlisted() {
    Optional<CustomResourceFact> now = UnlistedNamespaces.zone(view, tenant);
    boolean same = !unlisted.any() && now.equals(zone);
    zone = now;
    return same ? unlisted : UnlistedNamespaces.of(view, tenant);
  }

  private boolean isLeaving() {
    return zones()
        .filter(zone -> zone.meta().deleting())
        .flatMap(zone -> zone.status().path("conditions").valueStream())
        .anyMatch(condition ->
            condition.path("type").asText().equals("Removable")
                && condition.path("status").asText().equals("True"));
  }

  private DeploymentRestrictions cordonRestrictions() {
    Optional<String> cordoned =
        zones()
            .flatMap(zone ->
                Optional.ofNullable(zone.meta().annotations().get(ApiGroups.CORDONED)).stream())
            .findFirst()
            .map(why ->
                "the deployment "
                    + tenant.name()
                    + " is cordoned ("
                    + UserText.line(why)
                    + "); an emergency failover is still possible");
    return cordoned.isEmpty()
        ? DeploymentRestrictions.NONE
        : new DeploymentRestrictions(cordoned, cordoned);
  }

  /**
   * Restrictions for a group without an active site yet, which may exceed a limit.
   *
   * @param held the number of groups with an active site
   * @param machines their VMs
   */
  DeploymentRestrictions restrictions(int held, int machines, int more) {
    DeploymentRestrictions standing = restrictions();
    if (standing.refusesProtection().isPresent()) {
      return standing;
    }
    Granted granted = tenant.granted();
    if (held >= granted.groups().orElse(Integer.MAX_VALUE)) {
      return new DeploymentRestrictions(
          Optional.empty(),
          Optional.of(
              "the deployment is limited to %d groups and already has %d"
                  .formatted(granted.groups().getAsInt(), held)));
    }
    if (machines + more > granted.virtualMachines().orElse(Integer.MAX_VALUE)) {
      return new DeploymentRestrictions(
          Optional.empty(),
          Optional.of(
              "the deployment is limited to %d VMs and already protects %d; this group has %d"
                  .formatted(granted.virtualMachines().getAsInt(), machines, more)));
    }
    return standing;
  }

  private Stream<CustomResourceFact> zones() {
    return view
        .list(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE, tenant.namespace())
        .values()
        .stream()
        .flatMap(Deployment::resource);
  }

  private static Stream<CustomResourceFact> resource(ClusterFact fact) {
    return fact instanceof CustomResourceFact zone ? Stream.of(zone) : Stream.of();
  }
}
