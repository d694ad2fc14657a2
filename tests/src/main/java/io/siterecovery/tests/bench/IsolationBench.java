package io.siterecovery.tests.bench;

import io.siterecovery.tests.bench.BackgroundLoad.Amount;
import io.siterecovery.tests.bench.Fleet.Group;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench isolation}. */
@Command(
        name = "isolation",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures planned failovers of one deployment. A second one writes"
                    + " unreadable records, orders failovers and changes its VMs as fast as it"
                    + " may. The sites of a third one accept calls and never answer. Guests"
                    + " take no time.",
            "The load, the API servers, the broker and the control plane share one machine. Therefore"
                    + " the same load is also applied to a deployment that the control plane does not"
                    + " run. No load and both kinds of load take turns.",
            "ratio: p99 of the failovers with the load, to p99 with the same load in"
                    + " the deployment that is not run. It shows what one deployment costs"
                    + " another through the control plane; the aim is 1.2. machineRatio: p99"
                    + " with the load in the deployment that is not run, to p99 without load."
        })
final class IsolationBench implements Callable<Integer> {

    private static final String MEASURED = Fleet.deployment(1);
    private static final String NOISY = Fleet.deployment(2);
    private static final String HANGING = Fleet.deployment(3);
    private static final String NOT_RUN = Fleet.deployment(4);
    private static final int DEPLOYMENTS = 4;

    private static final double MILLIS = 1e6;
    private static final int PERCENT = 100;

