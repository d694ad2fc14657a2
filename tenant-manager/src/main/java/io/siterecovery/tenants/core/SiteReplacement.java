package io.siterecovery.tenants.core;

import static io.siterecovery.model.ReplacedSites.isSameCluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ZoneConditions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides whether a new cluster may replace a site.
 *
 * <p>Safety: the control plane never fences a retired cluster again. So that cluster must show no
 * sign of life, and no group may depend on it unless the user has abandoned that group by name.
 *
 * @param zone the deployment's ProtectionZone
 * @param candidate clusterId of the new cluster
 * @param reachable clusterIds that are currently reachable through the site's stored kubeconfigs
 * @param reportingNodes nodes of the site's current cluster whose agents are sending heartbeats
 * @param ownerships the deployment's GroupOwnerships
 * @param abandoned groups, as {@code <namespace>/<name>}, whose VMs need not be recovered
 */
public record SiteReplacement(
    JsonNode zone,
    SiteRole role,
    ReplacedSites replaced,
    String candidate,
    Set<String> reachable,
    List<String> reportingNodes,
    List<JsonNode> ownerships,
    Set<String> abandoned,
    Instant now) {

  /** The list is an annotation, whose size is limited. */
  static final int MAX_RETIRED = 100;

  private static final int MAX_NAMED = 10;

  public sealed interface Decision {

    record Replace(ReplacedSites next) implements Decision {}

    /** An earlier request already replaced the site with this candidate. */
    record AlreadyReplaced() implements Decision {}

    /** The candidate can never have the role. */
    record Unsuitable(String message) implements Decision {}

    /** The current cluster cannot be retired yet. */
    record InUse(String message) implements Decision {}
  }

  /** The clusterId of the cluster that has a role now; empty if it was never observed. */
  public static String clusterId(JsonNode zone, SiteRole role, ReplacedSites replaced) {
    String inZone = zone.path("spec").path(role.value()).path("clusterId").asText("");
    return replaced.override(role.value(), inZone).orElse(inZone);
  }

  /**
   * The clusters of a zone that are known to be its sites. A mistyped clusterId is not among them,
   * so it can still be corrected.
   *
   * @param reached the clusters that its kubeconfigs point to
   */
  public static Map<SiteRole, String> verified(JsonNode zone, Map<SiteRole, String> reached) {
    boolean passedPreflight = zone.at("/status/phase").asText().equals(ZoneProgress.ACTIVE);
    Map<SiteRole, String> verified = new EnumMap<>(SiteRole.class);
    for (SiteRole role : SiteRole.values()) {
      String id = clusterId(zone, role, ReplacedSites.NONE);
      String found = reached.getOrDefault(role, "");
      if (id.isEmpty() || isSameCluster(id, found)) {
        verified.put(role, found);
      } else if (passedPreflight) {
        verified.put(role, id);
      }
    }
    return verified;
  }

  public Decision decide() {
    if (replaced.wasReplaced(role.value())
        && isSameCluster(candidate, replaced.clusterId(role.value()))
        && isSameCluster(candidate, present())) {
      return new Decision.AlreadyReplaced();
    }
    return unsuitable()
        .<Decision>map(Decision.Unsuitable::new)
        .or(() ->
            signOfLife()
                .or(this::unobserved)
                .or(this::operations)
                .or(this::unrecovered)
                .map(Decision.InUse::new))
        .orElseGet(() ->
            new Decision.Replace(
                replaced.with(
                    new ReplacedSites.Retired(role.value(), isPredecessorKnown() ? present() : ""),
                    candidate,
                    survivor())));
  }

  private Optional<String> unsuitable() {
    if (survivor().isEmpty()) {
      return Optional.of(
          ("%s has never been reachable, so the new cluster cannot be distinguished from it."
                  + " To find out why, run: pgctl deployment preflight %s")
              .formatted(name(other()), deployment()));
    }
    if (isSameCluster(candidate, survivor())) {
      return Optional.of(
          ("the kubeconfig points to %s, the other site of this deployment."
                  + " Use a kubeconfig for the new cluster")
              .formatted(name(other())));
    }
    if (replaced.isRetired(candidate)) {
      return Optional.of(
          "the kubeconfig points to a cluster that this deployment has retired. Its VMs and"
              + " disks are outdated, so it cannot rejoin. Reinstall it, or use another cluster");
    }
    if (!isPredecessorKnown() && reachable.stream().anyMatch(id -> isSameCluster(id, candidate))) {
      return Optional.of(
          ("the kubeconfig points to the cluster that is already %s, so there is nothing to"
                  + " replace. Use a kubeconfig for the new cluster")
              .formatted(name(role)));
    }
    return replaced.retired().size() < MAX_RETIRED
        ? Optional.empty()
        : Optional.of(
            "a deployment can retire at most %d clusters. Create a new deployment"
                .formatted(MAX_RETIRED));
  }

  private Optional<String> signOfLife() {
    return evidenceOfLife()
        .map(evidence ->
            ("%s is still reachable: %s. Only a permanently lost site can be replaced."
                    + " Fail its groups over to %s, shut it down, and try again")
                .formatted(name(role), evidence, name(other())));
  }

  private Optional<String> evidenceOfLife() {
    if (reachable.stream()
        .anyMatch(
            id -> isPredecessorKnown() ? isSameCluster(id, present()) : !replaced.isRetired(id))) {
      return Optional.of("its API server responds");
    }
    if (isPredecessorKnown() && !reportingNodes.isEmpty()) {
      return Optional.of("node agents are reporting from " + some(reportingNodes));
    }
    return zone.at("/status/sites")
        .valueStream()
        .filter(site -> site.path("name").asText().equals(name(role)))
        .filter(site -> site.path("verdict").asText().equals("ApiOnlyDown"))
        .findAny()
        .map(_ -> "DRBD is still connected to nodes that run VMs there");
  }

  /**
   * Only the control plane and Kafka show a site that runs without its API server, so their silence
   * says nothing while one of them is down. A deployment without groups has nothing to lose.
   */
  private Optional<String> unobserved() {
    JsonNode reportedAt = zone.at("/status/reportedAt");
    boolean isCurrent =
        reportedAt.isTextual()
            && Instant.parse(reportedAt.asText())
                .plus(ProtectionZoneStatus.STALE_AFTER)
                .isAfter(now)
            && zone.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asText().equals(ZoneConditions.KAFKA))
                .allMatch(condition -> condition.path("status").asText().equals("True"));
    return isCurrent || ownerships.isEmpty() || !isPredecessorKnown()
        ? Optional.empty()
        : Optional.of(
            "it is not known whether %s still runs VMs, because the control plane or Kafka is not reporting. Fix what pgctl status reports, and try again"
                .formatted(name(role)));
  }

  private Optional<String> operations() {
    List<String> busy =
        ownerships.stream()
            .map(ownership -> ownership.path("spec"))
            .filter(spec -> spec.hasNonNull("operation") || spec.path("holder").has("moving"))
            .map(SiteReplacement::group)
            .toList();
    return Optional.of(busy)
        .filter(groups -> !groups.isEmpty())
        .map(groups ->
            "a failover is in progress for %s. Wait for it to finish, or cancel it. To find it, run: pgctl list failovers -A"
                .formatted(some(groups)));
  }

  private Optional<String> unrecovered() {
    Set<String> groups = new TreeSet<>();
    List<String> findings = new ArrayList<>();
    for (JsonNode ownership : ownerships) {
      JsonNode spec = ownership.path("spec");
      List<String> vms =
          spec.path("leftBehind").valueStream().map(JsonNode::asText).sorted().toList();
      boolean active = spec.at("/holder/at").asText().equals(name(role));
      if ((active || !vms.isEmpty()) && !abandoned.contains(group(spec))) {
        groups.add(group(spec));
        findings.add(group(spec) + (active ? " (still active there)" : " (" + some(vms) + ")"));
      }
    }
    return groups.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("%1$s has VMs that were not recovered: %2$s. If a group's VMs cannot be recovered,"
                    + " add --abandon %3$s: they stay stopped, and nothing is deleted."
                    + " Otherwise recover them first: pgctl failover --all --from %1$s --emergency")
                .formatted(name(role), some(findings), groups.iterator().next()));
  }

  /** False if the ProtectionZone names no cluster, or was edited to name the new one. */
  private boolean isPredecessorKnown() {
    return !present().isEmpty() && !isSameCluster(present(), candidate);
  }

  private String present() {
    return clusterId(zone, role, replaced);
  }

  private String survivor() {
    return clusterId(zone, other(), replaced);
  }

  private SiteRole other() {
    return role == SiteRole.PRIMARY ? SiteRole.DR : SiteRole.PRIMARY;
  }

  private String name(SiteRole of) {
    return zone.path("spec").path(of.value()).path("name").asText();
  }

  private String deployment() {
    return zone.at("/metadata/namespace").asText().replaceFirst("^dr-", "");
  }

  private static String group(JsonNode ownershipSpec) {
    return ownershipSpec.path("namespace").asText() + "/" + ownershipSpec.path("group").asText();
  }

  private static String some(List<String> all) {
    return all.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (all.size() > MAX_NAMED ? " and " + (all.size() - MAX_NAMED) + " more" : "");
  }
}
