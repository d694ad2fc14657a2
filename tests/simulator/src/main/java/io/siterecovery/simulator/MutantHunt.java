package io.siterecovery.simulator;

import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.oracle.Violation;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;

/** Counts the schedules until a planted bug breaks a rule. */
public final class MutantHunt {

    private final WorkerPool workers;
    private final Set<Trouble> faults;
    private final long from;
    private final long most;

    /**
     * @param from the first seed
     * @param most schedules before a bug counts as never found
     */
    public MutantHunt(WorkerPool workers, Set<Trouble> faults, long from, long most) {
        this.workers = workers;
        this.faults = faults;
        this.from = from;
        this.most = most;
    }

    /**
     * The result for one planted bug.
     *
     * @param schedules that were run, without those that ran in parallel
     * @param first of the outcomes that broke a rule; empty: none did
     * @param soundToo a rule that an earlier seed broke with and without the bug
     * @param stopped whether the user ended the run
     */
    public record Catch(
            Mutant mutant,
            long schedules,
            Optional<Outcome> first,
            Optional<Violation> soundToo,
            boolean stopped,
            double seconds) {

        public boolean caught() {
            return first.isPresent();
        }

        public String rule() {
            return first.flatMap(Outcome::violation).map(Violation::rule).orElse("");
        }
    }

    /** Hunts one bug. A seed that breaks a rule also without the bug is skipped. */
    public Catch hunt(Mutant mutant) {
        long began = System.nanoTime();
        Optional<Violation> soundToo = Optional.empty();
        long start = from;
        while (true) {
            Trail trail = new Trail(mutant, start);
            boolean done = workers.run(trail, (_, outcome) -> trail.ran(outcome));
            Optional<Violation> also =
                    trail.first.filter(_ -> done).flatMap(found -> without(found.seed()));
            if (also.isEmpty()) {
                return new Catch(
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
        Tracks tracks = new Tracks();
        workers.run(
                List.<Job>of(new Job.Seeded(seed, faults, "", false)).iterator(),
                (_, outcome) -> tracks.ran(outcome));
        return tracks.violation;
    }

    private static final class Tracks {
        private Optional<Violation> violation = Optional.empty();

        void ran(Outcome outcome) {
            violation = outcome.violation();
        }
    }

    /**
     * Runs one seed after the other until one fails. Seeds that were started before it are
     * completed.
     */
    private final class Trail implements Iterator<Job> {
        private final Mutant mutant;
        private long next;
        private volatile Optional<Outcome> first = Optional.empty();

        Trail(Mutant mutant, long start) {
            this.mutant = mutant;
            this.next = start;
        }

        @Override
        public boolean hasNext() {
            return first.isEmpty() && next < from + most;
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
