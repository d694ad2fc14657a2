package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.MismatchedVolumes;
import io.siterecovery.failover.core.proof.PlannedProof;
import io.siterecovery.failover.core.proof.ProofGap;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.SiteProblem;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.StuckReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Verifies that the VMs of a failover may start at the target now, all together or each separately.
 * The result names the rule that applies and what is still missing.
 *
 * @param token the fencing token that the source's VMs have had since Close
 * @param from as in {@link FailoverState.Proving}
 * @param waited {@code DRBD_WAIT_TIME} has elapsed: a Consistent disk will not become UpToDate
 *     automatically
 */
record Verification(
    AcceptedFailover accepted,
    Observation observed,
    FencingToken token,
    Map<String, Long> from,
    boolean waited) {

  Evidence together() {
    return of(observed);
  }

  /**
   * Evaluates each VM by its own disks, so that one VM's gap does not count against the others. A
   * group that must fail over as a whole is evaluated as a whole.
   */
  VerificationByVm each() {
    VerificationByVm results = new VerificationByVm();
    if (!accepted.allowsPartial()) {
      results.count("", together());
      return results;
    }
    boolean noDisks = observed.replication().volumes().isEmpty();
    observed.members().stream()
        .filter(vm -> noDisks || hasDisks(vm))
        .forEach(vm -> results.count(vm, of(observed.of(Set.of(vm)))));
    if (results.anyVerified() && !noDisks) {
      // A VM without disks has no data to verify, so it fails over with the others.
      observed.members().stream()
          .filter(vm -> !hasDisks(vm))
          .forEach(vm -> {
            Observation own = observed.of(Set.of(vm));
            List<ProofGap> gaps = new ArrayList<>(running(own));
            gaps.addAll(missingAtTarget(own));
            results.count(vm, new Evidence(Rule.P, gaps, List.of()));
          });
    }
    return results;
  }

  private boolean hasDisks(String vm) {
    return observed.replication().volumes().stream().anyMatch(v -> v.vm().equals(vm));
  }

  /**
   * The VMs that are still running according to the source's API server. An unreachable source adds
   * no gap to a failover that can do without it.
   */
  private List<ProofGap> running(Observation observed) {
    if (!observed.source().reachable()) {
      return !accepted.needsSource()
          ? List.of()
          : List.of(
              ProofGap.transientForGroup(
                  new ReplicaIssue.AtSite(accepted.source(), SiteProblem.UNREACHABLE)));
    }
    if (!observed.source().allStopped()) {
      return List.of(
          ProofGap.transientForGroup(
              new ReplicaIssue.VmsStillRunning(
                  accepted.source(), observed.source().stillUp(accepted.group()))));
    }
    // A VM that was recreated or joined the group after Close has no fencing token yet.
    return observed.source().isFencedWith(token)
        ? List.of()
        : List.of(
            ProofGap.transientForGroup(
                new ReplicaIssue.AtSite(accepted.source(), SiteProblem.NOT_FENCED)));
  }

  /**
   * A leftover Primary causes several gaps that only its demotion closes. The other gaps are
   * evaluated again afterwards.
   */
  private Evidence of(Observation observed) {
    Evidence evidence = byRule(observed);
    if (evidence.gaps().isEmpty()
        || !observed.source().reachable()
        || !running(observed).isEmpty()) {
      return evidence;
    }
    List<DrbdCommand> demotions =
        new StuckReplicas(observed.replication(), observed.now()).leftoverPrimaries();
    return demotions.isEmpty() ? evidence : new Evidence(evidence.rule(), List.of(), demotions);
  }

  private Evidence byRule(Observation observed) {
    List<ProofGap> gaps = new ArrayList<>(running(observed));
    gaps.addAll(MismatchedVolumes.of(observed.replication()));
    if (accepted.isEmergency()) {
      Evidence evidence = EmergencyProof.evaluate(situation(observed));
      gaps.addAll(evidence.gaps());
      gaps.addAll(missingAtTarget(observed));
      return new Evidence(
          evidence.rule(), gaps, commandsToStart(observed, evidence), evidence.overridden());
    }
    observed
        .target()
        .missingPolicies()
        .forEach(
            policy -> gaps.add(ProofGap.transientForGroup(new ReplicaIssue.MissingPolicy(policy))));
    // A rollback helps only while the source can take the VMs back.
    if (observed.source().reachable()) {
      gaps.addAll(missingAtTarget(observed));
    }
    if (!gaps.isEmpty()) {
      return new Evidence(Rule.P, gaps, List.of());
    }
    gaps.addAll(
        PlannedProof.gaps(
            observed.replication(),
            accepted.source(),
            accepted.target(),
            from,
            observed.inspection(),
            observed.now()));
    Evidence repeated = new Evidence(Rule.P, gaps, List.of());
    return repeated.holds() || !accepted.wasHeld()
        ? repeated
        : new HeldProof(accepted, observed).evidence(from, waited).orElse(repeated);
  }

  /**
   * Preflight has not checked a VM that joined the group after Close. Resources are synced only
   * from the active site, so a VM or PVC that is missing at the transfer would never arrive, and
   * the VMs that start after it would wait forever.
   */
  private List<ProofGap> missingAtTarget(Observation observed) {
    return observed.target().vms().stream()
        .filter(_ -> observed.target().reachable())
        .flatMap(this::missingResources)
        // A write that was under way at Close may still arrive, but not after the wait.
        .map(issue -> new ProofGap(Set.of(), issue, !waited))
        .toList();
  }

  private Stream<ReplicaIssue> missingResources(Observation.Vm vm) {
    return vm.exists()
        ? vm.missingPvcs().stream().map(pvc -> new ReplicaIssue.MissingPvc(accepted.target(), pvc))
        : Stream.of(new ReplicaIssue.MissingVm(accepted.target(), vm.name()));
  }

  /**
   * No administrator is asked to run a command for a VM that stays off. DRBD refuses its writes
   * until the command is run, so nothing starts from old data.
   */
  private List<DrbdCommand> commandsToStart(Observation observed, Evidence evidence) {
    Set<String> resting = observed.keptOff();
    boolean automatic =
        new PendingCommands(accepted, evidence.commands(), false).manual().isEmpty();
    return automatic || resting.isEmpty()
        ? evidence.commands()
        : EmergencyProof.evaluate(situation(observed.without(resting))).commands();
  }

  private Situation situation(Observation observed) {
    return new Situation(
        observed.replication(),
        accepted.source(),
        accepted.target(),
        Optional.of(from),
        observed.source().reachable(),
        observed.inspection(),
        accepted.isConfirmed(),
        waited,
        observed.now(),
        accepted.fromSnapshot());
  }
}
