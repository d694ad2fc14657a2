package io.siterecovery.failover.failovers;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.Preemption;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.failover.SimilarNames;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.power.Sides;
import io.siterecovery.failover.core.group.status.GroupFit;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.Outage;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.failovers.store.FailoverRecords;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Builds the observation for a failover decision from the view. */
public final class FailoverObserver {

  private final GroupViews views;
  private final FailoverRecords records;
  private final Tenant tenant;
  private final String instanceId;

  public FailoverObserver(
      GroupViews views, FailoverRecords records, Tenant tenant, String instanceId) {
    this.records = records;
    this.views = views;
    this.tenant = tenant;
    this.instanceId = instanceId;
  }

  Preflight.Observed preflight(Stored stored, Instant now) {
    return preflight(stored, now, Usage.UNREAD);
  }

  /**
   * @param usage of the target, read for this request
   */
  Preflight.Observed preflight(Stored stored, Instant now, Usage usage) {
    FailoverRequest request = stored.request();
    Subject subject = subject(request, now, usage);
    Optional<ClusterId> target = tenant.siteOf(request.spec().targetCluster()).map(ClusterId::new);
    return new Preflight.Observed(
        now,
        views.absenceCounts(now),
        subject,
        target,
        views.diagnoses(now),
        // An emergency failover ignores other groups on the node: its VMs tolerate the
        // taints.
        request.isEmergency() ? Taints.NONE : taints(subject, target, now),
        stored.limits(),
        concurrencyLimit(),
        lockBeingReleased(subject),
        subject instanceof Subject.Known(var group, var observed, _)
            && lockHolder(group)
                .filter(holder ->
                    Preemption.yields(holder.request(), holder.state(), request, observed, now))
                .isPresent());
  }

  private Optional<Stored> lockHolder(GroupId group) {
    return views
        .ownership(group)
        .flatMap(observed -> observed.ownership().lock())
        .flatMap(lock -> views.lockHolder(group).map(fact -> records.read(lock.failover(), fact)));
  }

  /** The group that a Failover has locked, even if its status does not name the group yet. */
  Optional<GroupId> lockedBy(FailoverRequest request) {
    return views.groups().stream()
        .filter(group -> group.name().equals(request.spec().protectionGroup()))
        .filter(group ->
            views.ownership(group).filter(o -> o.ownership().isLockedBy(request.uid())).isPresent())
        .findFirst();
  }

  boolean isOverloaded(Instant now) {
    return views.lag().isOverloaded(now);
  }

  Optional<Outage> staleBecause(Instant now) {
    return views.staleBecause(now);
  }

  private Optional<String> lockBeingReleased(Subject subject) {
    return subject instanceof Subject.Known(var group, _, _)
        ? views
            .lockOfEnded(group)
            .map(lock ->
                "Failover %s has finished and is releasing its lock on %s"
                    .formatted(lock.failover(), group))
        : Optional.empty();
  }

  private Optional<String> concurrencyLimit() {
    OptionalInt limit = tenant.granted().failoversAtOnce();
    if (limit.isEmpty()) {
      return Optional.empty();
    }
    long running =
        views.groups().stream()
            .filter(views::isInOperation)
            .filter(group -> !isHeld(group))
            .count();
    return running < limit.getAsInt()
        ? Optional.empty()
        : Optional.of(
            "%d failovers are in progress in deployment %s, which allows %d at a time"
                .formatted(running, tenant.name(), limit.getAsInt()));
  }

  /** Held failovers do not count against the limit, or a large plan could never hold them all. */
  private boolean isHeld(GroupId group) {
    return views.hasHold(group)
        && views
            .lockHolder(group)
            .filter(failover ->
                failover.status().path("conditions").findValuesAsText("type").contains("Held"))
            .isPresent();
  }

  /** Whether a site is neither listed nor confirmed to be unreachable. */
  boolean isUndetermined(ClusterId site, Instant now) {
    return !views.known(site) && !views.isUnreachable(site, now);
  }

  /** Whether a request is for this group. */
  boolean isFor(FailoverRequest request, GroupId group, Instant now) {
    return subject(request, now, Usage.UNREAD) instanceof Subject.Known(var found, _, _)
        && found.equals(group);
  }

  private Taints taints(Subject subject, Optional<ClusterId> target, Instant now) {
    return subject instanceof Subject.Known(var group, _, _)
            && target.filter(views::hasDrbdTaints).isPresent()
        ? views.withCause(group(group, now).taints().toRemoveAt(target.get()), target.get())
        : Taints.NONE;
  }

