package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the statuses of groups to each cluster. Actions never wait for these writes, and a silent
 * site does not delay those to other clusters.
 */
final class GroupStatuses {

    /** Delay after a change, because further changes usually follow. */
    private static final Duration AFTER_A_CHANGE = Duration.ofMillis(100);

    /**
     * Delay after a change that may concern all groups. These changes come in series, and most of
     * them change no status.
     */
    private static final Duration WITH_ALL = Duration.ofSeconds(1);

    /** Interval while an operation runs, because its group changes with every event. */
    private static final Duration WHILE_IT_MOVES = Duration.ofSeconds(1);

    /**
     * Delay while actions on a group are carried out. Its status is written when they have ended,
     * or after a second, or later if many groups wait. The intermediate statuses of hundreds of new
     * groups would otherwise cost more than their protection.
     */
    private static final Duration WHILE_UNDER_WAY = Duration.ofSeconds(1);

    private static final Duration FOR_EACH_THAT_WAITS = Duration.ofMillis(50);

    /** Each further intermediate status of a group waits so many times as long. */
    private static final int LONGER_FOR_FURTHER = 10;

    private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    /**
     * How long statuses wait after a start until both sites are listed. A status that is written
     * earlier is wrong and is written again a moment later, which slows down an instance that takes
     * over hundreds of deployments.
     */
    private static final Duration UNTIL_LISTED = Duration.ofSeconds(10);

    /**
     * A group whose status may have to be written.
     *
     * @param since the first unreported change
     * @param due when the status is computed
     */
    private record DueStatus(Instant since, Instant due) {

        DueStatus and(DueStatus later) {
            return due.isBefore(later.due()) ? this : new DueStatus(since, later.due());
        }
    }

    private final TenantRuntime runtime;
    private final GroupViews views;
    private final GroupEffects effects;
    private final RecentDecisions decisions;
    private final ReconcileQueue<GroupId> reports;
    private final ReconcileQueue<GroupAt> writes;

    private final Map<GroupId, DueStatus> dueStatuses = new HashMap<>();
    private Optional<Instant> begun = Optional.empty();

    /** Groups whose last status is an intermediate one, and how long that has waited. */
    private final Map<GroupId, Duration> intermediate = new HashMap<>();

    /** The latest status that was not written to a cluster yet. */
    private final Map<GroupAt, WriteStatus> untold = new HashMap<>();

    /** The resourceVersion of each object after its status was written here. */
    private final Map<GroupAt, String> written = new HashMap<>();

    GroupStatuses(
            TenantRuntime runtime,
            GroupViews views,
            GroupEffects effects,
            RecentDecisions decisions) {
        this.runtime = runtime;
        this.views = views;
        this.effects = effects;
        this.decisions = decisions;
        this.reports = runtime.queue(_ -> Urgency.TELLS, this::report);
        this.writes = runtime.queue(_ -> Urgency.TELLS, this::write);
    }

    /** Something in the status of the group may have changed. */
    void renew(GroupId group) {
        renew(group, AFTER_A_CHANGE);
    }

    /**
     * The status of one of the group's objects has changed, usually because it was written here.
     */
    void statusChanged(GroupId group) {
        boolean known =
                Stream.concat(Stream.of(Optional.<ClusterId>empty()), sites())
                        .map(site -> new GroupAt(group, site))
                        .allMatch(this::isAsWritten);
        if (!known) {
            renew(group);
        }
    }

    private Stream<Optional<ClusterId>> sites() {
        return views.sites().stream().map(Optional::of);
    }

    private boolean isAsWritten(GroupAt at) {
        String version = views.resourceVersion(at.group(), at.site());
        if (version.isEmpty()) {
            written.remove(at);
            return true;
        }
        return version.equals(written.get(at));
    }

    /** Something may have changed for all groups, for example because a site answers again. */
    void renewWithAll(GroupId group) {
        renew(group, WITH_ALL);
    }

