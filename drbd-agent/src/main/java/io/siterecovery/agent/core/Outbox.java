package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The states that Kafka has not acknowledged yet: the latest of each resource, of which at most one
 * is in flight. During an outage of Kafka it holds one state per resource. An older state never
 * follows a newer one.
 */
public final class Outbox {

  /**
   * A record in flight.
   *
   * @param state absent: a tombstone for a removed resource
   * @param since when the change was seen
   */
  public record Sending(
      String incarnation,
      String resource,
      long sequence,
      @Nullable DrbdResourceState state,
      Instant since) {}

  private record Waiting(@Nullable DrbdResourceState state, Instant since) {}

  private final Map<String, Waiting> waiting = new LinkedHashMap<>();
  private final Map<String, Sending> inFlight = new HashMap<>();

  /**
   * Resource by sequence number, for records of this incarnation that are not acknowledged or
   * replaced.
   */
  private final TreeMap<Long, String> unsettled = new TreeMap<>();

  private String incarnation;
  private long lastSequence;

  public Outbox(String incarnation) {
    this.incarnation = incarnation;
  }

  /** Discards all waiting states, because they belong to an ended stream. */
  public void restart(String newIncarnation) {
    incarnation = newIncarnation;
    lastSequence = 0;
    waiting.clear();
    unsettled.clear();
  }

  /**
   * Adds the latest state of a resource.
   *
   * @param state absent if the resource was removed
   */
  public void put(String resource, Optional<DrbdResourceState> state, Instant now) {
    Waiting before = waiting.get(resource);
    waiting.put(resource, new Waiting(state.orElse(null), before == null ? now : before.since()));
  }

  /** The records that may be sent now. The result of each must be reported. */
  public List<Sending> take(Instant now) {
    List<Sending> taken = new ArrayList<>();
    for (var entry : waiting.entrySet()) {
      String resource = entry.getKey();
      if (inFlight.containsKey(resource)) {
        continue;
      }
      long sequence = ++lastSequence;
      DrbdResourceState state = entry.getValue().state();
      Sending sending =
          new Sending(
              incarnation,
              resource,
              sequence,
              state == null ? null : StateProjection.stamped(state, sequence, now),
              entry.getValue().since());
      inFlight.put(resource, sending);
      unsettled.put(sequence, resource);
      taken.add(sending);
    }
    taken.forEach(sending -> waiting.remove(sending.resource()));
    return taken;
  }

  public void acknowledged(Sending sending) {
    inFlight.remove(sending.resource(), sending);
    if (sending.incarnation().equals(incarnation)) {
      unsettled.headMap(sending.sequence(), true).values().removeIf(sending.resource()::equals);
    }
  }

  /** A record failed. Its state waits again, unless there is a newer one. */
  public void failed(Sending sending) {
    inFlight.remove(sending.resource(), sending);
    if (sending.incarnation().equals(incarnation)) {
      Waiting newer = waiting.get(sending.resource());
      waiting.put(
          sending.resource(),
          new Waiting(newer == null ? sending.state() : newer.state(), sending.since()));
    }
  }

  /** Whether a state of this resource is waiting or in flight. */
  public boolean hasUnsent(String resource) {
    return waiting.containsKey(resource) || inFlight.containsKey(resource);
  }

  /** Kafka has acknowledged all records of this incarnation up to this sequence number. */
  public long acknowledgedUpTo() {
    return unsettled.isEmpty() ? lastSequence : unsettled.firstKey() - 1;
  }

  /** When the oldest unacknowledged change was seen. */
  public Optional<Instant> oldestUnsettled() {
    Instant oldest = null;
    for (Waiting state : waiting.values()) {
      oldest = earlier(oldest, state.since());
    }
    for (Sending sending : inFlight.values()) {
      if (sending.incarnation().equals(incarnation)) {
        oldest = earlier(oldest, sending.since());
      }
    }
    return Optional.ofNullable(oldest);
  }

  private static Instant earlier(@Nullable Instant one, Instant other) {
    return one == null || other.isBefore(one) ? other : one;
  }
}
