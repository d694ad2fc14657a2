package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.DiskState.DUNKNOWN;
import static io.siterecovery.events.drbd.DiskState.INCONSISTENT;
import static io.siterecovery.events.drbd.DiskState.OUTDATED;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;
import static io.siterecovery.events.drbd.ReplicationState.OFF;
import static io.siterecovery.events.drbd.ReplicationState.SYNC_TARGET;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_S;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_T;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.morePeers;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.peerVolume;
import static io.siterecovery.failover.core.Fixtures.peers;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.role;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.state;
import static io.siterecovery.failover.core.Fixtures.suspended;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.volume;
import static io.siterecovery.failover.core.Fixtures.volumes;
import static io.siterecovery.failover.core.Fixtures.with;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * States of DRBD during a planned failover, and whether each is a proof. The same rows are used for
 * dry runs: a dry run must report each fault that exists before Close.
 */
public final class PlannedProofRows {

  /** The kind of fault in a row. */
  public enum Fault {
    NONE,
    /** The fault exists before and after Close. */
    LASTING,
    /** A running VM causes the fault, so it ends with the VM. */
    RUNNING,
    /** The report is older than Close. The next one completes the proof. */
    TOO_EARLY
  }

  public record Row(String what, Fault fault, Replication replication) {
    @Override
    public String toString() {
      return what;
    }
  }

  private static final NodeReport S = sourceReport();
  private static final NodeReport T = targetReport();

  public static Stream<Row> all() {
    return Stream.of(running(), lasting(), early(), asLinstorMakesThem()).flatMap(List::stream);
  }

  private static List<Row> running() {
    return List.of(
        row("source primary", Fault.RUNNING, with(S, x -> role(x, Role.PRIMARY)), T),
        row("device open", Fault.RUNNING, with(S, x -> volume(x, disk(true, 0L))), T),
        row("requests pending", Fault.RUNNING, with(S, x -> volume(x, disk(false, 3L))), T),
        row("in flight", Fault.RUNNING, linked(S, p -> inFlight(p, 512L)), T),
        row(
            "unacknowledged",
            Fault.RUNNING,
            linked(S, p -> peerVolume(p, ESTABLISHED, 0L, 0L, 1L)),
            T),
        row(
            "target sees a primary",
            Fault.RUNNING,
            S,
            linked(T, p -> peer(p, CONNECTED, Role.PRIMARY, 0L))),
        row(
            "a VM runs on a source node without a disk",
            Fault.RUNNING,
            S,
            T,
            with(client(SOURCE, "c1"), x -> role(x, Role.PRIMARY))),
        row(
            "that node's agent is silent, and a replica sees it as Primary",
            Fault.RUNNING,
            to(S, client("c1", CONNECTED, Role.PRIMARY)),
            T,
            heard(client(SOURCE, "c1"), new Heartbeat.Missing(), 100)));
  }

