package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Interruption;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The reports of one resource in a layout such as {@code "a1 b1 b2:tb"}. Nodes a* are at the
 * source, b* at the target, t* at a third site without agents; x* never connects. A node has a disk
 * unless it is marked {@code :tb} (diskless) or {@code :client} (diskless with {@code tiebreaker
 * no}).
 */
public final class Layout {

  public static final Instant NOTICED_AT = NOW.minusSeconds(90);

  public String resource = RESOURCE;
  public String quorum = "majority";
  public @Nullable String protocol = "C";
  public String primary = "a1";

  /** Nodes that have noticed that the sites are disconnected. */
  public final Set<String> cut = new HashSet<>();

  public final Set<String> withoutQuorum = new HashSet<>();
  public final Map<String, DiskState> disks = new HashMap<>();
  public final Map<String, Heartbeat> heartbeats = new HashMap<>();
  public @Nullable Long outOfSync = 4096L;
  public @Nullable Long inFlight = 512L;
  public @Nullable Instant lastInSync = NOTICED_AT;
  public Instant observedAt = NOW.minusSeconds(80);

  public Duration clockAhead = Duration.ZERO;

  /** What each node reports about its broken links to the other site. */
  public final Map<String, Interruption> interruptions = new HashMap<>();

  /** Nodes that are not connected to the other nodes of their own site. */
  public final Set<String> apart = new HashSet<>();

  public @Nullable Instant crashedBefore;

  private final List<String> nodes;

  public Layout(String nodes) {
    this.nodes = List.of(nodes.split(" "));
  }

  public Layout cut() {
    nodes.forEach(node -> cut.add(name(node)));
    return this;
  }

  /** The source loses power. Only the target notices. */
  public Layout powerOff(Instant at) {
    for (String node : nodes) {
      if (node.startsWith("a")) {
        heartbeats.put(name(node), new Heartbeat.Received("run-1", at, true));
      } else {
        cut.add(name(node));
      }
    }
    return this;
  }

  public Replication replication() {
    return Fixtures.replication(
        nodes.stream()
            .filter(node -> node.startsWith("a") || node.startsWith("b"))
            .map(this::report)
            .toArray(NodeReport[]::new));
  }

  private NodeReport report(String node) {
    String name = name(node);
    boolean quorate = !withoutQuorum.contains(name);
    List<Peer> peers = nodes.stream().filter(n -> !n.equals(node)).map(n -> peer(node, n)).toList();
    DrbdResourceState state =
        new DrbdResourceState(
            name,
            resource,
            "run-1",
            7,
            observedAt.plus(clockAhead),
            role(node),
            List.of("no"),
            false,
            quorate
                && !name.equals(primary)
                && peers.stream().noneMatch(p -> p.role().is(Role.PRIMARY)),
            1,
            List.of(
                new Volume(
                    0,
                    disk(node),
                    quorate,
                    name.equals(primary),
                    1L << 30,
                    0L,
                    node.contains(":"))),
            peers,
            new Options(quorum, "suspend-io"),
            quorum.equals("off") ? null : false);
    Heartbeat heartbeat = heartbeats.getOrDefault(name, new Heartbeat.Received("run-1", NOW, true));
    return new NodeReport(
        node.startsWith("a") ? SOURCE : TARGET,
        "site",
        name,
        state.withBoot(null, name.equals("a1") ? crashedBefore : null),
        heartbeat,
        0,
        observedAt,
        observedAt,
        AgentActions.MANUAL);
  }

  private Peer peer(String from, String node) {
    boolean across = !node.startsWith("t") && from.charAt(0) != node.charAt(0);
    boolean up =
        !node.startsWith("x")
            && !(across
                ? cut.contains(name(from))
                : apart.contains(name(from)) || apart.contains(name(node)));
    Interruption times = up || !across ? null : interruptions.get(name(from));
    boolean complete = disk(node).is(DiskState.UP_TO_DATE);
    boolean inSync = up && complete && disk(from).is(DiskState.UP_TO_DATE);
    return new Peer(
        name(node),
        nodes.indexOf(node),
        Word.of(up ? ConnectionState.CONNECTED : ConnectionState.CONNECTING),
        up ? role(node) : Word.of(Role.UNKNOWN),
        up ? Long.valueOf(0) : inFlight,
        List.of(
            new PeerVolume(
                0,
                Word.of(up ? ReplicationState.ESTABLISHED : ReplicationState.OFF),
                up ? disk(node) : Word.of(DiskState.DUNKNOWN),
                List.of("no"),
                null,
                inSync || node.contains(":") ? Long.valueOf(0) : outOfSync,
                0L,
                0L,
                node.contains(":"),
                null,
                null,
                null,
                null,
                null,
                null)),
        protocol,
        false,
        inSync,
        inSync || lastInSync == null ? null : lastInSync.plus(clockAhead),
        node.endsWith(":client") ? false : null,
        times == null
            ? null
            : new Interruption(
                times.at().plus(clockAhead),
                times.lastWriteAfter().plus(clockAhead),
                times.lastWriteBy().plus(clockAhead)));
  }

  private Word<DiskState> disk(String node) {
    return Word.of(
        node.contains(":") ? DiskState.DISKLESS : disks.getOrDefault(node, DiskState.UP_TO_DATE));
  }

  private Word<Role> role(String node) {
    return Word.of(name(node).equals(primary) ? Role.PRIMARY : Role.SECONDARY);
  }

  private static String name(String node) {
    return node.substring(0, 2);
  }
}
