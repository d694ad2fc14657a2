package io.siterecovery.failover.adapter;

import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Lets failovers share a read that is not about one group. Those of a whole site arrive together,
 * and so do those that have waited through an outage.
 */
public final class SharedReads<T> {

  private record Read<T>(Future<T> result, Instant at) {}

  private final InstantSource clock;
  private final Duration sharedFor;
  private final Map<String, Read<T>> reads = new HashMap<>();

  /**
   * @param sharedFor counts from the start of a read, which is always shared until it has ended
   */
  public SharedReads(InstantSource clock, Duration sharedFor) {
    this.clock = clock;
    this.sharedFor = sharedFor;
  }

  public Future<T> get(String key, Supplier<Future<T>> read) {
    Instant now = clock.instant();
    reads.values().removeIf(r -> r.result().isComplete() && !now.isBefore(r.at().plus(sharedFor)));
    return reads.computeIfAbsent(key, _ -> new Read<>(read.get(), now)).result();
  }
}