  private static List<Row> lasting() {
    return List.of(
        row("source role unknown", Fault.LASTING, with(S, x -> role(x, Role.UNKNOWN)), T),
        row("pending not said", Fault.LASTING, with(S, x -> volume(x, disk(false, null))), T),
        row(
            "source knows the target lacks data",
            Fault.LASTING,
            linked(S, p -> peerVolume(p, ESTABLISHED, 4096L, 0L, 0L)),
            T),
        row(
            "out of sync not said",
            Fault.LASTING,
            linked(S, p -> peerVolume(p, ESTABLISHED, null, 0L, 0L)),
            T),
        row(
            "target syncing",
            Fault.LASTING,
            S,
            linked(T, p -> peerVolume(p, SYNC_TARGET, 0L, 0L, 0L))),
        row(
            "target out of sync",
            Fault.LASTING,
            S,
            linked(T, p -> peerVolume(p, ESTABLISHED, 1L, 0L, 0L))),
        row(
            "target disconnected",
            Fault.LASTING,
            S,
            linked(T, p -> peer(p, CONNECTING, Role.UNKNOWN, 0L))),
        row("target has no peer", Fault.LASTING, S, with(T, x -> peers(x, List.of()))),
        row("target outdated", Fault.LASTING, S, onDisk(T, Word.of(OUTDATED), true)),
        row(
            "target says a word we do not know",
            Fault.LASTING,
            S,
            onDisk(T, Word.parse(DiskState.class, "Shiny"), true)),
        row("target without quorum", Fault.LASTING, S, onDisk(T, Word.of(UP_TO_DATE), false)),
        row("target suspended", Fault.LASTING, S, with(T, x -> suspended(x, "quorum", false))),
        row("target forces failures", Fault.LASTING, S, with(T, x -> suspended(x, "no", true))),
        row("source agent silent", Fault.LASTING, heard(S, new Heartbeat.Missing(), 100), T),
        row("target agent silent", Fault.LASTING, S, heard(T, new Heartbeat.Missing(), 200)),
        row(
            "stream not complete",
            Fault.LASTING,
            heard(S, new Heartbeat.Received("run-1", NOW, false), 100),
            T),
        row(
            "state of an earlier run",
            Fault.LASTING,
            heard(S, new Heartbeat.Received("run-2", NOW, true), 100),
            T),
        row("source has not reported", Fault.LASTING, T),
        row("target has not reported", Fault.LASTING, S),
        row(
            "a replica that the target knows has not reported",
            Fault.LASTING,
            S,
            with(T, x -> morePeers(x, "n3"))),
        row("the target has clients only", Fault.LASTING, S, client(TARGET, "n2")),
        new Row(
            "the second of two volumes",
            Fault.LASTING,
            new Replication(
                List.of(groupVolume(0), groupVolume(1)),
                List.of(twoVolumes(S, UP_TO_DATE), twoVolumes(T, INCONSISTENT)))));
  }

  private static List<Row> early() {
    return List.of(
        row(
            "beat too old",
            Fault.TOO_EARLY,
            heard(S, new Heartbeat.Received("run-1", NOW.minusMillis(3001), true), 100),
            T),
        row(
            "source said it before Close",
            Fault.TOO_EARLY,
            heard(S, new Heartbeat.Received("run-1", NOW, true), 99),
            T),
        row(
            "target said it before Close",
            Fault.TOO_EARLY,
            S,
            heard(T, new Heartbeat.Received("run-1", NOW, true), 199)));
  }

  private static List<Row> asLinstorMakesThem() {
    Peer near = client("c1", CONNECTED, Role.SECONDARY);
    Peer far = client("c1", CONNECTING, Role.UNKNOWN);
    NodeReport notReporting = heard(client(TARGET, "c1"), new Heartbeat.Missing(), -1);
    return List.of(
        row("nothing but two replicas", Fault.NONE, S, T),
        row("a tie-breaker at the target", Fault.NONE, to(S, near), to(T, near), notReporting),
        row("one at the source", Fault.NONE, to(S, near), to(T, near), client(SOURCE, "c1")),
        row("one on neither site", Fault.NONE, to(S, near), to(T, near)),
        row("one that is not connected", Fault.NONE, to(S, near), to(T, far), notReporting),
        row("one on neither site that is down", Fault.NONE, to(S, far), to(T, far)),
        row(
            "a verification",
            Fault.NONE,
            linked(S, p -> peerVolume(p, VERIFY_S, 0L, 7L, 0L)),
            linked(T, p -> peerVolume(p, VERIFY_T, 0L, 0L, 7L))),
        row(
            "the source's disk has failed",
            Fault.NONE,
            onDisk(S, Word.of(DISKLESS), true),
            linked(T, p -> volumeOf(p, ESTABLISHED, DISKLESS, 4096L, false))),
        new Row(
            "a host that was removed is still listed",
            Fault.NONE,
            new Replication(
                replication().volumes(), List.of(to(S, gone()), to(T, gone())), Set.of("n9"))),
        new Row(
            "another volume of the resource is none of the group's",
            Fault.NONE,
            new Replication(
                replication().volumes(),
                List.of(twoVolumes(S, UP_TO_DATE), twoVolumes(T, INCONSISTENT)))));
  }

