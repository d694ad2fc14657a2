package io.siterecovery.events.drbd;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last heartbeats of all agents of one cluster, written once a second. All resource states that
 * precede these heartbeats in {@code site-<id>.drbd} are written before this record.
 */
public record RoutedBeats(String cluster, String siteId, Map<String, RoutedBeat> beats) {

  public RoutedBeats {
    beats = Map.copyOf(beats);
  }

  /**
   * The last heartbeat of one agent.
   *
   * @param offset of the original heartbeat in {@code site-<id>.drbd}
   * @param complete the agent's stream is complete, and the router has read every record of this
   *     incarnation up to the heartbeat's sequence
   * @param acknowledgedOffset as in the original heartbeat, which was made after that record was
   *     appended
   * @param stream as in the original heartbeat
   * @param actions as in the original heartbeat
   * @param drbdVersion of the node's kernel module; absent if unknown
   * @param observedAt when the agent made the heartbeat, by the node's clock; absent in older
   *     records
   */
  public record RoutedBeat(
      long offset,
      Instant appendedAt,
      String incarnation,
      long sequence,
      boolean complete,
      @Nullable Long acknowledgedOffset,
      @Nullable String stream,
      @Nullable Word<ActionSupport> actions,
      @Nullable String drbdVersion,
      @Nullable Instant observedAt) {

    public RoutedBeat(
        long offset,
        Instant appendedAt,
        String incarnation,
        long sequence,
        boolean complete,
        @Nullable Long acknowledgedOffset,
        @Nullable String stream,
        @Nullable Word<ActionSupport> actions,
        @Nullable String drbdVersion) {
      this(
          offset,
          appendedAt,
          incarnation,
          sequence,
          complete,
          acknowledgedOffset,
          stream,
          actions,
          drbdVersion,
          null);
    }

    /** The same heartbeat with its append time by another clock. */
    public RoutedBeat at(Instant time) {
      return new RoutedBeat(
          offset,
          time,
          incarnation,
          sequence,
          complete,
          acknowledgedOffset,
          stream,
          actions,
          drbdVersion,
          observedAt);
    }

    public RoutedBeat(
        long offset,
        Instant appendedAt,
        String incarnation,
        long sequence,
        boolean complete,
        @Nullable Long acknowledgedOffset) {
      this(
          offset,
          appendedAt,
          incarnation,
          sequence,
          complete,
          acknowledgedOffset,
          null,
          null,
          null);
    }
  }
}
