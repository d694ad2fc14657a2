package io.siterecovery.failover.core.group.status;

import static io.siterecovery.failover.core.group.model.GroupConditions.condition;

import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.MissingPrerequisite;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.forecast.Forecast;
import io.siterecovery.failover.core.forecast.Forecast.Emergency;
import io.siterecovery.failover.core.forecast.Forecast.StandbyLoss;
import io.siterecovery.failover.core.forecast.ResourceOutlook;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Problem;
import io.siterecovery.failover.core.layout.Fix;
import io.siterecovery.failover.core.loss.DiskTimes;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.MismatchedVolumes;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus.DiskMismatch;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.UserText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the impact of losing either site: the {@code ReadyForEmergency} and {@code
 * ToleratesStandbyLoss} conditions, and the data at risk.
 */
public final class SiteLossOutlook {

  static final String READY = ConditionType.READY_FOR_EMERGENCY.type();
  static final String TOLERATES = ConditionType.TOLERATES_STANDBY_LOSS.type();

  private final GroupObservation observed;
  private final Site active;
  private final Site standby;

  /** VMs that an earlier failover did not recover. They do not depend on the active site. */
  private final Set<String> elsewhere;

  private final Replication replication;
  private final List<ResourceOutlook> resources;
  private final Set<String> operatorPvcs;

  /** Empty while the group has no active site. */
  public static Optional<SiteLossOutlook> of(GroupObservation observed) {
    return observed
        .activeSite()
        .flatMap(observed::site)
        .flatMap(active ->
            observed.sites().stream()
                .filter(site -> !site.cluster().equals(active.cluster()))
                .findFirst()
                .map(other -> new SiteLossOutlook(observed, active, other)));
  }

  private SiteLossOutlook(GroupObservation observed, Site active, Site standby) {
    this.observed = observed;
    this.active = active;
    this.standby = standby;
    this.elsewhere = observed.notRecoveredAt(active.cluster());
    this.replication = observed.replication().without(elsewhere);
    this.resources =
        ResourceOutlook.of(replication, active.cluster(), standby.cluster(), observed.now());
    this.operatorPvcs =
        Stream.concat(active.members().stream(), standby.members().stream())
            .flatMap(member -> member.disks().stream())
            .filter(Member.Disk::isOfDrbdOperator)
            .map(Member.Disk::claim)
            .collect(Collectors.toSet());
  }

  /** Absent if the VMs have no disks. */
  @Nullable DataAtRisk dataAtRisk(@Nullable DataAtRisk before) {
    if (replication.volumes().isEmpty()) {
      return null;
    }
    DataAtRisk risk =
        DataLossExposure.of(
            resources, unresolved().findAny().isEmpty() && replication.omitted().isEmpty(), before);
    // The last contact is worded as the loss of the whole site, which one silent node is not.
    return active.reachable() ? new DataAtRisk(risk.bytes(), risk.since(), risk.unknown()) : risk;
  }

  Map<String, ResourceOutlook> byPvc() {
    Map<String, ResourceOutlook> byPvc = new HashMap<>();
    resources.forEach(one -> one.pvcs().forEach(pvc -> byPvc.put(pvc, one)));
    return byPvc;
  }

  public Condition ready() {
    return ready(_ -> false);
  }

  Condition ready(Predicate<Problem> excused) {
    if (!standby.known()) {
      String message =
          "The standby site %s is unreachable, so no failover can start"
              .formatted(standby.cluster());
      return condition(READY, "Unknown", "StandbyUnreachable", message);
    }
    VmForecasts<Emergency> vms = emergency(excused);
    String summary = vms.summary(SiteLossOutlook::predicate);
    DataAtRisk risk = dataAtRisk(null);
    // With its date, because a message must not change at midnight.
    String loss = ". " + DataLossText.LABEL + DataLossText.atRisk(risk, null);
    String message =
        isActiveSiteDown()
            ? "%s is unreachable. In an emergency failover to %s, %s%s%s"
                .formatted(
                    active.cluster(),
                    standby.cluster(),
                    summary,
                    risk == null ? "" : loss,
                    mismatches())
            : "If %s is lost, %s%s%s%s"
                .formatted(
                    active.cluster(),
                    summary,
                    risk != null && Boolean.TRUE.equals(risk.unknown()) ? loss : "",
                    mismatches(),
                    vms.nextStep());
    return switch (vms.worst().orElse(Emergency.UNKNOWN)) {
      case UNATTENDED -> condition(READY, "True", "Unattended", message);
      case CONFIRMATION_NEEDED -> condition(READY, "True", "ConfirmationNeeded", message);
      case UNKNOWN -> condition(READY, "Unknown", "NotReported", message);
      case DATA_AT_RISK -> condition(READY, "False", "DataAtRisk", message);
      case NOT_RECOVERABLE -> condition(READY, "False", "NotRecoverable", message);
    };
  }

