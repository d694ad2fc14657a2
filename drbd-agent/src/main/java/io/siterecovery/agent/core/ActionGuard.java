package io.siterecovery.agent.core;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.OUTDATED;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;

import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an agent may run a request, from the node's own state just before it acts.
 *
 * <p>A request can arrive late, twice, or after the source site has returned. DRBD does not protect
 * against that: {@code primary --force} accepts an Inconsistent disk, and {@code --discard-my-data}
 * destroys newer data if there is no split brain.
 */
public final class ActionGuard {

  /** The checks. Each one can fail while all others pass. */
  public enum Check {
    KNOWN_ACTION,
    THIS_NODE,
    THIS_INCARNATION,
    NOT_EXPIRED,
    NOT_REPLAYED,
    CURRENT_EPOCH,
    OWNED,
    RESOURCE_EXISTS,
    PEER_EXISTS,
    IS_SECONDARY,
    IS_PRIMARY,
    NOT_OPEN,
    NO_QUORUM,
    SOURCE_DISCONNECTED,
    NO_PRIMARY_PEER,
    DISK_USABLE,
    FROZEN,
    PEER_SECONDARY,
    LINK_IDLE,
    HAS_NEWER_DATA,
    STANDALONE,
    NOT_SERVING,
    DATA_UNCHANGED,
    DIVERGED
  }

  /** A failed check, and what the agent observed. */
  public record Refusal(Check check, String message) {}

  /** Who may change a resource, according to the node's own cluster. */
  public record Owner(String deployment, String namespace) {}

  /**
   * What the agent knows.
   *
   * @param state read just now, with generations; absent if the node has no such resource
   * @param history the earlier requests for the resource, without this one
   * @param peersBehind the IDs of the peers that the agent has seen miss writes of this node
   */
  public record Local(
      String node,
      String incarnation,
      Instant now,
      Optional<DrbdResourceState> state,
      Optional<Owner> owner,
      ActionHistory history,
      Set<Integer> peersBehind) {}

  private final DrbdActionRequest request;
  private final List<Refusal> refusals = new ArrayList<>();

  private ActionGuard(DrbdActionRequest request) {
    this.request = request;
  }

  /** All checks that fail, the most fundamental first. The request may run only if none does. */
  public static List<Refusal> refusals(DrbdActionRequest request, Local local) {
    ActionGuard guard = new ActionGuard(request);
    guard.checkRequest(local);
    local
        .state()
        .ifPresent(state ->
            request.action().known().ifPresent(action -> guard.checkState(action, state, local)));
    return List.copyOf(guard.refusals);
  }

  /**
   * The peers whose marked blocks are writes that they have missed. A Primary only marks its writes
   * for a peer that it takes for Outdated.
   *
   * @param published the kernel has forgotten this, so the state that an action reads lacks it
   */
  public static Set<Integer> peersBehind(DrbdResourceState published) {
    Predicate<PeerVolume> missedWrites =
        v ->
            Boolean.TRUE.equals(v.newer())
                || (published.role().is(Role.PRIMARY) && v.peerDisk().is(OUTDATED));
    return published.peers().stream()
        .filter(peer -> peer.volumes().stream().anyMatch(missedWrites))
        .filter(
            peer -> peer.volumes().stream().noneMatch(v -> Boolean.TRUE.equals(v.unexplained())))
        .map(Peer::nodeId)
        .collect(Collectors.toSet());
  }

  private void checkRequest(Local local) {
    require(
        Check.KNOWN_ACTION,
        request.action().known().isPresent(),
        "this version of the agent does not support the action");
    require(
        Check.THIS_NODE, request.node().equals(local.node()), "the request is for another node");
    require(
        Check.THIS_INCARNATION,
        request.incarnation().equals(local.incarnation()),
        "the agent has restarted since the request was created");
    require(
        Check.NOT_EXPIRED,
        local.now().isBefore(request.expiresAt()),
        "the request expired at %s (node time: %s)".formatted(request.expiresAt(), local.now()));
    require(
        Check.NOT_REPLAYED,
        !local.history().contains(request.id()),
        "the request was already processed");
    long highest = local.history().highestEpoch(request, local.now()).orElse(request.epoch());
    require(
        Check.CURRENT_EPOCH,
        request.epoch() >= highest,
        "the request is for epoch %d, but the group is at epoch %d"
            .formatted(request.epoch(), highest));
    require(
        Check.OWNED,
        local.owner().equals(Optional.of(new Owner(request.deployment(), request.namespace()))),
        "the node's cluster does not confirm that the volume belongs to the requesting deployment and namespace");
    require(
        Check.RESOURCE_EXISTS,
        local.state().isPresent(),
        "the DRBD resource does not exist on the node");
  }

