package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.firstLine;
import static io.siterecovery.failover.core.status.FindingLists.items;
import static io.siterecovery.model.UserText.count;
import static io.siterecovery.model.UserText.names;

import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.DurationText;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.UserText;
import io.siterecovery.model.ZoneConditions;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one list that {@code pgctl status}, Site Manager, the metrics and the event stream show. A
 * finding that explains others replaces them.
 */
public final class DeploymentFindings {

  /**
   * For these types, one finding covers all groups, because they share their cause and their next
   * step.
   */
  private static final Map<FindingType, String> SUMMARIES =
      Map.of(
          FindingType.NO_SECOND_REPLICA,
          "The standby site has no up-to-date replica for %s: %s",
          FindingType.REPLICAS_REBUILT,
          "%s cannot fail over to the new cluster until it has a replica of each disk: %s",
          FindingType.FROZEN,
          "Frozen, because VMs were started without the control plane, or the quorum cluster was restored (%s): %s",
          FindingType.FAILBACK_PENDING,
          "Failback pending for %s: %s",
          FindingType.UNSAFE_STORAGE_CLASS,
          "The storage settings of %s let LINSTOR lose data: %s",
          FindingType.REPLICATION_MISMATCH,
          "DRBD does not replicate %s as was asked for: %s",
          FindingType.CONFIRMATION_NEEDED,
          "After a site loss, %s can be recovered only once you confirm that the site is off: %s",
          FindingType.NO_RECENT_SNAPSHOT,
          "Scheduled snapshots of %s are overdue, have failed, or cannot be restored: %s",
          FindingType.NEVER_TESTED,
          "No test failover has run yet for %s: %s");

  /** What still matters about a group whose VMs wait to be recovered from a lost site. */
  private static final Set<FindingType> OF_STRANDED =
      Set.of(FindingType.NOT_RECOVERABLE, FindingType.VALIDATION_FAILED, FindingType.FROZEN);

  private final DeploymentState state;

  private DeploymentFindings(DeploymentState state) {
    this.state = state;
  }

  public static List<Finding> of(DeploymentState state) {
    DeploymentFindings findings = new DeploymentFindings(state);
    return FindingLists.ordered(
        findings.outage().map(findings::withFrozenGroups).orElseGet(findings::all),
        state.zone().findings(),
        state.now());
  }

  /** An outage during which all other facts are stale. */
  private Optional<Finding> outage() {
    if (!state.quorumReachable()) {
      return Optional.of(
          FindingType.QUORUM_UNREACHABLE.raise(
              null,
              "The control plane cannot reach the quorum cluster, so failovers cannot start"));
    }
    return items(state.zone().conditions())
        .filter(one -> one.type().equals(ZoneConditions.KAFKA))
        .findFirst()
        .filter(kafka ->
            !kafka.reason().equals(ZoneConditions.RECONNECTING) || state.lostSite().isEmpty())
        .map(ZoneConditions::kafkaFinding);
  }

  /** {@link DirectRelease} needs to know during an outage that groups were frozen before it. */
  private List<Finding> withFrozenGroups(Finding outage) {
    return Stream.concat(
            Stream.of(outage),
            items(state.zone().findings()).filter(one -> FindingType.of(one) == FindingType.FROZEN))
        .toList();
  }

