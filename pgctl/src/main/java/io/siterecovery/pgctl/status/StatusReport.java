package io.siterecovery.pgctl.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ProtectionZoneStatusSiteStatusBuilder;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.FrozenGroups;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code pgctl status} reports, and its JSON form. {@link StatusText} prints the same
 * information.
 *
 * @param scoped adds the options that select the same clusters and namespace to a command
 */
record StatusReport(Overview overview, List<StatusAdvice> findings, UnaryOperator<String> scoped) {

  static final String NONE = "-";
  static final String OK = "OK";
  private static final String UNKNOWN = "Unknown";

  /**
   * Warnings that a recovery would fail now. They are not red, because no VM is down, but scripts
   * have always been told of them.
   */
  private static final Set<String> UNHEALTHY =
      Set.of(
          "SiteDown",
          "Returning",
          "ReplicaNodeLost",
          "ReplicaNodeDrained",
          "CredentialRejected",
          "ApiOnlyDown",
          "LinkDown",
          "AgentsDown",
          "NoDrbd",
          "NotAnswering",
          "NotReplicated",
          "Frozen",
          "ValidationFailed",
          "Unclaimed",
          "NotRecoverable",
          "StandAlone",
          "NoSecondReplica");

  boolean hasErrors() {
    return findings.stream()
        .map(StatusAdvice::finding)
        .anyMatch(
            one -> one.severity().equals(Finding.CRITICAL) || UNHEALTHY.contains(one.reason()));
  }

  /**
   * What stands in for findings if there is nothing to report. Its severity exists only in pgctl.
   */
  List<StatusAdvice> withSummary() {
    boolean good =
        !hasErrors() && overview.groups().stream().allMatch(group -> groupStatus(group).equals(OK));
    Stream<Finding> summary =
        overview.groups().isEmpty()
            ? Stream.of(
                    Finding.of(
                        Finding.INFO, "NoGroups", null, "There are no protection groups yet."))
                .filter(_ -> overview.allReachable())
            : Stream.of(Finding.of(OK, "Ready", null, "All groups are ready for failover."))
                .filter(_ -> good);
    return Stream.concat(
            summary.map(one -> new StatusAdvice(one, Optional.empty(), Optional.empty())),
            findings.stream())
        .toList();
  }

  /** The reason of the group's worst finding. */
  String groupStatus(Group group) {
    if (FrozenGroups.isFrozen(group)) {
      return FrozenGroups.FROZEN;
    }
    if (isAtLostSite(group)) {
      return "SiteDown";
    }
    if (heldVms(group) > 0) {
      return "VmsHeld";
    }
    if (overview.isStale(group) || group.status().findings() == null) {
      return UNKNOWN;
    }
    return group.findings().stream()
        .filter(one -> !one.severity().equals(Finding.INFO))
        .map(Finding::reason)
        .findFirst()
        .orElse(
            group.isReady()
                ? OK
                : group.isInFailover() || group.readiness().equals("InOperation")
                    ? "InOperation"
                    : "Busy");
  }

  boolean isAtLostSite(Group group) {
    return overview.activeSite(group).filter(overview::isLost).isPresent();
  }

  /** That of a frozen group comes from its VMs. */
  Optional<Long> available(Group group) {
    return group
        .available()
        .filter(
            _ -> FrozenGroups.isFrozen(group) || !(overview.isStale(group) || isAtLostSite(group)))
        .map(reported -> Math.min(reported, group.size() - heldVms(group)));
  }

  /** They were just read from the site, so they override the control plane's last report. */
  private long heldVms(Group group) {
    return findings.stream()
        .map(StatusAdvice::finding)
        .filter(one -> one.reason().equals("VmsHeld"))
        .flatMap(one -> one.subjects().stream())
        .filter(vm -> group.namespace().equals(vm.namespace()) && group.names().contains(vm.name()))
        .distinct()
        .count();
  }

  String current(Group group, String value) {
    return overview.isStale(group) && !FrozenGroups.isFrozen(group) ? UNKNOWN : value;
  }

  Optional<SiteStatus> siteStatus(ClusterReply reply) {
    boolean stale = overview.zones().stream().allMatch(zone -> zone.staleSince().isPresent());
    return overview
        .siteStatus(reply.site())
        .map(site ->
            stale
                ? ProtectionZoneStatusSiteStatusBuilder.builder()
                    .name(site.name())
                    .verdict(UNKNOWN)
                    .since(overview.zones().getFirst().staleSince().orElseThrow())
                    .build()
                : site);
  }

  /** Unknown values are null. */
  JsonNode json() {
    ObjectNode report = JsonNodeFactory.instance.objectNode().put("healthy", !hasErrors());
    ArrayNode clusters = report.putArray("clusters");
    overview.replies().forEach(reply -> cluster(clusters.addObject(), reply));
    ArrayNode groups = report.putArray("groups");
    overview.groups().forEach(group -> group(groups.addObject(), group));
    overview.unprotectedVms().forEach(report.putArray("unprotectedVirtualMachines")::add);
    ArrayNode all = report.putArray("findings");
    for (StatusAdvice advice : withSummary()) {
      Finding finding = advice.finding();
      all.addObject()
          .<ObjectNode>setAll(ResourceJson.write(finding))
          .put(
              "severity",
              finding.severity().equals(Finding.CRITICAL)
                  ? "error"
                  : finding.severity().toLowerCase(Locale.ROOT))
          .put("deployment", advice.deployment().orElse(null))
          .put("message", String.join("\n", advice.lines()))
          .put(
              "command",
              advice.next().map(StatusAdvice.NextStep::forScripts).map(scoped).orElse(null));
    }
    return report;
  }

  private void cluster(ObjectNode json, ClusterReply reply) {
    Optional<SiteStatus> status = siteStatus(reply);
    json.put("name", reply.site().name())
        .put("role", reply.site().role().value())
        .put("api", reply.access())
        .put("status", status.map(SiteStatus::verdict).orElse(null))
        .put("since", status.map(SiteStatus::since).map(Object::toString).orElse(null));
  }

  private void group(ObjectNode json, Group group) {
    json.put("namespace", group.namespace())
        .put("name", group.name())
        .put("deployment", overview.deployment(group).orElse(null))
        .put("activeCluster", group.activeSite())
        .put("virtualMachines", group.size())
        .put("running", available(group).orElse(null))
        .put("status", groupStatus(group))
        .put(
            "syncState", known(current(group, group.statusValue(ProtectionGroupStatus::syncState))))
        .put("readyForFailover", known(current(group, group.readiness())))
        .put("readyForEmergency", known(current(group, group.reason(Group.EMERGENCY))))
        .put("failbackPending", overview.isFailedOver(group));
    group.notRecovered().stream().map(Group.Vm::name).forEach(json.putArray("notRecovered")::add);
  }

  private static @Nullable String known(String value) {
    return value.equals(NONE) ? null : value;
  }
}
