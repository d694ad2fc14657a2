package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.failover.PartialFailover.Result;
import io.siterecovery.failover.core.failover.Preflight.Observed;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Decides which VMs a request can fail over, before anything is changed. */
record Candidates(
    FailoverRequest request,
    Observed observed,
    Subject.Known group,
    ClusterId source,
    ClusterId target) {

  /**
   * @param over the deadline has passed, so missing facts are no longer awaited
   */
  Result toFailOver(boolean over) {
    return request.fromSnapshot().isPresent()
        ? new SnapshotStart(this).toFailOver(over)
        : withReplicas(over);
  }

  Result withReplicas(boolean over) {
    Set<String> leftBefore = new TreeSet<>(ownership().notRecoveredAt(source));
    Set<String> moving = members();
    moving.removeAll(leftBefore);
    Optional<Refusal> lost =
        group
            .parts()
            .of(moving)
            .stuck()
            .without(situation(group.observed()).outOfService())
            .onLostHosts(group.group(), source, target);
    if (request.isEmergency() && !request.isForced() && lost.isPresent()) {
      // The VMs on the lost nodes are the reason for the request. Failing over only the
      // others
      // would leave them down.
      return new PartialFailover.Blocked(
          group.observed().stuck().hostsConfirmedLost()
              ? new FailoverCheck.Refused(lost.get())
              : new FailoverCheck.NotYet(lost.get()));
    }
    PartialFailover parting = new PartialFailover(this::all, this::evaluate, target);
    Result result =
        request.allowsPartial() ? parting.each(moving, over) : whole(parting, moving, over);
    leftBefore.retainAll(members());
    return leftBefore.isEmpty() ? result : result.and(unableToStart(leftBefore));
  }

  /** Fails over all VMs or none. If only some are ready, the refusal names the others. */
  private static Result whole(PartialFailover parting, Set<String> vms, boolean over) {
    Result whole = parting.whole(vms);
    return whole instanceof PartialFailover.Blocked(FailoverCheck.Refused(var why))
            && parting.each(vms, over) instanceof PartialFailover.Ready(var left)
        ? new PartialFailover.Blocked(
            new FailoverCheck.Refused(
                new ReadinessCause.OnlySomeVms(why.cause(), NotRecovered.names(left))))
        : whole;
  }

  /** Decides which of the VMs that an earlier failover did not recover can be recovered now. */
  Result toRecall(Set<String> behind, boolean over) {
    return new PartialFailover(this::all, this::evaluate, target).each(behind, over);
  }

  /** VMs that cannot start at the target, because a resource or a suitable node is missing. */
  List<NotRecovered> unableToStart(Set<String> vms) {
    return vms.stream()
        .flatMap(vm ->
            whyNot(group.parts().of(Set.of(vm))).map(why -> new NotRecovered(vm, why)).stream())
        .toList();
  }

  /** A repeated failover stops nothing, so it lets its VMs wait for a node. */
  private Optional<String> whyNot(ObservedGroup vm) {
    if (!vm.missingAtTarget().isEmpty()) {
      return Optional.of(MissingPrerequisite.remedy(vm.missingAtTarget(), target));
    }
    return vm.obstacles().isEmpty() || source.equals(target)
        ? Optional.empty()
        : Optional.of(VmMessages.cannotStart(target, vm.obstacles()));
  }

  Set<String> members() {
    Set<String> names = new TreeSet<>();
    group.observed().sides().values().stream()
        .flatMap(side -> side.vms().stream())
        .map(Vm::name)
        .forEach(names::add);
    return names;
  }

  /** The same candidates for a request without {@code fromSnapshot}. */
  Candidates withoutSnapshot() {
    return new Candidates(request.withoutSnapshot(), observed, group, source, target);
  }

  private ObservedGroup all(Set<String> vms) {
    return vms.containsAll(members()) ? group.observed() : group.parts().of(vms);
  }

  private Ownership ownership() {
    return group.observed().ownership().orElseThrow();
  }

  private FailoverCheck evaluate(ObservedGroup part) {
    return request.isEmergency() ? emergency(part) : planned(part);
  }

  private FailoverCheck planned(ObservedGroup part) {
    Readiness readiness = Readiness.of(group.group(), part, source, target);
    if (!readiness.blockers().isEmpty()) {
      return new FailoverCheck.Refused(Readiness.combine(readiness.blockers()));
    }
    return readiness.notYet().isEmpty()
        ? new FailoverCheck.Passed(Rule.P)
        : new FailoverCheck.NotYet(Readiness.combine(readiness.notYet()));
  }

  /**
   * In an emergency the source may be unreachable, the group may be Failed, and replication may be
   * interrupted. None of these alone blocks the failover.
   */
  private FailoverCheck emergency(ObservedGroup part) {
    if (!Readiness.isReachable(part, target)) {
      return new FailoverCheck.NotYet(Readiness.targetUnavailable(target, observed.clusters()));
    }
    if (part.refused().isPresent()) {
      return new FailoverCheck.NotYet(part.refused().get());
    }
    if (!part.missingAtTarget().isEmpty()) {
      Refusal missing = Readiness.resourcesMissing(group.group(), target, part.missingAtTarget());
      boolean mayCome =
          part.syncing() && !part.missingAtTarget().stream().allMatch(MissingPrerequisite::nowhere);
      return mayCome ? new FailoverCheck.NotYet(missing) : new FailoverCheck.Refused(missing);
    }
    Optional<Refusal> attached = part.stuck().attached(group.group(), source);
    if (attached.isPresent() && Readiness.isReachable(part, source)) {
      return new FailoverCheck.NotYet(attached.get());
    }
    return EmergencyPreflight.evaluate(
        group.group(), situation(part), observed.clusters().getOrDefault(source, Optional.empty()));
  }

  /**
   * Problems of nodes that an emergency failover skips, given {@code force: true} or their taint.
   */
  List<String> overridden() {
    return request.isEmergency()
        ? EmergencyProof.evaluate(situation(group.observed())).overridden()
        : List.of();
  }

  private Situation situation(ObservedGroup part) {
    return new Situation(
            part.replication(),
            source,
            target,
            Optional.empty(),
            Readiness.isReachable(part, source),
            Optional.empty(),
            request.isForced(),
            observed.now())
        .starting(request.fromSnapshot());
  }
}
