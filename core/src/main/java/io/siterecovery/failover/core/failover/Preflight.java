package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.failover.FailoverStart.accepted;
import static io.siterecovery.failover.core.failover.FailoverStart.begin;
import static io.siterecovery.failover.core.failover.FailoverStart.withOverriddenNodes;

import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.EmergencyCause;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.refusal.RequestCause;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.core.taint.Taints.Check;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Accepts or refuses a request before anything is changed. Pure.
 *
 * <p>Preflight waits for missing facts until the deadline, and refuses immediately if a known fact
 * blocks the failover. Routine work on a disk postpones the deadline.
 */
public final class Preflight {

  /** Returns the facts about some VMs of a group, as if they were the whole group. */
  @FunctionalInterface
  public interface Parts {
    ObservedGroup of(Set<String> vms);
  }

  /** The result of looking up the group that the request names. */
  public sealed interface Subject {
    /**
     * @param similar groups whose names are close to the requested one
     */
    record Unknown(List<GroupId> similar) implements Subject {
      public Unknown() {
        this(List.of());
      }
    }

    record Ambiguous(List<GroupId> candidates) implements Subject {}

    /**
     * @param object namespace and name of the ProtectionGroup
     * @param why what is wrong with its spec
     */
    record Invalid(GroupId object, String why) implements Subject {}

    /** The target does not show the disks that {@code spec.fromSnapshot} names. */
    record NotRestored(String why) implements Subject {}

    /**
     * @param parts the same facts for a subset of its VMs
     */
    record Known(GroupId group, ObservedGroup observed, Parts parts) implements Subject {
      public Known(GroupId group, ObservedGroup observed) {
        this(group, observed, _ -> observed);
      }
    }
  }

  /**
   * @param target the requested cluster; empty if the deployment has no such cluster
   * @param allClustersListed all clusters have listed their objects, so a group without an object
   *     does not exist
   * @param clusters of the deployment, each with its diagnosis, once that is known
   * @param taints DRBD's taints that keep VMs off the target's nodes, if they are to be removed
   * @param queueReason why planned failovers are being queued; emergency failovers never are
   * @param withNotRecovered names a finished failover that still holds the group's lock and is
   *     about to release it
   * @param lockYields the Failover with the group's lock ends as soon as this request is queued
   *     behind it, as {@link Preemption} decides
   */
  public record Observed(
      Instant now,
      boolean allClustersListed,
      Subject subject,
      Optional<ClusterId> target,
      Map<ClusterId, Optional<Diagnosis>> clusters,
      Taints taints,
      FailoverTimeouts limits,
      Optional<String> queueReason,
      Optional<String> lockReleasePending,
      boolean lockYields) {

    public Observed(
        Instant now,
        boolean allClustersListed,
        Subject subject,
        Optional<ClusterId> target,
        Map<ClusterId, Optional<Diagnosis>> clusters,
        Taints taints,
        FailoverTimeouts limits) {
      this(
          now,
          allClustersListed,
          subject,
          target,
          clusters,
          taints,
          limits,
          Optional.empty(),
          Optional.empty(),
          false);
    }

    /** The same, with the groups that removing the taints would affect. */
    public Observed withTaintCheck(Optional<Check> result) {
      return new Observed(
          now,
          allClustersListed,
          subject,
          target,
          clusters,
          taints.withCheck(result),
          limits,
          queueReason,
          lockReleasePending,
          lockYields);
    }
  }

  public static FailoverState evaluate(
      Pending pending, FailoverRequest request, Observed observed) {
    Optional<Cause> refusal =
        cancelled(request).or(() -> restored(request)).or(() -> stale(pending, request, observed));
    if (refusal.isPresent()) {
      return new Failed(refusal.get());
    }
    if (observed.target().isEmpty()) {
      return new Failed(
          new RequestCause.UnknownCluster(
              request.spec().targetCluster(), List.copyOf(observed.clusters().keySet())));
    }
    ClusterId target = observed.target().get();
    String name = request.spec().protectionGroup();
    Optional<String> namespace = Optional.ofNullable(request.spec().protectionGroupNamespace());
    return switch (observed.subject()) {
      case Subject.Unknown _ when !observed.allClustersListed() ->
          waitOrFail(pending, observed, new RequestCause.GroupNotFoundYet(name, namespace));
      case Subject.Unknown(var similar) ->
          new Failed(new RequestCause.UnknownGroup(name, namespace, similar));
      case Subject.Ambiguous(var candidates) ->
          new Failed(new RequestCause.AmbiguousGroup(name, candidates));
      case Subject.Invalid(var object, var why) ->
          new Failed(new RequestCause.InvalidGroup(object, why));
      case Subject.NotRestored(var why) ->
          waitOrFail(pending, observed, new EmergencyCause.NotRestored(target, why));
      case Subject.Known known -> evaluate(pending, request, observed, target, known);
    };
  }

