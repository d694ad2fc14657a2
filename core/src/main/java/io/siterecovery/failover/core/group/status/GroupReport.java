package io.siterecovery.failover.core.group.status;

import static io.siterecovery.failover.core.group.model.GroupConditions.condition;

import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.membership.SpecRevision;
import io.siterecovery.failover.core.group.membership.Validation;
import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.ReplicationHealth;
import io.siterecovery.failover.core.group.network.ReachableCondition;
import io.siterecovery.failover.core.group.power.MigratedVms;
import io.siterecovery.failover.core.group.power.PowerConflict;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.repair.RefusedLinks;
import io.siterecovery.failover.core.snapshot.SnapshotReport;
import io.siterecovery.failover.core.status.GroupFindings;
import io.siterecovery.failover.core.status.ReportedGroup;
import io.siterecovery.failover.core.status.RiskRecord;
import io.siterecovery.model.Availability;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionGroupStatusBuilder;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.UnprotectedVm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the status of each of a group's ProtectionGroup objects. */
public final class GroupReport {

  /** Limit of the CRD schema: the API server refuses a status that exceeds it. */
  private static final int MAX_WARNINGS = 256;

  /** The connections of other groups' disks do not wake a group. */
  private static final Duration SIGNS_OF_LIFE_INTERVAL = Duration.ofSeconds(5);

  /** How late {@code reportedAt} can be renewed. */
  private static final Duration RENEWAL_CHECK_INTERVAL = Duration.ofSeconds(5);

  private final GroupObservation observed;
  private final List<ClusterId> sites;
  private final ReplicationHealth replication;
  private final StartResources startResources;
  private final UnrecoveredVms unmoved;
  private final GroupValidation validations;
  private final TestHistory tests;
  private final SnapshotReport snapshots;
  private final DivergedVms diverged;
  private final MemberStatuses memberStatuses;
  private final SiteLossConditions siteLoss;
  private final DownNodes downNodes;
  private final RoutineAllowance routine;
  private final VmAvailability availability;

  /**
   * These values are computed when they are first needed, because most decisions need only a few of
   * them.
   */
  private @Nullable SyncState syncState;

  private @Nullable ReadinessConditions readiness;

  private @Nullable List<Condition> shared;

  public GroupReport(GroupObservation observed) {
    this.observed = observed;
    this.sites = observed.sites().stream().map(Site::cluster).toList();
    this.replication =
        new ReplicationHealth(observed.replication(), sites, observed.activeSite(), observed.now());
    this.validations = new GroupValidation(observed, site -> syncState().willBeCopiedTo(site));
    this.tests = new TestHistory(observed);
    this.snapshots = new SnapshotReport(observed);
    this.startResources = new StartResources(observed);
    this.unmoved = UnrecoveredVms.of(observed, startResources);
    this.diverged = new DivergedVms(observed);
    this.siteLoss = new SiteLossConditions(observed);
    this.downNodes = new DownNodes(observed);
    this.routine = new RoutineAllowance(observed);
    this.availability = new VmAvailability(observed, downNodes, routine);
    this.memberStatuses =
        new MemberStatuses(
            observed, replication, unmoved, diverged, siteLoss, availability, snapshots);
  }

  /** The validation errors at the active site; empty while that site is unreachable. */
  public Optional<String> failure() {
    return validations.failure();
  }

  /**
   * A new group needs a valid member. A group that has lost its GroupOwnership does not, because
   * its standby site can still recover VMs that have become invalid at the active site.
   */
  public boolean mayHaveActiveSite() {
    return validations.mayHaveActiveSite();
  }

  /** The group's replication health, evaluated for a failover from the active site. */
  public Health health() {
    return observed.hasMembers()
        ? replication.verdict()
        : new Health(Health.State.UNKNOWN, "no VM has joined the group, so no disk is checked");
  }

