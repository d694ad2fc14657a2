package io.siterecovery.failover.core.snapshot;

import io.siterecovery.common.ConsistencyGroups;
import io.siterecovery.failover.core.group.model.GroupConditions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.snapshot.RestorePoints.Point;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.UserText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The times that each VM can go back to, and the condition {@code SnapshotsCurrent}. */
public final class SnapshotReport {

  private static final ConditionType TYPE = ConditionType.SNAPSHOTS_CURRENT;

  private final GroupObservation observed;
  private final Map<String, List<Snapshot>> byVm;
  private final Map<String, Optional<List<Point>>> verified = new HashMap<>();

  /** Most groups have no schedule, and never need it. */
  private @Nullable RestorePoints points;

  public SnapshotReport(GroupObservation observed) {
    this.observed = observed;
    this.byVm = observed.snapshots().byVm();
  }

  /**
   * The times of a VM's snapshots that a reachable site can restore, newest first. While LINSTOR
   * has not been read, the stored times stay, and none is added.
   */
  public List<Instant> times(String vm) {
    if (Schedule.in(observed).isEmpty()) {
      return List.of();
    }
    return verified(vm)
        .map(all -> all.stream().filter(point -> !point.usable().isEmpty()).map(Point::at))
        .orElseGet(() -> timesIn(stored().limit(1), vm))
        .distinct()
        .sorted(Comparator.reverseOrder())
        .limit(ProtectionGroupStatus.MAX_SNAPSHOTS)
        .toList();
  }

  private RestorePoints points() {
    if (points == null) {
      points = new RestorePoints(observed);
    }
    return points;
  }

  private Optional<List<Point>> verified(String vm) {
    return verified.computeIfAbsent(vm, _ -> points().of(vm, remembered(vm)));
  }

  /** The objects die with their site, but the data does not. */
  private List<Instant> remembered(String vm) {
    return observed.snapshots().sites().size() == observed.sites().size()
        ? List.of()
        : timesIn(stored(), vm).distinct().toList();
  }

  private static Stream<Instant> timesIn(Stream<ProtectionGroupStatus> statuses, String vm) {
    return statuses
        .flatMap(status -> Stream.ofNullable(status.virtualMachines()))
        .flatMap(List::stream)
        .filter(member -> member.name().equals(vm))
        .flatMap(member -> Stream.ofNullable(member.snapshots()))
        .flatMap(List::stream);
  }

  /** When a snapshot of the VM last succeeded, whatever has become of it. */
  private Optional<Instant> lastTaken(Member vm) {
    return Stream.concat(
            remembered(vm.name()).stream(),
            of(vm.name()).filter(one -> one.state() == State.READY).map(Snapshot::at))
        .max(Comparator.naturalOrder());
  }

  /** Nothing else deletes an interrupted snapshot, and it may be someone else's. */
  public static Optional<String> interrupted(GroupObservation observed) {
    return observed.snapshots().inventory().stream()
        .flatMap(inventory -> inventory.interrupted().stream())
        .filter(one -> !SnapshotPreflight.isPaused(observed, one.resource()))
        .map(one -> "linstor snapshot delete %s %s".formatted(one.resource(), one.name()))
        .min(Comparator.naturalOrder())
        .map(command ->
            "A snapshot of a disk of %s was interrupted. It cannot be restored, and takes up space. Run: %s"
                .formatted(observed.group(), command));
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
    if (observed.activeSite().isEmpty()
        || (observed.snapshots().sites().isEmpty() && observed.snapshots().obstacle().isEmpty())) {
      return asBefore();
    }
    return failed(vms)
        .or(() -> overdue(vms, schedule))
        .or(() -> notRestorable(vms))
        .or(() -> unverified(vms))
        .or(() -> current(vms))
        .map(this::withInterrupted)
        .orElseGet(this::asBefore);
  }

  /** A failover or a restart of the control plane says nothing about the snapshots. */
  private Condition asBefore() {
    return stored()
        .flatMap(status -> TYPE.in(status.conditions()).stream())
        .findFirst()
        .map(was ->
            GroupConditions.condition(TYPE.type(), was.status(), was.reason(), was.message()))
        .orElseGet(SnapshotReport::pending);
  }

  private Condition withInterrupted(Condition is) {
    return GroupConditions.condition(
        TYPE.type(),
        is.status(),
        is.reason(),
        is.message() + interrupted(observed).map(". "::concat).orElse(""));
  }

  private Optional<Condition> failed(List<Member> vms) {
    return vms.stream()
        .flatMap(vm -> of(vm.name()).filter(one -> one.state() != State.TAKING).limit(1))
        .filter(last -> last.state() != State.READY)
        .findFirst()
        .map(SnapshotReport::unsuccessful);
  }

  private Optional<Condition> overdue(List<Member> vms, Schedule schedule) {
    Instant owed = schedule.lastOwed(observed.now());
    List<Member> overdue =
        vms.stream()
            .filter(vm -> lastTaken(vm).map(owed::isAfter).orElse(obstacle(vm).isPresent()))
            .toList();
    return overdue.isEmpty()
        ? Optional.empty()
        : Optional.of(
            problem(
                "Overdue",
                "no snapshot of %s has been taken since %s%s"
                    .formatted(
                        UserText.names(overdue, Member::name),
                        owed,
                        overdue.stream()
                            .flatMap(vm -> obstacle(vm).stream())
                            .findFirst()
                            .map(": "::concat)
                            .orElse(""))));
  }