  /**
   * The first step of a request that has already closed its group. Earlier releases wrote Close and
   * that step at the same time, and may have been stopped in between. Nothing is validated again,
   * and a cancel rolls back from there.
   */
  public static Optional<FailoverState> closedEarly(
      FailoverRequest request, Observed observed, GroupId group, Ownership ownership) {
    return ownership.isLockedBy(request.uid())
            && ownership.owner() instanceof Owner.Moving(var from, var to)
        ? Optional.of(
            new Closing(
                accepted(request, observed, group, from, to),
                observed.now().plus(observed.limits().failover())))
        : Optional.empty();
  }

  private static FailoverState evaluate(
      Pending pending,
      FailoverRequest request,
      Observed observed,
      ClusterId target,
      Subject.Known known) {
    GroupId group = known.group();
    ObservedGroup at = known.observed();
    if (at.ownership().isEmpty()) {
      return waitOrFail(pending, observed, new ReadinessCause.NoActiveSite(group, at.failure()));
    }
    Ownership ownership = at.ownership().get();
    Optional<Cause> refusal = nameAlreadyRun(request, ownership);
    if (refusal.isPresent()) {
      return new Failed(refusal.get());
    }
    if (at.frozen().isPresent()) {
      return waitOrFail(pending, observed, new ReadinessCause.Frozen(group, at.frozen().get()));
    }
    Optional<Cause> held =
        ownership.lock().isPresent() && !ownership.isLockedBy(request.uid())
            ? Optional.of(lockHeld(group, ownership))
            : Optional.empty();
    if (held.isPresent() && observed.lockReleasePending().isPresent()) {
      return pending.queuedAt(observed.now());
    }
    if (held.isPresent()
        && observed.lockYields()
        && request.isEmergency()
        && !request.isReprotect()) {
      // Only an emergency failover that would be accepted may end the other one.
      FailoverState unlocked = byOwner(pending, request, observed, target, known);
      return switch (unlocked) {
        case FailoverState.Active _ -> pending.queuedAt(observed.now());
        case Pending _ -> pending;
        case FailoverState.Finished _ -> unlocked;
      };
    }
    if (held.isPresent()) {
      return request.isEmergency() && endsSoon(at, ownership)
          ? waitOrFail(pending, observed, held.get())
          : new Failed(held.get());
    }
    if (request.isReprotect()) {
      return Reprotection.evaluate(
          pending, request, known, accepted(request, observed, group, target, target));
    }
    return byOwner(pending, request, observed, target, known);
  }

  private static FailoverState byOwner(
      Pending pending,
      FailoverRequest request,
      Observed observed,
      ClusterId target,
      Subject.Known known) {
    GroupId group = known.group();
    ObservedGroup at = known.observed();
    return switch (at.ownership().orElseThrow().owner()) {
      case Owner.Unclaimed() ->
          waitOrFail(pending, observed, new ReadinessCause.NoActiveSite(group, at.failure()));
      case Owner.Moving(var from, _) when request.isEmergency() && !from.equals(target) ->
          move(pending, new Candidates(request, observed, known, from, target));
      case Owner.Moving(var from, var to) when isLost(from, observed) ->
          new Failed(new ReadinessCause.BetweenSites(group, from, to));
      // The group is rolled back automatically as soon as its source is reachable.
      case Owner.Moving(var from, var to) ->
          waitOrFail(pending, observed, new ReadinessCause.BetweenSites(group, from, to));
      case Owner.At(ClusterId source) when source.equals(target) ->
          RepeatedFailover.evaluate(pending, request, observed, known, target);
      case Owner.At(ClusterId source) ->
          move(pending, new Candidates(request, observed, known, source, target));
    };
  }

