package io.siterecovery.failover.core.snapshot;

import io.siterecovery.common.ConsistencyGroups;
import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.UserText;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The times of each VM's snapshots, and the condition {@code SnapshotsCurrent}. */
public final class SnapshotReport {

  private static final ConditionType TYPE = ConditionType.SNAPSHOTS_CURRENT;

  private final GroupObservation observed;
  private final Map<String, List<Snapshot>> byVm;

  public SnapshotReport(GroupObservation observed) {
    this.observed = observed;
    this.byVm = observed.snapshots().byVm();
  }

  /**
   * The times of a VM's successful snapshots, newest first. The objects die with their site, but
   * the data does not. So while a site has not been listed, the stored times stay.
   */
  public List<Instant> times(String vm) {
    if (Schedule.in(observed).isEmpty()) {
      return List.of();
    }
    Stream<Instant> stored =
        observed.snapshots().sites().size() == observed.sites().size()
            ? Stream.of()
            : stored()
                .flatMap(status -> Stream.ofNullable(status.virtualMachines()))
                .flatMap(List::stream)
                .filter(member -> member.name().equals(vm))
                .flatMap(member -> Stream.ofNullable(member.snapshots()))
                .flatMap(List::stream);
    return Stream.concat(stored, of(vm).filter(one -> one.state() == State.READY).map(Snapshot::at))
        .distinct()
        .sorted(Comparator.reverseOrder())
        .limit(ProtectionGroupStatus.MAX_SNAPSHOTS)
        .toList();
  }

  public static Optional<Instant> newest(List<MemberStatus> members) {
    return members.stream()
        .flatMap(member -> Stream.ofNullable(member.snapshots()))
        .flatMap(List::stream)
        .max(Comparator.naturalOrder());
  }

  /** Empty for a group without a schedule. */
  public Optional<Condition> condition() {
    try {
      return Schedule.in(observed).map(Schedule::of).map(this::condition);
    } catch (IllegalArgumentException invalid) {
      return Optional.of(
          problem("InvalidSchedule", "no snapshots are taken: snapshots." + invalid.getMessage()));
    }
  }

  private Condition condition(Schedule schedule) {
    List<Member> vms = SnapshotPolicy.withDisks(observed);
    if (vms.stream().anyMatch(SnapshotPolicy::isOfDrbdOperator)) {
      return problem(
          "Unsupported",
          "KubeVirt cannot take snapshots of the DRBD Operator's disks, so none are taken. Remove spec.snapshots, and back the VMs up from inside their guests");
    }
    List<String> unlabeled =
        vms.stream().flatMap(vm -> SnapshotPolicy.unselectable(observed, vm).stream()).toList();
    if (!unlabeled.isEmpty()) {
      return problem(
          "Unsupported",
          "a VM with a consistency group gets snapshots only if all its PVCs have the label %s. At the active site, give these PVCs the value that their VM's others have: %s"
              .formatted(ConsistencyGroups.LABEL, UserText.names(unlabeled, pvc -> pvc)));
    }
    Optional<String> obstacle = observed.snapshots().obstacle();
    if (observed.activeSite().isEmpty()
        || (observed.snapshots().sites().isEmpty() && obstacle.isEmpty())) {
      // A failover or a restart of the control plane says nothing about the snapshots.
      return stored()
          .flatMap(status -> TYPE.in(status.conditions()).stream())
          .findFirst()
          .map(
              was ->
                  GroupConditions.condition(TYPE.type(), was.status(), was.reason(), was.message()))
          .orElseGet(SnapshotReport::pending);
    }
    Optional<Snapshot> bad =
        vms.stream()
            .flatMap(vm -> of(vm.name()).filter(one -> one.state() != State.TAKING).limit(1))
            .filter(last -> last.state() != State.READY)
            .findFirst();
    if (bad.isPresent()) {
      return unsuccessful(bad.get());
    }
    Instant owed = schedule.lastOwed(observed.now());
    List<Member> overdue =
        vms.stream()
            .filter(
                vm ->
                    times(vm.name()).stream()
                        .findFirst()
                        .map(owed::isAfter)
                        .orElse(obstacle.isPresent()))
            .toList();
    if (!overdue.isEmpty()) {
      return problem(
          "Overdue",
          "no snapshot of %s has been taken since %s%s"
              .formatted(
                  UserText.names(overdue, Member::name),
                  owed,
                  obstacle.map(": "::concat).orElse("")));
    }
    return vms.stream().anyMatch(vm -> times(vm.name()).isEmpty()) ? pending() : current(vms);
  }

  private Condition current(List<Member> vms) {
    List<Snapshot> unfrozen =
        vms.stream()
            .flatMap(vm -> of(vm.name()).filter(one -> one.state() == State.READY).limit(1))
            .filter(last -> !last.problem().isEmpty())
            .toList();
    return unfrozen.isEmpty()
        ? GroupConditions.condition(TYPE.type(), "True", "Current", "each VM has a recent snapshot")
        : GroupConditions.condition(
            TYPE.type(),
            "True",
            "NotFrozen",
            "each VM has a recent snapshot, but the disks in those of %s may be from different times. In %s, %s"
                .formatted(
                    UserText.names(unfrozen, Snapshot::vm),
                    unfrozen.getFirst().vm(),
                    unfrozen.getFirst().problem()));
  }

  private static Condition unsuccessful(Snapshot last) {
    boolean isEmpty = last.state() == State.EMPTY;
    return problem(
        isEmpty ? "Empty" : "Failed",
        "%s %s on %s %s: %s"
            .formatted(
                last.kind().kind(),
                last.name(),
                last.site(),
                isEmpty ? "lacks disks" : "failed",
                last.problem()));
  }

  private Stream<Snapshot> of(String vm) {
    return byVm.getOrDefault(vm, List.of()).stream();
  }

  private Stream<ProtectionGroupStatus> stored() {
    return observed.sites().stream()
        .flatMap(site -> site.copy().stream())
        .map(copy -> copy.status());
  }

  private static Condition pending() {
    return GroupConditions.condition(
        TYPE.type(), "Unknown", "Pending", "the first snapshots are being taken");
  }

  private static Condition problem(String reason, String message) {
    return GroupConditions.condition(TYPE.type(), "False", reason, message);
  }
}