  /** The status of a ProtectionGroup object that does not define a valid group. */
  public static ProtectionGroupStatus ofInvalid(
      GroupId group, String why, List<UnprotectedVm> unprotected, long generation, Instant now) {
    Condition failed = condition("ValidationFailed", "True", "InvalidConfiguration", why);
    return ProtectionGroupStatusBuilder.builder()
        .observedGeneration(generation)
        .state("Failed")
        .vmCount(0)
        .currentState("unknown")
        .conditions(
            List.of(
                new Condition(
                    failed.type(),
                    failed.status(),
                    failed.reason(),
                    failed.message(),
                    now,
                    generation)))
        .unprotected(unprotected.isEmpty() ? null : unprotected)
        .build()
        .withFindings(List.of(GroupFindings.invalid(group, why).withSince(now)));
  }

  /**
   * The preflight input for a failover to the target. In an emergency, a missing resource such as
   * an unsynced Secret does not block the failover: the VMs start with what the target has.
   */
  public ObservedGroup preflightInput(Optional<ClusterId> target, boolean emergency) {
    return preflightInput(
        target, emergency, target.map(new GroupFit(observed)::check).orElse(StartCheck.CLEAR));
  }

  /**
   * @param start refuses a planned failover. An emergency failover starts the VMs anyway, because a
   *     node may become available
   */
  public ObservedGroup preflightInput(
      Optional<ClusterId> target, boolean emergency, StartCheck start) {
    return new PreflightInput(
            observed, syncState(), startResources, siteLoss, this::readinessConditions)
        .of(target, emergency, start, failure(), replication.verdict(routine::explanation));
  }

  private ReadinessConditions readinessConditions() {
    ReadinessConditions known = readiness;
    if (known == null) {
      known =
          new ReadinessConditions(
              observed,
              syncState().found(),
              readinessWarnings(),
              () -> failure().filter(_ -> !validations.hasValidMembers()));
      readiness = known;
    }
    return known;
  }

  private List<String> readinessWarnings() {
    List<String> warnings = new ArrayList<>(replication.remarks());

    new GroupFit(observed).invalidOverride().ifPresent(warnings::add);
    validations
        .activeSite()
        .filter(Site::known)
        .map(site -> validations.at(site).warnings())
        .ifPresent(warnings::addAll);
    return warnings;
  }

  /** Whether resources still have to be compared with or synced to the standby site. */
  public boolean awaitsDefinitions() {
    return syncState().awaitsDefinitions();
  }

  private SyncState syncState() {
    SyncState known = syncState;
    if (known == null) {
      known = SyncState.of(observed);
      syncState = known;
    }
    return known;
  }

  public List<WriteStatus> statuses(Predicate<Copy> which) {
    List<WriteStatus> writes = new ArrayList<>();
    for (Site site : observed.sites()) {
      if (site.known()) {
        site.object()
            .filter(which)
            .ifPresent(copy -> write(Optional.of(site.cluster()), copy, site, writes));
      }
    }
    return writes;
  }

  /**
   * The new status of the group's object in {@code dr-<d>}, if the group was defined there; empty
   * if it is unchanged.
   */
  public Optional<ProtectionGroupStatus> ofQuorumCluster(Copy quorum) {
    return validations
        .activeSite()
        .map(site -> status(quorum, site))
        .filter(s -> !s.equals(quorum.status()));
  }

  private void write(Optional<ClusterId> cluster, Copy copy, Site site, List<WriteStatus> writes) {
    ProtectionGroupStatus fresh = status(copy, site);
    if (!fresh.equals(copy.status())) {
      writes.add(new WriteStatus(cluster, copy.meta().resourceVersion(), fresh));
    }
  }

