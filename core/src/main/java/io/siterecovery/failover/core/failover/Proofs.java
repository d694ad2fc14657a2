package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.EmergencyProof.Situation;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.MismatchedVolumes;
import io.siterecovery.failover.core.proof.PlannedProof;
import io.siterecovery.failover.core.proof.ProofGap;
import io.siterecovery.failover.core.proof.StuckReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the rule by which VMs of a failover may start at the target now, and what its proof still
 * lacks, for all VMs together or for each VM alone.
 *
 * @param claim the claim that the source's VMs have had since Close
 * @param from as in {@link FailoverState.Proving}
 * @param waited {@code DRBD_WAIT_TIME} is over: a Consistent disk will not become UpToDate by
 *     itself
 */
record Proofs(
        FailoverPlan plan, Observation seen, Claim claim, Map<String, Long> from, boolean waited) {

    Evidence together() {
        return of(seen);
    }

    /**
     * Judges each VM by its own disks, so that a gap of one VM does not count against the others. A
     * group that must move as a whole is judged as a whole.
     */
    ProofsByVm each() {
        ProofsByVm tally = new ProofsByVm();
        if (!plan.mayPart()) {
            tally.count("", together());
            return tally;
        }
        boolean noDisks = seen.replication().volumes().isEmpty();
        seen.members().stream()
                .filter(vm -> noDisks || hasDisks(vm))
                .forEach(vm -> tally.count(vm, of(seen.of(Set.of(vm)))));
        if (tally.anyProven() && !noDisks) {
            // A VM without disks has no data to prove, so it goes with the others.
            seen.members().stream()
                    .filter(vm -> !hasDisks(vm))
                    .forEach(
                            vm -> {
                                List<ProofGap> running = running(seen.of(Set.of(vm)));
                                tally.count(vm, new Evidence(Rule.P, running, List.of()));
                            });
        }
        return tally;
    }

    private boolean hasDisks(String vm) {
        return seen.replication().volumes().stream().anyMatch(v -> v.vm().equals(vm));
    }

    /**
     * The VMs that still run according to the source's API server. In an emergency a silent source
     * adds no gap.
     */
    private List<ProofGap> running(Observation seen) {
        if (!seen.source().reachable()) {
            return plan.isEmergency()
                    ? List.of()
                    : List.of(ProofGap.forNow(plan.source() + " does not answer"));
        }
        if (!seen.source().allStopped()) {
            return List.of(
                    ProofGap.forNow(
                            plan.source() + " still runs: " + seen.source().stillUp(plan.group())));
        }
        // A VM that was created again or joined the group after Close does not have the claim yet.
        return seen.source().heldUnder(claim)
                ? List.of()
                : List.of(
                        ProofGap.forNow("not every VM is fenced and claimed on " + plan.source()));
    }

    /**
     * A leftover Primary causes several gaps that only its demotion closes. The other gaps are
     * evaluated again afterwards.
     */
    private Evidence of(Observation seen) {
        Evidence evidence = byRule(seen);
        if (evidence.lacks().isEmpty() || !seen.source().reachable() || !running(seen).isEmpty()) {
            return evidence;
        }
        List<DrbdCommand> demotions =
                new StuckReplicas(seen.replication(), seen.now()).leftoverPrimaries();
        return demotions.isEmpty() ? evidence : new Evidence(evidence.rule(), List.of(), demotions);
    }

    private Evidence byRule(Observation seen) {
        List<ProofGap> lacks = new ArrayList<>(running(seen));
        lacks.addAll(MismatchedVolumes.of(seen.replication()));
        if (plan.isEmergency()) {
            Evidence evidence = EmergencyProof.judge(situation(seen));
            lacks.addAll(evidence.lacks());
            lacks.addAll(missingPvcs(seen));
            return new Evidence(
                    evidence.rule(), lacks, commandsToStart(seen, evidence), evidence.passedOver());
        }
        if (lacks.isEmpty()) {
            lacks.addAll(
                    PlannedProof.lacks(
                            seen.replication(),
                            plan.source(),
                            plan.target(),
                            from,
                            seen.inspection(),
                            seen.now()));
        }
        return new Evidence(Rule.P, lacks, List.of());
    }

    /**
     * Preflight has not checked a VM that joined the group after Close. Definitions are copied only
     * from the active site, so a PVC that is missing at Grant would never arrive.
     */
    private List<ProofGap> missingPvcs(Observation seen) {
        return seen.target().vms().stream()
                .filter(_ -> seen.target().reachable())
                .flatMap(vm -> vm.missingPvcs().stream())
                .map(pvc -> ProofGap.forNow(plan.target() + " lacks PVC " + pvc))
                .toList();
    }

    /**
     * No administrator is asked to run a command for a VM that stays off. DRBD refuses its writes
     * until the command is run, so nothing starts from old data.
     */
    private List<DrbdCommand> commandsToStart(Observation seen, Evidence evidence) {
        Set<String> resting = seen.resting();
        boolean automatic =
                new PendingCommands(plan, evidence.commands(), false).manual().isEmpty();
        return automatic || resting.isEmpty()
                ? evidence.commands()
                : EmergencyProof.judge(situation(seen.without(resting))).commands();
    }

    private Situation situation(Observation seen) {
        return new Situation(
                seen.replication(),
                plan.source(),
                plan.target(),
                Optional.of(from),
                seen.source().reachable(),
                seen.inspection(),
                plan.isConfirmed(),
                waited,
                seen.now());
    }
}
