package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.AlteredObservations.fencingToken;
import static io.siterecovery.simulator.mutant.AlteredObservations.nothingLeft;
import static io.siterecovery.simulator.mutant.AlteredObservations.replication;
import static io.siterecovery.simulator.mutant.AlteredObservations.states;
import static io.siterecovery.simulator.mutant.AlteredObservations.stopped;
import static io.siterecovery.simulator.mutant.AlteredObservations.withoutVolumes;
import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Bugs in verifying that the source is stopped and the target has all data. */
final class VerificationMutants {

  static List<Mutant> all() {
    return List.of(
        Mutant.seeing(
            "grant-without-proof",
            "ownership of a stopped group is transferred without verifying replication",
            o -> nothingLeft(withoutVolumes(o))),
        Mutant.seeing(
            "proof-before-close",
            "replication is verified only before the source is fenced",
            AlteredObservations::withoutVolumes),
        Mutant.seeing(
            "silence-is-stopped",
            "an unreachable source is treated as stopped",
            VerificationMutants::unreachableIsStopped),
        Mutant.seeing(
            "silence-is-quiet",
            "an agent that is not reporting is treated as healthy",
            o -> replication(o, r -> withoutStaleReports(r, o.now()))),
        Mutant.seeing(
            "no-up-to-date-check",
            "disks at the target are assumed to be UpToDate",
            o -> replication(o, r -> states(r, AlteredObservations::allDataThere))),
        Mutant.seeing(
            "in-flight-ignored",
            "protocol A: the failover does not wait for in-flight data",
            o -> replication(o, r -> states(r, AlteredObservations::nothingInFlight))),
        Mutant.seeing(
            "first-volume-only",
            "only the group's first disk is verified",
            o -> replication(o, VerificationMutants::first)),
        Mutant.stepping(
            "told-is-stopped",
            "a VM that was asked to stop is treated as stopped",
            VerificationMutants::stoppingIsStopped));
  }

  private static Observation unreachableIsStopped(Observation o) {
    if (o.source().reachable()) {
      return o;
    }
    Optional<FencingToken> token = o.ownership().flatMap(own -> fencingToken(o, own.ownership()));
    return with(nothingLeft(withoutVolumes(stopped(o, token))), Observation::fence, Fence.HOLDS);
  }

  /** Drops the reports of unreachable agents, and volumes left with no report at a site. */
  private static Replication withoutStaleReports(Replication r, Instant now) {
    List<NodeReport> reports =
        r.reports().stream().filter(n -> n.isCurrentAt(now, Freshness.PROOF)).toList();
    Set<String> known =
        reports.stream().map(VerificationMutants::reporter).collect(Collectors.toSet());
    List<GroupVolume> volumes =
        r.volumes().stream()
            .filter(v -> reportersOf(v, r).stream().allMatch(known::contains))
            .toList();
    return new Replication(volumes, reports);
  }

  private static Set<String> reportersOf(GroupVolume volume, Replication r) {
    return r.reports().stream()
        .filter(n -> volume.resource().filter(n.state().resource()::equals).isPresent())
        .map(VerificationMutants::reporter)
        .collect(Collectors.toSet());
  }

  private static String reporter(NodeReport n) {
    return n.state().resource() + n.cluster();
  }

  private static Replication first(Replication r) {
    return with(r, Replication::volumes, r.volumes().stream().limit(1).toList());
  }

  /** VMs that were told to stop count as gone, and so does everything that the API lists. */
  private static Decision stoppingIsStopped(Step original, Active state, Observation observed) {
    boolean reported =
        (state instanceof StoppingVms && observed.desiredStateWritten())
            || state instanceof Proving
            || state instanceof Granting;
    return original.decide(
        state,
        reported && observed.source().reachable()
            ? nothingLeft(withoutVolumes(stopped(observed, Optional.empty())))
            : observed);
  }

  private VerificationMutants() {}
}
