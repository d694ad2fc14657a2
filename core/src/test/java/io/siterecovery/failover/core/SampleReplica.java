package io.siterecovery.failover.core;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A healthy Secondary whose agent runs DRBD actions, unless a test changes it. Names are n1, n2.
 */
public final class SampleReplica {

  /** The UUIDs of pvc-noq after its split brain, as recorded on DRBD 9.3.3. */
  public static final Generation WROTE_ALONE =
      new Generation("2919219B4343DDFA", "3AD43751975F1AC6", 5228);

  public static final Generation WROTE_AFTER_FAILOVER =
      new Generation("6553B3FB6E500F76", "3AD43751975F1AC6", 800);
  public static final Generation WROTE_NOTHING =
      new Generation("3AD43751975F1AC6", "0000000000000000", 0);

  public static final class Link {
    public ConnectionState connection = ConnectionState.CONNECTED;
    public Role role = Role.SECONDARY;
    public DiskState disk = DiskState.UP_TO_DATE;
    public ReplicationState replication = ReplicationState.ESTABLISHED;
    public boolean client;
    public boolean twoPrimaries;
    public long outOfSync;
    public boolean verifyNeeded;
    public boolean newer;
    public boolean unexplained;
    public @Nullable Long verifiedBytes;
    public boolean writesInFlight;
    public @Nullable Generation generation;
    public @Nullable Instant lastInSync;

    public Link down(ConnectionState state) {
      connection = state;
      role = Role.UNKNOWN;
      disk = DiskState.DUNKNOWN;
      return this;
    }
  }

  private final ClusterId cluster;
  private final String node;
  private final Map<String, Link> links = new LinkedHashMap<>();
  public String resource = RESOURCE;
  public Role role = Role.SECONDARY;
  public DiskState disk = DiskState.UP_TO_DATE;
  public boolean open;
  public boolean quorum = true;
  public boolean forcedQuorum;
  public String suspended = "no";
  public String incarnation = "run-1";
  public AgentActions actions = AgentActions.ENABLED;
  public Instant reportedAt = NOW;
  public Instant stateSince = NOW;
  public Instant heardAt = NOW;
  private @Nullable DrbdActionResult lastAction;

  public SampleReplica(ClusterId cluster, String node, String... peers) {
    this.cluster = cluster;
    this.node = node;
    List.of(peers).forEach(this::to);
  }

  public Link to(String peer) {
    return links.computeIfAbsent(peer, _ -> new Link());
  }

  public void answered(String id, DrbdAction action, ActionOutcome outcome, String message) {
    lastAction = new DrbdActionResult(id, Word.of(action), Word.of(outcome), message, NOW);
  }

  public NodeReport report() {
    DrbdResourceState state =
        new DrbdResourceState(
            node,
            resource,
            incarnation,
            7,
            NOW,
            Word.of(role),
            List.of(suspended),
            false,
            quorum && role == Role.SECONDARY,
            10101,
            List.of(new Volume(0, Word.of(disk), quorum, open, 1L << 30, 0L)),
            links.entrySet().stream().map(l -> peer(l.getKey(), l.getValue())).toList(),
            new Options("majority", "suspend-io"),
            forcedQuorum);
    return new NodeReport(
        cluster,
        cluster.equals(SOURCE) ? "site1" : "site2",
        node,
        lastAction == null ? state : state.withLastAction(lastAction),
        new Heartbeat.Received(incarnation, heardAt, true),
        200,
        reportedAt,
        stateSince,
        actions);
  }

  private static Peer peer(String name, Link link) {
    boolean up = link.connection == ConnectionState.CONNECTED;
    PeerVolume volume =
        new PeerVolume(
            0,
            Word.of(up ? link.replication : ReplicationState.OFF),
            Word.of(link.disk),
            List.of("no"),
            null,
            link.outOfSync,
            0L,
            0L,
            link.client,
            null,
            link.generation,
            link.verifyNeeded,
            link.newer,
            link.unexplained,
            link.verifiedBytes);
    return new Peer(
        name,
        Integer.parseInt(name.substring(1)),
        Word.of(link.connection),
        Word.of(link.role),
        0L,
        List.of(volume),
        "C",
        link.twoPrimaries,
        up && !link.writesInFlight,
        link.lastInSync,
        null);
  }
}
