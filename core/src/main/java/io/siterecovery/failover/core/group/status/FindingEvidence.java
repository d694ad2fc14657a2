package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.group.membership.Validation;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.loss.LossCaveats;
import io.siterecovery.failover.core.status.GroupFindings;
import io.siterecovery.model.FailoverStatus.LossCaveat;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Collects what a group's findings have to know beyond its status. */
record FindingEvidence(
    GroupObservation observed, DownNodes downNodes, VmAvailability availability) {

  GroupFindings.Context of(Optional<Site> active, List<MemberStatus> members) {
    Optional<ReplicaRebuild.Report> rebuild = ReplicaRebuild.of(observed);
    return new GroupFindings.Context(
        observed.sites().stream().map(site -> site.cluster().name()).toList(),
        observed.sites().stream()
            .filter(site -> !site.known())
            .map(site -> site.cluster().name())
            .collect(Collectors.toSet()),
        rebuild.map(ReplicaRebuild.Report::disks).orElse(List.of()),
        rebuild.stream().flatMap(report -> report.commands().stream()).toList(),
        new StorageSetup(observed).mismatches(),
        new StorageSetup(observed).unsafeClasses(),
        downNodes.all(members),
        downNodes.stillOutOfService(),
        downNodes.drained(),
        active.stream()
            .flatMap(site ->
                site.members().stream()
                    .flatMap(
                        member -> Validation.unprotectedDisks(observed, site, member).stream()))
            .toList(),
        new DoubleWriters(observed).all(),
        TwoPrimaries.openAtStandby(observed),
        active
            .filter(
                site -> site.members().stream().anyMatch(vm -> availability.isBlocked(site, vm)))
            .isPresent(),
        OverrunPauses.commands(observed, disk -> !availability.mayBeSuspended(disk)),
        observed.replacedDisks(),
        new TerminatingReplicas(observed).all(),
        observed.activeSite().stream()
            .flatMap(site -> LossCaveats.ofCrashes(observed.replication(), site).stream())
            .map(LossCaveat::message)
            .toList(),
        observed.now());
  }
}