  private Optional<String> obstacle(Member vm) {
    return observed.snapshots().obstacle(vm.name());
  }

  private Optional<Point> newestPoint(Member vm) {
    return verified(vm.name()).flatMap(all -> all.stream().findFirst());
  }

  private Optional<Condition> notRestorable(List<Member> vms) {
    List<Member> affected =
        vms.stream()
            .filter(vm ->
                newestPoint(vm)
                    .filter(one -> one.usable().isEmpty() || !points().without(one).isEmpty())
                    .isPresent())
            .toList();
    return affected.stream()
        .findFirst()
        .map(vm ->
            problem(
                "NotRestorable",
                (affected.size() > 1
                        ? "the newest snapshots of %s cannot be restored at both sites: "
                            .formatted(UserText.names(affected, Member::name))
                        : "")
                    + whyNotRestorable(vm, newestPoint(vm).orElseThrow())));
  }

  private String whyNotRestorable(Member vm, Point point) {
    String what =
        "the snapshot of %s from %s %s"
            .formatted(
                vm.name(),
                point.at(),
                point.usable().isEmpty()
                    ? "cannot be restored"
                    : "can be restored only at " + names(point.usable()));
    List<ClusterId> without = points().without(point);
    if (without.isEmpty()) {
      return what + ", because its nodes are offline in LINSTOR. Check their satellites";
    }
    Optional<Snapshot> standIn =
        of(vm.name())
            .limit(1)
            .filter(last -> last.isStandIn() && last.state() == State.READY)
            .findFirst();
    return "%s, because LINSTOR %s. %s"
        .formatted(
            what,
            point.lacking().isEmpty()
                ? "does not have it on any node of " + names(without)
                : "has no snapshot of PVC %s from that time"
                    .formatted(UserText.names(point.lacking(), pvc -> pvc)),
            obstacle(vm)
                .map("A new one has to wait: "::concat)
                .or(() ->
                    standIn.map(last ->
                        "Unless a new one follows, delete %s %s on %s to try again"
                            .formatted(last.kind().kind(), last.name(), last.site())))
                .orElse("A new one is being taken"));
  }

  private Optional<Condition> unverified(List<Member> vms) {
    if (vms.stream().anyMatch(vm -> lastTaken(vm).isEmpty())) {
      return Optional.of(pending());
    }
    return vms.stream()
        .filter(vm -> verified(vm.name()).isEmpty())
        .flatMap(vm ->
            observed
                .snapshots()
                .unreadable()
                .map("LINSTOR cannot be read: "::concat)
                .or(() -> points().unresolved(vm.name()).map(d -> d.describe() + ": " + d.fault()))
                .or(() -> observed.snapshots().obstacle())
                .stream())
        .findFirst()
        .map(why ->
            GroupConditions.condition(
                TYPE.type(),
                "Unknown",
                "Unverified",
                "it is not known whether the snapshots can be restored. " + why));
  }

  /** Empty while LINSTOR is about to be read. */
  private Optional<Condition> current(List<Member> vms) {
    Map<List<ClusterId>, List<Member>> bySites = new LinkedHashMap<>();
    for (Member vm : vms) {
      Point point = newestPoint(vm).orElse(null);
      if (point == null) {
        return Optional.empty();
      }
      bySites.computeIfAbsent(point.usable(), _ -> new ArrayList<>()).add(vm);
    }
    String message =
        bySites.entrySet().stream()
            .map(at ->
                " that can be restored %s %s%s"
                    .formatted(
                        at.getKey().size() == 1 ? "only at" : "at",
                        names(at.getKey()),
                        bySites.size() == 1
                            ? ""
                            : " (%s)".formatted(UserText.names(at.getValue(), Member::name))))
            .collect(Collectors.joining(", or one", "each VM has a recent snapshot", ""));
    List<Snapshot> unfrozen =
        vms.stream()
            .flatMap(vm -> of(vm.name()).filter(one -> one.state() == State.READY).limit(1))
            .filter(last -> !last.problem().isEmpty())
            .toList();
    return Optional.of(
        unfrozen.isEmpty()
            ? GroupConditions.condition(TYPE.type(), "True", "Current", message)
            : GroupConditions.condition(
                TYPE.type(),
                "True",
                "NotFrozen",
                "%s, but %s could write meanwhile, so the disks may be from different times or lack cached writes. In %s, %s"
                    .formatted(
                        message,
                        UserText.names(unfrozen, Snapshot::vm),
                        unfrozen.getFirst().vm(),
                        unfrozen.getFirst().problem())));
  }

  private static String names(List<ClusterId> sites) {
    return sites.stream().map(ClusterId::name).collect(Collectors.joining(" and "));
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

  /** The most current first: a lost site's status no longer changes. */
  private Stream<ProtectionGroupStatus> stored() {
    return observed.sites().stream()
        .sorted(
            Comparator.comparing((Site site) -> !site.known())
                .thenComparing(site -> !observed.activeSite().equals(Optional.of(site.cluster()))))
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
