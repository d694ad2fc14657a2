package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.group.DeploymentRestrictions;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.Tenant;
import java.util.Optional;
import java.util.stream.Stream;

/** The state of the deployment as a whole, from its own ProtectionZone. */
final class Deployment {

    private final TenantView view;
    private final Tenant tenant;

    /**
     * The version of the view at which the zone was read. Every look at a group needs it, so it is
     * read once for each version.
     */
    private long readAt = -1;

    private boolean leaving;
    private Optional<CustomResourceFact> zone = Optional.empty();
    private UnlistedNamespaces unlisted;
    private DeploymentRestrictions standing = DeploymentRestrictions.GOOD;

    Deployment(TenantView view, Tenant tenant) {
        this.view = view;
        this.tenant = tenant;
        this.unlisted = UnlistedNamespaces.of(view, tenant);
    }

    /**
     * Whether the deployment is being removed or gives this namespace back, and may do so now.
     * Groups are then released as if they had no definition. Objects that users wrote stay.
     */
    boolean leaving(String namespace) {
        read();
        return leaving || unlisted.releases(namespace);
    }

    UnlistedNamespaces unlisted() {
        read();
        return unlisted;
    }

    DeploymentRestrictions standing() {
        read();
        return standing;
    }

    private void read() {
        if (readAt != view.version()) {
            readAt = view.version();
            leaving = isLeaving();
            unlisted = readUnlisted();
            standing = zones().findAny().isPresent() ? said() : DeploymentRestrictions.GOOD;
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
        return zones().filter(zone -> zone.meta().deleting())
                .flatMap(zone -> zone.status().path("conditions").valueStream())
                .anyMatch(
                        condition ->
                                condition.path("type").asText().equals("Removable")
                                        && condition.path("status").asText().equals("True"));
    }

    private DeploymentRestrictions said() {
        Optional<String> cordoned =
                zones().flatMap(
                                zone ->
                                        Optional.ofNullable(
                                                zone.meta().annotations().get(ApiGroups.CORDONED))
                                                .stream())
                        .findFirst()
                        .map(
                                why ->
                                        "the deployment "
                                                + tenant.name()
                                                + " is cordoned ("
                                                // A line break would let the reason forge a next
                                                // step.
                                                + why.replaceAll("\\R", " ")
                                                + "); an emergency failover is still possible");
        return cordoned.isEmpty()
                ? DeploymentRestrictions.GOOD
                : new DeploymentRestrictions(cordoned, cordoned);
    }

    /**
     * Restrictions for a group that no site holds yet, because it may exceed the limit.
     *
     * @param held groups that are held by a site
     * @param machines their VMs
     */
    DeploymentRestrictions standing(int held, int machines, int more) {
        DeploymentRestrictions standing = standing();
        if (standing.refusesClaim().isPresent()) {
            return standing;
        }
        Granted granted = tenant.granted();
        if (held >= granted.groups().orElse(Integer.MAX_VALUE)) {
            return new DeploymentRestrictions(
                    Optional.empty(),
                    Optional.of(
                            "the deployment may have %d groups and has %d"
                                    .formatted(granted.groups().getAsInt(), held)));
        }
        if (machines + more > granted.virtualMachines().orElse(Integer.MAX_VALUE)) {
            return new DeploymentRestrictions(
                    Optional.empty(),
                    Optional.of(
                            "the deployment may protect %d VMs and protects %d; this group has %d"
                                    .formatted(
                                            granted.virtualMachines().getAsInt(), machines, more)));
        }
        return standing;
    }

    private Stream<CustomResourceFact> zones() {
        return view
                .shelf(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE, tenant.namespace())
                .values()
                .stream()
                .flatMap(Deployment::resource);
    }

    private static Stream<CustomResourceFact> resource(ClusterFact fact) {
        return fact instanceof CustomResourceFact zone ? Stream.of(zone) : Stream.of();
    }
}
