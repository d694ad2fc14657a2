package io.siterecovery.agent.core;

import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;
import static io.siterecovery.events.drbd.ReplicationState.OFF;
import static io.siterecovery.events.drbd.ReplicationState.SYNC_SOURCE;
import static io.siterecovery.events.drbd.ReplicationState.SYNC_TARGET;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_S;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_T;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Role;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the out-of-sync blocks of one volume of a peer that DRBD has forgotten.
 *
 * <p>DRBD clears its bitmap without a resync when two disks connect with the same generation UUID.
 * They can differ all the same, for example if a Primary lost its quorum while writes were in
 * flight. Only an online verify finds those blocks again.
 *
 * <p>A verify also finds corrupt blocks, and does not say which disk has them. Differences
 * therefore count as missed writes only up to the amount that the peer is known to have missed.
 */
final class BitmapWatch {

  private final VerifyProgress progress = new VerifyProgress();

  private boolean observed;

  /** The disks had connected before this stream first saw them. */
  private boolean foundConnected;

  private boolean disconnected;
  private boolean verifying;
  private boolean sending;
  private long marked;

  /** The disks are connected and no node can write, so neither can miss anything. */
  private boolean idle;

  /** Marked when the disks connected without a resync, and not yet seen to be cleared. */
  private long carried;

  private long forgotten;

  /** Marks that came from the peer's bitmap. They say nothing about what the peer has missed. */
  private long received;

  /** The peer's data counts: it replaced the local data, a VM used it, or it has the marks. */
  private boolean overtaken;

  private boolean newer;

  /** The marks that were last known to be writes that the peer has missed. */
  private long missed;

  private boolean unexplained;

  /** Must be called after each complete kernel event, and after new statistics. */
  void observe(ResourceTable.Resource resource, ResourceTable.Peer peer, int volume) {
    Attributes link = Objects.requireNonNull(peer.volumes.get(volume));
    long before = marked;
    marked = Objects.requireNonNullElse(link.amount(Key.OUT_OF_SYNC), before);
    boolean established = link.is(Key.REPLICATION, ESTABLISHED);
    boolean complete =
        isComplete(resource.volumes.get(volume), Key.DISK) && isComplete(link, Key.PEER_DISK);
    if (disconnected && established && complete && !hasOtherPrimaryDisk(resource, peer, volume)) {
      overtaken &= isVerifyNeeded();
      carried = Math.max(carried, Math.max(before, marked));
      overtaken |= received > 0 && carried + forgotten <= received;
    } else if (idle && established && before == 0 && !hasPrimary(resource)) {
      received = marked;
    }
    overtaken |=
        peer.attributes.is(Key.ROLE, Role.PRIMARY) || link.is(Key.REPLICATION, SYNC_TARGET);
    boolean verifies = link.is(Key.REPLICATION, VERIFY_S) || link.is(Key.REPLICATION, VERIFY_T);
    // The agent may have missed the verify that marked a Primary's blocks.
    boolean foundMarked =
        !observed
            && established
            && resource.attributes.is(Key.ROLE, Role.PRIMARY)
            && link.is(Key.PEER_DISK, DiskState.UP_TO_DATE);
    foundConnected |=
        !observed && established && complete && !hasOtherPrimaryDisk(resource, peer, volume);
    observed = true;
    if (verifies || (verifying && established) || foundMarked) {
      unexplained |= marked > carried + forgotten + missed;
    }
    if (verifying && established && complete && isVerifyNeeded()) {
      newer = true;
      carried = 0;
      forgotten = 0;
    }
    if (sending
        && established
        && hasPrimary(resource)
        && !hasOtherPrimaryDisk(resource, peer, volume)) {
      // A resync can end without the last writes of a diskless Primary. They stay marked.
      newer = true;
      overtaken &= isVerifyNeeded() || peer.attributes.is(Key.ROLE, Role.PRIMARY);
      unexplained &= isVerifyNeeded();
    }
    // Writes for an Outdated peer are only marked, so its cleared bitmap may never be seen
    // empty.
    boolean markedAnew =
        established
            && !disconnected
            && marked != before
            && link.is(Key.PEER_DISK, DiskState.OUTDATED);
    sending = link.is(Key.REPLICATION, SYNC_SOURCE);
    disconnected = link.is(Key.REPLICATION, OFF);
    verifying = verifies;
    idle = established && !hasPrimary(resource);
    if (marked == 0 || markedAnew) {
      received = 0;
      if (carried > 0) {
        progress.reset();
      }
      forgotten += carried;
      carried = 0;
    } else if (!established && !disconnected && !verifying) {
      // A resync has begun while the blocks were still marked.
      carried = 0;
    }
    newer &= marked > 0 && !overtaken;
    unexplained &= marked > 0 || isVerifyNeeded();
    missed = !newer ? 0 : verifying ? missed : marked;
    if (isVerifyNeeded()) {
      progress.observe(link, resource.volumes.get(volume));
    } else {
      progress.reset();
    }
  }

