package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Builds falsified observations for planted bugs. */
final class AlteredObservations {

  private static final Replication NO_VOLUMES = new Replication(List.of(), List.of());

  private static final SourceInspection NOTHING_LEFT =
      new SourceInspection(List.of(), List.of(), List.of());

  static Observation replication(Observation o, UnaryOperator<Replication> alter) {
    return with(o, Observation::replication, alter.apply(o.replication()));
  }

  static Observation withoutVolumes(Observation o) {
    return with(o, Observation::replication, NO_VOLUMES);
  }

  /** A direct read of the source finds nothing left of the VMs. */
  static Observation nothingLeft(Observation o) {
    return with(o, Observation::inspection, Optional.of(NOTHING_LEFT));
  }

  /** The group's fencing token for this ownership; empty if no VM carries one. */
  static Optional<FencingToken> fencingToken(Observation o, Ownership is) {
    // An observation names the group only in the fencing tokens of its VMs.
    return o.source().vms().stream()
        .flatMap(v -> v.token().stream())
        .findFirst()
        .map(c -> new FencingToken(c.deployment(), c.group(), is.epoch(), is.term()));
  }

  /** The source is reachable and its VMs are stopped, under the fencing token if one is given. */
  static Observation stopped(Observation o, Optional<FencingToken> token) {
    List<Vm> vms =
        o.source().vms().stream()
            .map(v ->
                new Vm(v.name(), v.exists(), Power.DOWN, token.or(v::token), token.or(v::fencedBy)))
            .toList();
    return with(o, Observation::source, new Side(true, vms));
  }

  /** The source's VMs are kept stopped under a fencing token. */
  static Observation held(Observation o, FencingToken token) {
    List<Vm> vms =
        o.source().vms().stream()
            .map(v -> with(v, Vm::token, Optional.of(token)))
            .map(v -> with(v, Vm::fencedBy, Optional.of(token)))
            .toList();
    return with(o, Observation::source, with(o.source(), Side::vms, vms));
  }

  static Replication reports(Replication r, UnaryOperator<NodeReport> alter) {
    return with(r, Replication::reports, r.reports().stream().map(alter).toList());
  }

  static Replication states(Replication r, UnaryOperator<DrbdResourceState> alter) {
    return reports(r, n -> with(n, NodeReport::state, alter.apply(n.state())));
  }

  static DrbdResourceState volumes(DrbdResourceState s, UnaryOperator<Volume> alter) {
    return with(s, DrbdResourceState::volumes, s.volumes().stream().map(alter).toList());
  }

  static DrbdResourceState peers(DrbdResourceState s, UnaryOperator<Peer> alter) {
    return with(s, DrbdResourceState::peers, s.peers().stream().map(alter).toList());
  }

  /** Reports all data on all disks. */
  static DrbdResourceState allDataThere(DrbdResourceState s) {
    return peers(volumes(s, AlteredObservations::upToDate), AlteredObservations::inSync);
  }

  private static Volume upToDate(Volume v) {
    return with(with(v, Volume::disk, Word.of(DiskState.UP_TO_DATE)), Volume::quorum, true);
  }

  private static Peer inSync(Peer p) {
    return new Peer(
        p.name(),
        p.nodeId(),
        Word.of(ConnectionState.CONNECTED),
        p.connection().is(ConnectionState.CONNECTED) ? p.role() : Word.of(Role.SECONDARY),
        p.apInFlightBytes(),
        p.volumes().stream().map(AlteredObservations::inSync).toList());
  }

  private static PeerVolume inSync(PeerVolume v) {
    return new PeerVolume(
        v.volume(),
        Word.of(ReplicationState.ESTABLISHED),
        Word.of(DiskState.UP_TO_DATE),
        v.resyncSuspended(),
        null,
        0L,
        v.pending(),
        v.unacked());
  }

  static DrbdResourceState nothingInFlight(DrbdResourceState s) {
    return peers(s, p -> new Peer(p.name(), p.nodeId(), p.connection(), p.role(), 0L, p.volumes()));
  }

  private AlteredObservations() {}
}
