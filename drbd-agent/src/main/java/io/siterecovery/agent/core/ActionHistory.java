package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdActionRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The most recent requests that an agent has processed for one resource, newest first. It is not
 * persisted: a restarted agent has a new incarnation and therefore rejects all earlier requests.
 */
public record ActionHistory(List<Entry> entries) {

  public static final ActionHistory EMPTY = new ActionHistory(List.of());

  private static final int MAX_ENTRIES = 32;

  /** A group that is deleted and created again starts at a low epoch, so epochs are forgotten. */
  private static final Duration EPOCH_MEMORY = Duration.ofMinutes(10);

  /**
   * One request.
   *
   * @param group with its deployment and namespace, because epochs count within one group
   */
  public record Entry(String id, String group, long epoch, Instant receivedAt) {}

  public ActionHistory {
    entries = List.copyOf(entries);
  }

  public ActionHistory with(DrbdActionRequest request, Instant now) {
    if (contains(request.id())) {
      return this;
    }
    Entry entry = new Entry(request.id(), group(request), request.epoch(), now);
    return new ActionHistory(
        Stream.concat(Stream.of(entry), entries.stream()).limit(MAX_ENTRIES).toList());
  }

  public boolean contains(String id) {
    return entries.stream().anyMatch(entry -> entry.id().equals(id));
  }

  /** The highest epoch of the recent requests of the same group. */
  OptionalLong highestEpoch(DrbdActionRequest request, Instant now) {
    return entries.stream()
        .filter(entry -> entry.group().equals(group(request)))
        .filter(entry -> entry.receivedAt().plus(EPOCH_MEMORY).isAfter(now))
        .mapToLong(Entry::epoch)
        .max();
  }

  private static String group(DrbdActionRequest request) {
    return request.deployment() + "/" + request.namespace() + "/" + request.group();
  }
}
