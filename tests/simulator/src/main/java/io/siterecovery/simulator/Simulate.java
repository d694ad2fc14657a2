package io.siterecovery.simulator;

import io.siterecovery.simulator.MutantSearch.Result;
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

/** {@code bin/simulate}: runs the control plane in a simulation with fault injection. */
@Command(
    name = "bin/simulate",
    description = {
      "Run the control plane against simulated clusters and inject faults.",
      "Each seed determines one schedule of faults, which is the same on any machine.",
      "Exits with 1 if an invariant is violated or a planted bug is not detected."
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
          "Number of seeds to run. Default: "
              + SCHEDULES
              + ", or up to "
              + SCHEDULES_FOR_A_MUTANT
              + " per planted bug.")
  private @Nullable Long seeds;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "First seed to run. Without --seeds, run only this seed and print its trace.")
  private @Nullable Long seed;

  @Option(
      names = "--faults",
      paramLabel = "LIST",
      description = {
        "Comma-separated faults to enable. Each seed picks a subset of them. Default: the infrastructure, operation and DRBD faults.",
        "Infrastructure: calls, outages, watches, topics, broker, crashes, pauses, clocks, replication, nodes, agents, stubborn.",
        "Operations: git, people, orders, sites, emergencies, hub, taints.",
        "DRBD: timeouts, freezes, bitmaps, standalone, unreachable, actions.",
        "Ownership and membership: records, members.",
        "Permanent site loss in every seed: rescues. Combine it with hosts, modules, consistent, names, copies, disks, edits, half, returns, namespaces, claims, cables, ports, midway.",
        "Must not affect the outcome: tiebreakers, verify.",
        "Users edit and clone objects: changes.",
        "Groups use selectors, included resources, mapped networks and DNS names: networks.",
        "VMs are made to prefer their replicas: placement.",
        "A VM is started at both sites before it joins its group: doubles.",
        "Users put pods on their VMs' PVCs, at either site: pods.",
        "A group fails over and back, and the first Failover is recreated: failbacks.",
        "One replica at each site, in every seed: thirdsite (a tie-breaker on the quorum cluster), diskless (VMs also run on nodes without a replica), operator (the DRBD Operator's disks).",
        "Node agents alone, with arbitrary requests: requests.",
        "A ProtectionRequest, with any of the faults from calls to replication: protections.",
        "VMs start from snapshots, with any of the faults from calls to clocks, agents, timeouts and thirdsite: snapshots.",
        "Presets, which a list can include: none; default; mixed (infrastructure, DRBD, permanent site loss, tiebreakers and verify); all (everything except requests, changes, networks, placement, doubles, failbacks, ports, midway, pods, protections, snapshots, thirdsite, diskless and operator)."
      })
  private @Nullable String faults;

  @Option(
      names = "--mutant",
      paramLabel = "NAME",
      description =
          "Plant this bug in the product and stop when it is detected. Use 'all' to"
              + " try each bug in turn and print a table. Without --faults, the"
              + " faults that expose the bug are enabled.")
  private String mutant = "";

  @Option(
      names = "--at-a-time",
      paramLabel = "N",
      description = "Number of seeds to run in parallel. Default: the number of CPUs.")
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
    Set<FaultKind> allowed = allowed(mutant);
    if (seeds != null && seeds < 1) {
      throw new ParameterException(line, "--seeds must be at least 1, got " + seeds);
    }
    if (atATime < 1) {
      throw new ParameterException(line, "--at-a-time must be at least 1, got " + atATime);
    }
    List<Mutant> mutants = mutants();
    boolean one = seed != null && seeds == null && mutants.size() < 2;
    try (WorkerPool workers = new WorkerPool(one ? 1 : atATime)) {
      if (one) {
        return printTrace(workers, new Job.Seeded(first(), allowed, mutant, true), out);
      }
      return mutants.isEmpty()
          ? runSeeds(workers, allowed, out)
          : searchMutants(workers, mutants, out);
    }
  }

  private CommandLine commandLine() {
    if (spec == null) {
      throw new IllegalStateException("Simulate must be run through CommandLine");
    }
    return spec.commandLine();
  }

  private Set<FaultKind> allowed(String planted) {
    try {
      return faults == null ? RevealingFaults.of(planted) : FaultKind.parse(faults);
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
            .orElseThrow(() ->
                new ParameterException(
                    commandLine(),
                    "--mutant: unknown bug '%s'. Valid values: %s, %s"
                        .formatted(mutant, names(), ALL))));
  }

  private static String names() {
    return Mutants.ALL.stream().map(Mutant::name).collect(Collectors.joining(", "));
  }

  private long first() {
    return seed == null ? 1 : seed;
  }

  private int printTrace(WorkerPool workers, Job job, PrintWriter out) {
    Tally tally = new Tally();
    workers.run(
        List.of(job).iterator(),
        (_, outcome) -> {
          tally.add(outcome);
          outcome.runTrace().forEach(out::println);
          out.println(outcome.results() + ", " + outcome.steps() + " steps");
          out.println(
              outcome
                  .violation()
                  .map(v -> "invariant violated: " + v)
                  .orElse("all invariants hold"));
        });
    return tally.violations() > 0 ? 1 : 0;
  }

  private int runSeeds(WorkerPool workers, Set<FaultKind> allowed, PrintWriter out) {
    long count = seeds == null ? SCHEDULES : seeds;
    Iterator<Job> jobs =
        LongStream.range(first(), first() + count)
            .mapToObj(s -> (Job) new Job.Seeded(s, allowed, mutant, false))
            .iterator();
    Tally tally = new Tally();
    Progress progress = new Progress(count, tally, out);
    Thread interrupted = onInterrupt(workers, () -> tally.print(out, progress.seconds()));
    boolean done =
        workers.run(
            jobs,
            (_, outcome) -> {
              tally.add(outcome);
              outcome.violation().ifPresent(v -> printViolation(outcome, v, "", out));
              progress.update();
            });
    if (!done || !finishedNormally(interrupted)) {
      return stopped();
    }
    tally.print(out, progress.seconds());
    return tally.violations() == 0 ? 0 : 1;
  }

  private void printViolation(Outcome outcome, Violation violation, String with, PrintWriter out) {
    List<String> trace = outcome.runTrace();
    int left = Math.max(0, trace.size() - LINES);
    out.println("seed " + outcome.seed() + " violated " + violation);
    trace.stream().limit(Math.min(2, left)).forEach(l -> out.println("  " + l));
    if (left > 2) {
      out.println("  … " + (left - 2) + " lines omitted …");
    }
    trace.stream().skip(left).forEach(l -> out.println("  " + l));
    out.println("To see the full trace, run:");
    out.println("  " + command(outcome.seed(), with));
    out.flush();
  }

  private String command(long which, String with) {
    return "bin/simulate --seed "
        + which
        + (faults == null ? "" : " --faults " + faults)
        + (with.isEmpty() ? "" : " --mutant " + with);
  }

  private int searchMutants(WorkerPool workers, List<Mutant> mutants, PrintWriter out) {
    long max = seeds == null ? SCHEDULES_FOR_A_MUTANT : seeds;
    Thread interrupted = onInterrupt(workers, () -> out.println("stopped"));
    int missed = 0;
    out.printf("%-28s %9s %8s  %-27s %s%n", "mutant", "schedules", "seconds", "found by", "");
    for (Mutant each : mutants) {
      Result result = new MutantSearch(workers, allowed(each.name()), first(), max).search(each);
      if (result.stopped()) {
        return stopped();
      }
      missed += result.detected() ? 0 : 1;
      out.printf(
          "%-28s %,9d %8.1f  %-27s %s%n",
          each.name(),
          result.schedules(),
          result.seconds(),
          result.detected() ? result.rule() : "NOT FOUND",
          each.what());
      result
          .baselineViolation()
          .ifPresent(v -> out.println("  also violated without this bug: " + v));
      if (mutants.size() == 1) {
        result
            .first()
            .flatMap(o -> o.violation().map(v -> new Found(o, v)))
            .ifPresent(f -> printViolation(f.outcome(), f.violation(), each.name(), out));
      }
      out.flush();
    }
    if (!finishedNormally(interrupted)) {
      return stopped();
    }
    out.printf("%d of %d planted bugs found%n", mutants.size() - missed, mutants.size());
    return missed == 0 ? 0 : 1;
  }

  private record Found(Outcome outcome, Violation violation) {}

  /** Prints the results and stops the workers after Ctrl-C. */
  private Thread onInterrupt(WorkerPool workers, Runnable print) {
    Thread hook =
        new Thread(() -> {
          stopping = true;
          workers.close();
          print.run();
        });
    Runtime.getRuntime().addShutdownHook(hook);
    return hook;
  }

  /** Whether all schedules ended, and no stop was requested. */
  private boolean finishedNormally(Thread hook) {
    try {
      return !stopping && Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down.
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

    void update() {
      long now = System.nanoTime();
      if (now - last < BETWEEN_LINES) {
        return;
      }
      last = now;
      double each = seconds() / tally.schedules();
      out.printf(
          "%,d of %,d schedules, %,d violated an invariant, %,.0f s remaining%n",
          tally.schedules(), count, tally.violations(), each * (count - tally.schedules()));
      out.flush();
    }
  }
}
