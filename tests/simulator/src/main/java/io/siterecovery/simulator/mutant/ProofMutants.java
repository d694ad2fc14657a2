package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.AlteredObservations.claim;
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
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.proof.Freshness;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Bugs in what counts as proof. */
final class ProofMutants {

    static List<Mutant> all() {
        return List.of(
                Mutant.seeing(
                        "grant-without-proof",
                        "a stopped group is granted without a proof of its data",
                        o -> nothingLeft(withoutVolumes(o))),
                Mutant.seeing(
                        "proof-before-close",
                        "replication that was healthy before Close is not looked at after it",
                        AlteredObservations::withoutVolumes),
                Mutant.seeing(
                        "silence-is-stopped",
                        "a source that does not answer is taken for stopped",
                        ProofMutants::silentIsStopped),
                Mutant.seeing(
                        "silence-is-quiet",
                        "a silent agent counts as one without bad news",
                        o -> replication(o, r -> heard(r, o.now()))),
                Mutant.seeing(
                        "no-up-to-date-check",
                        "disks at the target are taken for UpToDate",
                        o -> replication(o, r -> states(r, AlteredObservations::allDataThere))),
                Mutant.seeing(
                        "in-flight-ignored",
                        "protocol A: data on its way is not waited for",
                        o -> replication(o, r -> states(r, AlteredObservations::nothingInFlight))),
                Mutant.seeing(
                        "first-volume-only",
                        "only the first disk of the group is looked at",
                        o -> replication(o, ProofMutants::first)),
                Mutant.stepping(
                        "told-is-stopped",
                        "a VM that was told to stop is taken for stopped",
                        ProofMutants::toldIsStopped));
    }

    private static Observation silentIsStopped(Observation o) {
        if (o.source().reachable()) {
            return o;
        }
        Optional<Claim> claim = o.ownership().flatMap(own -> claim(o, own.ownership()));
        return with(
                nothingLeft(withoutVolumes(stopped(o, claim))), Observation::fence, Fence.HOLDS);
    }

    /** Leaves out reports of silent agents, and volumes of which a cluster then has no report. */
    private static Replication heard(Replication r, Instant now) {
        List<NodeReport> reports =
                r.reports().stream().filter(n -> n.countsAt(now, Freshness.PROOF)).toList();
        Set<String> known =
                reports.stream().map(ProofMutants::reporter).collect(Collectors.toSet());
        List<GroupVolume> volumes =
                r.volumes().stream()
                        .filter(v -> reportersOf(v, r).stream().allMatch(known::contains))
                        .toList();
        return new Replication(volumes, reports);
    }

    private static Set<String> reportersOf(GroupVolume volume, Replication r) {
        return r.reports().stream()
                .filter(n -> volume.resource().filter(n.state().resource()::equals).isPresent())
                .map(ProofMutants::reporter)
                .collect(Collectors.toSet());
    }

    private static String reporter(NodeReport n) {
        return n.state().resource() + n.cluster();
    }

    private static Replication first(Replication r) {
        return with(r, Replication::volumes, r.volumes().stream().limit(1).toList());
    }

    /** VMs that were told to stop count as gone, and so does everything that the API lists. */
    private static Decision toldIsStopped(Step sound, Active state, Observation seen) {
        boolean told =
                (state instanceof StoppingVms && seen.desiredStateShown())
                        || state instanceof Proving
                        || state instanceof Granting;
        return sound.decide(
                state,
                told && seen.source().reachable()
                        ? nothingLeft(withoutVolumes(stopped(seen, Optional.empty())))
                        : seen);
    }

    private ProofMutants() {}
}
