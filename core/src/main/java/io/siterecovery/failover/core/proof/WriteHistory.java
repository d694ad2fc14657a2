package io.siterecovery.failover.core.proof;

import io.siterecovery.events.drbd.DrbdResourceState.Interruption;
import io.siterecovery.failover.core.replication.Freshness;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * What the two ends of the link to one replica have reported about the last writes on it.
 *
 * <p>With protocol C, a disk lacks an acknowledged write only if the source had given up on its
 * link before. So it is behind another disk only if a write reached that one later still. If both
 * links fail together, none does, however far apart DRBD notices the failures.
 */
public record WriteHistory(End source, End target) {

  /** The state of a link as the nodes of one site last reported it. */
  public sealed interface End {

    /**
     * @param isCurrent false if the node has stopped reporting since
     */
    record Replicating(Instant reportedAt, boolean isCurrent) implements End {}

    record Interrupted(Interruption times) implements End {}

    /** The link is interrupted, and the agent did not see it happen. */
    record Down() implements End {}

    record Unreported() implements End {}

    /** The link that worked longest. Connected replicas share what any of them has received. */
    static End latest(Stream<End> ends) {
      return ends.max(Comparator.comparing(End::workedUntil)).orElseGet(Unreported::new);
    }

    private Instant workedUntil() {
      return switch (this) {
        case Replicating(Instant reportedAt, _) -> reportedAt;
        case Interrupted(Interruption times) -> times.at();
        case Down _, Unreported _ -> Instant.EPOCH;
      };
    }
  }

  /** Whether another disk has received a write after this one could no longer. */
  public enum Order {
    NOT_BEHIND,
    UNKNOWN,
    BEHIND
  }

  public Order comparedWith(WriteHistory other) {
    if (wroteLater(source, other.source) || wroteLater(target, other.target)) {
      return Order.BEHIND;
    }
    return switch (source) {
      case End.Replicating(Instant reportedAt, boolean isCurrent) ->
          isCurrent || other.receivedNothingUnreported(reportedAt)
              ? Order.NOT_BEHIND
              : Order.UNKNOWN;
      case End.Interrupted(Interruption lost) ->
          other.source instanceof End.Interrupted || other.receivedNothingAfter(lost.at())
              ? Order.NOT_BEHIND
              : behindIfReplicating(other.source);
      case End.Down _ -> behindIfReplicating(other.source);
      case End.Unreported _ ->
          target instanceof End.Replicating ? Order.UNKNOWN : behindIfReplicating(other.target);
    };
  }

  private static Order behindIfReplicating(End other) {
    return other instanceof End.Replicating ? Order.BEHIND : Order.UNKNOWN;
  }

  private static boolean wroteLater(End own, End other) {
    return own instanceof End.Interrupted(Interruption lost)
        && other instanceof End.Interrupted(Interruption later)
        && later.lastWriteAfter().isAfter(lost.at());
  }

  private boolean receivedNothingAfter(Instant time) {
    return target instanceof End.Interrupted(Interruption times)
        && !times.lastWriteBy().isAfter(time);
  }

  /** A source that writes on after its last report may have given up on any link unseen. */
  private boolean receivedNothingUnreported(Instant lastReport) {
    return target instanceof End.Interrupted(Interruption times)
        && Freshness.PROOF.isAlive(lastReport, times.lastWriteAfter());
  }
}
