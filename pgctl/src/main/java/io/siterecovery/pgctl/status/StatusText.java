package io.siterecovery.pgctl.status;

import static io.siterecovery.pgctl.status.StatusReport.NONE;
import static io.siterecovery.pgctl.status.StatusReport.OK;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.DownNode;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Timestamps;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints {@code pgctl status} for a reader: outages first, then the tables, then the other
 * findings.
 */
record StatusText(StatusReport report) {

  private static final Pattern EMERGENCY = Pattern.compile("--emergency|node recover");

  /** On a terminal, a longer table would push the VMs that are down off the screen. */
  private static final int MAX_GROUPS_IN_OUTAGE = 10;

  void print(Terminal terminal) {
    Map<Boolean, List<Cause>> byUrgency =
        Cause.of(report.withSummary()).stream()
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
            && report.overview().groups().size() > MAX_GROUPS_IN_OUTAGE);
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
    report.overview().zones().stream()
        .flatMap(zone ->
            zone
                .staleSince()
                .or(zone::reportedAt)
                .map(at -> Duration.between(at, zone.readAt()))
                .stream())
        .max(Duration::compareTo)
        .ifPresent(age -> {
          terminal.println("");
          terminal.println("Last confirmed %s ago.".formatted(Timestamps.length(age)));
        });
  }

  private void printGroups(Terminal terminal, boolean shortens) {
    List<Group> groups =
        shortens
            ? report.overview().groups().stream()
                .sorted(Comparator.comparing(group -> report.groupStatus(group).equals(OK)))
                .limit(MAX_GROUPS_IN_OUTAGE)
                .toList()
            : report.overview().groups();
    if (!groups.isEmpty()) {
      terminal.println("");
      groupTable(groups).lines().forEach(terminal::println);
    }
    if (shortens) {
      terminal.println(
          "and %d more. To list all groups, run pgctl status | cat"
              .formatted(report.overview().groups().size() - groups.size()));
    }
  }

  private void print(Terminal terminal, Cause cause) {
    Finding finding = cause.worst();
    List<String> lines = cause.lines(report.overview().zones().size() > 1);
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
                  "  "
                      + next.label()
                      + ":  "
                      + terminal.bold(report.scoped().apply(next.command()))));
    }
  }

  /**
   * A site is not shown as healthy while one of its nodes is down, nor a link as down if something
   * else keeps the replicas apart.
   */
  private String shownStatus(SiteStatus site) {
    Predicate<Predicate<Finding>> any =
        test -> report.findings().stream().map(StatusAdvice::finding).anyMatch(test);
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
    return report.findings().stream()
        .map(StatusAdvice::finding)
        .filter(one ->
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
    return report.isAtLostSite(group) && (wasInSync || reported.equals("InSync"))
        ? "WasInSync"
        : reported;
  }

  private Table clusterTable() {
    Table table = new Table("CLUSTER", "ROLE", "API", "STATUS", "SINCE");
    for (ClusterReply reply : report.overview().replies()) {
      Optional<SiteStatus> status = report.siteStatus(reply);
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
      boolean isAlone = report.groupStatus(group).equals("NotReplicated");
      String activeSite = group.activeSite();
      table.row(
          group.id(),
          report.overview().deployment(group).orElse(NONE),
          activeSite == null ? NONE : activeSite,
          report.available(group).map(Object::toString).orElse("?") + "/" + group.size(),
          report.current(group, shownData(group)),
          isAlone ? NONE : report.current(group, group.readiness()),
          isAlone ? NONE : report.current(group, group.reason(Group.EMERGENCY)),
          report.groupStatus(group));
    }
    return table;
  }
}