  private ProtectionGroupStatus status(Copy copy, Site site) {
    // VMs beyond the deployment's limit are reported here but do not block a failover, which
    // proceeds without them.
    Validation validation =
        validations
            .at(site)
            .and(observed.restrictions().refusesMembers())
            .and(validations.invalidEdits(copy));
    ProtectionGroupStatus before = copy.status();
    Optional<Ownership> ownership = observed.ownership().map(ObservedOwnership::ownership);
    List<MemberStatus> members =
        memberStatuses.of(site, validations.activeSite().orElse(site), before);
    DataAtRisk risk = siteLoss.dataAtRisk(before.dataAtRisk());
    ProtectionGroupStatus status =
        ProtectionGroupStatusBuilder.builder()
            .observedGeneration(copy.meta().generation())
            .state(validation.faults().isEmpty() ? "Active" : "Failed")
            .vmCount(validation.validMembers())
            .replication(
                new StorageSetup(observed).replication().orElse(copy.status().replication()))
            .currentState(memberStatuses.currentState(site))
            .replicationHealth(healthValue(health()))
            .syncState(dataState(risk))
            .warnings(warnings(validation))
            .activeCluster(observed.activeSite().map(ClusterId::name).orElse(null))
            .ownershipEpoch(ownership.map(Ownership::epoch).orElse(null))
            .virtualMachines(members.isEmpty() ? null : members)
            .dataAtRisk(risk)
            .conditions(conditions(validation, before, copy.meta().generation()))
            .reportedAt(reportedAt(before.reportedAt()))
            .lastTest(tests.last().orElse(null))
            .lastSnapshot(SnapshotReport.newest(members).orElse(null))
            .pastDataAtRisk(RiskRecord.with(before.pastDataAtRisk(), risk, observed.now()))
            .unprotected(validations.unprotected())
            .specRevision(
                site.object()
                    .filter(copy::equals)
                    .flatMap(_ -> SpecRevision.forStatus(observed, site))
                    .orElse(before.specRevision()))
            .planStage(
                observed.quorumClusterListed()
                    ? observed.planStage().orElse(null)
                    : before.planStage())
            .build();
    return status.withFindings(
        GroupFindings.of(
            new ReportedGroup(observed.group(), status, copy.spec().rpoSeconds()),
            unexcused(status),
            new FindingEvidence(observed, downNodes, availability)
                .of(validations.activeSite(), members),
            before.findings()));
  }

  private Optional<ProtectionGroupStatus> unexcused(ProtectionGroupStatus status) {
    return routine.excusesAny()
        ? Optional.of(
            new UnexcusedStatus(
                    observed,
                    routine::excuses,
                    readinessConditions(),
                    to -> preflightInput(Optional.of(to), false))
                .of(status, replication.verdict(routine::explanation)))
        : Optional.empty();
  }

  /**
   * A user who restarts VMs relies on the status, and needs to know that it is current. Renewing it
   * at other times would cost a write for each group.
   */
  private boolean awaitsNodeRecovery() {
    return downNodes.hasUnreadyNode()
        && validations.activeSite().stream()
            .anyMatch(site ->
                site.members().stream()
                    .anyMatch(vm ->
                        !vm.halted() && availability.of(site, vm.name()) == Availability.DOWN));
  }

  private @Nullable Instant reportedAt(@Nullable Instant stored) {
    if (!awaitsNodeRecovery()) {
      return null;
    }
    // Its readers may have no access to the quorum cluster, so they ask the site for the time.
    Instant now = observed.now().plus(validations.activeSite().orElseThrow().clockAhead());
    return stored != null
            && Duration.between(stored, now).abs().compareTo(ProtectionZoneStatus.REPORT_INTERVAL)
                < 0
        ? stored
        : now;
  }

  /**
   * Replication can be degraded although the standby site has every write, as when the VMs cannot
   * write.
   */
  private String dataState(@Nullable DataAtRisk risk) {
    String state = observed.hasMembers() ? replication.syncState() : "Unknown";
    boolean complete =
        risk != null
            && risk.bytes() == 0
            && !Boolean.TRUE.equals(risk.unknown())
            && diverged.repair().isEmpty()
            && diverged.differences().isEmpty()
            && new RefusedLinks(observed.replication(), observed.now()).unreportedNodes().isEmpty();
    return state.equals("OutOfSync") && complete ? "InSync" : state;
  }

