package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.failover.MissingPrerequisite;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.StopObstacles;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.group.membership.ReplicatedDisks;
import io.siterecovery.failover.core.group.membership.Validation;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.network.ReachableCondition;
import io.siterecovery.failover.core.group.power.Sides;
import io.siterecovery.failover.core.group.power.StuckVms;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Collects what the preflight of a failover has to know about a group. */
record PreflightInput(
    GroupObservation observed,
    SyncState sync,
    StartResources startResources,
    SiteLossConditions siteLoss,
    Supplier<ReadinessConditions> readiness) {

  ObservedGroup of(
      Optional<ClusterId> target,
      boolean emergency,
      StartCheck start,
      Optional<String> failure,
      Health health) {
    Map<ClusterId, Side> sides = new LinkedHashMap<>();
    for (Site site : observed.sites()) {
      boolean isRepeated =
          target.equals(observed.activeSite()) && target.equals(Optional.of(site.cluster()));
      sides.put(
          site.cluster(),
          isRepeated ? new Sides(observed).ofActive(site) : new Sides(observed).of(site));
    }
    List<MissingPrerequisite> missing = new ArrayList<>();
    target.flatMap(observed::site).map(startResources::missingAt).ifPresent(missing::addAll);
    if (!emergency) {
      missing.addAll(startResources.omittedDisks());
      target.map(startResources::unsettledVms).ifPresent(missing::addAll);
      target.map(this::uncheckedEdits).ifPresent(missing::addAll);
      target
          .map(sync.found()::preventing)
          .ifPresent(all -> all.forEach(what -> missing.add(new MissingPrerequisite(what))));
      target
          .filter(to -> !observed.activeSite().equals(Optional.of(to)))
          .map(new Sides(observed)::missingPolicies)
          .ifPresent(all -> all.forEach(what -> missing.add(new MissingPrerequisite(what))));
    }
    return new ObservedGroup(
        observed
            .ownership()
            .map(ObservedOwnership::ownership)
            .map(o -> o.withMoreNotRecovered(notRecovered())),
        failure.or(() -> observed.frozenBy()).or(() -> unfitClasses(target)),
        health,
        missing,
        sides,
        observed.replication(),
        target.filter(sync::isBeingCopiedTo).isPresent(),
        emergency ? readiness.get().nothingToMove() : readiness.get().refusal(),
        observed.frozenBy(),
        remarks(target, emergency, start),
        target.map(to -> StuckVms.of(observed, to)).orElse(StopObstacles.NOTHING),
        emergency ? List.of() : start.obstacles());
  }

  private List<String> remarks(Optional<ClusterId> target, boolean emergency, StartCheck start) {
    List<String> remarks = new ArrayList<>();
    for (ClusterId to : target.stream().toList()) {
      Obstacle.describe(emergency ? start.obstacles() : List.of(), Obstacle::vm)
          .forEach(line -> remarks.add("would wait to start on %s: %s".formatted(to, line)));
      remarks.addAll(start.remarks(to.name()));
    }
    observed.restrictions().refusesMembers().ifPresent(remarks::add);
    remarks.addAll(emergency ? emergencyRemarks(target) : readiness.get().remarks());
    return remarks;
  }

  private List<String> emergencyRemarks(Optional<ClusterId> target) {
    List<String> remarks = new ArrayList<>(siteLoss.remarks(target));
    target.ifPresent(to ->
        remarks.addAll(ReachableCondition.emergencyWarnings(observed, observed.otherThan(to))));
    return remarks;
  }

  private Set<String> notRecovered() {
    return observed.activeSite().map(observed::notRecoveredAt).orElse(Set.of());
  }

  private Optional<String> unfitClasses(Optional<ClusterId> target) {
    return target
        .flatMap(observed::site)
        .filter(Site::known)
        .flatMap(s -> Validation.unfitClasses(s, new ReplicatedDisks(observed)));
  }

  /** After a restart, a planned failover must wait for the sync to report what it holds back. */
  private List<MissingPrerequisite> uncheckedEdits(ClusterId target) {
    return sync.awaitsDefinitions() && sync.isBeingCopiedTo(target)
        ? new EditFit(observed, target, sync.found().quota())
            .expected().stream()
                .map(edit -> new MissingPrerequisite("the latest definition of VM " + edit.vm()))
                .toList()
        : List.of();
  }
}
