package io.siterecovery.pgctl.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ProtectionZoneStatusSiteStatusBuilder;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.DownNode;
import io.siterecovery.pgctl.overview.FrozenGroups;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Timestamps;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders {@code pgctl status} as tables or as JSON, with the same information in both.
 *
 * @param scoped adds the options that select the same clusters and namespace to a command
 */
record StatusReport(Overview overview, List<StatusAdvice> findings, UnaryOperator<String> scoped) {

  private static final String NONE = "-";
  private static final String OK = "OK";
  private static final String UNKNOWN = "Unknown";
  private static final Pattern EMERGENCY = Pattern.compile("--emergency|node recover");

  /**
   * Warnings that a recovery would fail now. They are not red, because no VM is down, but scripts
   * have always been told of them.
   */
  private static final Set<String> UNHEALTHY =
      Set.of(
          "SiteDown",
          "Returning",
          "ReplicaNodeLost",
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

  /** On a terminal, a longer table would push the VMs that are down off the screen. */
  private static final int MAX_GROUPS_IN_OUTAGE = 10;

  boolean hasErrors() {
    return findings.stream()
        .map(StatusAdvice::finding)
        .anyMatch(
            one -> one.severity().equals(Finding.CRITICAL) || UNHEALTHY.contains(one.reason()));
  }

  /**
   * What stands in for findings if there is nothing to report. Its severity exists only in pgctl.
   */
  private List<StatusAdvice> withSummary() {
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
  private String groupStatus(Group group) {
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
        .orElse(group.isReady() ? OK : "InOperation");
  }

  private boolean isAtLostSite(Group group) {
    return overview.activeSite(group).filter(overview::isLost).isPresent();
  }

  /** That of a frozen group comes from its VMs. */
  private Optional<Long> available(Group group) {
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

  private String current(Group group, String value) {
    return overview.isStale(group) && !FrozenGroups.isFrozen(group) ? UNKNOWN : value;
  }

  private Optional<SiteStatus> siteStatus(ClusterReply reply) {
    boolean stale = overview.zones().stream().allMatch(zone -> zone.staleSince().isPresent());
    return overview
        .siteStatus(reply.site())
        .map(
            site ->
                stale
                    ? ProtectionZoneStatusSiteStatusBuilder.builder()
                        .name(site.name())
                        .verdict(UNKNOWN)
                        .since(overview.zones().getFirst().staleSince().orElseThrow())
                        .build()
                    : site);
  }

  void print(Terminal terminal) {
    Map<Boolean, List<Cause>> byUrgency =
        Cause.of(withSummary()).stream()
            .collect(
                Collectors.partitioningBy(
                    cause -> cause.worst().severity().equals(Finding.CRITICAL)));
    List<Cause> critical = byUrgency.getOrDefault(true, List.of());
    critical.forEach(cause -> print(terminal, cause));
    if (!critical.isEmpty()) {
      terminal.println("");
    }
    clusterTable().lines().forEach(terminal::println);
    printGroups(
        terminal,
        !critical.isEmpty()
            && terminal.redraws()
            && overview.groups().size() > MAX_GROUPS_IN_OUTAGE);
    if (critical.stream()
        .flatMap(cause -> cause.nextSteps().stream())
        .anyMatch(next -> EMERGENCY.matcher(next.command()).find())) {
      terminal.sentence(
          "",
          "",
          "Under EMERGENCY, Unattended means that no confirmation is needed, not that a failover has started. pgctl shows the data loss before it asks to continue.");
    }
    List<Cause> others = byUrgency.getOrDefault(false, List.of());
    if (!others.isEmpty()) {
      terminal.println("");
    }
    others.forEach(cause -> print(terminal, cause));
    overview.zones().stream()
        .flatMap(
            zone ->
                zone
                    .staleSince()
                    .or(zone::reportedAt)
                    .map(at -> Duration.between(at, zone.readAt()))
                    .stream())
        .max(Duration::compareTo)
        .ifPresent(
            age -> {
              terminal.println("");
              terminal.println("Last confirmed %s ago.".formatted(Timestamps.length(age)));
            });
  }

  private void printGroups(Terminal terminal, boolean shortens) {
    List<Group> groups =
        shortens
            ? overview.groups().stream()
                .sorted(Comparator.comparing(group -> groupStatus(group).equals(OK)))
                .limit(MAX_GROUPS_IN_OUTAGE)
                .toList()
            : overview.groups();
    if (!groups.isEmpty()) {
      terminal.println("");
      groupTable(groups).lines().forEach(terminal::println);
    }
    if (shortens) {
      terminal.println(
          "and %d more. To list all groups, run pgctl status | cat"
              .formatted(overview.groups().size() - groups.size()));
    }
  }

  private void print(Terminal terminal, Cause cause) {
    Finding finding = cause.worst();
    List<String> lines = cause.lines(overview.zones().size() > 1);
    String age =
        finding.severity().equals(Finding.CRITICAL) && finding.since() != null
            ? " (for " + Timestamps.ago(finding.since()) + ")"
            : "";
    String text =
        lines.stream()
            .skip(1)
            .map(line -> "\n" + line)
            .collect(Collectors.joining("", lines.getFirst() + age, ""));
    switch (finding.severity()) {
      case OK -> terminal.success(text);
      case Finding.CRITICAL -> terminal.failure(text);
      case Finding.WARNING -> terminal.warning(text);
      default -> terminal.sentence("▶ ", "  ", text);
    }
    for (StatusAdvice.NextStep next : cause.nextSteps()) {
      Optional<String> advice =
          next.command().equals("pgctl explain " + finding.reason())
              ? Runbook.read().advice(finding.reason())
              : Optional.empty();
      advice.ifPresentOrElse(
          what -> terminal.sentence("  ", "  ", next.label() + ": " + what),
          () ->
              terminal.println(
                  "  " + next.label() + ":  " + terminal.bold(scoped.apply(next.command()))));
    }
  }

  /**
   * A site is not shown as healthy while one of its nodes is down, nor a link as down if something
   * else keeps the replicas apart.
   */
  private String shownStatus(SiteStatus site) {
    Predicate<Predicate<Finding>> any =
        test -> findings.stream().map(StatusAdvice::finding).anyMatch(test);
    if (Boolean.TRUE.equals(site.checking())) {
      return "Checking";
    }
    if (any.test(
        one ->
            one.reason().equals("Returning")
                && Finding.Subject.site(site.name()).equals(one.about()))) {
      return "Returning";
    }
    if (!Set.of("Healthy", "LinkDown").contains(site.verdict())
        || any.test(one -> one.reason().equals("LinkDown"))) {
      return site.verdict();
    }
    return any.test(one -> DownNode.siteOf(one).filter(site.name()::equals).isPresent())
        ? "NodeDown"
        : "Healthy";
  }

  private @Nullable Instant shownSince(SiteStatus site) {
    return findings.stream()
        .map(StatusAdvice::finding)
        .filter(
            one ->
                shownStatus(site).equals("NodeDown")
                    && DownNode.siteOf(one).filter(site.name()::equals).isPresent())
        .map(Finding::since)
        .filter(Objects::nonNull)
        .min(Comparator.naturalOrder())
        .orElse(site.since());
  }

  /**
   * The replicas of a lost site are out of sync, which says nothing about what a recovery would
   * lose.
   */
  private String shownData(Group group) {
    boolean wasInSync =
        Optional.ofNullable(group.status().dataAtRisk())
            .map(ProtectionGroupStatus.DataAtRisk::lastContact)
            .filter(FailoverStatus.LastContact::inSync)
            .isPresent();
    String reported = group.statusValue(ProtectionGroupStatus::syncState);
    return isAtLostSite(group) && (wasInSync || reported.equals("InSync")) ? "WasInSync" : reported;
  }

  private Table clusterTable() {
    Table table = new Table("CLUSTER", "ROLE", "API", "STATUS", "SINCE");
    for (ClusterReply reply : overview.replies()) {
      Optional<SiteStatus> status = siteStatus(reply);
      table.row(
          reply.site().name(),
          reply.site().role().value(),
          reply.access(),
          status.map(this::shownStatus).orElse(NONE),
          status.map(this::shownSince).map(Timestamps::ago).orElse(NONE));
    }
    return table;
  }

  private Table groupTable(List<Group> groups) {
    Table table =
        new Table(
            "GROUP", "DEPLOYMENT", "ACTIVE SITE", "VMS", "DATA", "FAILOVER", "EMERGENCY", "STATUS");
    for (Group group : groups) {
      // Without a standby site, there is nothing to be ready for.
      boolean isAlone = groupStatus(group).equals("NotReplicated");
      String activeSite = group.activeSite();
      table.row(
          group.id(),
          overview.deployment(group).orElse(NONE),
          activeSite == null ? NONE : activeSite,
          available(group).map(Object::toString).orElse("?") + "/" + group.size(),
          current(group, shownData(group)),
          isAlone ? NONE : current(group, group.readiness()),
          isAlone ? NONE : current(group, group.reason(Group.EMERGENCY)),
          groupStatus(group));
    }
    return table;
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
