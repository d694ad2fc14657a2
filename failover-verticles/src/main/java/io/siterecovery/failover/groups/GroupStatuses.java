package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ChangeWindow;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes group statuses to each cluster. Actions never wait for these writes, and an unreachable
 * site does not delay writes to other clusters.
 */
final class GroupStatuses {

  /** Delay after a change, because further changes usually follow. */
  private static final Duration CHANGE_DELAY = Duration.ofMillis(100);

  /**
   * Delay after a change that may concern all groups. These changes come in series, and most of
   * them change no status.
   */
  private static final Duration ALL_GROUPS_DELAY = Duration.ofSeconds(1);

  /** Interval while an operation runs, because its group changes with every event. */
  private static final Duration FAILOVER_INTERVAL = Duration.ofSeconds(1);

  /**
   * Delay while actions on a group are in progress. The status is written when they finish, or
   * after this delay, which grows with the queue. Otherwise the intermediate statuses of hundreds
   * of new groups would cost more than protecting them.
   */
  private static final Duration IN_PROGRESS_DELAY = Duration.ofSeconds(1);

  private static final Duration DELAY_PER_QUEUED_GROUP = Duration.ofMillis(50);

  /** Delay while the status waits for heartbeats. It must not keep step with them. */
  private static final Duration HEARTBEAT_DELAY = Duration.ofMillis(700);

  /**
   * How long a status waits for the view to catch up. Late heartbeats leave the view behind for a
   * part of each second, and every attempt can fall into that part.
   */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  /** Backoff factor for each further intermediate status of a group. */
  private static final int BACKOFF_FACTOR = 10;

  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  /**
   * How long statuses wait at startup for both sites to be listed. An earlier status would be wrong
   * and rewritten moments later, which slows down a takeover of hundreds of deployments.
   */
  private static final Duration INITIAL_LIST_TIMEOUT = Duration.ofSeconds(10);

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
  private final ReconcileQueue<GroupId> timers;
  private final Map<GroupId, Instant> rechecks = new HashMap<>();

  private final Map<GroupId, DueStatus> dueStatuses = new HashMap<>();
  private Optional<Instant> startedAt = Optional.empty();
  private Map<GroupId, PlanStage> planStages = Map.of();

  /** Groups whose last status was an intermediate one, and the delay used for it. */
  private final Map<GroupId, Duration> intermediate = new HashMap<>();

  /** The latest pending status for each cluster. */
  private final Map<GroupAt, WriteStatus> pending = new HashMap<>();

  /** The resourceVersion of each object after its status was written here. */
  private final Map<GroupAt, String> written = new HashMap<>();

  GroupStatuses(
      TenantRuntime runtime, GroupViews views, GroupEffects effects, RecentDecisions decisions) {
    this.runtime = runtime;
    this.views = views;
    this.effects = effects;
    this.decisions = decisions;
    this.reports = runtime.backgroundQueue(this::reconcile);
    this.timers = runtime.backgroundQueue(this::recheck);
    this.writes = runtime.queue(_ -> Urgency.TELLS, this::write);
  }

  /** Schedules a status update for the group. */
  void enqueue(GroupId group) {
    enqueue(group, CHANGE_DELAY);
  }

  /** The status of one of the group's objects has changed, usually because it was written here. */
  void statusChanged(GroupId group) {
    boolean known =
        Stream.concat(Stream.of(Optional.<ClusterId>empty()), sites())
            .map(site -> new GroupAt(group, site))
            .allMatch(this::isAsWritten);
    if (!known) {
      enqueue(group);
    }
  }