  private Subject subject(FailoverRequest request, Instant now, Usage usage) {
    List<GroupId> named =
        views.groups().stream()
            .filter(g -> g.name().equals(request.spec().protectionGroup()))
            .filter(g -> inNamespace(g, request))
            .toList();
    if (named.isEmpty()) {
      return request.origin().startsWith(FactKey.QUORUM + "/")
          ? views
              .quorumFault(request.spec().protectionGroup())
              .<Subject>map(why -> invalidOnQuorumCluster(request, why))
              .orElseGet(() -> new Subject.Unknown(similar(request)))
          : new Subject.Unknown(similar(request));
    }
    List<GroupId> best =
        named.size() == 1 ? named : named.stream().filter(views::isDefinedOnQuorumCluster).toList();
    if (best.size() != 1) {
      return new Subject.Ambiguous(named);
    }
    GroupId group = best.getFirst();
    GroupObservation observed = views.observe(group, instanceId, now);
    if (observed.definition().isEmpty()) {
      return views
          .fault(group)
          .<Subject>map(why -> new Subject.Invalid(group, why))
          .orElseGet(Subject.Unknown::new);
    }
    // pgctl asks with a dry run before it creates the disks.
    Optional<String> notRestored =
        request
            .fromSnapshot()
            .filter(_ -> !request.isDryRun())
            .flatMap(vm ->
                tenant
                    .siteOf(request.spec().targetCluster())
                    .flatMap(site -> views.restoredPvcProblem(group, site, vm)));
    if (notRestored.isPresent()) {
      return new Subject.NotRestored(notRestored.get());
    }
    StartCheck start =
        tenant
            .siteOf(request.spec().targetCluster())
            .map(site -> new GroupFit(observed).check(new ClusterId(site), usage))
            .orElse(StartCheck.CLEAR);
    return new Subject.Known(
        group,
        summarize(observed, request, start),
        vms -> summarize(observed.of(vms), request, start.narrowedTo(vms::contains)));
  }

  private Subject invalidOnQuorumCluster(FailoverRequest request, String why) {
    return new Subject.Invalid(
        new GroupId(tenant.namespace(), request.spec().protectionGroup()), why);
  }

  /** Groups with a similar name. A request from a workload cluster only sees its own namespace. */
  private List<GroupId> similar(FailoverRequest request) {
    boolean anywhere = request.origin().startsWith(FactKey.QUORUM + "/");
    return SimilarNames.to(
        request.spec().protectionGroup(),
        views.groups().stream().filter(g -> anywhere || inNamespace(g, request)).toList(),
        GroupId::name);
  }

  /**
   * Whether a group is in the requested namespace. A request in {@code dr-<d>} may also name {@code
   * dr-<d>} itself, for a group that is defined there.
   */
  private boolean inNamespace(GroupId group, FailoverRequest request) {
    String wanted = request.spec().protectionGroupNamespace();
    return wanted == null
        || wanted.equals(group.namespace())
        || (wanted.equals(tenant.namespace())
            && request.origin().startsWith(FactKey.QUORUM + "/")
            && views.isDefinedOnQuorumCluster(group));
  }

  private ObservedGroup summarize(
      GroupObservation observed, FailoverRequest request, StartCheck start) {
    return new GroupReport(observed)
        .preflightInput(
            tenant.siteOf(request.spec().targetCluster()).map(ClusterId::new),
            request.isEmergency(),
            start);
  }

  GroupObservation group(GroupId group, Instant now) {
    return views.observe(group, instanceId, now);
  }

  Observation observe(
      AcceptedFailover accepted,
      GroupObservation group,
      FailoverMemory memory,
      boolean cancelled,
      Observation.Hold hold) {
    return new Observation(
        group.now(),
        instanceId,
        group.ownership(),
        diagnosed(accepted.source(), group),
        diagnosed(accepted.target(), group),
        group.replication(),
        memory.fence,
        Optional.ofNullable(memory.topicEnds),
        Optional.ofNullable(memory.inspection),
        memory.desiredStateShown,
        cancelled,
        Taints.observed(group.taints().toRemoveAt(accepted.target()))
            .withCheck(Optional.ofNullable(memory.affectedGroups)),
        group.frozenBy(),
        hold,
        memory.isIn(FailoverStep.CLOSING)
            ? new GroupFit(group).check(accepted.target(), Usage.UNREAD).obstacles()
            : List.of());
  }

  private Side diagnosed(ClusterId cluster, GroupObservation group) {
    Side side = side(cluster, group);
    return !side.reachable()
            && views
                .diagnoses(group.now())
                .getOrDefault(cluster, Optional.empty())
                .filter(Diagnosis::isLost)
                .isPresent()
        ? side.asLost()
        : side;
  }

  static Side side(ClusterId cluster, GroupObservation group) {
    return group
        .site(cluster)
        .map(new Sides(group)::of)
        .orElseGet(() -> new Side(false, List.of()));
  }
}
