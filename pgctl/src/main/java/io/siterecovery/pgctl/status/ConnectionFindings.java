package io.siterecovery.pgctl.status;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.UserText;
import io.siterecovery.model.ZoneConditions;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.FrozenGroups;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Zone;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the control plane cannot report: that it, or a cluster, is unreachable for this user. */
record ConnectionFindings(Overview overview) {

  List<StatusAdvice> all() {
    List<StatusAdvice> all = new ArrayList<>();
    overview
        .zones()
        .forEach(zone ->
            notReporting(zone)
                .ifPresent(
                    finding -> all.add(StatusAdvice.of(finding, overview, Optional.of(zone)))));
    overview
        .replies()
        .forEach(
            reply -> reply.failure().flatMap(why -> unreadable(reply, why)).ifPresent(all::add));
    forceStart().ifPresent(all::add);
    frozen().ifPresent(all::add);
    List<Group> unmanaged =
        overview.groups().stream()
            .filter(group -> orEmpty(group.status().conditions()).isEmpty())
            .toList();
    if (!unmanaged.isEmpty()) {
      all.add(
          advice(
              Finding.of(
                  Finding.WARNING,
                  "NotReconciled",
                  null,
                  "No status yet: %s. Check that a deployment manages the namespace"
                      .formatted(UserText.names(unmanaged, Group::id)))));
    }
    return all;
  }

  private static Optional<Finding> notReporting(Zone zone) {
    if (zone.reportedAt().isPresent() && zone.staleSince().isEmpty()) {
      return Optional.empty();
    }
    return zone.failing(ZoneConditions.KAFKA)
        .filter(kafka -> !kafka.reason().equals(ZoneConditions.RECONNECTING))
        .map(ZoneConditions::kafkaFinding)
        .or(() ->
            Optional.of(
                zone.reportedAt()
                    .map(at ->
                        critical(
                                "ControlPlaneDown",
                                "The control plane is not reporting, so failovers cannot start, and all other findings may be outdated")
                            .withSince(at)
                            .withAction(Action.of(Action.EXPLAIN)))
                    .orElse(
                        Finding.of(
                            Finding.WARNING,
                            "NoFindings",
                            null,
                            "The control plane has reported no findings. If this persists, upgrade the CRDs and the control plane"))));
  }

  private Optional<StatusAdvice> unreadable(ClusterReply reply, Failure why) {
    Site site = reply.site();
    if (!site.hasWorkloads() && overview.isLost(reply)) {
      return Optional.of(
          advice(
                  sentence(
                      "Unreachable",
                      why.sentence() + "\nFailovers cannot start until it is reachable again."))
              .then("If it is lost", "pgctl explain quorum"));
    }
    boolean reported =
        overview.zones().stream()
                .anyMatch(zone -> zone.reportedAt().isPresent() && zone.staleSince().isEmpty())
            && overview
                .siteStatus(site)
                .filter(status -> !status.verdict().equals("Healthy"))
                .isPresent();
    if (reported && !reply.rejectsUs()) {
      return Optional.empty();
    }
    return Optional.of(
        advice(
            overview.isLost(reply) ? lost(site, why) : sentence(reply.access(), why.sentence())));
  }

  /** For a user who cannot read the deployment. The command's preview shows what it can recover. */
  private Finding lost(Site site, Failure why) {
    List<Group> stranded =
        overview.groups().stream()
            .filter(group -> !overview.strandedAt(site, group).isEmpty())
            .toList();
    boolean allRun = stranded.isEmpty() && !overview.survivors(site).isEmpty();
    Finding finding =
        Finding.of(
            allRun ? Finding.WARNING : Finding.CRITICAL,
            "SiteDown",
            Finding.Subject.site(site.name()),
            why.sentence());
    if (stranded.isEmpty() || overview.survivors(site).isEmpty()) {
      return finding;
    }
    // The other site still replicates from it, so only this user's route to the site is down.
    if (overview.canFailOver() && stranded.stream().anyMatch(Group::isReplicationHealthy)) {
      return sentence(
          "Unreachable",
          why.sentence()
              + "\nIts replicas are still connected, so the site may be running. Check your own connection to it.");
    }
    return finding
        .withDetails(List.of("Not recovered: " + UserText.names(stranded, Group::id)))
        .withAction(
            overview.canFailOver()
                ? Action.emergencyTo(
                    Action.RECOVER_SITE,
                    overview.survivors(site).getFirst().name(),
                    !stranded.stream().allMatch(Group::recoversUnattended))
                : null);
  }

  private Optional<StatusAdvice> forceStart() {
    Site lost =
        overview
            .lostSite()
            .filter(site -> !overview.canFailOver() && !overview.survivors(site).isEmpty())
            .orElse(null);
    if (lost == null) {
      return Optional.empty();
    }
    long down = overview.groups().stream().flatMap(group -> startable(lost, group)).count();
    String message =
        "%s and the quorum cluster are both unreachable. %s can be started without the control plane."
            .formatted(lost.name(), UserText.count(down, "VM"));
    return down == 0
        ? Optional.empty()
        : Optional.of(
            advice(critical("QuorumClusterLost", message))
                .then(
                    "If neither will recover in time, make sure that %s is off, then run"
                        .formatted(lost.name()),
                    "pgctl force-start --from " + lost.name()));
  }

  private Stream<Group.Vm> startable(Site lost, Group group) {
    if (FrozenGroups.isFrozen(group)) {
      return group.notRunning().stream();
    }
    boolean stranded =
        group.isBetweenSites() || overview.activeSite(group).filter(lost::equals).isPresent();
    return stranded && !group.is(Group.STOPPED)
        ? group.members().stream().filter(group::canStartHere)
        : Stream.empty();
  }

  /** Once the quorum cluster is back, the control plane reports these groups. */
  private Optional<StatusAdvice> frozen() {
    List<Group> frozen = overview.groups().stream().filter(FrozenGroups::isFrozen).toList();
    return frozen.isEmpty() || overview.canFailOver()
        ? Optional.empty()
        : Optional.of(
            advice(
                critical(
                        FrozenGroups.FROZEN,
                        "Frozen, because VMs were started without the control plane: "
                            + UserText.names(frozen, Group::id))
                    .withDetails(
                        List.of(
                            "Keep the other site powered off. When the quorum cluster is back, run pgctl unfreeze."))));
  }

  private StatusAdvice advice(Finding finding) {
    return StatusAdvice.of(finding, overview, Optional.empty());
  }

  private static Finding sentence(String reason, String text) {
    return critical(reason, text.lines().findFirst().orElse(""))
        .withDetails(text.lines().skip(1).toList());
  }

  private static Finding critical(String reason, String message) {
    return Finding.of(Finding.CRITICAL, reason, null, message);
  }
}