  private void checkState(DrbdAction action, DrbdResourceState state, Local local) {
    Runnable checks =
        switch (action) {
          case REGAIN_QUORUM -> () -> regainQuorum(state);
          case RELEASE_FROZEN_SOURCE -> () -> release(state);
          case DEMOTE -> () -> demote(state);
          case OUTDATE -> () -> outdate(state);
          case RECONNECT -> () -> peer(state).ifPresent(peer -> reconnect(state, peer));
          case CONNECT -> () -> peer(state).ifPresent(this::connect);
          case VERIFY -> () -> peer(state).ifPresent(peer -> verify(state, peer));
          case RESYNC ->
              () -> peer(state).ifPresent(peer -> resync(state, peer, local.peersBehind()));
          case DISCARD_DIVERGED_DATA -> () -> peer(state).ifPresent(peer -> discard(state, peer));
        };
    checks.run();
  }

  private void regainQuorum(DrbdResourceState state) {
    requireRole(Check.IS_SECONDARY, state, Role.SECONDARY);
    requireClosed(state);
    require(
        Check.NO_QUORUM,
        lacksQuorum(state) || !allVolumes(state, volume -> volume.disk().is(UP_TO_DATE)),
        "the disk is UpToDate, and DRBD does not report a loss of quorum");
    List<Integer> sources = request.expected().sourceNodes().stream().map(PeerRef::nodeId).toList();
    requireNoConnection(
        Check.SOURCE_DISCONNECTED,
        state,
        peer -> sources.contains(peer.nodeId()),
        "%s at the source site is connected");
    requireNoPrimaryPeer(state);
    // A forced disk overwrites its peers. It is Consistent after a restart without them.
    boolean noNewerPeer =
        state.peers().stream()
            .filter(peer -> peer.connection().is(CONNECTED))
            .flatMap(peer -> peer.volumes().stream())
            .noneMatch(volume -> volume.peerDisk().is(UP_TO_DATE));
    Predicate<Volume> mayBeStale =
        volume ->
            volume.disk().is(CONSISTENT)
                || (request.expected().outdatedAllowed() && volume.disk().is(OUTDATED));
    require(
        Check.DISK_USABLE,
        allVolumes(
            state,
            volume -> volume.disk().is(UP_TO_DATE) || (noNewerPeer && mayBeStale.test(volume))),
        "the disk is %s, not UpToDate"
            .formatted(
                String.join(
                    ", ", state.volumes().stream().map(volume -> volume.disk().text()).toList())));
  }

  /** DRBD cannot show whether the VM was asked to stop, so the control plane checks that. */
  private void release(DrbdResourceState state) {
    requireRole(Check.IS_PRIMARY, state, Role.PRIMARY);
    require(
        Check.FROZEN,
        state.suspended().contains("quorum") && lacksQuorum(state),
        "I/O is not suspended for lack of quorum");
  }

  private void demote(DrbdResourceState state) {
    requireRole(Check.IS_PRIMARY, state, Role.PRIMARY);
    requireClosed(state);
  }

  /** Only the control plane can tell that the disk is older than one that it cannot reach. */
  private void outdate(DrbdResourceState state) {
    requireRole(Check.IS_SECONDARY, state, Role.SECONDARY);
    requireClosed(state);
    requireNoPrimaryPeer(state);
  }

  private void requireNoPrimaryPeer(DrbdResourceState state) {
    requireNoConnection(
        Check.NO_PRIMARY_PEER,
        state,
        ActionGuard::mayBePrimary,
        "%s is connected and is not Secondary");
  }

  private void reconnect(DrbdResourceState state, Peer peer) {
    requireRole(Check.IS_SECONDARY, state, Role.SECONDARY);
    requireSecondary(peer);
    require(
        Check.LINK_IDLE,
        peer.volumes().stream().allMatch(ActionGuard::isIdle),
        "replication to %s is not Established, so a resync may depend on the connection"
            .formatted(peer.name()));
  }

  /** A resync that has not begun has nothing to lose. */
  private static boolean isIdle(PeerVolume link) {
    return link.replication().is(ReplicationState.ESTABLISHED)
        || link.replication().is(ReplicationState.WFBIT_MAP_S)
        || link.replication().is(ReplicationState.WFBIT_MAP_T);
  }

  /** DRBD also starts a verify of other disks, but never finishes it. */
  private void verify(DrbdResourceState state, Peer peer) {
    requireEstablished(peer);
    require(
        Check.DISK_USABLE,
        Stream.concat(
                state.volumes().stream().map(Volume::disk),
                peer.volumes().stream().map(PeerVolume::peerDisk))
            .allMatch(disk -> disk.is(UP_TO_DATE) || disk.is(CONSISTENT)),
        "the disk on this node or on %s is neither UpToDate nor Consistent".formatted(peer.name()));
  }

  private void resync(DrbdResourceState state, Peer peer, Set<Integer> peersBehind) {
    requireSecondary(peer);
    requireEstablished(peer);
    require(
        Check.DISK_USABLE,
        allVolumes(state, volume -> volume.disk().is(UP_TO_DATE)),
        "the disk is not UpToDate");
    // Being Primary proves nothing: the corrupt block that a verify has marked can be this
    // node's.
    Long approved = request.expected().approvedBytes();
    long marked =
        peer.volumes().stream()
            .mapToLong(v -> Objects.requireNonNullElse(v.outOfSyncBytes(), 0L))
            .sum();
    require(
        Check.HAS_NEWER_DATA,
        peersBehind.contains(peer.nodeId())
            || (state.role().is(Role.PRIMARY) && approved != null && marked <= approved),
        "%s is not known to lack this node's writes, and no approval covers the blocks that differ"
            .formatted(peer.name()));
  }

