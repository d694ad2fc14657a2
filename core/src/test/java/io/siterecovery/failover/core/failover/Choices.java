package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.NOW;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Seeded random choices. Most favor the usual value: if every input were as often wrong as right,
 * nearly every decision would end at its first check.
 */
final class Choices {

  private static final int UNUSUAL_ONE_IN = 8;

  private final SplittableRandom random;

  Choices(long seed) {
    random = new SplittableRandom(seed);
  }

  boolean either() {
    return random.nextBoolean();
  }

  boolean rarely() {
    return random.nextInt(UNUSUAL_ONE_IN) == 0;
  }

  <T> Optional<T> rarely(T value) {
    return rarely() ? Optional.of(value) : Optional.empty();
  }

  <T> Optional<T> usually(T value) {
    return rarely() ? Optional.empty() : Optional.of(value);
  }

  <T> List<T> rarelyOneOf(List<T> values) {
    return rarely() ? List.of(anyOf(values)) : List.of();
  }

  <T> T anyOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  <T> T anyOf(T[] values) {
    return values[random.nextInt(values.length)];
  }

  /** The first value half of the time, and otherwise any. */
  <T> T oftenFirstOf(List<T> values) {
    return either() ? values.getFirst() : anyOf(values);
  }

  Instant deadline() {
    return either() ? NOW.plusSeconds(60) : NOW.minusSeconds(rarely() ? 60 : 1);
  }
}