  private static FailoverState move(Pending pending, Candidates candidates) {
    Observed observed = candidates.observed();
    FailoverRequest request = candidates.request();
    boolean queues =
        observed.queueReason().isPresent() && !request.isEmergency() && !request.isDryRun();
    boolean over =
        isOver(pending, observed)
            || isLost(candidates.target(), observed)
            || (!request.isEmergency() && isLost(candidates.source(), observed));
    boolean busy = candidates.group().observed().health().isBusy();
    boolean postpones =
        busy && observed.now().isBefore(request.requestedAt().plus(observed.limits().failover()));
    // A planned failover never leaves a healthy VM behind because it is busy.
    return switch (candidates.toFailOver(over && (request.isEmergency() || !busy))) {
      case PartialFailover.Blocked(var why) when over -> new Failed(why.refusal(), false);
      case PartialFailover.Blocked(FailoverCheck.NotYet _) when postpones ->
          pending.postponedAt(observed.now());
      case PartialFailover.Blocked(var why) -> waitOrRefuse(pending, observed, why);
      case PartialFailover.Ready _ when queues -> pending.queuedAt(observed.now());
      case PartialFailover.Ready(var left) ->
          withOverriddenNodes(
              begin(pending, request, observed, accepted(candidates).withNotRecovered(left)),
              candidates);
    };
  }

  static FailoverState waitOrRefuse(Pending pending, Observed observed, FailoverCheck why) {
    return why instanceof FailoverCheck.NotYet
        ? waitOrFail(pending, observed, why.refusal().cause())
        : new Failed(why.refusal(), false);
  }

  private static Optional<Cause> cancelled(FailoverRequest request) {
    return request.isCancelled()
        ? Optional.of(new RequestCause.CancelledBeforeStart())
        : Optional.empty();
  }

  /** A restored object has neither its status nor its entry in the group's history. */
  private static Optional<Cause> restored(FailoverRequest request) {
    return request.restored() ? Optional.of(new RequestCause.Restored()) : Optional.empty();
  }

  private static Optional<Cause> stale(
      Pending pending, FailoverRequest request, Observed observed) {
    if (pending.queued()) {
      return pending.wasAbandonedAt(observed.now())
          ? Optional.of(new RequestCause.Abandoned(pending.deadline()))
          : Optional.empty();
    }
    return request.requestedAt().plus(observed.limits().failover()).isBefore(observed.now())
        ? Optional.of(new RequestCause.Expired(request.requestedAt(), observed.limits().failover()))
        : Optional.empty();
  }

  private static Optional<Cause> nameAlreadyRun(FailoverRequest request, Ownership ownership) {
    return ownership.history().stream()
        .filter(p -> p.origin().equals(request.origin()))
        .filter(p -> p.name().equals(request.originName()))
        .filter(p -> !p.uid().equals(request.uid()))
        .findAny()
        .map(p -> new RequestCause.NameAlreadyRun(p.name(), Optional.of(p.uid())));
  }

  /** For a group that is locked. */
  static Cause lockHeld(GroupId group, Ownership ownership) {
    return new RequestCause.LockHeld(group, ownership.lock().orElseThrow(), ownership.locking());
  }

  /**
   * Whether the operation that holds the lock will end within seconds, because its site is
   * unreachable.
   */
  private static boolean endsSoon(ObservedGroup at, Ownership ownership) {
    return ownership.owner().home().filter(home -> !Readiness.isReachable(at, home)).isPresent();
  }

  static FailoverState waitOrFail(Pending pending, Observed observed, Cause atTheDeadline) {
    return isOver(pending, observed) ? new Failed(atTheDeadline) : pending;
  }

  /** Whether a site is confirmed to be down, so that no request has to wait for it. */
  static boolean isLost(ClusterId site, Observed observed) {
    return observed
        .clusters()
        .getOrDefault(site, Optional.empty())
        .filter(Diagnosis::isLost)
        .isPresent();
  }

  static boolean isOver(Pending pending, Observed observed) {
    return observed.now().isAfter(pending.deadline());
  }

  private Preflight() {}
}
