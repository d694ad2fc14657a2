package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The worker processes of all tests of this JVM. They are shared because a JVM needs half a minute
 * of processor time until it runs schedules at full speed. They run at low priority: end-to-end
 * tests of the same build have deadlines in real time, and schedules have none.
 */
final class Workers {

    static final WorkerPool ALL =
            new WorkerPool(Runtime.getRuntime().availableProcessors(), "nice", "-n", "19");

    /**
     * Runs the first schedules with these faults. None may break an invariant.
     *
     * @param mutant empty: the product as it is
     */
    static Tally check(int schedules, Set<Trouble> faults, String mutant) {
        Tally tally = new Tally();
        List<String> broken = new ArrayList<>();
        ALL.run(
                LongStream.rangeClosed(1, schedules)
                        .mapToObj(seed -> (Job) new Job.Seeded(seed, faults, mutant, false))
                        .iterator(),
                (_, outcome) -> {
                    tally.add(outcome);
                    outcome.violation()
                            .ifPresent(
                                    violation ->
                                            broken.add(
                                                    "bin/simulate --seed %d --faults %s: %s"
                                                            .formatted(
                                                                    outcome.seed(),
                                                                    Trouble.write(faults),
                                                                    violation)));
                });
        assertThat(broken).isEmpty();
        assertThat(tally.schedules()).isEqualTo(schedules);
        return tally;
    }

    private Workers() {}
}