  /** It names no times, which would change with each heartbeat. A dry run has them. */
  private String mismatches() {
    if (resources.stream().allMatch(one -> one.lag().isEmpty())) {
      return "";
    }
    Map<String, ResourceOutlook> byName =
        resources.stream().collect(Collectors.toMap(ResourceOutlook::resource, one -> one));
    List<DiskTimes> vms =
        DiskTimes.of(
                replication.volumes().stream().filter(v -> v.resource().isPresent()).toList(),
                resource -> Objects.requireNonNull(byName.get(resource)).copy())
            .stream()
            // Missing reports have a reason of their own.
            .filter(vm -> !vm.reason().equals(DiskMismatch.UNKNOWN))
            .toList();
    return vms.isEmpty()
        ? ""
        : ". The disks of %s may be from different times"
            .formatted(UserText.names(vms, DiskTimes::vm));
  }

  /** For each VM that would need more than an emergency request: a clause that says what. */
  Map<String, String> caveats() {
    Map<String, String> caveats = new HashMap<>();
    emergency(_ -> false)
        .byVm()
        .forEach((vm, forecast) -> {
          if (forecast.outcome() != Emergency.UNATTENDED) {
            caveats.put(
                vm,
                "%s if %s is lost (%.600s)"
                    .formatted(caveat(forecast.outcome()), active.cluster(), forecast.why()));
          }
        });
    return caveats;
  }

  private static String caveat(Emergency outcome) {
    return outcome == Emergency.CONFIRMATION_NEEDED ? "needs confirmation" : predicate(outcome);
  }

  private VmForecasts<Emergency> emergency(Predicate<Problem> excused) {
    VmForecasts<Emergency> vms = new VmForecasts<>();
    // A VM without disks is recovered with the others, but provides no quorum evidence itself.
    vms.add(
        members(),
        replication.volumes().isEmpty()
            ? Forecast.of(Emergency.CONFIRMATION_NEEDED, "no disks, so no quorum")
            : Forecast.of(Emergency.UNATTENDED, ""));
    resources.stream()
        .filter(one -> problem(one).filter(excused).isEmpty())
        .forEach(one -> vms.add(one.vms(), forStorageOf(one, one.emergency())));
    for (GroupVolume disk : replication.omitted()) {
      vms.add(Set.of(disk.vm()), Forecast.of(Emergency.DATA_AT_RISK, why(disk)));
    }
    MismatchedVolumes.of(replication)
        .forEach(gap -> vms.add(gap.vms(), Forecast.of(Emergency.NOT_RECOVERABLE, gap.message())));
    unresolved()
        .forEach(v -> vms.add(Set.of(v.vm()), Forecast.of(Emergency.NOT_RECOVERABLE, why(v))));
    for (MissingPrerequisite missing : new StartResources(observed).missingAt(standby)) {
      vms.add(
          missing.vm().filter(vm -> !elsewhere.contains(vm)).stream().toList(),
          Forecast.of(
              Emergency.NOT_RECOVERABLE, standby.cluster() + " is missing " + missing.what()));
    }
    for (SyncProblem problem : observed.definitions().unusableAt(standby.cluster())) {
      // The standby VM is the one that starts, and it may have kept an earlier definition.
      vms.add(
          standby.members().stream()
              .filter(member -> member.needs(problem.id()))
              .map(Member::name)
              .filter(vm -> !elsewhere.contains(vm))
              .toList(),
          Forecast.of(
              Emergency.NOT_RECOVERABLE,
              "on %s, %s".formatted(standby.cluster(), SyncResult.described(problem))));
    }
    for (Obstacle obstacle : new GroupFit(observed).check(standby.cluster()).obstacles()) {
      if (!elsewhere.contains(obstacle.vm())) {
        vms.add(
            List.of(obstacle.vm()),
            Forecast.of(
                obstacle.isTemporary() ? Emergency.UNKNOWN : Emergency.NOT_RECOVERABLE,
                "would wait to start on %s: %s".formatted(standby.cluster(), obstacle.detail())));
      }
    }
    return vms;
  }

