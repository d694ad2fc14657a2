package io.siterecovery.tests.scenarios;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.sandbox.lab.LabFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bin/scenarios}. */
@Command(
    name = "bin/scenarios",
    description = {
      "Take every replica layout through failovers and faults, and compare what Site Recovery"
          + " reports with the writes that the guests had acknowledged.",
      "Without --sequences, it runs the scripted scenarios. Each run has its own directory in"
          + " target/scenarios, so several can run at once."
    },
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:All passed.",
      "1:One or more failed.",
      "2:Invalid command line, or a FILE that is invalid or does not match the clusters.",
      "130:Interrupted with Ctrl-C."
    },
    mixinStandardHelpOptions = true)
public final class ScenariosCommand implements Callable<Integer> {

  private static final int MAX_SEQUENCES = 10_000;

  @Option(
      names = "--lab",
      paramLabel = "DIR",
      description =
          "run on real DRBD, with the kernel, modules and tools in DIR; the default is the sandbox's model")
  private @Nullable Path lab;

  @Option(
      names = "--clusters",
      paramLabel = "FILE",
      description =
          "run on the clusters that FILE describes, and cut their power and links with"
              + " its commands; see docs/guides/own-hardware.md")
  private @Nullable Path clusters;

  @Option(
      names = "--keep",
      description = "with --clusters: keep the VMs, so that the next run reuses them")
  private boolean keep;

  @Option(names = "--clean", description = "with --clusters: only remove the VMs of earlier runs")
  private boolean clean;

  @Option(
      names = "--only",
      paramLabel = "NAME",
      split = ",",
      description =
          "run only these scenarios, in the given order: link-cut, planned, live-migration,"
              + " standby-loss, cut-failover, site-loss, automatic, split-brain, node-reboot, drain")
  private List<String> only = List.of();

  @Option(
      names = "--sequences",
      paramLabel = "M",
      description = "run M random fault sequences, at most 10000")
  private @Nullable Integer sequences;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "seed of the first sequence; the next has N+1 (default: 1)")
  private @Nullable Integer seed;

  @Spec private @Nullable CommandSpec spec;

  private ScenariosCommand() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ScenariosCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    if (sequences == null && seed != null) {
      throw misuse("--seed requires --sequences");
    }
    if (sequences != null && (sequences < 1 || sequences > MAX_SEQUENCES)) {
      throw misuse("--sequences must be between 1 and " + MAX_SEQUENCES);
    }
    if (clusters == null && (keep || clean)) {
      throw misuse("--keep and --clean require --clusters");
    }
    if (clusters != null && (lab != null || sequences != null)) {
      throw misuse("--clusters cannot be combined with --lab or --sequences");
    }
    if (clean && (keep || !only.isEmpty())) {
      throw misuse("--clean cannot be combined with --keep or --only");
    }
    try {
      return clusters == null ? onSandbox() : onClusters(ClusterFile.read(clusters));
    } catch (Failure e) {
      System.err.println(e.sentence());
      return clusters != null && e.kind() == Failure.Kind.CONFIGURATION ? 2 : 1;
    }
  }

  private int onClusters(ClusterFile file) throws IOException {
    List<Scenario> scenarios = clean ? List.of() : select(s -> ClusterSuite.whyNot(file, s));
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    try (ClusterSuite suite = new ClusterSuite(home(), newFolder(), file)) {
      // The process ends when its hooks do, so this one waits for the cleanup.
      Runnable onCtrlC =
          () -> {
            if (!ended.isDone()) {
              suite.interrupt();
              ended.join();
            }
          };
      Runtime.getRuntime().addShutdownHook(new Thread(onCtrlC));
      return (clean ? suite.clean() : suite.run(scenarios, keep)) ? 0 : 1;
    } finally {
      ended.complete(true);
    }
  }

  private int onSandbox() throws IOException {
    List<Scenario> scenarios =
        only.isEmpty() && sequences != null ? List.of() : select(Suite::whyNot);
    try (Suite suite = new Suite(home(), newFolder(), Optional.ofNullable(lab))) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(suite)));
      long first = seed == null ? 1 : seed;
      List<List<String>> violations = new ArrayList<>();
      scenarios.forEach(scenario -> violations.add(suite.run(scenario)));
      LongStream.range(first, first + (sequences == null ? 0 : sequences))
          .forEach(one -> violations.add(suite.run(one)));
      long passed = violations.stream().filter(List::isEmpty).count();
      System.out.printf(
          "%d of %d passed on %s%n",
          passed, violations.size(), lab == null ? "the model" : "real DRBD");
      return passed == violations.size() ? 0 : 1;
    } catch (LabFailure e) {
      System.err.println(e.getMessage());
      return 1;
    }
  }

  /** A scenario that cannot run is skipped, unless it was asked for by name. */
  private List<Scenario> select(Function<Scenario, Optional<String>> whyNot) {
    List<Scenario> selected = new ArrayList<>();
    for (Scenario scenario :
        only.isEmpty() ? List.of(Scenario.values()) : only.stream().map(this::scenario).toList()) {
      Optional<String> obstacle = whyNot.apply(scenario);
      if (obstacle.isEmpty()) {
        selected.add(scenario);
      } else if (only.isEmpty()) {
        System.out.printf("SKIP %s: %s%n", scenario.label(), obstacle.get());
      } else {
        throw misuse("cannot run %s: %s".formatted(scenario.label(), obstacle.get()));
      }
    }
    return selected;
  }

  private static Path home() {
    return Path.of(System.getProperty("site-recovery.home", "")).toAbsolutePath();
  }

  private static Path newFolder() throws IOException {
    Path runs = Files.createDirectories(home().resolve("target/scenarios"));
    Path folder = Files.createTempDirectory(runs, "run-");
    System.setProperty("site-recovery.log", folder.resolve("sandbox.log").toString());
    System.out.println("Transcript and logs: " + folder);
    return folder;
  }

  /** A world that is still starting cannot be closed, so its processes are ended directly. */
  private static void stop(Suite suite) {
    suite.close();
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }

  private Scenario scenario(String name) {
    return Stream.of(Scenario.values())
        .filter(scenario -> scenario.label().equals(name))
        .findFirst()
        .orElseThrow(() -> misuse("unknown scenario \"" + name + "\""));
  }

  private ParameterException misuse(String message) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
  }
}
