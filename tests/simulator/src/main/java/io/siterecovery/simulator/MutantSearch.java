package io.siterecovery.simulator;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.oracle.Violation;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;

/** Counts the schedules needed to detect a planted bug. */
public final class MutantSearch {

  private final WorkerPool workers;
  private final Set<FaultKind> faults;
  private final long from;
  private final long maxSchedules;

  /**
   * @param from the first seed
   * @param maxSchedules how many schedules to run before giving up
   */
  public MutantSearch(WorkerPool workers, Set<FaultKind> faults, long from, long maxSchedules) {
    this.workers = workers;
    this.faults = faults;
    this.from = from;
    this.maxSchedules = maxSchedules;
  }

  /**
   * The result for one planted bug.
   *
   * @param schedules how many it took, not counting later seeds that ran in parallel
   * @param first the first outcome with a violation; empty if there was none
   * @param baselineViolation a violation that an earlier seed caused even without the bug
   * @param stopped whether the user interrupted the run
   */
  public record Result(
      Mutant mutant,
      long schedules,
      Optional<Outcome> first,
      Optional<Violation> baselineViolation,
      boolean stopped,
      double seconds) {

    public boolean detected() {
      return first.isPresent();
    }

    public String rule() {
      return first.flatMap(Outcome::violation).map(Violation::rule).orElse("");
    }
  }

  /** Searches for one bug. Skips seeds that also fail without it. */
  public Result search(Mutant mutant) {
    long began = System.nanoTime();
    Optional<Violation> soundToo = Optional.empty();
    long start = from;
    while (true) {
      SeedIterator trail = new SeedIterator(mutant, start);
      boolean done = workers.run(trail, (_, outcome) -> trail.ran(outcome));
      Optional<Violation> also =
          trail.first.filter(_ -> done).flatMap(found -> without(found.seed()));
      if (also.isEmpty()) {
        return new Result(
            mutant,
            trail.first.map(o -> o.seed() + 1).orElse(trail.next) - from,
            trail.first,
            soundToo,
            !done,
            (System.nanoTime() - began) / 1e9);
      }
      soundToo = also;
      start = trail.first.orElseThrow().seed() + 1;
    }
  }

  private Optional<Violation> without(long seed) {
    BaselineRun tracks = new BaselineRun();
    workers.run(
        List.<Job>of(new Job.Seeded(seed, faults, "", false)).iterator(),
        (_, outcome) -> tracks.ran(outcome));
    return tracks.violation;
  }

  private static final class BaselineRun {
    private Optional<Violation> violation = Optional.empty();

    void ran(Outcome outcome) {
      violation = outcome.violation();
    }
  }

  /**
   * Runs one seed after the other until one fails. Seeds that were started before it are completed.
   */
  private final class SeedIterator implements Iterator<Job> {
    private final Mutant mutant;
    private long next;
    private volatile Optional<Outcome> first = Optional.empty();

    SeedIterator(Mutant mutant, long start) {
      this.mutant = mutant;
      this.next = start;
    }

    @Override
    public boolean hasNext() {
      return first.isEmpty() && next < from + maxSchedules;
    }

    @Override
    public Job next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return new Job.Seeded(next++, faults, mutant.name(), false);
    }

    void ran(Outcome outcome) {
      boolean earlier = first.map(f -> outcome.seed() < f.seed()).orElse(true);
      if (outcome.violation().isPresent() && earlier) {
        first = Optional.of(outcome);
      }
    }
  }
}