    private void renew(GroupId group, Duration within) {
        Instant now = runtime.now();
        begun = begun.or(() -> Optional.of(now));
        DueStatus before = dueStatuses.get(group);
        DueStatus latest =
                dueStatuses.merge(group, new DueStatus(now, now.plus(within)), DueStatus::and);
        if (!latest.equals(before)) {
            reports.wake(group);
        }
    }

    /** Whether a status is still to be composed or written. */
    boolean isAnyDue() {
        return !dueStatuses.isEmpty() || !untold.isEmpty();
    }

    void close() {
        reports.close();
        writes.close();
    }

    private Optional<Instant> report(GroupId group) {
        DueStatus latest = dueStatuses.get(group);
        Instant now = runtime.now();
        if (latest == null || now.isBefore(latest.due())) {
            return Optional.ofNullable(latest).map(DueStatus::due);
        }
        boolean moves = views.isInOperation(group);
        Optional<Instant> listed =
                begun.map(start -> start.plus(UNTIL_LISTED)).filter(now::isBefore);
        if (!moves && listed.isPresent() && views.isBeingListed()) {
            return postpone(group, latest, listed.get());
        }
        Duration delay = moves ? WHILE_IT_MOVES : longestDelay(group);
        Instant last = latest.since().plus(delay);
        if (moves && now.isBefore(last)) {
            return postpone(group, latest, last);
        }
        GroupDecision decision = decisions.of(views.observe(group, runtime.instanceId(), now));
        if (now.isBefore(last) && decision.isUnderWay()) {
            return postpone(group, latest, last);
        }
        boolean early = decision.isUnderWay() && !moves && !intermediate.containsKey(group);
        if (decision.isUnderWay()) {
            intermediate.put(group, delay);
        } else {
            intermediate.remove(group);
        }
        untold.keySet().removeIf(at -> at.group().equals(group));
        List<WriteStatus> statuses = early ? decision.statusesOfOriginals() : decision.statuses();
        statuses.forEach(status -> tell(group, status));
        Optional<Copy> hub = views.hubCopy(group).filter(_ -> !views.isHubSilent());
        hub.flatMap(decision.report()::ofHub)
                .map(status -> new WriteStatus(Optional.empty(), hubVersion(hub), status))
                .ifPresent(status -> tell(group, status));
        if (early) {
            // No user reads the copies yet. They get a status when the work ends, or with the next
            // intermediate one.
            return postpone(group, new DueStatus(now, now), now.plus(longestDelay(group)));
        }
        dueStatuses.remove(group);
        return Optional.empty();
    }

    private Optional<Instant> postpone(GroupId group, DueStatus latest, Instant until) {
        dueStatuses.put(group, new DueStatus(latest.since(), until));
        return Optional.of(until);
    }

    private Duration longestDelay(GroupId group) {
        Duration all = FOR_EACH_THAT_WAITS.multipliedBy(dueStatuses.size());
        Duration first = all.compareTo(WHILE_UNDER_WAY) > 0 ? all : WHILE_UNDER_WAY;
        Duration before = intermediate.get(group);
        if (before == null) {
            return first;
        }
        Duration longer = before.multipliedBy(LONGER_FOR_FURTHER);
        return longer.compareTo(LONGEST_WAIT) > 0 ? LONGEST_WAIT : longer;
    }

    private void tell(GroupId group, WriteStatus status) {
        GroupAt at = new GroupAt(group, status.cluster());
        untold.put(at, status);
        writes.wake(at);
    }

    private Optional<Instant> write(GroupAt at) {
        WriteStatus status = untold.get(at);
        if (status != null) {
            await(
                    effects.writeStatus(at.group(), status)
                            .onSuccess(version -> written.put(at, version)));
            if (!untold.remove(at, status) && !untold.containsKey(at)) {
                // A report during this write compared with the status before it, and found nothing
                // to write.
                renew(at.group());
            }
        }
        return Optional.empty();
    }

    private static String hubVersion(Optional<Copy> hub) {
        return hub.map(h -> h.meta().resourceVersion()).orElse("");
    }
}