  private void requireSecondary(Peer peer) {
    require(
        Check.PEER_SECONDARY,
        peer.role().is(Role.SECONDARY),
        "%s is %s, not Secondary".formatted(peer.name(), peer.role().text()));
  }

  private void requireEstablished(Peer peer) {
    require(
        Check.LINK_IDLE,
        peer.volumes().stream()
            .allMatch(volume -> volume.replication().is(ReplicationState.ESTABLISHED)),
        "replication to %s is not Established".formatted(peer.name()));
  }

  private void connect(Peer peer) {
    require(
        Check.STANDALONE,
        peer.connection().is(STAND_ALONE),
        "the connection to %s is %s, not StandAlone"
            .formatted(peer.name(), peer.connection().text()));
  }

  private void discard(DrbdResourceState state, Peer peer) {
    requireRole(Check.IS_SECONDARY, state, Role.SECONDARY);
    requireClosed(state);
    requireNoConnection(
        Check.NOT_SERVING,
        state,
        other -> serves(state, other),
        "%s is connected and may be using this disk");
    // The flag applies to all volumes, so the approval must cover each of them.
    List<Generation> own =
        peer.volumes().stream().map(PeerVolume::generation).filter(Objects::nonNull).toList();
    Expected expected = request.expected();
    require(
        Check.DATA_UNCHANGED,
        !own.isEmpty()
            && own.size() == peer.volumes().size()
            && own.equals(ofVolumes(expected.own(), expected.ownVolumes())),
        "the disk no longer has the data that was approved for discarding");
    require(
        Check.DIVERGED,
        Generation.haveDiverged(own, ofVolumes(expected.peer(), expected.peerVolumes())),
        "the generation UUIDs of this node and %s do not show a split brain"
            .formatted(peer.name()));
  }

  /**
   * Whether a discard that waits for its peer has to be cancelled. Its approval covers the data
   * that the disk had, but DRBD would also discard what a VM writes from now on, as after a
   * failover to this site.
   */
  public static boolean mayGetWrites(DrbdResourceState state) {
    return !state.role().is(Role.SECONDARY)
        || state.peers().stream().anyMatch(peer -> mayBeConnected(peer) && serves(state, peer));
  }

  /** A VM on another node reads and writes an UpToDate disk that its node is connected to. */
  private static boolean serves(DrbdResourceState state, Peer peer) {
    return mayBePrimary(peer)
        && state.volumes().stream().anyMatch(volume -> volume.disk().is(UP_TO_DATE));
  }

  private static List<Generation> ofVolumes(
      @Nullable Generation only, @Nullable List<Generation> several) {
    if (several != null) {
      return several;
    }
    return only == null ? List.of() : List.of(only);
  }

  private Optional<Peer> peer(DrbdResourceState state) {
    PeerRef wanted = request.peer();
    Optional<Peer> found =
        state.peers().stream()
            .filter(peer -> wanted != null && peer.nodeId() == wanted.nodeId())
            .findFirst();
    require(Check.PEER_EXISTS, found.isPresent(), "the resource has no such peer");
    return found;
  }

  private void requireRole(Check check, DrbdResourceState state, Role role) {
    require(
        check,
        state.role().is(role),
        "the node is %s, not %s".formatted(state.role().text(), role.word()));
  }

  /**
   * drbd-utils before 9.29 do not report openers. That is safe to accept: the kernel does not
   * demote an open device, and a Secondary can be open only for reading.
   */
  private void requireClosed(DrbdResourceState state) {
    require(
        Check.NOT_OPEN,
        state.volumes().stream().noneMatch(volume -> Boolean.TRUE.equals(volume.open())),
        "a process has the device open");
  }

  private void requireNoConnection(
      Check check, DrbdResourceState state, Predicate<Peer> forbidden, String message) {
    state.peers().stream()
        .filter(ActionGuard::mayBeConnected)
        .filter(forbidden)
        .findFirst()
        .ifPresent(peer -> require(check, false, message.formatted(peer.name())));
  }

  private void require(Check check, boolean passed, String otherwise) {
    if (!passed) {
      refusals.add(new Refusal(check, otherwise));
    }
  }

  private static boolean mayBeConnected(Peer peer) {
    return peer.connection().known().map(CONNECTED::equals).orElse(true);
  }

  private static boolean mayBePrimary(Peer peer) {
    return !peer.role().is(Role.SECONDARY);
  }

  private static boolean lacksQuorum(DrbdResourceState state) {
    return state.volumes().stream().anyMatch(volume -> Boolean.FALSE.equals(volume.quorum()));
  }

  private static boolean allVolumes(DrbdResourceState state, Predicate<Volume> test) {
    return !state.volumes().isEmpty() && state.volumes().stream().allMatch(test);
  }
}
