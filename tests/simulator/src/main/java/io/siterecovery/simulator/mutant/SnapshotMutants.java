package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Bugs in starting a VM from a snapshot. */
final class SnapshotMutants {

  static List<Mutant> all() {
    return List.of(
        Mutant.deciding(
            "old-disks-are-ignored",
            "a start from a snapshot takes the old disks for lost, whatever DRBD reports",
            original -> seeing(original, SnapshotMutants::lost)),
        Mutant.deciding(
            "old-writer-is-ignored",
            "a start from a snapshot overlooks a Primary of the old disks",
            original -> seeing(original, state -> hasWriter(state) ? lost(state) : state)));
  }

  private static boolean hasWriter(DrbdResourceState state) {
    return state.role().is(Role.PRIMARY)
        || state.peers().stream().anyMatch(peer -> peer.role().is(Role.PRIMARY));
  }

  private static Decisions seeing(Decisions original, UnaryOperator<DrbdResourceState> alter) {
    Decisions altered = new AlteredEmergencies(original, r -> AlteredObservations.states(r, alter));
    return new AlteredDecisions(original) {
      @Override
      public FailoverState preflight(
          Pending pending, FailoverRequest request, Preflight.Observed observed) {
        // The site's status would show a running source too.
        return request.fromSnapshot().isPresent()
            ? altered.preflight(
                pending,
                request,
                with(observed, Preflight.Observed::clusters, allDown(observed.clusters())))
            : original.preflight(pending, request, observed);
      }

      // A group checks for a writer once more before it starts a VM.
      @Override
      public GroupDecision group(GroupObservation observed) {
        boolean hasFailedOver =
            observed
                .activeSite()
                .flatMap(observed::site)
                .filter(site -> site.known() && site.cluster().name().equals(World.WEST))
                .isPresent();
        return original.group(
            hasFailedOver
                ? with(
                    observed,
                    GroupObservation::replication,
                    AlteredObservations.states(observed.replication(), alter))
                : observed);
      }

      @Override
      public Decision step(Active state, Observation observed, String deployment) {
        return (state.accepted().fromSnapshot().isPresent() ? altered : original)
            .step(state, observed, deployment);
      }
    };
  }

  private static Map<ClusterId, Optional<Diagnosis>> allDown(
      Map<ClusterId, Optional<Diagnosis>> sites) {
    Map<ClusterId, Optional<Diagnosis>> altered = new HashMap<>(sites);
    altered.replaceAll((_, site) ->
        site.map(d ->
            d.health() == SiteHealth.API_ONLY_DOWN
                ? with(d, Diagnosis::health, SiteHealth.SITE_DOWN)
                : d));
    return altered;
  }

  private static DrbdResourceState lost(DrbdResourceState state) {
    return AlteredObservations.volumes(
        with(
            with(state, DrbdResourceState::role, Word.of(Role.SECONDARY)),
            DrbdResourceState::peers,
            List.of()),
        volume ->
            with(with(volume, Volume::open, false), Volume::disk, Word.of(DiskState.INCONSISTENT)));
  }

  private SnapshotMutants() {}
}
