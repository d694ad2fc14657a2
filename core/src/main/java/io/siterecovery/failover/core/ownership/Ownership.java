package io.siterecovery.failover.core.ownership;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The record that decides which site may run a group, which Failover has the lock, and which
 * instance acts for the group.
 *
 * <p>Each write carries the resourceVersion on which it was decided. So if two writers change the
 * record at once, one of them fails. Each change of the holder raises the epoch.
 *
 * @param instance the control-plane instance that acts for the group
 * @param history the last {@value #HISTORY_LIMIT} Failovers that were carried out, oldest first
 * @param meant the power state that the VMs shall have at the holder, until the group's object on
 *     that cluster says the same. It is stored here because a silent site cannot be written to, and
 *     the operation must not keep the lock until that site answers
 * @param leftBehind VMs that did not come along when the group was last granted to another site.
 *     They stay stopped there: their latest data is at the other site, and nothing proves that they
 *     may run
 */
public record Ownership(
        Holder holder,
        long epoch,
        Optional<Lock> lock,
        Optional<Instance> instance,
        List<Past> history,
        Optional<Meant> meant,
        Set<String> leftBehind) {

    static final int HISTORY_LIMIT = 200;

    public enum Meant {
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

    /** A Failover that was carried out. Its name cannot be used again. */
    public record Past(String origin, String name, String uid) {

        /** {@code <namespace>/<name>} of the Failover that the user created. */
        public String shown() {
            return origin.substring(origin.indexOf('/') + 1) + "/" + name;
        }
    }

    public Ownership {
        history = List.copyOf(history);
        leftBehind = Set.copyOf(leftBehind);
    }

    public Ownership(
            Holder holder,
            long epoch,
            Optional<Lock> lock,
            Optional<Instance> instance,
            List<Past> history) {
        this(holder, epoch, lock, instance, history, Optional.empty(), Set.of());
    }

    /** The first record of each group: no site holds the group. */
    public static Ownership unclaimed() {
        return new Ownership(
                new Holder.Unclaimed(), 0, Optional.empty(), Optional.empty(), List.of());
    }

    /**
     * The group gets its first holder, after both sites were seen and VMs run on this cluster only.
     */
    public Ownership claimedBy(ClusterId cluster) {
        return moveTo(new Holder.At(cluster), lock, history, Optional.empty(), Set.of());
    }

    /**
     * Raises the epoch to the highest one that was seen in the claims of VMs. This is needed if the
     * GroupOwnership was lost: new claims have to be higher than the old ones.
     */
    public Ownership notBefore(long seen) {
        return new Ownership(
                holder, Math.max(epoch, seen), lock, instance, history, meant, leftBehind);
    }

    /**
     * The definition of the group was deleted. The history stays: if a Git tool or a restore brings
     * back the group together with an old Failover, that Failover must not run again.
     */
    public Ownership retired() {
        return moveTo(new Holder.Unclaimed(), lock, history, Optional.empty(), Set.of());
    }

    /**
     * Whether only the history is left. This is also true for a group that was defined again and
     * has no holder yet.
     */
    public boolean isRetired() {
        return holder instanceof Holder.Unclaimed && lock.isEmpty() && !history.isEmpty();
    }

    /** Close of a group whose VMs shall run. */
    public Ownership close(ClusterId from, ClusterId to, Lock by, Past record) {
        return close(from, to, by, record, Meant.RUNNING);
    }

    /**
     * Close: from now on no VM of the group is started at any site.
     *
     * @param wish the power state that the group shall have now; a state in {@code meant} that the
     *     holder's site has not received yet takes precedence
     */
    public Ownership close(ClusterId from, ClusterId to, Lock by, Past record, Meant wish) {
        return moveTo(
                new Holder.Moving(from, to),
                Optional.of(by),
                with(record),
                Optional.of(meant.orElse(wish)),
                leftBehind);
    }

    /** Gives the lock to an operation that does not move the group. */
    public Ownership lockedBy(Lock by, Past record) {
        return new Ownership(
                holder,
                epoch,
                Optional.of(by),
                instance,
                with(record),
                Optional.of(Meant.RUNNING),
                leftBehind);
    }

    /**
     * Close for VMs that were left behind. All other VMs go on running. The new epoch renews the
     * claims of the VMs, so that writes decided earlier fail.
     *
     * @param vms VMs to fetch; they include VMs that joined the group after it moved here
     */
    public Ownership recall(Lock by, Past record, Set<String> vms) {
        return moveTo(
                holder,
                Optional.of(by),
                with(record),
                Optional.of(Meant.RUNNING),
                leavingAlso(vms).leftBehind());
    }

    /** Adds VMs that are left behind: nothing proves that they may run at the holder's site. */
    public Ownership leavingAlso(Set<String> vms) {
        Set<String> all = new HashSet<>(leftBehind);
        all.addAll(vms);
        return new Ownership(holder, epoch, lock, instance, history, meant, all);
    }

    /** Grant for VMs that were left behind, after a proof of their own. */
    public Ownership recalled(Set<String> vms) {
        Set<String> still = new HashSet<>(leftBehind);
        still.removeAll(vms);
        return new Ownership(holder, epoch, lock, instance, history, meant, still);
    }

    /** Grant of all VMs to the target, or back to the source as undo. */
    public Ownership grant(ClusterId to) {
        return grant(to, Set.of());
    }

    /**
     * Grant to the target when the proof is complete, or back to the source as undo. At the source
     * the group gets the power state again that it had before the move.
     *
     * @param without VMs that the proof does not cover; they are left behind. VMs that were left
     *     behind earlier are free again, because the group returns to the site that has their
     *     latest data
     */
    public Ownership grant(ClusterId to, Set<String> without) {
        boolean back = holder.home().filter(to::equals).isPresent();
        return back
                ? moveTo(new Holder.At(to), lock, history, meant, leftBehind)
                : moveTo(new Holder.At(to), lock, history, Optional.of(Meant.RUNNING), without);
    }

    /** Release: the operation has ended. */
    public Ownership release() {
        return new Ownership(holder, epoch, Optional.empty(), instance, history, meant, leftBehind);
    }

    /**
     * The group's object on the holder's cluster says the power state that was stored in {@code
     * meant}, and decides again.
     */
    public Ownership settled() {
        return new Ownership(holder, epoch, lock, instance, history, Optional.empty(), leftBehind);
    }

    public boolean isMeant(Meant what) {
        return meant.filter(what::equals).isPresent();
    }

    public Ownership takenBy(String instanceId) {
        return new Ownership(
                holder,
                epoch,
                lock,
                Optional.of(new Instance(instanceId, term() + 1)),
                history,
                meant,
                leftBehind);
    }

    /**
     * The record as it is used to judge VMs that were left behind: as if their site still held the
     * group. It is never written.
     */
    public Ownership seenFrom(ClusterId home) {
        return new Ownership(new Holder.At(home), epoch, lock, instance, history, meant, Set.of());
    }

    /** VMs that stay stopped at this cluster although the group may run there. */
    public Set<String> leftBehindAt(ClusterId cluster) {
        return holder.home().filter(cluster::equals).isPresent() ? leftBehind : Set.of();
    }

    public boolean actsFor(String instanceId) {
        return instance.filter(i -> i.id().equals(instanceId)).isPresent();
    }

    /**
     * Whether an instance may act for the group. A later instance always replaces an earlier one,
     * even if the earlier one wrote last: its last write may arrive after its successor began.
     *
     * <p>An earlier instance replaces a later one only if no other instance has taken the group
     * since the earlier one began to run the deployment. That happens if Kafka has lost the count
     * of terms. So an instance that was paused cannot take the group from its successor, and two
     * instances cannot take it from each other for ever.
     *
     * @param termAtBegin the group's term when the instance began to run the deployment; negative
     *     if there was none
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
        return isLockedBy(uid) && holder instanceof Holder.Moving
                ? Optional.of(epoch)
                : Optional.empty();
    }

    /** The entry of the running Failover in the history. */
    public Optional<Past> locking() {
        return lock.flatMap(
                l -> history.stream().filter(past -> past.uid().equals(l.uid())).findFirst());
    }

    /** Whether this Failover has taken the lock before: each Failover may do that only once. */
    public boolean hasCarriedOut(String uid) {
        return history.stream().anyMatch(past -> past.uid().equals(uid));
    }

    public long term() {
        return instance.map(Instance::term).orElse(0L);
    }

    public Claim claim(String deployment, GroupId group) {
        return Claim.of(deployment, group, epoch, term());
    }

    private List<Past> with(Past record) {
        List<Past> longer = new ArrayList<>(history);
        longer.add(record);
        return longer.subList(Math.max(0, longer.size() - HISTORY_LIMIT), longer.size());
    }

    private Ownership moveTo(
            Holder next,
            Optional<Lock> by,
            List<Past> past,
            Optional<Meant> wish,
            Set<String> without) {
        return new Ownership(next, epoch + 1, by, instance, past, wish, without);
    }
}
