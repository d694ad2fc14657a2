package io.siterecovery.events.drbd;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Identifies the data of one volume relative to one disconnected peer. The UUIDs are 16 upper-case
 * hexadecimal digits from {@code drbdsetup get-gi}, with the lowest bit (the role) cleared.
 *
 * @param currentUuid changes at the first write after a peer is lost, but not at later writes
 * @param bitmapUuid the generation that this node last shared with the peer; zero or the current
 *     UUID if this node has not written since
 * @param writtenKib DRBD's {@code written} counter, which also counts rewrites of a block
 */
public record Generation(String currentUuid, String bitmapUuid, long writtenKib) {

  /** Whether this node has written since it was last connected to the peer. */
  public boolean hasOwnWrites() {
    return bitmapUuid.chars().anyMatch(digit -> digit != '0') && !bitmapUuid.equals(currentUuid);
  }

  /**
   * Whether both nodes have written since the generation that they last shared.
   *
   * <p>DRBD 9.3.3 can keep a bitmap UUID after a resync. That node then writes without starting a
   * new generation, so the shared generation is still its current one. DRBD takes it for the older
   * node and reports no split brain, and a plain {@code connect} would overwrite its writes.
   *
   * @param other the node whose data is to be kept
   */
  public boolean divergedFrom(Generation other) {
    return haveDiverged(List.of(this), List.of(other));
  }

  /**
   * Whether two replicas of a resource have both written since they were last connected. They may
   * have written to different volumes. No single volume shows a split brain then, but the two
   * cannot be merged, because the volumes depend on each other.
   *
   * @param own of each volume, in the order of their numbers
   * @param kept the same for the node whose data is to be kept
   */
  public static boolean haveDiverged(List<Generation> own, List<Generation> kept) {
    return own.size() == kept.size()
        && kept.stream().anyMatch(Generation::hasOwnWrites)
        && IntStream.range(0, own.size()).anyMatch(i -> own.get(i).hasLeft(kept.get(i)));
  }

  /** Whether this node has written on top of a generation that it shared with the other. */
  private boolean hasLeft(Generation other) {
    return hasOwnWrites()
        && (bitmapUuid.equals(other.bitmapUuid) || bitmapUuid.equals(other.currentUuid))
        && !currentUuid.equals(other.currentUuid);
  }
}
