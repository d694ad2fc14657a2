package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.watchers.core.WatchedKind;
import java.util.List;
import java.util.Optional;

/** Bugs that show only with a third site, a VM on a diskless node, or the DRBD Operator. */
final class LayoutMutants {

  static List<Mutant> all() {
    return List.of(
        Mutant.deciding(
            "tie-breaker-proves-data",
            "a disk that keeps its quorum through a tie-breaker counts as up to date",
            original ->
                new AlteredEmergencies(
                    original, r -> AlteredObservations.states(r, LayoutMutants::trusted))),
        Mutant.seeing(
            "diskless-is-stopped",
            "a VM counts as stopped if its node has no replica",
            LayoutMutants::withoutDisklessWriters),
        new Mutant(
            "frontends-are-unmapped",
            "DRBDVolumes are not watched, so frontend PVCs have no DRBD resource",
            () ->
                new Bugs() {
                  @Override
                  public boolean watches(WatchedKind kind) {
                    return kind != WatchedKind.DRBD_VOLUME;
                  }
                }));
  }

  private static DrbdResourceState trusted(DrbdResourceState state) {
    boolean tieBroken =
        state.volumes().stream().allMatch(v -> Boolean.TRUE.equals(v.quorum()))
            && state.volumes().stream().allMatch(v -> v.disk().is(DiskState.OUTDATED))
            && state.peers().stream()
                .filter(peer -> peer.connection().is(ConnectionState.CONNECTED))
                .flatMap(peer -> peer.volumes().stream())
                .anyMatch(v -> Boolean.TRUE.equals(v.client()));
    return tieBroken
        ? AlteredObservations.volumes(
            with(state, DrbdResourceState::mayPromote, true),
            v -> with(v, Volume::disk, Word.of(DiskState.UP_TO_DATE)))
        : state;
  }

  private static Observation withoutDisklessWriters(Observation observed) {
    Replication all = observed.replication();
    if (all.reports().stream().noneMatch(r -> !r.hasDisk() && r.state().role().is(Role.PRIMARY))) {
      return observed;
    }
    Replication disks =
        with(
            all, Replication::reports, all.reports().stream().filter(NodeReport::hasDisk).toList());
    return AlteredObservations.replication(
        AlteredObservations.nothingLeft(AlteredObservations.stopped(observed, Optional.empty())),
        _ -> AlteredObservations.states(disks, LayoutMutants::withoutDisklessPeers));
  }

  private static DrbdResourceState withoutDisklessPeers(DrbdResourceState state) {
    return state.withPeers(
        state.peers().stream()
            .filter(p -> p.volumes().stream().noneMatch(v -> Boolean.TRUE.equals(v.client())))
            .toList());
  }

  private LayoutMutants() {}
}
