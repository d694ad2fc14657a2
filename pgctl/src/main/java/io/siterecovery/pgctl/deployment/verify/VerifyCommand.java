package io.siterecovery.pgctl.deployment.verify;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.pgctl.cli.DocumentOption;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.guest.TestGuest;
import io.siterecovery.pgctl.output.Terminal;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl deployment verify}: fails a VM of its own over and back, and checks its data. */
@Command(
    name = "verify",
    description = {
      "Prove a deployment with a small test VM.",
      "Creates and protects the VM, runs a test failover, fails it over and back, checks each time that no acknowledged write is lost, and removes everything."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Every step passed.",
      "1:A step failed. Everything was removed, unless --keep is set.",
      "2:Invalid command line.",
      "3:Some objects could not be removed. Run again with --cleanup.",
      "130:Interrupted with Ctrl-C. The cleanup still runs."
    })
public final class VerifyCommand implements Callable<Integer> {

  private static final int NOT_REMOVED = 3;
  private static final long MIN_BYTES = 16 << 20;

  /** The cleanup must be able to wait for the grace period of a deleted group. */
  private static final Duration MIN_CLEANUP_TIMEOUT = Duration.ofMinutes(2);

  private static final String TEST = "Test failover";

  /** Spelled as in a PVC. */
  enum VolumeMode {
    Block,
    Filesystem
  }

  /** Spelled as in a PVC. */
  enum AccessMode {
    ReadWriteOnce,
    ReadWriteMany
  }

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the deployment.")
  private String deployment = "";

  @Option(
      names = "--storage-class",
      paramLabel = "CLASS",
      description =
          "Storage class of the VM's disk at the primary site. Required, except with --cleanup.")
  private @Nullable String storageClass;

  @Option(
      names = "--volume-mode",
      paramLabel = "MODE",
      description = "Block or Filesystem (default: Block).")
  private VolumeMode volumeMode = VolumeMode.Block;

  @Option(
      names = "--access-mode",
      paramLabel = "MODE",
      description = "ReadWriteOnce or ReadWriteMany (default: ReadWriteOnce).")
  private AccessMode accessMode = AccessMode.ReadWriteOnce;

