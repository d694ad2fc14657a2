package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.failover.Preflight.waitOrFail;

import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Preflight.Observed;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.core.taint.Taints.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Turns an accepted request into its plan and first step, or into the result of a dry run. */
final class FailoverStart {

  /**
   * DRBD's agents remove their taints from a node within seconds after its disks can be written
   * again.
   */
  private static final Duration TAINT_CLEAR_TIME = Duration.ofSeconds(10);

  /** The first state after preflight, unless DRBD's taints at the target prevent it. */
  static FailoverState begin(
      Pending pending, FailoverRequest request, Observed observed, AcceptedFailover accepted) {
    if (!observed.taints().isEmpty()) {
      if (observed.taints().check().isEmpty()) {
        return waitOrFail(
            pending,
            observed,
            new ReadinessCause.TaintsNotChecked(accepted.target(), observed.taints().described()));
      }
      AffectedGroups affected = observed.taints().check().get().affected();
      if (!affected.unlessForced(request.isForced()).isEmpty()) {
        Cause unsafe =
            new ReadinessCause.UnsafeTaints(
                accepted.target(),
                observed.taints().described(),
                affected.described(accepted.group().namespace()),
                affected.listed(accepted.group().namespace()),
                affected.unlessForced(true).isEmpty());
        boolean mayOpen =
            observed.taints().causeGone()
                && observed.now().isBefore(request.requestedAt().plus(TAINT_CLEAR_TIME));
        return mayOpen ? waitOrFail(pending, observed, unsafe) : new Failed(unsafe);
      }
    }
    if (request.isDryRun()) {
      return new DryRunPassed(accepted, remarks(accepted, observed));
    }
    return accepted.isRetry()
        ? new StartingVms(accepted, observed.now().plus(startTakes(accepted, observed)))
        : new Closing(accepted, observed.now().plus(observed.limits().failover()));
  }

  private static Duration startTakes(AcceptedFailover accepted, Observed observed) {
    Duration usual = observed.limits().start();
    return observed.subject() instanceof Subject.Known(_, var group, _)
        ? Optional.ofNullable(group.sides().get(accepted.target()))
            .map(side -> AfterTransfer.startTimeout(side, observed.limits()))
            .orElse(usual)
        : usual;
  }

  private static List<String> remarks(AcceptedFailover accepted, Observed observed) {
    List<String> remarks = new ArrayList<>();
    if (!accepted.notRecovered().isEmpty()) {
      remarks.add(
          "these VMs cannot be recovered and would not be started: "
              + NotRecovered.describe(accepted.notRecovered()));
    }
    if (!observed.taints().isEmpty()) {
      remarks.add(dryRunTaints(accepted, observed.taints()));
    }
    if (!accepted.isRetry() && observed.subject() instanceof Subject.Known(_, var group, _)) {
      remarks.addAll(group.remarks());
    }
    return remarks;
  }

  private static String dryRunTaints(AcceptedFailover accepted, Taints taints) {
    String overridden =
        taints
            .check()
            .map(Check::affected)
            .filter(affected -> !affected.isEmpty())
            .map(affected -> affected.described(accepted.group().namespace()))
            .map(", although other groups have running VMs there: "::concat)
            .orElse("");
    return taints.described() + " would be removed" + overridden;
  }

  /** Adds the nodes that the failover would skip to the result of a dry run. */
  static FailoverState withOverriddenNodes(FailoverState next, Candidates candidates) {
    if (!(next instanceof DryRunPassed(var accepted, var remarks))) {
      return next;
    }
    List<String> all = new ArrayList<>(remarks);
    List<String> passedOver = candidates.overridden();
    if (!passedOver.isEmpty()) {
      all.add("these node problems would be overridden: " + String.join(", ", passedOver));
    }
    return new DryRunPassed(accepted, all);
  }

  static AcceptedFailover accepted(Candidates of) {
    return accepted(of.request(), of.observed(), of.group().group(), of.source(), of.target());
  }

  static AcceptedFailover accepted(
      FailoverRequest request,
      Observed observed,
      GroupId group,
      ClusterId source,
      ClusterId target) {
    return new AcceptedFailover(
        request.uid(),
        request.name(),
        request.origin(),
        request.originName(),
        group,
        source,
        target,
        request.kind(),
        request.isForced(),
        observed.now(),
        observed.limits(),
        List.of(),
        Set.of(),
        false,
        request.fromSnapshot());
  }

  private FailoverStart() {}
}