  private List<Finding> all() {
    Optional<Finding> returning = ReturningSite.of(state);
    List<Finding> found = new ArrayList<>(new SiteFindings(state, returning).all());
    found.addAll(new OperationFindings(state).all());
    Map<Boolean, List<Finding>> ofGroups =
        state.groups().stream()
            .flatMap(group -> ofGroup(group).stream())
            .filter(finding -> returning.isEmpty() || !ReturningSite.explains(finding))
            .collect(Collectors.partitioningBy(NodeFindings::isAboutNode));
    found.addAll(NodeFindings.merged(ofGroups.getOrDefault(true, List.of())));
    found.addAll(ofGroups.getOrDefault(false, List.of()));
    state.plans().forEach((name, plan) -> ofPlan(name, plan).ifPresent(found::add));
    found.addAll(ofDeployment());
    found.addAll(PoolFindings.of(state));
    found.addAll(LastCopy.findings(state.lastCopies()));
    // During an incident, a disk that no VM uses may be the way out.
    if (state.areSitesHealthy() && found.stream().noneMatch(DeploymentFindings::isCritical)) {
      UnusedDisk.finding(state.unusedDisks()).ifPresent(found::add);
    }
    return found.stream()
        .collect(Collectors.groupingBy(Finding::reason, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .flatMap(same -> bounded(same).stream())
        .toList();
  }

  private static boolean isCritical(Finding finding) {
    return finding.severity().equals(Finding.CRITICAL);
  }

  private List<Finding> ofGroup(ReportedGroup group) {
    if (group.status().findings() == null) {
      return List.of(FindingType.CHECKING.raise(group.subject(), "Checking " + group.id()));
    }
    return Stream.concat(group.status().findings().stream(), recoveryPoint(group).stream())
        .filter(finding -> !isExplained(group, FindingType.of(finding)))
        .toList();
  }

  private boolean isExplained(ReportedGroup group, FindingType type) {
    Optional<String> lost = state.lostSite();
    if (lost.filter(site -> site.equals(group.status().activeCluster())).isPresent()) {
      return !OF_STRANDED.contains(type);
    }
    return switch (type) {
      case IN_OPERATION -> true;
      case LEFT_BEHIND, LEFT_BETWEEN -> lost.isPresent();
      case NO_SECOND_REPLICA ->
          lost.isPresent()
              || state.sites().stream()
                  .anyMatch(site ->
                      state
                          .site(site)
                          .filter(status -> status.verdict().equals("LinkDown"))
                          .isPresent());
      // A site that has just become unreachable still counts as healthy for some seconds.
      case FAILBACK_PENDING ->
          !state.runs().isEmpty() || !state.areSitesHealthy() || !state.complete();
      default -> type.symptom && !state.areSitesHealthy() && !state.areAgentsRestarting();
    };
  }

  /** It depends on the time alone, for which a group's own status is not rewritten. */
  private Optional<Finding> recoveryPoint(ReportedGroup group) {
    Integer objective = group.rpoSeconds();
    DataAtRisk risk = group.status().dataAtRisk();
    if (objective == null || risk == null || group.isInSync() || group.isSound()) {
      return Optional.empty();
    }
    return Optional.ofNullable(risk.since())
        .or(() ->
            ConditionType.REPLICATION_HEALTHY
                .in(group.status().conditions())
                .map(Condition::lastTransitionTime))
        .filter(inSync -> inSync.plusSeconds(objective).isBefore(state.now()))
        .map(inSync ->
            FindingType.RECOVERY_POINT_MISSED
                .raise(
                    group.subject(),
                    "%s misses its recovery point objective of %s"
                        .formatted(group.id(), DurationText.of(objective)))
                .withSince(inSync.plusSeconds(objective))
                .withDetails(
                    List.of(
                        "It was last known to be in sync at "
                            + inSync.truncatedTo(ChronoUnit.SECONDS)))
                .withAction(Action.of(Action.EXPLAIN)));
  }

  /** A plan that is not ready because of a group has that group's finding. */
  private static Optional<Finding> ofPlan(String name, RecoveryPlanStatus plan) {
    Subject subject = new Subject("RecoveryPlan", null, name);
    return ConditionType.READY
        .problemIn(plan.conditions())
        .filter(ready -> ready.reason().equals("Invalid"))
        .map(ready ->
            FindingType.PLAN_INVALID
                .raise(subject, "Plan %s is invalid".formatted(name))
                .withDetails(firstLine(ready.message())))
        .or(() ->
            ConditionType.MEETS_OBJECTIVE
                .problemIn(plan.conditions())
                .map(slow ->
                    FindingType.OVER_OBJECTIVE
                        .raise(
                            subject,
                            "Plan %s would miss its recovery time objective".formatted(name))
                        .withDetails(firstLine(slow.message()))));
  }

  private List<Finding> ofDeployment() {
    List<Finding> found = new ArrayList<>();
    if (!state.complete() && state.areSitesHealthy()) {
      found.add(FindingType.CHECKING.raise(null, "The control plane has not read all groups yet"));
    }
    List<String> problems =
        items(state.zone().conditions())
            .filter(ConditionType::isProblem)
            .filter(one -> !one.type().equals(ConditionType.SITES_HEALTHY.type()))
            .flatMap(one -> firstLine(one.message()).stream())
            .toList();
    if (!problems.isEmpty() && state.areSitesHealthy()) {
      found.add(
          FindingType.DEPLOYMENT_PROBLEM
              .raise(null, "The setup of the deployment is incomplete")
              .withDetails(problems));
    }
    state
        .cordoned()
        .ifPresent(why ->
            found.add(
                FindingType.MAINTENANCE.raise(
                    null, "Maintenance mode is on, so planned failovers are refused: " + why)));
    if (items(state.zone().limits())
        .anyMatch(one ->
            Set.of("groups", "virtualMachines").contains(one.name())
                && one.limit() != null
                && one.used() >= one.limit())) {
      found.add(
          FindingType.LIMIT_REACHED.raise(
              null,
              "The deployment has reached its limit of groups or VMs, so further ones are not protected"));
    }
    List<Subject> vms = state.unprotected();
    if (!vms.isEmpty()) {
      found.add(
          FindingType.UNPROTECTED
              .raise(
                  null,
                  "%s not protected by any group: %s"
                      .formatted(count(vms.size(), "VM"), names(vms, Subject::id)))
              .withSubjects(vms));
    }
    return found;
  }

  /** Limits the findings of one reason, so that hundreds of groups cannot hide other findings. */
  private List<Finding> bounded(List<Finding> same) {
    FindingType type = FindingType.of(same.getFirst());
    String summary = SUMMARIES.get(type);
    if (summary != null) {
      List<Subject> groups = subjects(same);
      return List.of(
          type.raise(
                  null,
                  summary.formatted(count(groups.size(), "group"), names(groups, Subject::id)))
              .withSubjects(groups)
              .withDetails(same.stream().flatMap(one -> one.details().stream()).distinct().toList())
              .withAction(commonAction(type, same)));
    }
    // Each node that is down needs its own command, and its own alert.
    if (same.size() <= UserText.MAX_NAMED || type == FindingType.HOST_LOST) {
      return same;
    }
    List<Finding> sorted = same.stream().sorted(FindingLists.URGENCY).toList();
    List<Finding> rest = sorted.subList(UserText.MAX_NAMED, same.size());
    Finding more =
        Finding.of(
                rest.getFirst().severity(),
                rest.getFirst().reason(),
                null,
                "The same applies to %d more: %s"
                    .formatted(rest.size(), names(subjects(rest), Subject::id)))
            .withSubjects(subjects(rest))
            .withDetails(rest.stream().flatMap(SnapshotAdvice::commandOf).toList());
    return Stream.concat(sorted.stream().limit(UserText.MAX_NAMED), Stream.of(more)).toList();
  }

  private @Nullable Action commonAction(FindingType type, List<Finding> same) {
    if (type == FindingType.FAILBACK_PENDING) {
      return state.failback();
    }
    // Sorted, so that lost nodes are removed before new nodes with the same names get replicas.
    List<ManualCommand> commands =
        same.stream()
            .flatMap(one -> Stream.ofNullable(one.action()))
            .flatMap(action -> items(action.commands()))
            .sorted(Comparator.comparing(ManualCommand::command))
            .toList();
    return commands.isEmpty() ? same.getFirst().action() : Action.run(commands);
  }

  private static List<Subject> subjects(List<Finding> findings) {
    return findings.stream().flatMap(one -> Stream.ofNullable(one.about())).toList();
  }
}
