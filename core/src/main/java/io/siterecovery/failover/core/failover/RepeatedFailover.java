package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.failover.FailoverStart.accepted;
import static io.siterecovery.failover.core.failover.FailoverStart.begin;
import static io.siterecovery.failover.core.failover.Preflight.isLost;
import static io.siterecovery.failover.core.failover.Preflight.isOver;
import static io.siterecovery.failover.core.failover.Preflight.waitOrFail;
import static io.siterecovery.failover.core.failover.Preflight.waitOrRefuse;

import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Preflight.Observed;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Preflight for a target that already owns the group: starts VMs that are not running, and recovers
 * VMs that an earlier failover did not, if that is possible now.
 */
final class RepeatedFailover {

  /** The earlier failover has already waited the full time for these VMs. */
  private static final Duration WAIT_FOR_OTHERS = Duration.ofSeconds(5);

  static FailoverState evaluate(
      Pending pending,
      FailoverRequest request,
      Observed observed,
      Subject.Known known,
      ClusterId target) {
    ObservedGroup at = known.observed();
    if (isLost(target, observed)) {
      Optional<ClusterId> other =
          observed.clusters().keySet().stream().filter(site -> !site.equals(target)).findFirst();
      return new Failed(new ReadinessCause.ActiveSiteDown(known.group(), target, other));
    }
    if (!Readiness.isReachable(at, target)) {
      return waitOrFail(
          pending, observed, Readiness.targetUnavailable(target, observed.clusters()));
    }
    Candidates here = new Candidates(request, observed, known, target, target);
    Set<String> behind = here.members();
    behind.retainAll(at.ownership().orElseThrow().notRecoveredAt(target));
    if (request.fromSnapshot().isPresent()) {
      ClusterId from =
          at.sides().keySet().stream()
              .filter(site -> !site.equals(target))
              .findFirst()
              .orElseThrow();
      return fromSnapshot(pending, new Candidates(request, observed, known, from, target), behind);
    }
    Set<String> others = here.members();
    others.removeAll(behind);
    List<NotRecovered> unfit = here.unableToStart(others);
    Optional<Candidates> followers =
        at.sides().keySet().stream()
            .filter(site -> !site.equals(target) && !behind.isEmpty())
            .findFirst()
            .map(from -> new Candidates(request, observed, known, from, target));
    Optional<PartialFailover.Result> result =
        followers.map(f -> recall(f, behind, isOver(pending, observed)));
    if (result.isPresent() && result.get() instanceof PartialFailover.Ready(var left)) {
      behind.removeAll(NotRecovered.names(left));
      return begin(
          pending,
          request,
          observed,
          accepted(followers.get())
              .withNotRecovered(left)
              .withMoreNotRecovered(unfit)
              .recalling(behind));
    }
    List<NotRecovered> out = new ArrayList<>(unfit);
    if (result.isPresent() && result.get() instanceof PartialFailover.Blocked(var why)) {
      behind.forEach(vm -> out.add(new NotRecovered(vm, why.refusal().message())));
    }
    Side side = at.sides().get(target);
    boolean isEmpty = side != null && side.without(NotRecovered.names(out)).vms().isEmpty();
    if (side == null || isEmpty || side.without(NotRecovered.names(out)).allRunning()) {
      if (result.isPresent() && result.get() instanceof PartialFailover.Blocked(var why)) {
        return waitOrRefuse(pending, observed, why);
      }
      if (side != null && isEmpty) {
        List<NotRecovered> left =
            NotRecovered.withOthers(accepted(here).withNotRecovered(out), side).notRecovered();
        return waitOrFail(
            pending,
            observed,
            new FailureCause.NothingRecovered(target, NotRecovered.reasons(left)));
      }
      // A listed VM at the other site needs an outcome, although nothing can be done for it.
      if (side == null || side.unjoined().isEmpty()) {
        return new Failed(new ReadinessCause.AlreadyThere(known.group(), target));
      }
    }
    return begin(pending, request, observed, accepted(here).withNotRecovered(out));
  }

  private static FailoverState fromSnapshot(Pending pending, Candidates from, Set<String> behind) {
    SnapshotStart start = new SnapshotStart(from);
    Observed observed = from.observed();
    return start.toRecall(behind, isOver(pending, observed))
            instanceof PartialFailover.Blocked(var why)
        ? waitOrRefuse(pending, observed, why)
        : begin(pending, from.request(), observed, accepted(from).recalling(Set.of(start.vm())));
  }

  private static PartialFailover.Result recall(Candidates from, Set<String> vms, boolean over) {
    boolean waited =
        from.observed().now().isAfter(from.request().requestedAt().plus(WAIT_FOR_OTHERS));
    return (over || waited) && from.toRecall(vms, true) instanceof PartialFailover.Ready ready
        ? ready
        : from.toRecall(vms, over);
  }

  private RepeatedFailover() {}
}