  @Option(
      names = "--size",
      paramLabel = "QUANTITY",
      description = "Size of the disk (default: 64Mi for Block, 512Mi for Filesystem).")
  private @Nullable String size;

  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description =
          "Image with sh and dd that writes the guest to the disk (default: "
              + TestGuest.DEFAULT_IMAGE
              + ").")
  private String image = TestGuest.DEFAULT_IMAGE;

  @Option(names = "--skip-test", description = "Skip the test failover, which needs snapshots.")
  private boolean skipTest;

  @Option(names = "--keep", description = "If a step fails, keep the objects for inspection.")
  private boolean keep;

  @Option(
      names = "--cleanup",
      description =
          "Only remove the objects of all verifications in the namespace, including running ones.")
  private boolean cleanupOnly;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description =
          "How long to wait for each operation (default: 600). One that reports an obstacle fails after a fifth of this time.")
  private int timeout = 600;

  @Mixin private final DocumentOption output = new DocumentOption();
  @Mixin private final Connection clusters;

  VerifyCommand() {
    this(new Connection());
  }

  VerifyCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    validateOptions();
    Terminal terminal = output.progress(clusters.terminal());
    VerifyRun run = VerifyPrerequisites.resolve(clusters, deployment);
    VerifyReport report = new VerifyReport(terminal, run);
    VerifyWait wait = new VerifyWait(terminal, Duration.ofSeconds(timeout));
    CompletableFuture<Boolean> finished = new CompletableFuture<>();
    // The process ends when its hooks do, so this one waits for the cleanup.
    Thread onInterrupt =
        new Thread(() -> {
          if (!finished.isDone()) {
            terminal.warning(
                keep
                    ? "Interrupted"
                    : "Interrupted. Removing the test VM first, which can take a few minutes");
            wait.cancel();
            finished.join();
          }
        });
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    try {
      boolean removed =
          cleanupOnly ? removeEarlier(run, terminal, report) : verify(run, terminal, wait, report);
      return conclude(run, terminal, report, removed);
    } finally {
      finished.complete(true);
    }
  }

  private void validateOptions() {
    if (clusters.namespace == null) {
      throw new UsageError("-n is required: it names the namespace for the test VM");
    }
    if (cleanupOnly && keep) {
      throw new UsageError("--cleanup cannot be combined with --keep");
    }
    if (storageClass == null && !cleanupOnly) {
      throw new UsageError("--storage-class is required: it names the class of the test VM's disk");
    }
    if (storageClass != null) {
      ApiServer.segment("storage class", storageClass);
    }
    if (timeout < VerifyWait.OBSTACLE_SHARE) {
      throw new UsageError("--timeout must be at least " + VerifyWait.OBSTACLE_SHARE + " seconds");
    }
    if (size != null && !isLargeEnough(size)) {
      throw new UsageError(
          "--size must be a quantity of at least 16Mi, but is " + Failure.quoted(size));
    }
  }

  private static boolean isLargeEnough(String size) {
    return size.matches("\\d{1,15}(\\.\\d{1,3})?([KMGT]i|[kMGT])?")
        && new Quantity(size).getNumericalAmount().compareTo(BigDecimal.valueOf(MIN_BYTES)) >= 0;
  }

  /** Returns false if the cleanup failed. */
  private boolean verify(VerifyRun run, Terminal terminal, VerifyWait wait, VerifyReport report) {
    boolean block = volumeMode == VolumeMode.Block;
    // XFS needs 300 MiB.
    String quantity = size != null ? size : block ? "64Mi" : "512Mi";
    var disk = new TestGuest.Disk(String.valueOf(storageClass), block, accessMode.name(), quantity);
    terminal.step(
        "Verifying deployment %s (%s) with VM %s/%s"
            .formatted(deployment, run.zone().storageModel(), run.namespace(), run.name()));
    report.document().put("vm", run.name());
    try (var steps =
        new VerifySteps(run, new TestGuest(run.name(), disk, run.labels()), wait, report)) {
      if (!report.step("Check prerequisites", () -> steps.checkPrerequisites(image))) {
        return true;
      }
      var _ =
          report.step("Create the disk", () -> steps.createDisk(image))
              && report.step("Start the VM", steps::startVm)
              && (!run.usesOperator() || report.step("Replicate the disk", steps::replicateDisk))
              && report.step("Protect the VM", steps::protect)
              && test(run, steps, wait, report)
              && report.step("Fail over", () -> steps.failOver(Site.Role.DR))
              && report.step("Fail back", () -> steps.failOver(Site.Role.PRIMARY));
    }
    if (keep && !report.failed().isEmpty()) {
      report.skip(
          "Clean up", "because of --keep. To remove the objects, run: " + cleanupCommand(run));
      return true;
    }
    return cleanUp("Clean up", run, terminal, report);
  }

  /**
   * Returns whether to go on. Failovers can work where tests do not, so a failed test is no reason
   * to stop.
   */
  private boolean test(VerifyRun run, VerifySteps steps, VerifyWait wait, VerifyReport report) {
    if (skipTest) {
      report.skip(TEST, "because of --skip-test");
      return true;
    }
    boolean passed = report.step(TEST, steps::test);
    return (passed || !keep)
        && !wait.isCancelled()
        && report.step("Remove the test", new VerifyCleanup(run, wait, report::warn)::removeTest);
  }

  private boolean removeEarlier(VerifyRun run, Terminal terminal, VerifyReport report) {
    VerifyPrerequisites.requirePermissions(run);
    VerifyPrerequisites.requireOwnSites(run);
    boolean removed = true;
    for (String name : VerifyCleanup.runs(run)) {
      removed &= cleanUp("Remove " + name, run.named(name), terminal, report);
    }
    return removed;
  }

  private boolean cleanUp(String step, VerifyRun run, Terminal terminal, VerifyReport report) {
    Duration limit = Duration.ofSeconds(Math.max(timeout, MIN_CLEANUP_TIMEOUT.toSeconds()));
    var cleanup = new VerifyCleanup(run, new VerifyWait(terminal, limit), report::warn);
    if (report.step(step, cleanup::removeAll)) {
      return true;
    }
    try {
      for (String object : cleanup.remaining()) {
        terminal.println("  Not removed:  " + object);
        report.document().withArray("/remaining").add(object);
      }
    } catch (Failure e) {
      terminal.println("  Cannot list what remains:  " + e.sentence());
    }
    return false;
  }

  private int conclude(VerifyRun run, Terminal terminal, VerifyReport report, boolean removed) {
    List<String> failed = report.failed();
    ObjectNode document = report.document().put("result", failed.isEmpty() ? "Passed" : "Failed");
    if (!cleanupOnly) {
      VerifyVersions.read(run, document.putObject("versions")).forEach(terminal::println);
    }
    if (!failed.isEmpty()) {
      terminal.failure(
          (cleanupOnly ? "Failed: " : "Verification failed: ") + String.join(", ", failed));
    } else if (cleanupOnly) {
      terminal.success("Nothing is left of earlier verifications in namespace " + run.namespace());
    } else {
      terminal.success(
          "Deployment %s is verified%s"
              .formatted(deployment, skipTest ? ", except for test failovers" : ""));
    }
    if (!removed) {
      terminal.println("  Fix the cause, then run:  " + cleanupCommand(run));
    } else if (failed.equals(List.of(TEST))) {
      terminal.println("  To verify failovers only, add --skip-test.");
    }
    output.print(clusters.terminal(), document, List.of());
    return !removed ? NOT_REMOVED : failed.isEmpty() ? 0 : ExitCodes.FAILED;
  }

  private String cleanupCommand(VerifyRun run) {
    return "pgctl deployment verify %s -n %s --cleanup".formatted(deployment, run.namespace());
  }
}
