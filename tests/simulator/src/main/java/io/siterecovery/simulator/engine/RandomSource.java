package io.siterecovery.simulator.engine;

import java.util.List;
import java.util.SplittableRandom;

/** The only source of random numbers in a run. */
public final class RandomSource {

  private final SplittableRandom random;

  public RandomSource(long seed) {
    this(new SplittableRandom(seed));
  }

  private RandomSource(SplittableRandom random) {
    this.random = random;
  }

  /** A separate source, so that the draws of one part do not affect another one. */
  public RandomSource fork() {
    return new RandomSource(random.split());
  }

  public SplittableRandom generator() {
    return random;
  }

  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  public boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  /** Both bounds are inclusive. */
  public long between(long low, long high) {
    return low >= high ? low : random.nextLong(low, high + 1);
  }

  public int between(int low, int high) {
    return low >= high ? low : random.nextInt(low, high + 1);
  }

  /** A value near the usual one, sometimes many times as large. */
  public long around(long usual) {
    double u = random.nextDouble();
    double factor = u < 0.9 ? 0.5 + u : 1.5 + (u - 0.9) * 60;
    return (long) (usual * factor);
  }

  public <T> T of(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