  /** Updates the groups that have another plan or stage now. */
  void plansChanged() {
    Map<GroupId, PlanStage> before = planStages;
    planStages = views.planStages();
    views.groups().stream()
        .filter(group -> !Objects.equals(before.get(group), planStages.get(group)))
        .forEach(this::enqueueWithAll);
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

  /** Schedules an update after a change that may affect all groups, such as a site recovering. */
  void enqueueWithAll(GroupId group) {
    enqueue(group, ALL_GROUPS_DELAY);
  }

  private void enqueue(GroupId group, Duration within) {
    Instant now = runtime.now();
    startedAt = startedAt.or(() -> Optional.of(now));
    DueStatus before = dueStatuses.get(group);
    Instant due = now.plus(within).plus(ChangeWindow.ofStatus(views.size(group)));
    DueStatus latest = dueStatuses.merge(group, new DueStatus(now, due), DueStatus::and);
    if (!latest.equals(before)) {
      reports.enqueue(group);
    }
  }

  private Optional<Instant> reconcile(GroupId group) {
    DueStatus latest = dueStatuses.get(group);
    Instant now = runtime.now();
    if (latest == null || now.isBefore(latest.due())) {
      return Optional.ofNullable(latest).map(DueStatus::due);
    }
    if (views.lag().isBrieflyBehind(now) && now.isBefore(latest.since().plus(CATCH_UP_TIMEOUT))) {
      return postpone(group, latest, now.plus(HEARTBEAT_DELAY));
    }
    boolean moves = views.isInOperation(group);
    Optional<Instant> listed =
        startedAt.map(start -> start.plus(INITIAL_LIST_TIMEOUT)).filter(now::isBefore);
    if (!moves && listed.isPresent() && views.isBeingListed()) {
      return postpone(group, latest, listed.get());
    }
    Duration delay = moves ? FAILOVER_INTERVAL : maxDelay(group);
    Instant last = latest.since().plus(delay);
    if (moves && now.isBefore(last)) {
      return postpone(group, latest, last);
    }
    // At a later time, unread heartbeats would show every agent as not reporting.
    Instant known = views.lag().knownAt(now);
    GroupDecision decision = decisions.of(views.observe(group, runtime.instanceId(), known));
    if (now.isBefore(last) && decision.isInProgress()) {
      return postpone(group, latest, last);
    }
    boolean early = decision.isInProgress() && !moves && !intermediate.containsKey(group);
    if (decision.isInProgress()) {
      intermediate.put(group, delay);
    } else {
      intermediate.remove(group);
    }
    pending.keySet().removeIf(at -> at.group().equals(group));
    List<WriteStatus> statuses = early ? decision.statusesOfOriginals() : decision.statuses();
    statuses.forEach(status -> scheduleWrite(group, status));
    Optional<Copy> quorumCopy = views.quorumCopy(group).filter(_ -> !views.isQuorumUnreachable());
    quorumCopy
        .flatMap(decision.report()::ofQuorumCluster)
        .map(status -> new WriteStatus(Optional.empty(), quorumVersion(quorumCopy), status))
        .ifPresent(status -> scheduleWrite(group, status));
    rechecks.remove(group);
    decision
        .report()
        .recheckAt()
        .ifPresent(at -> {
          rechecks.put(group, at);
          timers.enqueue(group);
        });
    if (decision.report().awaitsHeartbeats()) {
      return postpone(group, new DueStatus(now, now), now.plus(HEARTBEAT_DELAY));
    }
    if (early) {
      // Nobody reads the copies yet. They get a status when the work finishes, or with the
      // next intermediate status.
      return postpone(group, new DueStatus(now, now), now.plus(maxDelay(group)));
    }
    dueStatuses.remove(group);
    return Optional.empty();
  }

  private Optional<Instant> recheck(GroupId group) {
    Instant at = rechecks.get(group);
    if (at != null && !runtime.now().isBefore(at)) {
      rechecks.remove(group);
      enqueueWithAll(group);
      return Optional.empty();
    }
    return Optional.ofNullable(at);
  }

  private Optional<Instant> postpone(GroupId group, DueStatus latest, Instant until) {
    dueStatuses.put(group, new DueStatus(latest.since(), until));
    return Optional.of(until);
  }

  private Duration maxDelay(GroupId group) {
    Duration all = DELAY_PER_QUEUED_GROUP.multipliedBy(dueStatuses.size());
    Duration first = all.compareTo(IN_PROGRESS_DELAY) > 0 ? all : IN_PROGRESS_DELAY;
    Duration before = intermediate.get(group);
    if (before == null) {
      return first;
    }
    Duration longer = before.multipliedBy(BACKOFF_FACTOR);
    return longer.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : longer;
  }

  private void scheduleWrite(GroupId group, WriteStatus status) {
    GroupAt at = new GroupAt(group, status.cluster());
    pending.put(at, status);
    writes.enqueue(at);
  }

  private Optional<Instant> write(GroupAt at) {
    WriteStatus status = pending.get(at);
    if (status != null) {
      await(effects.writeStatus(at.group(), status).onSuccess(version -> written.put(at, version)));
      if (!pending.remove(at, status) && !pending.containsKey(at)) {
        // An update computed during this write compared against the old status, and found
        // nothing to write.
        enqueue(at.group());
      }
    }
    return Optional.empty();
  }

  private static String quorumVersion(Optional<Copy> quorumCopy) {
    return quorumCopy.map(h -> h.meta().resourceVersion()).orElse("");
  }
}
