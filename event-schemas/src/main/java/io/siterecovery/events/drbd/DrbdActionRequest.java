package io.siterecovery.events.drbd;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the agent of one node to run one action on one resource. It never contains a command line.
 * The agent checks DRBD's state again before it acts, and reports the outcome in {@link
 * DrbdResourceState#lastAction}.
 *
 * @param id the agent runs an id at most once, so a request may be sent again
 * @param node name of the Kubernetes node
 * @param peer the other end of the connection, for the actions that change one
 * @param incarnation of the agent's stream that the decision was based on
 * @param namespace of the group and of the PVC that is bound to the resource
 * @param operation uid of the Failover, or id of the approval
 * @param epoch of the group's ownership
 * @param expiresAt by the node's clock
 * @param confirmedBy the user who confirmed the action; absent if it needs no confirmation
 */
public record DrbdActionRequest(
    String id,
    Word<DrbdAction> action,
    String node,
    String resource,
    @Nullable PeerRef peer,
    String incarnation,
    String deployment,
    String namespace,
    String group,
    String operation,
    long epoch,
    Expected expected,
    Instant issuedAt,
    Instant expiresAt,
    @Nullable String confirmedBy) {

  /** The key of the Kafka record. Agents skip the records of other nodes by it. */
  public String key() {
    return node + "/" + resource;
  }

  /**
   * A peer of the resource. The agent finds it by its id, because DRBD's name for a host may differ
   * from the name of its Kubernetes node.
   *
   * @param name for messages only
   * @param nodeId DRBD's {@code peer-node-id}
   */
  public record PeerRef(String name, int nodeId) {

    public static PeerRef of(DrbdResourceState.Peer peer) {
      return new PeerRef(peer.name(), peer.nodeId());
    }
  }

  /**
   * The state that the decision was based on.
   *
   * @param sourceNodes peers that must not be connected
   * @param outdatedAllowed whether an Outdated disk may be promoted
   * @param own this node's generation when the user approved discarding it
   * @param peer the peer's generation relative to this node
   * @param approvedBytes how much of the peer's data a user has approved overwriting in a resync
   * @param verifiedBytes where a verify may resume; absent if it must cover the whole disk
   * @param ownVolumes replaces {@code own} for a resource with several volumes, in the order of
   *     their numbers
   * @param peerVolumes replaces {@code peer} in the same way
   */
  public record Expected(
      List<PeerRef> sourceNodes,
      boolean outdatedAllowed,
      @Nullable Generation own,
      @Nullable Generation peer,
      @Nullable Long approvedBytes,
      @Nullable Long verifiedBytes,
      @Nullable List<Generation> ownVolumes,
      @Nullable List<Generation> peerVolumes) {

    /** For the actions whose checks need only the node's own state. */
    public static final Expected NOTHING = new Expected(List.of(), false, null, null);

    public Expected {
      sourceNodes = List.copyOf(sourceNodes);
    }

    public Expected(
        List<PeerRef> sourceNodes,
        boolean outdatedAllowed,
        @Nullable Generation own,
        @Nullable Generation peer) {
      this(sourceNodes, outdatedAllowed, own, peer, null, null);
    }

    public Expected(
        List<PeerRef> sourceNodes,
        boolean outdatedAllowed,
        @Nullable Generation own,
        @Nullable Generation peer,
        @Nullable Long approvedBytes,
        @Nullable Long verifiedBytes) {
      this(sourceNodes, outdatedAllowed, own, peer, approvedBytes, verifiedBytes, null, null);
    }

    /** Older agents know only the form for one volume. */
    public static Expected diverged(List<Generation> own, List<Generation> peer) {
      return own.size() == 1
          ? new Expected(List.of(), false, own.getFirst(), peer.getFirst())
          : new Expected(List.of(), false, null, null, null, null, own, peer);
    }

    public static Expected approved(long bytes) {
      return new Expected(List.of(), false, null, null, bytes, null);
    }

    public static Expected verified(long bytes) {
      return new Expected(List.of(), false, null, null, null, bytes > 0 ? bytes : null);
    }
  }
}
