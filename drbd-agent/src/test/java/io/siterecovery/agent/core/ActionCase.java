package io.siterecovery.agent.core;

import static java.util.Objects.requireNonNull;

import io.siterecovery.agent.core.ActionGuard.Local;
import io.siterecovery.agent.core.ActionGuard.Owner;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.Word;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A request and a node on which it may run. A test changes one field. */
final class ActionCase {

  static final Instant NOW = Instant.parse("2026-12-26T23:14:00Z");

  // The two sides of a recorded split brain.
  static final Generation LOSER = new Generation("2919219B4343DDFA", "3AD43751975F1AC6", 6268);
  static final Generation WINNER = new Generation("6553B3FB6E500F76", "3AD43751975F1AC6", 900);

  /** The other disk of a consistency group. */
  record SecondVolume(@Nullable Generation own, @Nullable Generation approved, Generation winner) {}

  String id = "a1";
  String action;
  String node = "n1";
  String incarnation = "i1";
  String group = "web";
  long epoch = 5;
  Instant expiresAt = NOW.plusSeconds(1);
  @Nullable PeerRef peer = new PeerRef("far", 1);
  boolean outdatedAllowed;
  @Nullable Long approvedBytes;
  @Nullable Generation approved = LOSER;
  @Nullable Generation winner = WINNER;

  String resource = "role:Secondary suspended:no";
  String device = "disk:UpToDate open:no quorum:no";
  String far = "connection:Connecting role:Unknown";
  String farVolume = "replication:Off peer-disk:DUnknown";
  String near = "connection:Connected role:Secondary";
  String nearVolume = "replication:Established peer-disk:Diskless";
  @Nullable Generation own = LOSER;
  @Nullable SecondVolume second;
  boolean exists = true;
  Optional<Owner> owner = Optional.of(new Owner("prod", "shop"));
  ActionHistory history = ActionHistory.EMPTY;
  Set<Integer> peersBehind = Set.of(1);

  ActionCase(DrbdAction action) {
    this.action = action.word();
    switch (action) {
      case REGAIN_QUORUM, OUTDATE -> {}
      case RELEASE_FROZEN_SOURCE -> {
        resource = "role:Primary suspended:quorum";
        device = "disk:UpToDate open:yes quorum:no";
      }
      case DEMOTE -> resource = "role:Primary suspended:no";
      case RECONNECT, VERIFY, RESYNC -> {
        far = "connection:Connected role:Secondary";
        farVolume = "replication:Established peer-disk:UpToDate";
      }
      case CONNECT, DISCARD_DIVERGED_DATA -> far = "connection:StandAlone role:Unknown";
    }
  }

  DrbdActionRequest request() {
    return new DrbdActionRequest(
        id,
        Word.parse(DrbdAction.class, action),
        node,
        "r0",
        peer,
        incarnation,
        "prod",
        "shop",
        group,
        "uid",
        epoch,
        expected(),
        NOW.minusSeconds(1),
        expiresAt,
        "jane");
  }

  private Expected expected() {
    if (second != null && second.approved() != null) {
      return Expected.diverged(
          List.of(requireNonNull(approved), second.approved()),
          List.of(requireNonNull(winner), second.winner()));
    }
    return new Expected(
        List.of(new PeerRef("far", 1)), outdatedAllowed, approved, winner, approvedBytes, null);
  }

  Local local() {
    return new Local(
        "n1",
        "i1",
        NOW,
        exists ? Optional.of(state()) : Optional.empty(),
        owner,
        history,
        peersBehind);
  }

  /** DRBD's names of the peers differ from the names of their Kubernetes nodes. */
  private DrbdResourceState state() {
    NodeView view = new NodeView("n1", "i1", new UnparsedLines());
    """
    exists resource name:r0 %s
    exists device name:r0 volume:0 minor:1000 %s
    exists connection name:r0 peer-node-id:1 conn-name:far.example.com %s
    exists peer-device name:r0 peer-node-id:1 conn-name:far.example.com volume:0 %s
    exists connection name:r0 peer-node-id:2 conn-name:near.example.com %s
    exists peer-device name:r0 peer-node-id:2 conn-name:near.example.com volume:0 %s
    exists -
    """
        .formatted(resource, device, far, farVolume, near, nearVolume)
        .lines()
        .forEach(line -> view.read(line, NOW));
    DrbdResourceState state = view.state("r0").orElseThrow();
    Peer first = state.peers().getFirst();
    PeerVolume volume = first.volumes().getFirst();
    return state.withPeers(
        List.of(
            new Peer(
                first.name(),
                first.nodeId(),
                first.connection(),
                first.role(),
                null,
                second == null
                    ? List.of(volume.withGeneration(own))
                    : List.of(volume.withGeneration(own), volume.withGeneration(second.own()))),
            state.peers().getLast()));
  }
}
