package io.siterecovery.pgctl.resource;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.OperatorModel;
import io.siterecovery.model.Condition;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ZoneConditions;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A deployment's ProtectionZone: its two sites and their status.
 *
 * @param readAt by the clock of the quorum cluster, because the user's may be wrong
 */
public record Zone(TypedObject<ProtectionZoneSpec, ProtectionZoneStatus> object, Instant readAt) {

  public Zone(JsonNode resource) {
    this(resource, Instant.now());
  }

  public Zone(JsonNode resource, Instant readAt) {
    this(new TypedObject<>(resource, ProtectionZoneSpec.class, ProtectionZoneStatus.class), readAt);
  }

  public ProtectionZoneSpec spec() {
    return object.spec();
  }

  public List<Finding> findings() {
    return orEmpty(object.status().findings());
  }

  /** Empty until a control plane has reported findings. */
  public Optional<Instant> reportedAt() {
    return Optional.ofNullable(object.status().reportedAt());
  }

  private boolean hasStoppedReporting() {
    return reportedAt()
        .filter(at -> at.plus(ProtectionZoneStatus.STALE_AFTER).isBefore(readAt))
        .isPresent();
  }

  /** Since when the statuses of the deployment and its groups have not been updated. */
  public Optional<Instant> staleSince() {
    return hasStoppedReporting()
        ? reportedAt()
        : failing(ZoneConditions.KAFKA)
            .filter(kafka -> !kafka.reason().equals(ZoneConditions.RECONNECTING))
            .map(Condition::lastTransitionTime);
  }

  public Optional<Condition> failing(String type) {
    return orEmpty(object.status().conditions()).stream()
        .filter(one -> one.type().equals(type) && one.status().equals("False"))
        .findFirst();
  }

  public String namespace() {
    return object.namespace();
  }

  /** The deployment's name: its namespace is {@code dr-<name>}. */
  public String deployment() {
    return namespace().replaceFirst("^dr-", "");
  }

  public String storageModel() {
    return Objects.requireNonNullElse(spec().storageModel(), "linstor");
  }

  public boolean usesOperator() {
    return storageModel().equals("drbd-operator");
  }

  /** The refusal of a command that changes replicas, which the DRBD Operator cannot do. */
  public Failure cannotMoveReplicas() {
    return new Failure(
        Failure.Kind.REFUSED,
        "nothing was changed: deployment %s uses the DRBD Operator, which creates replicas only when it protects a VM. For the steps, run: %s"
            .formatted(deployment(), OperatorModel.PROTECT_AGAIN));
  }

  /** The name that the deployment gives its primary cluster. */
  public String primary() {
    return site("primary");
  }

  /** The name of the site with this role; empty for a role that no site has. */
  public Optional<String> site(Site.Role role) {
    return Optional.of(site(role.value())).filter(name -> !name.isEmpty());
  }

  /** The name of the site for {@code primary} or {@code dr}; any other argument as it is. */
  public String resolve(String cluster) {
    return List.of("primary", "dr").contains(cluster) && !sites().contains(cluster)
        ? site(cluster)
        : cluster;
  }

  /** True if one of its sites has the name of this cluster. */
  public boolean names(Site cluster) {
    return sites().contains(cluster.name());
  }

  public List<String> sites() {
    return List.of(primary(), site("dr"));
  }

  private String site(String role) {
    return switch (role) {
      case "primary" -> spec().primary().name();
      case "dr" -> spec().dr().name();
      default -> "";
    };
  }

  /** The ID of the primary or the DR cluster; empty text if the deployment has not recorded it. */
  public String clusterId(Site.Role role) {
    return Objects.requireNonNullElse(
        (role == Site.Role.PRIMARY ? spec().primary() : spec().dr()).clusterId(), "");
  }

  public List<String> namespaces() {
    return orEmpty(spec().namespaces());
  }

  public boolean listsNamespaces() {
    return !namespaces().isEmpty();
  }

  /** True if the deployment manages this namespace. An empty list means all namespaces. */
  public boolean covers(String namespaceOfVms) {
    return !listsNamespaces() || namespaces().contains(namespaceOfVms);
  }

  public boolean isDown(String site) {
    return siteStatus(site).filter(status -> status.verdict().equals("SiteDown")).isPresent();
  }

  /** The status of a site, by the deployment's name for it. */
  public Optional<SiteStatus> siteStatus(String site) {
    return orEmpty(object.status().sites()).stream()
        .filter(observed -> observed.name().equals(site))
        .findFirst();
  }
}
