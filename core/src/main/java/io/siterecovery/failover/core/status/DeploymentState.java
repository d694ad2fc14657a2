package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.items;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Everything that findings are derived from.
 *
 * @param sites the primary site first
 * @param complete whether a group that is not listed is known not to exist
 * @param failovers the unfinished ones, without dry runs
 * @param runs the unfinished ones, without dry runs and tests
 * @param unprotected VMs that would not fail over, and are not exempt
 * @param cordoned the reason for maintenance mode, if it is on
 */
public record DeploymentState(
    List<String> sites,
    ProtectionZoneStatus zone,
    boolean quorumReachable,
    boolean complete,
    List<ReportedGroup> groups,
    List<OpenFailover> failovers,
    List<OpenRun> runs,
    Map<String, RecoveryPlanStatus> plans,
    List<Subject> unprotected,
    List<LastCopy> lastCopies,
    Optional<String> cordoned,
    Instant now) {

  public record OpenFailover(String name, GroupId group, boolean repair, FailoverStatus status) {}

  /**
   * @param plan null for a run that lists its groups, or takes all
   */
  public record OpenRun(String name, @Nullable String plan, RecoveryRunStatus status) {

    /** The groups that the run has yet to recover. */
    Set<String> pendingGroups() {
      return items(status.steps())
          .filter(step -> step.isGroup() && step.isOpen())
          .map(RecoveryRunStatus.Step::name)
          .collect(Collectors.toSet());
    }
  }

  Optional<String> lostSite() {
    return items(zone.sites())
        .filter(site -> site.verdict().equals("SiteDown"))
        .map(SiteStatus::name)
        .findFirst();
  }

  boolean areSitesHealthy() {
    return items(zone.sites()).allMatch(site -> site.verdict().equals("Healthy"));
  }
}