    @Option(
            names = "--moves",
            paramLabel = "N",
            defaultValue = "100",
            description = "failovers while all are quiet (default: ${DEFAULT-VALUE})")
    private int moves;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "60",
            description = "failovers before those that count (default: ${DEFAULT-VALUE})")
    private int warmUp;

    @Option(
            names = "--load-warm-up",
            paramLabel = "N",
            defaultValue = "2",
            description =
                    "rounds of the load in the deployment that is not run, before those that"
                            + " count (default: ${DEFAULT-VALUE})")
    private int loadWarmUp;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "4",
            description = "of silence and both kinds of noise (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "100",
            description =
                    "how long each noise lasts, all rounds together (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(
            names = "--poison",
            paramLabel = "N",
            defaultValue = "10000",
            description = "records that fit no schema, in that time (default: ${DEFAULT-VALUE})")
    private int poison;

    @Option(
            names = "--failovers",
            paramLabel = "N",
            defaultValue = "10000",
            description = "orders of the noisy deployment (default: ${DEFAULT-VALUE})")
    private int failovers;

    @Option(
            names = "--vm-events",
            paramLabel = "N",
            defaultValue = "100000",
            description = "changes of its VMs (default: ${DEFAULT-VALUE})")
    private int vmEvents;

    @Option(names = "--no-hang", description = "the third deployment's sites answer")
    private boolean answering;

    private int number;

    @Override
    public Integer call() throws Exception {
        Path home = Path.of(System.getProperty("site-recovery.home", "")).toAbsolutePath();
        Path folder = BenchFolders.folder("bench-isolation");
        try (Fleet fleet = Fleet.start(folder, home, DEPLOYMENTS, 1, 1)) {
            List<Group> all = Fleet.groups(DEPLOYMENTS, DEPLOYMENTS);
            fleet.protect(all);
            fleet.settled(all, Fleet.PRIMARY);
            fleet.defined(all);
            fleet.abandon(NOT_RUN);
            TenantsBench.until(fleet.world().controlPlane(), DEPLOYMENTS - 1);
            for (int i = 0; i < warmUp; i++) {
                move(fleet);
            }
            warmUpLoad(fleet);
            Phase silence = new Phase("silence");
            Phase notRun = new Phase("load that is not run");
            Phase noise = new Phase("noise");
            for (int round = 0; round < rounds; round++) {
                silence.during(fleet, () -> quiet(fleet, silence));
                // The order alternates, so that neither load always follows the other.
                if (round % 2 == 0) {
                    besideNotRun(fleet, notRun, round);
                    beside(fleet, noise, round);
                } else {
                    beside(fleet, noise, round);
                    besideNotRun(fleet, notRun, round);
                }
            }
            print(silence, notRun, noise);
        }
        return 0;
    }

    /**
     * The load, the API servers and the broker are slow until this JVM has compiled them. The
     * control plane does not see this load, so its own first noise still counts.
     */
    private void warmUpLoad(Fleet fleet) {
        for (int round = 1; round <= loadWarmUp; round++) {
            besideNotRun(fleet, new Phase("warm-up"), rounds + round);
        }
    }

    private void quiet(Fleet fleet, Phase phase) {
        for (int i = 0; i < moves / rounds; i++) {
            phase.times.add(move(fleet));
        }
    }

    private void besideNotRun(Fleet fleet, Phase phase, int round) {
        try (BackgroundLoad noise = noise(fleet, NOT_RUN, round)) {
            phase.during(fleet, () -> beside(fleet, noise, phase));
        }
    }

    private void beside(Fleet fleet, Phase phase, int round) {
        try (BackgroundLoad noise = noise(fleet, NOISY, round)) {
            fleet.world().hang(HANGING, !answering);
            phase.during(fleet, () -> beside(fleet, noise, phase));
            fleet.world().hang(HANGING, false);
            noise.awaitEnd();
        }
    }

    private BackgroundLoad noise(Fleet fleet, String deployment, int round) {
        return new BackgroundLoad(
                fleet, new Group(deployment, 1), "noise-" + round, seconds / rounds);
    }

    private void beside(Fleet fleet, BackgroundLoad noise, Phase phase) {
        noise.begin(new Amount(poison, failovers, vmEvents).in(rounds));
        while (!noise.isOver()) {
            phase.times.add(move(fleet));
        }
        phase.sent = phase.sent.plus(noise.sent());
    }

    /** Moves the group to the other site; returns the time in nanoseconds. */
    private long move(Fleet fleet) {
        List<Group> group = List.of(new Group(MEASURED, 1));
        String to = number % 2 == 0 ? Fleet.DR : Fleet.PRIMARY;
        long took = Collections.max(fleet.move(group, to, "planned", "move-" + number++).values());
        fleet.settled(group, to);
        return took;
    }

    private static void print(Phase silence, Phase notRun, Phase noise) {
        List.of(silence, notRun, noise).forEach(System.out::println);
        System.out.println(
                new Figures()
                        .with("ratio", noise.millis(0.99) / notRun.millis(0.99))
                        .with("machineRatio", notRun.millis(0.99) / silence.millis(0.99))
                        .with("medianRatio", noise.millis(0.5) / notRun.millis(0.5))
                        .with("silenceP99Ms", Math.round(silence.millis(0.99)))
                        .with("notRunP99Ms", Math.round(notRun.millis(0.99)))
                        .with("noiseP99Ms", Math.round(noise.millis(0.99)))
                        .toJson());
    }

    /** The failovers of all rounds beside one kind of load. */
    private static final class Phase {

        private final String name;
        private final List<Long> times = new ArrayList<>();
        private Amount sent = Amount.NOTHING;
        private Duration cpu = Duration.ZERO;
        private long nanos;

        Phase(String name) {
            this.name = name;
        }

        void during(Fleet fleet, Runnable moves) {
            JavaProcess controlPlane = new JavaProcess(fleet.world().controlPlanePid());
            Duration before = controlPlane.cpu();
            long begun = System.nanoTime();
            moves.run();
            nanos += System.nanoTime() - begun;
            cpu = cpu.plus(controlPlane.cpu().minus(before));
        }

        double millis(double part) {
            long[] sorted = times.stream().mapToLong(Long::longValue).sorted().toArray();
            int index = (int) Math.ceil(part * sorted.length) - 1;
            return sorted[Math.max(0, index)] / MILLIS;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%-14s %4d failovers: p50 %5.0f ms, p99 %5.0f ms, longest %5.0f ms; control"
                            + " plane: %3d %% of a processor; %s",
                    name,
                    times.size(),
                    millis(0.5),
                    millis(0.99),
                    millis(1),
                    PERCENT * cpu.toNanos() / nanos,
                    sent);
        }
    }
}
