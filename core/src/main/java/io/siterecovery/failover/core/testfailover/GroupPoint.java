package io.siterecovery.failover.core.testfailover;

import io.siterecovery.common.PointInTime;
import io.siterecovery.common.RestorePoint;
import io.siterecovery.failover.core.testfailover.VmHistory.Saved;
import io.siterecovery.model.UserText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects a snapshot of each VM of a group for one time.
 *
 * <p>A schedule takes one VM after another, so the snapshots of a large group span more than the
 * few minutes by which a restore may miss its time. No time would suit all VMs. So only the group's
 * last snapshot has to be near the time, and the others have to be from the same round. None is
 * ever later than the time.
 *
 * <p>For example, with nightly snapshots of a at 03:00 and b at 03:20, 03:20 selects both. 03:00 is
 * refused, because b would be a day older than a, and the refusal names 03:20.
 *
 * @param all the group's VMs
 */
public record GroupPoint(PointInTime at, List<VmHistory> all) {

  /** How far apart the snapshots of two VMs may be. Nightly rounds are further apart. */
  private static final Duration MAX_ROUND = Duration.ofHours(12);

  /** Bounds the search for a time to suggest. A round has one time for each VM. */
  private static final int MAX_CANDIDATES = 500;

  /** The VMs that start: all but those that joined the group later. */
  public List<VmHistory> vms() {
    return all.stream().filter(vm -> !vm.hasData() || !vm.isNewerThan(at)).toList();
  }

  /** Empty for a VM that has no data. */
  Optional<RestorePoint<Saved>> of(VmHistory vm) {
    return vm.last(at);
  }

  /** Why the time selects nothing, with the fix. */
  public Optional<String> refusal() {
    if (times().findAny().isEmpty()) {
      return Optional.of(
          "LINSTOR has no snapshots of the group's VMs. To take them on a schedule, set spec.snapshots of the ProtectionGroup");
    }
    return fault().map(why -> why + ". " + advice());
  }

  private Optional<String> fault() {
    List<VmHistory> needed = vms().stream().filter(VmHistory::hasData).toList();
    if (needed.stream().flatMap(vm -> of(vm).stream()).noneMatch(one -> at.isNear(one.time()))) {
      return Optional.of("there is no snapshot at " + at.text());
    }
    List<VmHistory> without = needed.stream().filter(vm -> !isInRound(vm)).toList();
    if (!without.isEmpty()) {
      return Optional.of(
          "there is no snapshot of VM %s%s"
              .formatted(
                  UserText.names(without, VmHistory::name),
                  at.before().isEmpty() ? "" : " at " + at.text()));
    }
    return needed.stream().flatMap(vm -> incomplete(vm).stream()).findFirst();
  }

  /** A time in the middle of a round is closer to the VM's next snapshot than to its last. */
  private boolean isInRound(VmHistory vm) {
    Instant last = of(vm).map(RestorePoint::time).orElse(null);
    if (last == null || at.isNear(last)) {
      return last != null;
    }
    Instant end = at.before().orElseThrow();
    Duration age = Duration.between(last, end);
    return age.compareTo(MAX_ROUND) <= 0
        && vm.next(at).filter(next -> next.isBefore(end.plus(age))).isEmpty();
  }

  private Optional<String> incomplete(VmHistory vm) {
    RestorePoint<Saved> point = of(vm).orElseThrow();
    return Optional.of(vm.lost(point))
        .filter(lost -> !lost.isEmpty())
        .map(lost ->
            "the snapshot of VM %s from %s lacks disk %s"
                .formatted(vm.name(), point.time(), UserText.names(lost, claim -> claim)));
  }

  private String advice() {
    List<Instant> times = times().distinct().sorted().toList();
    String nearest =
        Stream.of(
                times.reversed().stream().filter(time -> !at.excludes(time)),
                times.stream().filter(at::excludes))
            .flatMap(side -> side.limit(MAX_CANDIDATES).filter(this::works).limit(1))
            .map(Instant::toString)
            .collect(Collectors.joining(" or "));
    return nearest.isEmpty()
        ? "Check the group's SnapshotsCurrent condition, and test again when each VM has a snapshot"
        : "Use the nearest time at which the group has snapshots: " + nearest;
  }

  private boolean works(Instant time) {
    return new GroupPoint(PointInTime.of(time), all).fault().isEmpty();
  }

  private Stream<Instant> times() {
    return all.stream().flatMap(vm -> vm.points().stream()).map(RestorePoint::time);
  }
}
