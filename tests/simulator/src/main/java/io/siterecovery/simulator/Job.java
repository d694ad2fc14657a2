package io.siterecovery.simulator;

import io.siterecovery.simulator.Interruption.How;
import io.siterecovery.simulator.Interruption.Who;
import io.siterecovery.simulator.mutant.Mutants;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.Linstor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A job for a worker, written as one line. */
sealed interface Job {

    Outcome run();

    String written();

    static Job read(String line) {
        String[] parts = line.split(" ", -1);
        return switch (parts[0]) {
            case "seed" ->
                    new Seeded(
                            Long.parseLong(parts[1]),
                            Trouble.parse(parts[2]),
                            parts[3],
                            Boolean.parseBoolean(parts[4]));
            case "tested" ->
                    new Tested(
                            Integer.parseInt(parts[1]),
                            Integer.parseInt(parts[2]),
                            How.valueOf(parts[3]),
                            Who.valueOf(parts[4]),
                            Linstor.Fault.valueOf(parts[5]),
                            parts[6],
                            Boolean.parseBoolean(parts[7]));
            case "new" ->
                    new Fresh(
                            Integer.parseInt(parts[1]),
                            Integer.parseInt(parts[2]),
                            Integer.parseInt(parts[3]));
            default ->
                    new Interrupted(
                            Operation.valueOf(parts[1]),
                            Integer.parseInt(parts[2]),
                            How.valueOf(parts[3]),
                            Who.valueOf(parts[4]),
                            Boolean.parseBoolean(parts[5]));
        };
    }

    /**
     * One schedule.
     *
     * @param faults of which the seed draws some
     * @param mutant the planted bug; empty: the product as it is
     * @param told whether to print the trace even without a failure
     */
    record Seeded(long seed, Set<Trouble> faults, String mutant, boolean told) implements Job {

        public Seeded {
            faults = Set.copyOf(faults);
        }

        @Override
        public String written() {
            return "seed %d %s %s %s".formatted(seed, Trouble.write(faults), mutant, told);
        }

        /** A failed job is run again with its trace. The same seed must fail in the same way. */
        @Override
        public Outcome run() {
            Outcome outcome = run(told);
            if (told || outcome.violation().isEmpty()) {
                return outcome;
            }
            Outcome again = run(true);
            return again.violation().equals(outcome.violation())
                    ? again
                    : again.with(
                            new Violation(
                                    "Bug",
                                    "the same seed went two ways: %s, then %s"
                                            .formatted(outcome.violation(), again.violation())));
        }

        private Outcome run(boolean tell) {
            return faults.contains(Trouble.REQUESTS)
                    ? GuardSchedule.run(seed, Mutants.bugs(mutant), tell)
                    : new Schedule(seed, faults, Mutants.bugs(mutant), tell).run();
        }
    }

    /**
     * One operation, interrupted once.
     *
     * @param at which of its writes; 0: none
     */
    record Interrupted(Operation operation, int at, How how, Who who, boolean told) implements Job {

        @Override
        public String written() {
            return "interrupted %s %d %s %s %s".formatted(operation, at, how, who, told);
        }

        @Override
        public Outcome run() {
            try {
                return new Episode(operation, at, how, who, told).run();
            } catch (RuntimeException e) {
                return thrown(e);
            }
        }
    }

    /**
     * Test failovers, interrupted once.
     *
     * @param groups that are tested at once
     * @param at which call is interrupted; 0: none
     * @param mutant the planted bug; empty: the product as it is
     */
    record Tested(
            int groups, int at, How how, Who who, Linstor.Fault fault, String mutant, boolean told)
            implements Job {

        @Override
        public String written() {
            return "tested %d %d %s %s %s %s %s"
                    .formatted(groups, at, how, who, fault, mutant, told);
        }

        @Override
        public Outcome run() {
            try {
                return new Rehearsal(groups, at, how, who, fault, Mutants.bugs(mutant), told).run();
            } catch (RuntimeException e) {
                return thrown(e);
            }
        }
    }

    /**
     * Groups that are created at once.
     *
     * @param taskMillis processor time of each task of the control plane
     */
    record Fresh(int groups, int vms, int taskMillis) implements Job {

        @Override
        public String written() {
            return "new %d %d %d".formatted(groups, vms, taskMillis);
        }

        @Override
        public Outcome run() {
            try {
                return new NewGroups(groups, vms, Duration.ofMillis(taskMillis)).run();
            } catch (RuntimeException e) {
                return thrown(e);
            }
        }
    }

    private static Outcome thrown(RuntimeException e) {
        return new Outcome(
                0, Optional.of(new Violation("Bug", Schedule.stack(e))), 0, 0, Map.of(), List.of());
    }
}
