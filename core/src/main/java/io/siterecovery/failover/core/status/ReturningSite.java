package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.items;

import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.UserText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A site that was lost, and is coming back. Its API server, its nodes, its agents and its replicas
 * return in any order, and each would raise a finding that needs no action. One finding stands for
 * all of them until the replicas are in sync.
 */
final class ReturningSite {

  /** After this time, what has not returned is a fault again. A resync may take longer. */
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** The warnings that the return explains, besides the symptoms of any unhealthy site. */
  private static final Set<FindingType> EXPLAINED =
      Set.of(
          FindingType.NO_SECOND_REPLICA,
          FindingType.NOT_RECOVERABLE,
          FindingType.REPLICA_NODE_LOST);

  /** Only the stored findings remember that a site was down. */
  static Optional<Finding> of(DeploymentState state) {
    return items(state.zone().findings())
        .filter(one ->
            Set.of(FindingType.SITE_DOWN, FindingType.RETURNING).contains(FindingType.of(one)))
        .findFirst()
        .flatMap(before ->
            state
                .site(Objects.requireNonNull(before.about()).name())
                .filter(site -> answers(state, site))
                .flatMap(site ->
                    finding(
                        state,
                        site,
                        FindingType.of(before) == FindingType.RETURNING
                            ? Objects.requireNonNullElse(before.since(), state.now())
                            : state.now())));
  }

  /** A lost site is also Unknown while the other site cannot tell about it. */
  private static boolean answers(DeploymentState state, SiteStatus site) {
    return !site.verdict().equals("SiteDown")
        && !Boolean.TRUE.equals(site.checking())
        && state
            .site(state.otherThan(site.name()))
            .filter(other -> Set.of("Healthy", "LinkDown").contains(other.verdict()))
            .isPresent()
        && state.groups().stream().noneMatch(group -> group.has(FindingType.REPLICAS_REBUILT));
  }

  private static Optional<Finding> finding(DeploymentState state, SiteStatus site, Instant since) {
    List<ReportedGroup> behind =
        state.groups().stream()
            .filter(group ->
                !group.isInSync() && !group.hasDiverged() && !group.has(FindingType.STAND_ALONE))
            .toList();
    boolean isUp =
        site.verdict().equals("Healthy")
            || (site.verdict().equals("LinkDown") && state.isLinkExplained());
    boolean isOverdue =
        since.plus(PATIENCE).isBefore(state.now())
            && !(isUp && behind.stream().anyMatch(ReportedGroup::isResyncing));
    if ((isUp && behind.isEmpty()) || isOverdue) {
      return Optional.empty();
    }
    return Optional.of(
        FindingType.RETURNING
            .raise(
                Subject.site(site.name()),
                "%s is returning. %s"
                    .formatted(site.name(), state.runningAt(state.otherThan(site.name()))))
            .withSince(since)
            .withDetails(
                List.of(
                    isUp
                        ? "Its replicas are catching up for %s: %s"
                            .formatted(
                                UserText.count(behind.size(), "group"),
                                UserText.names(behind, group -> group.id().toString()))
                        : "Wait until it has started. So far: "
                            + items(site.witnesses()).collect(Collectors.joining("; "))))
            .withAction(
                state.areSitesHealthy() && state.runs().isEmpty() && state.failovers().isEmpty()
                    ? state.failback()
                    : null));
  }

  static boolean explains(Finding finding) {
    FindingType type = FindingType.of(finding);
    return !finding.severity().equals(Finding.CRITICAL)
        && (type.symptom || EXPLAINED.contains(type));
  }

  private ReturningSite() {}
}
