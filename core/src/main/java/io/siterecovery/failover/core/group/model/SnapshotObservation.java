package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The VirtualMachineSnapshots and VolumeGroupSnapshots that a group's schedule has created.
 *
 * @param sites a site is absent until it has been listed. An unreachable one keeps its last list
 * @param obstacle why the group could not request the snapshots that were due
 * @param vmObstacles the same for single VMs
 * @param inventory absent until LINSTOR has been read, and while it is {@code unreadable}
 */
public record SnapshotObservation(
    Map<ClusterId, List<Snapshot>> sites,
    Optional<String> obstacle,
    Map<String, String> vmObstacles,
    Optional<SnapshotInventory> inventory,
    Optional<String> unreadable) {

  public static final SnapshotObservation NONE =
      new SnapshotObservation(
          Map.of(), Optional.empty(), Map.of(), Optional.empty(), Optional.empty());

  public enum State {
    TAKING,
    READY,
    /** KubeVirt reports success, but has left out some or all of the disks. */
    EMPTY,
    FAILED
  }

  /**
   * @param due the scheduled time
   * @param at when it was taken, or else requested
   * @param problem why it has failed or lacks disks, or why those of a ready one may not match
   * @param layout empty, unless it stands in for a snapshot that can no longer be restored. Then it
   *     identifies the disks and replicas that the VM had
   */
  public record Snapshot(
      ClusterId site,
      ResourceKind kind,
      String name,
      String uid,
      String vm,
      Instant due,
      State state,
      Instant requested,
      Instant at,
      String problem,
      String layout) {

    public boolean isStandIn() {
      return !layout.isEmpty();
    }

    public boolean locksVm() {
      return kind.equals(ResourceKind.VM_SNAPSHOT);
    }
  }

  public SnapshotObservation {
    sites = Map.copyOf(sites);
    vmObstacles = Map.copyOf(vmObstacles);
  }

  public Stream<Snapshot> all() {
    return sites.values().stream().flatMap(List::stream);
  }

  /** The snapshots of each VM at both sites, newest first. */
  public Map<String, List<Snapshot>> byVm() {
    return all()
        .sorted(Comparator.comparing(Snapshot::due).thenComparing(Snapshot::at).reversed())
        .collect(Collectors.groupingBy(Snapshot::vm));
  }

  public List<Snapshot> inProgress() {
    return all().filter(snapshot -> snapshot.state() == State.TAKING).toList();
  }

  /**
   * Whether one of these snapshots is what locks a VM.
   *
   * @param lock as in {@link io.siterecovery.events.cluster.VirtualMachineFact#lockedBy}
   */
  public boolean holds(String lock) {
    return all().anyMatch(one -> lock.equals(one.kind().kind() + " " + one.name()));
  }

  public SnapshotObservation with(ClusterId site, List<Snapshot> listed) {
    Map<ClusterId, List<Snapshot>> all = new HashMap<>(sites);
    all.put(site, List.copyOf(listed));
    return new SnapshotObservation(all, obstacle, vmObstacles, inventory, unreadable);
  }

  /** Adds a snapshot, or replaces an earlier state of it. */
  public SnapshotObservation with(Snapshot snapshot) {
    return with(snapshot.site(), Stream.concat(others(snapshot), Stream.of(snapshot)).toList());
  }

  public SnapshotObservation without(Snapshot snapshot) {
    return with(snapshot.site(), others(snapshot).toList());
  }

  public SnapshotObservation withObstacle(Optional<String> why) {
    return new SnapshotObservation(sites, why, vmObstacles, inventory, unreadable);
  }

  public SnapshotObservation withVmObstacles(Map<String, String> why) {
    return new SnapshotObservation(sites, obstacle, why, inventory, unreadable);
  }

  public Optional<String> obstacle(String vm) {
    return obstacle.or(() -> Optional.ofNullable(vmObstacles.get(vm)));
  }

  public SnapshotObservation withInventory(SnapshotInventory read) {
    return new SnapshotObservation(
        sites, obstacle, vmObstacles, Optional.of(read), Optional.empty());
  }

  public SnapshotObservation withUnreadableInventory(String why) {
    return new SnapshotObservation(
        sites, obstacle, vmObstacles, Optional.empty(), Optional.of(why));
  }

  private Stream<Snapshot> others(Snapshot snapshot) {
    return sites.getOrDefault(snapshot.site(), List.of()).stream()
        .filter(other -> !other.name().equals(snapshot.name()));
  }
}