  private static Row row(String what, Fault fault, NodeReport... reports) {
    return new Row(what, fault, replication(reports));
  }

  private static GroupVolume groupVolume(int number) {
    return new GroupVolume("vm", "disk-" + number, Optional.of(RESOURCE), number, "");
  }

  /** Adds a second volume, which is complete at the source. */
  private static NodeReport twoVolumes(NodeReport r, DiskState second) {
    Volume more = new Volume(1, Word.of(second), true, false, 1L, 0L);
    return with(r, s -> volumes(peer(s, p -> alsoOf(p, 1)), List.of(s.volumes().getFirst(), more)));
  }

  private static Peer alsoOf(Peer p, int number) {
    PeerVolume first = p.volumes().getFirst();
    PeerVolume more =
        new PeerVolume(
            number,
            first.replication(),
            first.peerDisk(),
            first.resyncSuspended(),
            null,
            0L,
            0L,
            0L);
    return volumesAt(p, List.of(first, more));
  }

  /** A node that uses the resource without a disk of its own, as LINSTOR's tie-breakers do. */
  private static NodeReport client(ClusterId cluster, String node) {
    DrbdResourceState sound = state(node, "n1");
    Peer first = sound.peers().getFirst();
    Peer second = new Peer("n2", 2, first.connection(), first.role(), 0L, first.volumes());
    Volume none = new Volume(0, Word.of(DISKLESS), true, false, 0L, 0L, true);
    return new NodeReport(
        cluster,
        cluster.equals(SOURCE) ? "site1" : "site2",
        node,
        volume(peers(sound, List.of(first, second)), none),
        new Heartbeat.Received("run-1", NOW, true),
        100);
  }

  /** Such a node as a peer of a replica. */
  private static Peer client(String node, ConnectionState connection, Role role) {
    boolean connected = connection == CONNECTED;
    Peer peer = peer(state("?", node).peers().getFirst(), connection, role, 0L);
    return volumeOf(peer, connected ? ESTABLISHED : OFF, connected ? DISKLESS : DUNKNOWN, 0L, true);
  }

  private static Peer gone() {
    Peer peer = peer(state("?", "n9").peers().getFirst(), CONNECTING, Role.UNKNOWN, 0L);
    return volumeOf(peer, OFF, DUNKNOWN, 1L << 30, false);
  }

  private static Peer volumeOf(
      Peer p, ReplicationState replication, DiskState disk, long outOfSync, boolean client) {
    PeerVolume volume =
        new PeerVolume(
            0,
            Word.of(replication),
            Word.of(disk),
            List.of("no"),
            null,
            outOfSync,
            0L,
            0L,
            client,
            null,
            null,
            null,
            null,
            null,
            null);
    return volumesAt(p, List.of(volume));
  }

  private static Peer volumesAt(Peer p, List<PeerVolume> volumes) {
    return new Peer(p.name(), p.nodeId(), p.connection(), p.role(), p.apInFlightBytes(), volumes);
  }

  private static NodeReport to(NodeReport r, Peer more) {
    return with(r, s -> peers(s, Stream.concat(s.peers().stream(), Stream.of(more)).toList()));
  }

  private static NodeReport linked(NodeReport r, UnaryOperator<Peer> change) {
    return with(r, s -> peer(s, change));
  }

  private static Peer inFlight(Peer p, long bytes) {
    return peer(p, CONNECTED, Role.SECONDARY, bytes);
  }

  private static NodeReport onDisk(NodeReport r, Word<DiskState> disk, boolean quorum) {
    return with(r, s -> volume(s, new Volume(0, disk, quorum, false, 1L, 0L)));
  }

  private static Volume disk(boolean open, @Nullable Long pending) {
    return new Volume(0, Word.of(UP_TO_DATE), true, open, 1L, pending);
  }

  private static NodeReport heard(NodeReport r, Heartbeat heartbeat, long through) {
    return new NodeReport(r.cluster(), r.siteId(), r.node(), r.state(), heartbeat, through);
  }

  private PlannedProofRows() {}
}
