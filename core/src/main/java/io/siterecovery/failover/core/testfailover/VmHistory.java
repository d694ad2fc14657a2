package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.PointInTime;
import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.Restores;
import io.siterecovery.failover.core.messages.Commands;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The points that the copy of a VM can start from.
 *
 * <p>They are the points of {@code pgctl restore}, and have the same times, so that the user can
 * restore exactly what they have tested. That command looks only at the disks that it switches. The
 * copy also needs the VM's CD-ROMs, shared disks and TPM state, so those are attached to a point,
 * but never define one.
 *
 * @param points oldest first; their snapshots are by PVC
 */
public record VmHistory(
    String name, Scope scope, List<DiskHistory> disks, List<RestorePoint<Saved>> points) {

  /** A snapshot in LINSTOR, of a disk or of one that the disk has replaced. */
  public record Saved(String resource, String name, Instant at, Set<String> nodes)
      implements RestorePoint.Part {}

  /**
   * A disk that the VM has now.
   *
   * @param since when both sites had the PVC
   */
  public record DiskHistory(
      String claim, String resource, int volume, Instant since, List<Saved> snapshots) {}

  /**
   * The disks that {@code pgctl restore} is to restore.
   *
   * @param claims by the names of their volumes
   * @param boot the PVC that the guest boots from; empty if that is no PVC
   * @param isAll whether the command selects them without being told
   * @param isShared whether they can only be copied, because other VMs have them too
   */
  public record Scope(Map<String, String> claims, String boot, boolean isAll, boolean isShared) {

    /**
     * @param namespace all VMs in the namespace of this one
     * @param isComplete whether this site's VM has all the volumes of the original
     */
    public static Scope of(JsonNode vm, List<JsonNode> namespace, boolean isComplete) {
      Map<String, String> all = Restores.claims(vm);
      Map<String, String> own = new LinkedHashMap<>(all);
      own.entrySet()
          .removeIf(
              disk -> Restores.sharing(vm, disk.getKey(), disk.getValue(), namespace).isPresent());
      String boot =
          vm.at("/spec/template/spec/domain/devices/disks")
              .valueStream()
              .min(Comparator.comparingInt(disk -> disk.path("bootOrder").asInt(Integer.MAX_VALUE)))
              .map(disk -> all.get(disk.path("name").asText()))
              .orElse("");
      return own.isEmpty()
          ? new Scope(all, boot, isComplete, true)
          : new Scope(own, boot, isComplete && own.size() == all.size(), false);
    }
  }

  public static VmHistory of(String name, Scope scope, List<DiskHistory> disks) {
    Map<String, List<Saved>> byClaim =
        disks.stream()
            .filter(disk -> scope.claims().containsValue(disk.claim()))
            .collect(Collectors.toMap(DiskHistory::claim, DiskHistory::snapshots, (a, _) -> a));
    return new VmHistory(name, scope, disks, RestorePoint.of(byClaim, _ -> false));
  }

  /** Whether the guest writes to any PVC. */
  boolean hasData() {
    return !scope.claims().isEmpty();
  }

  Optional<RestorePoint<Saved>> last(PointInTime at) {
    return at.last(points, scope.claims().values());
  }

  Optional<Instant> next(PointInTime at) {
    return points.stream().map(RestorePoint::time).filter(at::excludes).findFirst();
  }

  /** Whether the group had none of this VM's disks yet. */
  boolean isNewerThan(PointInTime at) {
    return last(at).isEmpty()
        && disks.stream()
            .filter(disk -> scope.claims().containsValue(disk.claim()))
            .allMatch(disk -> at.excludes(disk.since()));
  }

  /** The PVCs that a point lacks, except for data disks that were evidently added later. */
  List<String> lost(RestorePoint<Saved> point) {
    return disks.stream()
        .filter(disk -> scope.claims().containsValue(disk.claim()))
        .filter(disk -> !point.snapshots().containsKey(disk.claim()))
        .filter(disk ->
            disk.claim().equals(scope.boot())
                || !disk.since().isAfter(point.time())
                || disk.snapshots().stream().anyMatch(one -> one.at().isBefore(point.time())))
        .map(DiskHistory::claim)
        .toList();
  }

  /** The snapshot that the copy of a disk is made from; empty if the point has none. */
  Optional<Saved> snapshot(DiskHistory disk, RestorePoint<Saved> point) {
    return scope.claims().containsValue(disk.claim())
        ? Optional.ofNullable(point.snapshots().get(disk.claim()))
        : disk.snapshots().stream()
            .min(Comparator.comparing(point::distance))
            .filter(one -> isTakenWith(point, one));
  }

  private boolean isTakenWith(RestorePoint<Saved> point, Saved snapshot) {
    Duration distance = point.distance(snapshot);
    return distance.compareTo(RestorePoint.MAX_SPREAD) <= 0
        && points.stream().allMatch(other -> other.distance(snapshot).compareTo(distance) >= 0);
  }

  String restoreCommand(String namespace, RestorePoint<Saved> point) {
    List<String> saved =
        scope.claims().entrySet().stream()
            .filter(disk -> point.snapshots().containsKey(disk.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    boolean isAll = scope.isAll() && saved.size() == scope.claims().size();
    return Commands.restore(
        namespace, name, point.time(), isAll ? List.of() : saved, scope.isShared());
  }
}
