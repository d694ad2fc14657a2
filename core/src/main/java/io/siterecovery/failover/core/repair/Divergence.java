package io.siterecovery.failover.core.repair;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A split brain that DRBD's generation UUIDs show: two replicas have both written since they were
 * last connected.
 *
 * @param loser the replica whose changes a repair discards
 * @param toWinner the loser's view of the replica whose data is kept
 * @param toLoser that replica's view of the loser
 */
public record Divergence(NodeReport loser, Peer toWinner, Peer toLoser) {

  /** Whether both ends have reported their UUIDs. Older agents do not. */
  boolean isDecidable() {
    return !generations(toWinner).isEmpty()
        && generations(toWinner).size() == toWinner.volumes().size()
        && generations(toLoser).size() == toWinner.volumes().size();
  }

  boolean isShown() {
    return isDecidable() && Generation.haveDiverged(generations(toWinner), generations(toLoser));
  }

  /**
   * Identifies exactly the data that would be discarded. It changes with each further write, so an
   * approval never covers data that the user has not been shown.
   */
  public String id() {
    StringBuilder data = new StringBuilder(loser.node() + "/" + loser.state().resource());
    generations(toWinner).forEach(g -> data.append("/" + g.currentUuid() + "/" + g.writtenKib()));
    return digest(data.toString());
  }

  static String digest(String data) {
    return UUID.nameUUIDFromBytes(data.getBytes(UTF_8))
        .toString()
        .replace("-", "")
        .substring(0, 12);
  }

  /** What the loser has written alone; empty if DRBD did not report it. */
  public Optional<Long> bytes() {
    List<Long> amounts =
        toWinner.volumes().stream()
            .map(PeerVolume::outOfSyncBytes)
            .filter(Objects::nonNull)
            .toList();
    return amounts.size() == toWinner.volumes().size()
        ? amounts.stream().reduce(Long::sum)
        : Optional.empty();
  }

  /** A time before the first diverged write. DRBD notices a dead link only after a timeout. */
  public Optional<Instant> since() {
    return Stream.concat(
            Stream.ofNullable(toWinner.lastInSyncAt()).map(loser::fromNodeClock),
            Stream.ofNullable(toLoser.lastInSyncAt()))
        .min(Instant::compareTo)
        .map(noticed -> noticed.minus(Links.NOTICED_WITHIN));
  }

  /** Whether a VM may still write to the loser. */
  public boolean isGrowing() {
    return !loser.state().role().is(Role.SECONDARY);
  }

  DrbdCommand discard(boolean byAgent) {
    return byAgent
        ? DrbdCommand.discard(loser, toWinner, generations(toWinner), generations(toLoser))
        : DrbdCommand.discardManually(loser);
  }

  private static List<Generation> generations(Peer peer) {
    return peer.volumes().stream().map(PeerVolume::generation).filter(Objects::nonNull).toList();
  }
}
