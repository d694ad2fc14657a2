package io.siterecovery.failover.core.snapshot;

import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.group.model.ReplicationHealth;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.group.model.SwappedDisks;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.snapshot.SnapshotManifests.Request;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.model.TestFailoverStatus.Machine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which VMs are due for a snapshot, what they have to wait for, and which snapshots go.
 *
 * <p>A snapshot can harm production in three ways, and each has a rule here. KubeVirt refuses to
 * stop a VM during its snapshot, so a failover makes us abandon it. LINSTOR pauses writes before it
 * finds out that a replica is not up to date, so we look first. And a full thin pool stops every VM
 * on its node, so we take none when room is short.
 *
 * @param limit the most snapshots of each VM that the platform allows
 * @param tested the copies in those tests of the group that have not been cleaned up
 */
public record SnapshotPolicy(
    GroupObservation observed, Schedule schedule, int limit, List<Machine> tested) {

  /**
   * Snapshots in progress that are in the way of a failover, or of halting a site that has lost the
   * group.
   */
  public List<Snapshot> abandoned() {
    return observed.snapshots().inProgress().stream()
        .filter(Snapshot::locksVm)
        .filter(one -> isLocked() || !observed.activeSite().equals(Optional.of(one.site())))
        .filter(one -> isKnown(one.site()))
        .toList();
  }

  /**
   * The snapshots to delete, counted over both sites. Those of a VM that has left the group stay.
   */
  public List<Snapshot> surplus() {
    if (holdup().isPresent()) {
      return List.of();
    }
    RestorePoints points = new RestorePoints(observed);
    Map<String, List<Snapshot>> byVm = observed.snapshots().byVm();
    return members().stream()
        .flatMap(vm ->
            points.of(vm.name(), List.of()).stream()
                .map(own ->
                    new Retention(Math.min(schedule.keep(), limit), limit, own, testedTimes(vm)))
                .flatMap(rule -> rule.surplus(byVm.getOrDefault(vm.name(), List.of())).stream()))
        .toList();
  }

  private List<Instant> testedTimes(Member vm) {
    return tested.stream()
        .filter(copy -> copy.name().equals(vm.name()))
        .flatMap(copy -> Stream.ofNullable(copy.snapshotTime()))
        .toList();
  }

  /**
   * A snapshot for each VM that has had no attempt for the latest scheduled time, while its window
   * is open. A VM's first snapshot does not wait for a window, so that a faulty setup shows at
   * once. Nor does a stand-in for the newest one, if a site can no longer restore that.
   */
  public List<Request> due() {
    Instant due = schedule.latest(observed.now());
    boolean isOpen = observed.now().isBefore(due.plus(schedule.window()));
    RestorePoints points = new RestorePoints(observed);
    Map<String, List<Snapshot>> byVm = observed.snapshots().byVm();
    List<Request> requests = new ArrayList<>();
    for (Member vm : members()) {
      List<Snapshot> own = byVm.getOrDefault(vm.name(), List.of());
      if (own.isEmpty() || (isOpen && own.getFirst().due().isBefore(due))) {
        requests.add(new Request(vm, due, ""));
      } else if (needsStandIn(vm, own, points)) {
        requests.add(new Request(vm, own.getFirst().due().plusSeconds(1), layout(vm)));
      }
    }
    return requests;
  }

  /**
   * Each snapshot pauses writes, so there is one attempt for each layout. A failed one must not end
   * the attempts, because the loss or replacement of a node is a likely cause of that failure.
   *
   * @param own newest first
   */
  private boolean needsStandIn(Member vm, List<Snapshot> own, RestorePoints points) {
    Optional<Instant> newestReady =
        own.stream().filter(one -> one.state() == State.READY).findFirst().map(Snapshot::at);
    return own.getFirst().state() != State.TAKING
        && points.of(vm.name(), List.of()).stream()
            .flatMap(List::stream)
            .filter(point -> newestReady.equals(Optional.of(point.at())))
            .anyMatch(point -> !points.without(point).isEmpty())
        && !own.getFirst().layout().equals(layout(vm));
  }

  /** Changes with the VM's disks and their nodes, and with a site whose nodes keep their names. */
  private String layout(Member vm) {
    Stream<String> replicas =
        resources(vm).stream()
            .flatMap(resource -> observed.replication().reportsOf(resource).stream())
            .filter(NodeReport::hasDisk)
            .map(report -> report.state().resource() + "@" + report.node());
    Stream<String> volumes =
        observed.sites().stream()
            .flatMap(site -> site.member(vm.name()).stream())
            .flatMap(member -> member.disks().stream())
            .flatMap(disk -> disk.pv().stream())
            .map(pv -> pv.meta().uid());
    return "%08x".formatted(Stream.concat(replicas, volumes).sorted().toList().hashCode());
  }

  /** Why no snapshot of the group may be taken or deleted now. */
  public Optional<String> holdup() {
    if (limit == 0) {
      return Optional.of("the platform's limit snapshotsPerVm is 0 for this deployment");
    }
    if (isLocked() || observed.activeSite().isEmpty() || observed.frozenBy().isPresent()) {
      return Optional.of("the group is failing over, or is frozen");
    }
    return observed.sites().stream()
        .filter(site -> !site.known() || !observed.snapshots().sites().containsKey(site.cluster()))
        .findFirst()
        .map(site -> site.cluster() + " cannot be read");
  }

  /** Why the VM has to wait, according to the sites. */
  public Optional<String> holdup(Member vm) {
    String lock = vm.vm().map(VirtualMachineFact::lockedBy).orElse("");
    if (!lock.isEmpty()) {
      return Optional.of("VM %s is locked by its %s".formatted(vm.name(), lock));
    }
    Optional<String> unbound = unbound(vm);
    if (unbound.isPresent()) {
      return unbound;
    }
    if (vm.power() == Observation.Power.BETWEEN
        || PowerSwitch.isHeldForRestore(vm)
        || SwappedDisks.of(vm).isPresent()) {
      return Optional.of("VM %s is starting, stopping or changing its disks".formatted(vm.name()));
    }
    ObservedGroup.Health health =
        new ReplicationHealth(
                observed.replication().of(Set.of(vm.name())),
                observed.sites().stream().map(Site::cluster).toList(),
                observed.activeSite(),
                observed.now())
            .verdict();
    return health.state() == ObservedGroup.Health.State.HEALTHY
        ? Optional.empty()
        : Optional.of("the replicas of VM %s are not in sync".formatted(vm.name()));
  }

  /** KubeVirt would wait for such a PVC until the deadline, and hold up the whole deployment. */
  private static Optional<String> unbound(Member vm) {
    for (Member.Disk disk :
        Stream.concat(vm.disks().stream(), vm.unprovisioned().stream()).toList()) {
      String state =
          disk.isBeingDeleted()
              ? "being deleted"
              : disk.pvc().map(PersistentVolumeClaimFact::phase).orElse("missing");
      if (!state.equals("Bound")) {
        return Optional.of(
            "PVC %s of VM %s is %s, and a snapshot needs all the VM's PVCs to be bound. %s"
                .formatted(
                    disk.claim(),
                    vm.name(),
                    state,
                    state.equals("Pending") && vm.power() == Observation.Power.DOWN
                        ? "Start the VM once, or remove that disk from it"
                        : "Repair that PVC, or remove the disk from the VM"));
      }
    }
    return Optional.empty();
  }

  /** Why a VM has to wait, according to what LINSTOR reports about its resources. */
  public static Optional<String> holdup(Linstor linstor) {
    if (!linstor.unfinished().isEmpty()) {
      return Optional.of(
          "LINSTOR is taking another snapshot of " + Collections.min(linstor.unfinished()));
    }
    return linstor.replicas().stream()
        .filter(Replica::hasDisk)
        .flatMap(replica -> holdup(replica, linstor).stream())
        .findFirst();
  }

  private static Optional<String> holdup(Replica replica, Linstor linstor) {
    String name = replica.node() + "/" + replica.pool();
    Pool pool = linstor.pools().get(name);
    if (!linstor.online().contains(replica.node()) || !replica.isUsable() || replica.resizing()) {
      return Optional.of(
          "the replica of %s on %s is offline in LINSTOR, not up to date, or being resized or removed"
              .formatted(replica.resource(), replica.node()));
    }
    if (pool == null || !pool.takesSnapshots()) {
      return Optional.of("storage pool " + name + " does not support snapshots");
    }
    return lackOfRoom(name, pool, 0);
  }

  /** Why this much must not be written to a pool; empty if it keeps its reserve. */
  public static Optional<String> lackOfRoom(String name, Pool pool, long kib) {
    return pool.space()
        .map(space -> space.shortage(kib))
        .orElse(Optional.of("does not report its free space. Check: linstor storage-pool list"))
        .map(why -> "storage pool " + name + " " + why);
  }

  public List<String> resources(Member vm) {
    return observed.replication().of(Set.of(vm.name())).volumes().stream()
        .flatMap(volume -> volume.resource().stream())
        .distinct()
        .toList();
  }

  private List<Member> members() {
    return withDisks(observed).stream()
        .filter(vm -> !isOfDrbdOperator(vm) && unselectable(observed, vm).isEmpty())
        .toList();
  }

  /** The PVCs that keep a VM with a consistency group from getting snapshots. */
  static List<String> unselectable(GroupObservation observed, Member vm) {
    return ConsistencyGroup.isUsedBy(observed, vm) ? ConsistencyGroup.unlabeled(vm) : List.of();
  }

  /** The VMs at the active site that have something to save. */
  static List<Member> withDisks(GroupObservation observed) {
    return observed.activeSite().flatMap(observed::site).stream()
        .flatMap(site -> site.members().stream())
        .filter(vm -> vm.takenBy().isEmpty() && !SnapshotManifests.disks(vm).isEmpty())
        .toList();
  }

  static boolean isOfDrbdOperator(Member vm) {
    return vm.disks().stream().anyMatch(Member.Disk::isOfDrbdOperator);
  }

  private boolean isLocked() {
    return observed.ownership().flatMap(o -> o.ownership().lock()).isPresent();
  }

  private boolean isKnown(ClusterId site) {
    return observed.site(site).filter(Site::known).isPresent();
  }
}