  /**
   * Adds what the last state of an earlier stream says. Must follow an observation.
   *
   * @param stillPrimary the node was Primary then and is now, so the peer has no writes of its own
   * @return whether that state still matters
   */
  boolean inherit(PeerVolume last, boolean stillPrimary) {
    boolean wasDisconnected = last.replication().is(OFF);
    boolean verifyWasNeeded = Boolean.TRUE.equals(last.verifyNeeded());
    if (wasDisconnected && !verifyWasNeeded && !foundConnected) {
      return false;
    }
    long then = Objects.requireNonNullElse(last.outOfSyncBytes(), 0L);
    unexplained =
        !stillPrimary || Boolean.TRUE.equals(last.unexplained()) || (unexplained && marked > then);
    // Nothing tells whether DRBD has copied the blocks whose marks are gone.
    if (verifyWasNeeded || wasDisconnected || marked == 0) {
      forgotten = Math.max(forgotten, then);
      progress.reset();
    } else {
      newer |= Boolean.TRUE.equals(last.newer());
    }
    return true;
  }

  boolean isVerifyNeeded() {
    return carried + forgotten > 0;
  }

  /** Bytes that the peer may lack in addition to those that DRBD reports. */
  long forgottenBytes() {
    return forgotten;
  }

  /** Whether the marked blocks are writes that the peer has missed. */
  boolean isNewer() {
    return newer;
  }

  /** Whether the disks may differ for another reason than missed writes. */
  boolean isUnexplained() {
    return unexplained;
  }

  /** Where the needed verify may resume. Marks that DRBD is about to clear can be anywhere. */
  long verifiedBytes() {
    return carried > 0 ? 0 : progress.verifiedBytes();
  }

  void verifyStartedAt(long bytes) {
    progress.startedAt(bytes);
  }

  private static boolean hasPrimary(ResourceTable.Resource resource) {
    return resource.attributes.is(Key.ROLE, Role.PRIMARY)
        || resource.peers.values().stream()
            .anyMatch(peer -> peer.attributes.is(Key.ROLE, Role.PRIMARY));
  }

  /** Such a Primary has its own bitmap for the peer, and that one counts. */
  private static boolean hasOtherPrimaryDisk(
      ResourceTable.Resource resource, ResourceTable.Peer peer, int volume) {
    return resource.peers.values().stream()
        .filter(other -> !other.equals(peer) && other.attributes.is(Key.ROLE, Role.PRIMARY))
        .anyMatch(other -> isComplete(other.volumes.get(volume), Key.PEER_DISK));
  }

  private static boolean isComplete(@Nullable Attributes volume, Key disk) {
    return volume != null
        && (volume.is(disk, DiskState.UP_TO_DATE)
            || volume.is(disk, DiskState.CONSISTENT)
            || volume.is(disk, DiskState.OUTDATED));
  }
}
