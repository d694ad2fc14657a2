package io.siterecovery.failover.core.ownership;

import io.siterecovery.model.FailoverSpec.FromSnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The record that decides which site may run a group, which Failover has the lock, and which
 * instance acts for the group.
 *
 * <p>Each write carries the resourceVersion on which it was decided, so only one of two concurrent
 * writers succeeds. Each change of owner raises the epoch.
 *
 * @param instance the control-plane instance that acts for the group
 * @param history the last {@value #HISTORY_LIMIT} Failovers that ran, oldest first
 * @param pendingState the pending desired state of the VMs, until the ProtectionGroup at the active
 *     site has it. It is stored here because an unreachable site cannot be written to, and the
 *     operation must not hold the lock until that site is back
 * @param notRecovered VMs that the last failover did not recover. They stay stopped at the active
 *     site, because their latest data is at the other site and starting them is not known to be
 *     safe
 * @param fromSnapshots VMs that are to start on restored disks, and may not have them yet. They are
 *     recorded in the write that transfers them, so that write alone decides between a snapshot and
 *     the VM's own disks
 * @param members the VMs that have joined, each with its PVCs. A VM is added only once it is fenced
 *     at the standby site, and its copies are created only after that. Empty until the first VMs
 *     have joined, as in a record of format 12; the fences and tokens then show the members
 */
public record Ownership(
    Owner owner,
    long epoch,
    Optional<Lock> lock,
    Optional<Instance> instance,
    List<HistoryEntry> history,
    Optional<DesiredPower> pendingState,
    Set<String> notRecovered,
    List<FromSnapshot> fromSnapshots,
    Optional<Map<String, Set<String>>> members) {

  static final int HISTORY_LIMIT = 200;

  public enum DesiredPower {
    RUNNING,
    STOPPED
  }

  /** The running Failover. While the lock is set, no other Failover may start. */
  public record Lock(String uid, String failover) {}

  /**
   * One run of a control-plane process.
   *
   * @param id sorts after the ids of earlier runs
   * @param term number of times that the acting instance of the group has changed
   */
  public record Instance(String id, long term) {}

  /** A Failover that has run. Its name cannot be reused. */
  public record HistoryEntry(String origin, String name, String uid) {

    /** {@code <namespace>/<name>} of the Failover that the user created. */
    public String displayName() {
      return origin.substring(origin.indexOf('/') + 1) + "/" + name;
    }
  }

  public Ownership {
    history = List.copyOf(history);
    notRecovered = Set.copyOf(notRecovered);
    fromSnapshots = List.copyOf(fromSnapshots);
    members = members.map(Map::copyOf);
  }

  public Ownership(
      Owner owner,
      long epoch,
      Optional<Lock> lock,
      Optional<Instance> instance,
      List<HistoryEntry> history) {
    this(
        owner,
        epoch,
        lock,
        instance,
        history,
        Optional.empty(),
        Set.of(),
        List.of(),
        Optional.empty());
  }

  /** The initial record of each group: no site owns it. */
  public static Ownership unclaimed() {
    return new Ownership(new Owner.Unclaimed(), 0, Optional.empty(), Optional.empty(), List.of());
  }

  /** Sets the first active site. */
  public Ownership ownedBy(ClusterId cluster) {
    return moveTo(new Owner.At(cluster), lock, history, Optional.empty(), Set.of());
  }

  public boolean hasMember(String vm) {
    return notRecovered.contains(vm) || members.filter(all -> all.containsKey(vm)).isPresent();
  }

  /** The recorded members with their PVCs, in the order of their names. */
  public Map<String, Set<String>> recorded() {
    return new TreeMap<>(members.orElse(Map.of()));
  }

  public Ownership withMembers(Map<String, Set<String>> all) {
    return withMembers(Optional.of(all));
  }

  private Ownership withMembers(Optional<Map<String, Set<String>>> all) {
    return new Ownership(
        owner, epoch, lock, instance, history, pendingState, notRecovered, fromSnapshots, all);
  }

  /** Makes exactly these VMs the members. */
  public Ownership withMemberNames(Set<String> vms) {
    Map<String, Set<String>> all = recorded();
    all.keySet().retainAll(vms);
    vms.forEach(vm -> all.putIfAbsent(vm, Set.of()));
    return withMembers(all);
  }

  /** Forgets VMs that have left the group. They may join one like any other VM. */
  public Ownership without(Set<String> vms) {
    Map<String, Set<String>> all = recorded();
    all.keySet().removeAll(vms);
    return recalled(vms).withMembers(members.map(_ -> all));
  }

  /**
   * Raises the epoch to the highest one at the sites. This is needed if the GroupOwnership was
   * lost, because new tokens must be higher than the old ones.
   */
  public Ownership notBefore(long observed) {
    return new Ownership(
        owner,
        Math.max(epoch, observed),
        lock,
        instance,
        history,
        pendingState,
        notRecovered,
        fromSnapshots,
        members);
  }

  /**
   * The ProtectionGroup was deleted. The history stays: if a GitOps tool or a restore brings back
   * the group together with an old Failover, that Failover must not run again.
   */
  public Ownership retired() {
    return moveTo(new Owner.Unclaimed(), lock, history, Optional.empty(), Set.of())
        .withMembers(Optional.empty());
  }

  /**
   * Whether only the history is left. This is also true for a group that was recreated and has no
   * active site yet.
   */
  public boolean isRetired() {
    return owner instanceof Owner.Unclaimed && lock.isEmpty() && !history.isEmpty();
  }

  /** Close for a group whose VMs should run. */
  public Ownership close(ClusterId from, ClusterId to, Lock by, HistoryEntry record) {
    return close(from, to, by, record, DesiredPower.RUNNING);
  }

  /**
   * Close, which fences the source: from now on no VM of the group is started at either site.
   *
   * @param desired the group's current desired state; a pending one in {@code meant} takes
   *     precedence
   */
  public Ownership close(
      ClusterId from, ClusterId to, Lock by, HistoryEntry record, DesiredPower desired) {
    return moveTo(
        new Owner.Moving(from, to),
        Optional.of(by),
        with(record),
        Optional.of(pendingState.orElse(desired)),
        notRecovered);
  }

  /** Gives the lock to an operation that does not change the active site. */
  public Ownership lockedBy(Lock by, HistoryEntry record) {
    return new Ownership(
        owner,
        epoch,
        Optional.of(by),
        instance,
        with(record),
        Optional.of(DesiredPower.RUNNING),
        notRecovered,
        fromSnapshots,
        members);
  }

  /**
   * Close for VMs that an earlier failover did not recover. All other VMs keep running. The new
   * epoch renews the fencing tokens, so that writes decided earlier fail.
   *
   * @param vms VMs to recover, including those that joined the group after it failed over
   */
  public Ownership recall(Lock by, HistoryEntry record, Set<String> vms) {
    return moveTo(
        owner,
        Optional.of(by),
        with(record),
        Optional.of(DesiredPower.RUNNING),
        withMoreNotRecovered(vms).notRecovered());
  }

  /** Marks more VMs as not recovered: starting them at the active site is not known to be safe. */
  public Ownership withMoreNotRecovered(Set<String> vms) {
    Set<String> all = new HashSet<>(notRecovered);
    all.addAll(vms);
    return new Ownership(
        owner, epoch, lock, instance, history, pendingState, all, fromSnapshots, members);
  }

  /** Grant for VMs that an earlier failover did not recover, once they are verified. */
  public Ownership recalled(Set<String> vms) {
    Set<String> still = new HashSet<>(notRecovered);
    still.removeAll(vms);
    return new Ownership(
        owner,
        epoch,
        lock,
        instance,
        history,
        pendingState,
        still,
        fromSnapshots.stream().filter(one -> !vms.contains(one.virtualMachine())).toList(),
        members);
  }

  /** Part of a Grant: this VM starts on restored disks. */
  public Ownership starting(FromSnapshot vm) {
    return withSnapshots(Stream.concat(fromSnapshots.stream(), Stream.of(vm)).toList());
  }

  /** All VMs have their restored disks. */
  public Ownership switched() {
    return withSnapshots(List.of());
  }

  private Ownership withSnapshots(List<FromSnapshot> vms) {
    return new Ownership(
        owner, epoch, lock, instance, history, pendingState, notRecovered, vms, members);
  }

  /** Grant for all VMs: to the target, or to the source in a rollback. */
  public Ownership grant(ClusterId to) {
    return grant(to, Set.of());
  }

  /**
   * Grant, which transfers ownership: to the target after verification, or to the source in a
   * rollback. A rollback restores the group's previous desired state.
   *
   * @param without VMs that were not verified and are not recovered. VMs that an earlier failover
   *     did not recover may run again, because the group returns to the site that has their latest
   *     data
   */
  public Ownership grant(ClusterId to, Set<String> without) {
    boolean back = owner.home().filter(to::equals).isPresent();
    return back
        ? moveTo(new Owner.At(to), lock, history, pendingState, notRecovered)
        : moveTo(new Owner.At(to), lock, history, Optional.of(DesiredPower.RUNNING), without);
  }

  /** Release: the operation has ended. */
  public Ownership release() {
    return new Ownership(
        owner,
        epoch,
        Optional.empty(),
        instance,
        history,
        pendingState,
        notRecovered,
        fromSnapshots,
        members);
  }

  /** Clears the pending desired state, once the ProtectionGroup at the active site has it. */
  public Ownership settled() {
    return new Ownership(
        owner,
        epoch,
        lock,
        instance,
        history,
        Optional.empty(),
        notRecovered,
        fromSnapshots,
        members);
  }

  public boolean hasPendingState(DesiredPower what) {
    return pendingState.filter(what::equals).isPresent();
  }

  public Ownership takenBy(String instanceId) {
    return new Ownership(
        owner,
        epoch,
        lock,
        Optional.of(new Instance(instanceId, term() + 1)),
        history,
        pendingState,
        notRecovered,
        fromSnapshots,
        members);
  }

  /**
   * The record as if this site still owned the group, for evaluating VMs that were not recovered.
   * It is never written.
   */
  public Ownership asIfOwnedBy(ClusterId home) {
    return new Ownership(
        new Owner.At(home),
        epoch,
        lock,
        instance,
        history,
        pendingState,
        Set.of(),
        fromSnapshots,
        members);
  }

  /** VMs that stay stopped at this cluster although the group may run there. */
  public Set<String> notRecoveredAt(ClusterId cluster) {
    return owner.home().filter(cluster::equals).isPresent() ? notRecovered : Set.of();
  }

  public boolean actsFor(String instanceId) {
    return instance.filter(i -> i.id().equals(instanceId)).isPresent();
  }

  /**
   * Whether an instance may act for the group. A later instance always replaces an earlier one,
   * even if the earlier one wrote last: its last write may arrive after its successor began.
   *
   * <p>An earlier instance replaces a later one only if no other instance has taken the group since
   * the earlier one began to run the deployment. That happens if Kafka has lost the count of terms.
   * So an instance that was paused cannot take the group from its successor, and two instances
   * cannot take it from each other forever.
   *
   * @param termAtBegin the group's term when the instance began to run the deployment; negative if
   *     there was none
   */
  public boolean isLeftTo(String instanceId, long termAtBegin) {
    return instance.isEmpty()
        || instance.get().id().compareTo(instanceId) <= 0
        || instance.get().term() == termAtBegin;
  }

  public boolean isLockedBy(String uid) {
    return lock.filter(l -> l.uid().equals(uid)).isPresent();
  }

  /**
   * The epoch in which this Failover closed the group; empty if the group is not closed, or if
   * another Failover has the lock.
   */
  public Optional<Long> closedBy(String uid) {
    return isLockedBy(uid) && owner instanceof Owner.Moving ? Optional.of(epoch) : Optional.empty();
  }

  /** The entry of the running Failover in the history. */
  public Optional<HistoryEntry> locking() {
    return lock.flatMap(
        l -> history.stream().filter(past -> past.uid().equals(l.uid())).findFirst());
  }

  /** Whether this Failover has taken the lock before: each Failover may do that only once. */
  public boolean hasRun(String uid) {
    return history.stream().anyMatch(past -> past.uid().equals(uid));
  }

  public long term() {
    return instance.map(Instance::term).orElse(0L);
  }

  public FencingToken fencingToken(String deployment, GroupId group) {
    return FencingToken.of(deployment, group, epoch, term());
  }

  private List<HistoryEntry> with(HistoryEntry record) {
    List<HistoryEntry> longer = new ArrayList<>(history);
    longer.add(record);
    return longer.subList(Math.max(0, longer.size() - HISTORY_LIMIT), longer.size());
  }

  private Ownership moveTo(
      Owner next,
      Optional<Lock> by,
      List<HistoryEntry> past,
      Optional<DesiredPower> desired,
      Set<String> without) {
    // Restored disks exist at one site only.
    List<FromSnapshot> kept = next.home().equals(owner.home()) ? fromSnapshots : List.of();
    return new Ownership(next, epoch + 1, by, instance, past, desired, without, kept, members);
  }
}