  private List<Condition> conditions(
      Validation validation, ProtectionGroupStatus before, long generation) {
    List<Condition> old = before.conditions() == null ? List.of() : before.conditions();
    List<Condition> fresh = new ArrayList<>();
    fresh.add(
        validation.faults().isEmpty()
            ? condition("ValidationFailed", "False", "Valid", "")
            : condition(
                "ValidationFailed",
                "True",
                "InvalidConfiguration",
                String.join("; ", validation.faults())));
    fresh.addAll(shared());
    new OwnershipConditions(observed).stopped(old).ifPresent(fresh::add);
    fresh.add(new EmergencyAftermath(observed, health(), diverged).splitBrain());
    return GroupConditions.merge(fresh, old, generation, observed.now());
  }

  /** Conditions that are the same on all objects of the group. */
  private List<Condition> shared() {
    List<Condition> known = shared;
    if (known == null) {
      OwnershipConditions ownershipConditions = new OwnershipConditions(observed);
      known = new ArrayList<>(List.of(ownershipConditions.owned()));
      ownershipConditions.fenced().ifPresent(known::add);
      unmoved.condition().ifPresent(known::add);
      SpecReconciliation.condition(observed).ifPresent(known::add);
      PowerConflict.condition(observed).ifPresent(known::add);
      new MigratedVms(observed).condition().ifPresent(known::add);
      known.add(readinessConditions().synced());
      known.add(readinessConditions().ready(to -> preflightInput(Optional.of(to), false)));
      known.addAll(siteLoss.conditions(_ -> false));
      known.add(replicated());
      ReplicaRebuild.condition(observed).ifPresent(known::add);
      known.add(new EmergencyAftermath(observed, health(), diverged).reprotecting());
      tests.condition().ifPresent(known::add);
      snapshots.condition().ifPresent(known::add);
      ReachableCondition.condition(observed, _ -> false).ifPresent(known::add);
      shared = known;
    }
    return known;
  }

  private Condition replicated() {
    return condition(
        "ReplicationHealthy",
        switch (health().state()) {
          case HEALTHY -> "True";
          case DEGRADED -> "False";
          case UNKNOWN -> "Unknown";
        },
        healthValue(health()),
        health().reason());
  }

  /**
   * Whether VMs are running at the standby site. The decision that stops them must also report
   * them, because the next one cannot detect them.
   */
  public boolean isSplitBrainSuspected() {
    return !EmergencyAftermath.runningElsewhere(observed).isEmpty()
        || !new DoubleRuns(observed).now().isEmpty();
  }

  /** Whether the status depends on heartbeats that are due. Those do not wake a group. */
  public boolean awaitsHeartbeats() {
    return new DoubleWriters(observed).awaitHeartbeats();
  }

  /** When the status may change without any event of the group. */
  public Optional<Instant> recheckAt() {
    Optional<Instant> change =
        observed.replication().signsOfLife().isEmpty()
            ? routine.nextOverrun()
            : Optional.of(observed.now().plus(SIGNS_OF_LIFE_INTERVAL));
    Optional<Instant> renewal =
        Optional.of(observed.now().plus(RENEWAL_CHECK_INTERVAL)).filter(_ -> awaitsNodeRecovery());
    return Stream.concat(change.stream(), renewal.stream()).min(Instant::compareTo);
  }

  static String healthValue(Health health) {
    return switch (health.state()) {
      case HEALTHY -> "Healthy";
      case DEGRADED -> "Degraded";
      case UNKNOWN -> "Unknown";
    };
  }

  private @Nullable List<String> warnings(Validation validation) {
    List<String> all = new ArrayList<>(validation.warnings());
    all.addAll(observed.selection().warnings());
    return all.isEmpty() ? null : all.stream().limit(MAX_WARNINGS).toList();
  }
}
