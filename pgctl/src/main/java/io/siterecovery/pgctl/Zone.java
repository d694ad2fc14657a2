package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Condition;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ZoneConditions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A deployment's ProtectionZone: its two sites and their status. Read lazily, like {@link Group}.
 *
 * @param readAt by the clock of the quorum cluster, because the user's may be wrong
 */
record Zone(JsonNode resource, Instant readAt) {

    Zone(JsonNode resource) {
        this(resource, Instant.now());
    }

    List<Finding> findings() {
        return Group.findingsOf(resource);
    }

    /** Empty until a control plane has reported findings. */
    Optional<Instant> reportedAt() {
        return Optional.ofNullable(resource.at("/status/reportedAt").textValue())
                .map(Timestamps::read);
    }

    private boolean isSilent() {
        return reportedAt()
                .filter(at -> at.plus(ProtectionZoneStatus.STALE_AFTER).isBefore(readAt))
                .isPresent();
    }

    /** Since when the statuses of the deployment and its groups have not been updated. */
    Optional<Instant> staleSince() {
        return isSilent()
                ? reportedAt()
                : failing(ZoneConditions.KAFKA)
                        .filter(kafka -> !kafka.reason().equals(ZoneConditions.RECONNECTING))
                        .map(Condition::lastTransitionTime);
    }

    Optional<Condition> failing(String type) {
        return resource.at("/status/conditions")
                .valueStream()
                .filter(
                        one ->
                                one.path("type").asText().equals(type)
                                        && one.path("status").asText().equals("False"))
                .map(one -> ResourceJson.read("status.conditions", one, Condition.class))
                .findFirst();
    }

    String namespace() {
        return resource.path("metadata").path("namespace").asText();
    }

    /** The deployment's name: its namespace is {@code dr-<name>}. */
    String deployment() {
        return namespace().replaceFirst("^dr-", "");
    }

    String storageModel() {
        return resource.path("spec").path("storageModel").asText("linstor");
    }

    /** The name that the deployment gives its primary cluster. */
    String primary() {
        return site("primary");
    }

    /** The name of the site with this role; empty for a role that no site has. */
    Optional<String> site(Site.Role role) {
        return Optional.of(site(role.value())).filter(name -> !name.isEmpty());
    }

    /** The name of the site for {@code primary} or {@code dr}; any other argument as it is. */
    String resolve(String cluster) {
        return List.of("primary", "dr").contains(cluster) && !sites().contains(cluster)
                ? site(cluster)
                : cluster;
    }

    /** True if one of its sites has the name of this cluster. */
    boolean names(Site cluster) {
        return sites().contains(cluster.name());
    }

    List<String> sites() {
        return List.of(primary(), site("dr"));
    }

    private String site(String role) {
        return resource.path("spec").path(role).path("name").asText();
    }

    boolean listsNamespaces() {
        return !resource.path("spec").path("namespaces").isEmpty();
    }

    /** True if the deployment manages this namespace. An empty list means all namespaces. */
    boolean covers(String namespaceOfVms) {
        JsonNode namespaces = resource.path("spec").path("namespaces");
        return namespaces.isEmpty()
                || namespaces.valueStream().anyMatch(one -> one.asText().equals(namespaceOfVms));
    }

    boolean isDown(String site) {
        return siteStatus(site).filter(status -> status.verdict().equals("SiteDown")).isPresent();
    }

    /** The status of a site, by the deployment's name for it. */
    Optional<SiteStatus> siteStatus(String site) {
        return resource.path("status")
                .path("sites")
                .valueStream()
                .map(Zone::status)
                .filter(observed -> observed.name().equals(site))
                .findFirst();
    }

    private static SiteStatus status(JsonNode site) {
        List<String> healthChecks =
                site.path("witnesses").valueStream().map(JsonNode::asText).toList();
        return new SiteStatus(
                site.path("name").asText(),
                site.path("verdict").asText(),
                site.hasNonNull("since") ? Instant.parse(site.path("since").asText()) : null,
                healthChecks,
                site.path("warnings").valueStream().map(JsonNode::asText).toList(),
                site.path("checking").asBoolean());
    }
}
