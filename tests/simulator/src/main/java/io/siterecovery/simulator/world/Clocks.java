package io.siterecovery.simulator.world;

import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The clocks of Kafka, the sites' API servers and the nodes. Simulated time is that of the quorum
 * cluster's API server, because only differences matter.
 */
public final class Clocks {

  /** The name of Kafka's machine. */
  static final String KAFKA = "kafka";

  private static final List<Long> MAX_SECONDS = List.of(0L, 2L, 40L, 900L);

  private final EventQueue events;
  private final Optional<Long> seed;
  private final Map<String, Long> errors = new HashMap<>();

  private Clocks(EventQueue events, Optional<Long> seed) {
    this.events = events;
    this.seed = seed;
  }

  public static Clocks agreeing(EventQueue events) {
    return new Clocks(events, Optional.empty());
  }

  /** Each machine is right, or ahead or behind by up to seconds, tens of seconds or minutes. */
  public static Clocks differing(EventQueue events, long seed) {
    return new Clocks(events, Optional.of(seed));
  }

  /** How far a machine's clock is ahead, in microseconds. */
  public long ahead(String machine) {
    return seed.isEmpty() || machine.equals(World.QUORUM)
        ? 0
        : errors.computeIfAbsent(machine, this::draw);
  }

  private long draw(String machine) {
    RandomSource random = new RandomSource(seed.orElseThrow() * 31 + machine.hashCode()).fork();
    long max = random.of(MAX_SECONDS) * 1000;
    return random.between(-max, max) * EventQueue.MILLI;
  }

  public Instant now(String machine) {
    return events.now().plus(ahead(machine), ChronoUnit.MICROS);
  }

  /** The simulated time, in microseconds, at which a machine's clock showed this time. */
  public long micros(String machine, Instant shown) {
    return ChronoUnit.MICROS.between(EventQueue.instant(0), shown) - ahead(machine);
  }
}
