package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.failover.core.ownership.Ownership.Past;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The order as preflight accepted it. While the failover runs, only {@code leftBehind} can grow.
 *
 * @param uid of the Failover in {@code dr-<d>}: the lock and the correlation id
 * @param origin {@code <cluster>/<namespace>} where the user created the order
 * @param originName its name there
 * @param kind type of the order, and whether a user has confirmed that the source is off
 * @param forced the removal of taints passes over other groups of this deployment
 * @param leftBehind VMs that do not move with the others
 * @param recalled VMs that an earlier failover left behind and that now follow to the target, which
 *     already holds the group. Empty if the failover is about the whole group
 */
public record FailoverPlan(
        String uid,
        String name,
        String origin,
        String originName,
        GroupId group,
        ClusterId source,
        ClusterId target,
        Kind kind,
        boolean forced,
        Instant startedAt,
        Limits limits,
        List<LeftBehind> leftBehind,
        Set<String> recalled) {

    public FailoverPlan {
        leftBehind = List.copyOf(leftBehind);
        recalled = Set.copyOf(recalled);
    }

    public FailoverPlan(
            String uid,
            String name,
            String origin,
            String originName,
            GroupId group,
            ClusterId source,
            ClusterId target,
            Kind kind,
            boolean forced,
            Instant startedAt,
            Limits limits) {
        this(
                uid,
                name,
                origin,
                originName,
                group,
                source,
                target,
                kind,
                forced,
                startedAt,
                limits,
                List.of(),
                Set.of());
    }

    public enum Kind {
        PLANNED,
        /** Planned, and VMs that cannot move are left behind. */
        PARTIAL,
        EMERGENCY,
        /** A user has confirmed that the source runs nothing of the group. */
        CONFIRMED_EMERGENCY;

        static Kind of(FailoverOrder order) {
            if (!order.isEmergency()) {
                return order.mayPart() ? PARTIAL : PLANNED;
            }
            return order.isForced() ? CONFIRMED_EMERGENCY : EMERGENCY;
        }
    }

    public FailoverPlan leaving(List<LeftBehind> vms) {
        return with(vms, recalled);
    }

    FailoverPlan leavingAlso(List<LeftBehind> more) {
        return more.isEmpty()
                ? this
                : leaving(Stream.concat(leftBehind.stream(), more.stream()).toList());
    }

    FailoverPlan recalling(Set<String> vms) {
        return with(leftBehind, vms);
    }

    private FailoverPlan with(List<LeftBehind> left, Set<String> recall) {
        return new FailoverPlan(
                uid,
                name,
                origin,
                originName,
                group,
                source,
                target,
                kind,
                forced,
                startedAt,
                limits,
                left,
                recall);
    }

    /**
     * Whether this failover only fetches VMs that were left behind. The others run at the target
     * already.
     */
    public boolean isRecall() {
        return !recalled.isEmpty();
    }

    /** Whether VMs that cannot move are left behind while the others move. */
    boolean mayPart() {
        return kind != Kind.PLANNED || isRecall();
    }

    public boolean isEmergency() {
        return kind == Kind.EMERGENCY || kind == Kind.CONFIRMED_EMERGENCY;
    }

    /** When the failover ends if no step has a deadline of its own. */
    Instant deadline() {
        return startedAt.plus(limits.failover());
    }

    /**
     * Whether this is a planned failover that has lost its source. It ends then: it needs the
     * source, and an emergency that a user orders now needs the lock.
     */
    boolean hasLost(Side sourceSeen) {
        return !isEmergency() && sourceSeen.lost();
    }

    public boolean isConfirmed() {
        return kind == Kind.CONFIRMED_EMERGENCY;
    }

    /**
     * Whether the target already holds the group, and this failover only starts VMs that do not run
     * there.
     */
    public boolean isRetry() {
        return source.equals(target);
    }

    /**
     * Whether the VMs in {@code leftBehind} are held stopped on both sites. In a retry they are
     * not: a VM that is not defined at the target yet starts as soon as it is.
     */
    public boolean holdsLeftBehind() {
        return !isRetry();
    }

    public Lock lock() {
        return new Lock(uid, name);
    }

    public Past record() {
        return new Past(origin, originName, uid);
    }
}
