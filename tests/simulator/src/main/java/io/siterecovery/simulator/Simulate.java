package io.siterecovery.simulator;

import io.siterecovery.simulator.MutantHunt.Catch;
import io.siterecovery.simulator.mutant.Mutant;
import io.siterecovery.simulator.mutant.Mutants;
import io.siterecovery.simulator.oracle.Violation;
import java.io.PrintWriter;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bin/simulate}: the control plane in a model world that fails in many ways. */
@Command(
        name = "bin/simulate",
        description = {
            "Runs the control plane in a model world and injects faults.",
            "Each seed is one schedule of faults, the same on any machine.",
            "The exit code is 1 if a rule was broken, or if a planted bug was not" + " found."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Simulate implements Callable<Integer> {

    private static final String ALL = "all";
    private static final long SCHEDULES = 2_000;
    private static final long SCHEDULES_FOR_A_MUTANT = 10_000;
    private static final int LINES = 40;
    private static final long BETWEEN_LINES = 10_000_000_000L;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description =
                    "How many schedules; default "
                            + SCHEDULES
                            + ", for a planted bug at most "
                            + SCHEDULES_FOR_A_MUTANT
                            + ".")
    private @Nullable Long seeds;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "The first seed. Without --seeds: only this one, with its log.")
    private @Nullable Long seed;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            description =
                    "The faults, separated by commas, or none; default: those up to taints, and those of DRBD."
                            + " Each seed draws some of them. There are: calls, outages, watches,"
                            + " topics, broker, crashes, pauses, clocks, replication, nodes, agents,"
                            + " stubborn, git, people, orders, sites, emergencies, hub, taints,"
                            + " records, members. rescues: a site is lost for good, in every seed;"
                            + " with it: hosts, modules, consistent, names, copies, disks, edits,"
                            + " half, returns, namespaces, claims, cables. These must change nothing:"
                            + " tiebreakers, verify. Faults of DRBD: timeouts, freezes, bitmaps,"
                            + " standalone, unreachable, actions. requests: only node agents, with"
                            + " arbitrary requests. mixed: those up to stubborn, and those from"
                            + " rescues on. changes: users edit and clone objects."
                            + " all: every fault except requests and changes.")
    private @Nullable String faults;

    @Option(
            names = "--mutant",
            paramLabel = "NAME",
            description =
                    "Plants a bug in the product and ends when it is found; all: plants each"
                            + " bug in turn and prints a table. Without --faults: with those that"
                            + " reveal the bug.")
    private String mutant = "";

    @Option(
            names = "--at-rest",
            description =
                    "Compresses the state of a deployment after each event, not only while"
                            + " it is idle. No result may change.")
    private boolean atRest;

    @Option(
            names = "--crowded",
            description = "Does the same, and delays work for all deployments by 20 s.")
    private boolean crowded;

    @Option(
            names = "--at-a-time",
            paramLabel = "N",
            description =
                    "Number of schedules that run at the same time; default: the number of"
                            + " processors.")
    private int atATime = Runtime.getRuntime().availableProcessors();

    @Spec private @Nullable CommandSpec spec;

    private volatile boolean stopping;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Simulate()).execute(arguments));
    }

    @Override
    public Integer call() {
        CommandLine line = commandLine();
        PrintWriter out = line.getOut();
        Set<Trouble> allowed = allowed(mutant);
        if (seeds != null && seeds < 1) {
            throw new ParameterException(line, "--seeds: at least 1, not " + seeds);
        }
        if (atATime < 1) {
            throw new ParameterException(line, "--at-a-time: at least 1, not " + atATime);
        }
        List<Mutant> mutants = mutants();
        boolean one = seed != null && seeds == null && mutants.size() < 2;
        try (WorkerPool workers = new WorkerPool(one ? 1 : atATime)) {
            if (one) {
                return tell(workers, new Job.Seeded(first(), allowed, planted(), true), out);
            }
            return mutants.isEmpty() ? many(workers, allowed, out) : hunt(workers, mutants, out);
        }
    }

    private String planted() {
        return crowded ? Mutants.CROWDED : atRest ? Mutants.AT_REST : mutant;
    }

    private CommandLine commandLine() {
        if (spec == null) {
            throw new IllegalStateException("not called by its command line");
        }
        return spec.commandLine();
    }

    private Set<Trouble> allowed(String planted) {
        try {
            return faults == null ? RevealingFaults.of(planted) : Trouble.parse(faults);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(commandLine(), "--faults: " + e.getMessage(), e);
        }
    }

    private List<Mutant> mutants() {
        if (mutant.isEmpty()) {
            return List.of();
        }
        if (mutant.equals(ALL)) {
            return Mutants.ALL;
        }
        return List.of(
                Mutants.named(mutant)
                        .orElseThrow(
                                () ->
                                        new ParameterException(
                                                commandLine(),
                                                "--mutant: there is no '%s'; there are: %s, %s"
                                                        .formatted(mutant, names(), ALL))));
    }

    private static String names() {
        return Mutants.ALL.stream().map(Mutant::name).collect(Collectors.joining(", "));
    }

    private long first() {
        return seed == null ? 1 : seed;
    }

    private int tell(WorkerPool workers, Job job, PrintWriter out) {
        Tally tally = new Tally();
        workers.run(
                List.of(job).iterator(),
                (_, outcome) -> {
                    tally.add(outcome);
                    outcome.story().forEach(out::println);
                    out.println(outcome.ends() + ", " + outcome.steps() + " steps");
                    out.println(
                            outcome.violation()
                                    .map(v -> "BROKEN " + v)
                                    .orElse("all invariants hold"));
                });
        return tally.violations() > 0 ? 1 : 0;
    }

    private int many(WorkerPool workers, Set<Trouble> allowed, PrintWriter out) {
        long count = seeds == null ? SCHEDULES : seeds;
        Iterator<Job> jobs =
                LongStream.range(first(), first() + count)
                        .mapToObj(s -> (Job) new Job.Seeded(s, allowed, planted(), false))
                        .iterator();
        Tally tally = new Tally();
        Progress progress = new Progress(count, tally, out);
        Thread interrupted = onInterrupt(workers, () -> tally.print(out, progress.seconds()));
        boolean done =
                workers.run(
                        jobs,
                        (_, outcome) -> {
                            tally.add(outcome);
                            outcome.violation().ifPresent(v -> broken(outcome, v, "", out));
                            progress.told();
                        });
        if (!done || !over(interrupted)) {
            return stopped();
        }
        tally.print(out, progress.seconds());
        return tally.violations() == 0 ? 0 : 1;
    }

    private void broken(Outcome outcome, Violation violation, String with, PrintWriter out) {
        List<String> story = outcome.story();
        int left = Math.max(0, story.size() - LINES);
        out.println("seed " + outcome.seed() + " BROKE " + violation);
        story.stream().limit(Math.min(2, left)).forEach(l -> out.println("  " + l));
        if (left > 2) {
            out.println("  … " + (left - 2) + " lines …");
        }
        story.stream().skip(left).forEach(l -> out.println("  " + l));
        out.println("again, with all of its story:");
        out.println("  " + command(outcome.seed(), with));
        out.flush();
    }

    private String command(long which, String with) {
        return "bin/simulate --seed "
                + which
                + (faults == null ? "" : " --faults " + faults)
                + (atRest ? " --at-rest" : "")
                + (crowded ? " --crowded" : "")
                + (with.isEmpty() ? "" : " --mutant " + with);
    }

    private int hunt(WorkerPool workers, List<Mutant> mutants, PrintWriter out) {
        long most = seeds == null ? SCHEDULES_FOR_A_MUTANT : seeds;
        Thread interrupted = onInterrupt(workers, () -> out.println("stopped"));
        int missed = 0;
        out.printf("%-28s %9s %8s  %-9s %s%n", "mutant", "schedules", "seconds", "found by", "");
        for (Mutant each : mutants) {
            Catch result = new MutantHunt(workers, allowed(each.name()), first(), most).hunt(each);
            if (result.stopped()) {
                return stopped();
            }
            missed += result.caught() ? 0 : 1;
            out.printf(
                    "%-28s %,9d %8.1f  %-9s %s%n",
                    each.name(),
                    result.schedules(),
                    result.seconds(),
                    result.caught() ? result.rule() : "NEVER",
                    each.what());
            result.soundToo().ifPresent(v -> out.println("  without it, too: " + v));
            if (mutants.size() == 1) {
                result.first()
                        .flatMap(o -> o.violation().map(v -> new Found(o, v)))
                        .ifPresent(f -> broken(f.outcome(), f.violation(), each.name(), out));
            }
            out.flush();
        }
        if (!over(interrupted)) {
            return stopped();
        }
        out.printf("%d of %d planted bugs found%n", mutants.size() - missed, mutants.size());
        return missed == 0 ? 0 : 1;
    }

    private record Found(Outcome outcome, Violation violation) {}

    /** Prints the results and stops the workers after Ctrl-C. */
    private Thread onInterrupt(WorkerPool workers, Runnable say) {
        Thread hook =
                new Thread(
                        () -> {
                            stopping = true;
                            workers.close();
                            say.run();
                        });
        Runtime.getRuntime().addShutdownHook(hook);
        return hook;
    }

    /** Whether all schedules ended, and no stop was requested. */
    private boolean over(Thread hook) {
        try {
            return !stopping && Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already ending.
            return false;
        }
    }

    private static int stopped() {
        return 130;
    }

    /** Prints the progress at intervals. */
    private static final class Progress {
        private final long began = System.nanoTime();
        private final long count;
        private final Tally tally;
        private final PrintWriter out;
        private long last = began;

        Progress(long count, Tally tally, PrintWriter out) {
            this.count = count;
            this.tally = tally;
            this.out = out;
        }

        double seconds() {
            return (System.nanoTime() - began) / 1e9;
        }

        void told() {
            long now = System.nanoTime();
            if (now - last < BETWEEN_LINES) {
                return;
            }
            last = now;
            double each = seconds() / tally.schedules();
            out.printf(
                    "%,d of %,d schedules, %,d broke an invariant, %,.0f s to go%n",
                    tally.schedules(),
                    count,
                    tally.violations(),
                    each * (count - tally.schedules()));
            out.flush();
        }
    }
}
