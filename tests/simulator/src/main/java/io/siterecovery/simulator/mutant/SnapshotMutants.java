package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Preflight;
import java.util.List;

/** Bugs in starting a VM from a snapshot. */
final class SnapshotMutants {

  static List<Mutant> all() {
    return List.of(
        Mutant.deciding(
            "old-disks-are-ignored",
            "a start from a snapshot takes the old disks for lost, whatever DRBD reports",
            SnapshotMutants::blind));
  }

  private static Decisions blind(Decisions original) {
    Decisions altered =
        new AlteredEmergencies(original, r -> AlteredObservations.states(r, SnapshotMutants::lost));
    return new AlteredDecisions(original) {
      @Override
      public FailoverState preflight(
          Pending pending, FailoverRequest request, Preflight.Observed observed) {
        return (request.fromSnapshot().isPresent() ? altered : original)
            .preflight(pending, request, observed);
      }

      @Override
      public Decision step(Active state, Observation observed, String deployment) {
        return (state.accepted().fromSnapshot().isPresent() ? altered : original)
            .step(state, observed, deployment);
      }
    };
  }

  private static DrbdResourceState lost(DrbdResourceState state) {
    return AlteredObservations.volumes(
        with(state, DrbdResourceState::peers, List.of()),
        volume -> with(volume, Volume::disk, Word.of(DiskState.INCONSISTENT)));
  }

  private SnapshotMutants() {}
}