  private static Optional<Problem> problem(ResourceOutlook resource) {
    Problem.Disk disk = new Problem.Disk(resource.resource());
    return switch (resource.emergency().outcome()) {
      case UNKNOWN -> Optional.of(new Problem(Problem.Kind.UNREPORTED, disk));
      case DATA_AT_RISK, NOT_RECOVERABLE -> Optional.of(new Problem(Problem.Kind.DEGRADED, disk));
      case UNATTENDED, CONFIRMATION_NEEDED -> Optional.empty();
    };
  }

  private static String predicate(Emergency outcome) {
    return switch (outcome) {
      case UNATTENDED -> "can be recovered without confirmation";
      case CONFIRMATION_NEEDED -> "can be recovered after confirmation";
      case UNKNOWN -> "cannot be assessed";
      case DATA_AT_RISK -> "would lose recent writes";
      case NOT_RECOVERABLE -> "cannot be recovered";
    };
  }

  public Condition tolerates() {
    VmForecasts<StandbyLoss> vms = new VmForecasts<>();
    vms.add(members(), Forecast.of(StandbyLoss.RUNS_ON, ""));
    resources.forEach(one -> vms.add(one.vms(), forStorageOf(one, one.standbyLoss())));
    unresolved().forEach(v -> vms.add(Set.of(v.vm()), Forecast.of(StandbyLoss.UNKNOWN, why(v))));
    String message =
        "If %s or the link to it is lost, %s%s"
            .formatted(standby.cluster(), vms.summary(SiteLossOutlook::predicate), vms.nextStep());
    return switch (vms.worst().orElse(StandbyLoss.UNKNOWN)) {
      case RUNS_ON -> condition(TOLERATES, "True", "ProductionContinues", message);
      case UNKNOWN -> condition(TOLERATES, "Unknown", "NotReported", message);
      case FREEZES -> condition(TOLERATES, "False", "ProductionFreezes", message);
    };
  }

  private static String predicate(StandbyLoss outcome) {
    return switch (outcome) {
      case RUNS_ON -> "would keep running";
      case UNKNOWN -> "cannot be assessed";
      case FREEZES -> "would freeze or get I/O errors";
    };
  }

  /**
   * LINSTOR does not know the DRBD Operator's disks. They always have two replicas and no quorum,
   * so nothing avoids the confirmation.
   */
  private <O extends Enum<O>> Forecast<O> forStorageOf(
      ResourceOutlook resource, Forecast<O> forecast) {
    if (forecast.fix().isEmpty() || resource.pvcs().stream().noneMatch(operatorPvcs::contains)) {
      return forecast;
    }
    Fix check =
        new Fix(
            "check the replicas at both sites",
            "kubectl describe drbdvolumes -n " + observed.group().namespace());
    return new Forecast<>(
        forecast.outcome(),
        forecast.why(),
        Emergency.CONFIRMATION_NEEDED.equals(forecast.outcome())
            ? Optional.empty()
            : Optional.of(check));
  }

  private boolean isActiveSiteDown() {
    ClusterId site = active.cluster();
    return !active.reachable()
        && replication.reports().stream()
            .noneMatch(
                r -> r.cluster().equals(site) && r.isCurrentAt(observed.now(), Freshness.REPORT));
  }

  private List<String> members() {
    return Stream.concat(active.members().stream(), standby.members().stream())
        .map(Member::name)
        .filter(vm -> !elsewhere.contains(vm))
        .toList();
  }

  private Stream<GroupVolume> unresolved() {
    return replication.volumes().stream().filter(volume -> volume.resource().isEmpty());
  }

  private static String why(GroupVolume unresolved) {
    return "PVC %s: %s".formatted(unresolved.pvc(), unresolved.fault());
  }
}
