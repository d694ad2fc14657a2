package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.items;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.model.Availability;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.UserText;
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
 * @param pools empty until this instance has tried to read them
 * @param credentialExpiry by site, if its credential states one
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
    List<UnusedDisk> unusedDisks,
    Optional<List<PoolReading>> pools,
    Map<String, Instant> credentialExpiry,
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

  Optional<SiteStatus> site(String name) {
    return items(zone.sites()).filter(site -> site.name().equals(name)).findFirst();
  }

  String otherThan(String site) {
    return sites.get(1 - sites.indexOf(site));
  }

  /** Such as "11 VMs are running on cluster2". */
  String runningAt(String site) {
    long vms =
        groups.stream()
            .filter(group -> site.equals(group.status().activeCluster()))
            .flatMap(ReportedGroup::vms)
            .filter(vm -> vm.availability() == Availability.RUNNING)
            .count();
    return "%s %s running on %s"
        .formatted(UserText.count(vms, "VM"), vms == 1 ? "is" : "are", site);
  }

  List<ReportedGroup> failedOver() {
    return groups.stream()
        .filter(group -> sites.getLast().equals(group.status().activeCluster()))
        .toList();
  }

  /** A split brain is repaired first, so that a single failback covers every group. */
  Finding.@Nullable Action failback() {
    List<ReportedGroup> away = failedOver();
    return away.stream().noneMatch(ReportedGroup::hasDiverged)
            && away.stream().anyMatch(group -> group.isReady() || group.isResyncing())
        ? Finding.Action.to(Finding.Action.FAIL_BACK, sites.getFirst())
        : null;
  }

  /**
   * Whether the replicas that are not connected all have a cause of their own. The health check
   * sees only that none is connected, as it does when the network fails.
   */
  boolean isLinkExplained() {
    List<ReportedGroup> interrupted =
        groups.stream()
            .filter(group -> !"Healthy".equals(group.status().replicationHealth()))
            .toList();
    return !interrupted.isEmpty()
        && interrupted.stream().allMatch(ReportedGroup::explainsDisconnection);
  }

  /** A site with one node has no agent at all while that one restarts. */
  boolean areAgentsRestarting() {
    return !groups.isEmpty()
        && groups.stream().allMatch(ReportedGroup::isSound)
        && items(zone.sites())
            .allMatch(site ->
                site.verdict().equals("Healthy")
                    || (site.verdict().equals("AgentsDown")
                        && site.since() != null
                        && now.isBefore(site.since().plus(Freshness.RESTART_LIMIT))));
  }

  boolean areSitesHealthy() {
    return items(zone.sites()).allMatch(site -> site.verdict().equals("Healthy"));
  }
}
