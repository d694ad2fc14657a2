package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.lab.Lab;
import io.siterecovery.sandbox.lab.LabFailure;
import io.siterecovery.sandbox.lab.LabFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/lab}: the quickstart's world on guests with real DRBD. */
@Command(
    name = "bin/lab",
    description = {
      "Run Site Recovery on real DRBD 9, in QEMU guests on this machine. Kubernetes, KubeVirt and CSI are simulated.",
      "",
      LabFiles.WHERE_TO_GET,
      ""
    },
    subcommands = HelpCommand.class,
    mixinStandardHelpOptions = true)
public final class LabCommand {

  /** The options of all subcommands. */
  static final class Common {

    @Option(
        names = "--files",
        paramLabel = "DIR",
        defaultValue = "${env:SITE_RECOVERY_LAB_FILES}",
        description =
            "directory with the kernel, modules and programs of the guests (default: $SITE_RECOVERY_LAB_FILES)")
    private @Nullable Path files;

    @Option(
        names = "--state",
        paramLabel = "DIR",
        description =
            "directory for kubeconfigs, disks and logs; use a different one for each concurrent lab (default: target/quickstart)")
    private @Nullable Path state;

    /** The guests in the lab stop and boot at once: only DRBD takes time. */
    QuickstartOptions options(boolean exit) {
      Path given = files;
      if (given == null) {
        throw new LabFailure(
            "specify the files of the guests with --files DIR.\n" + LabFiles.WHERE_TO_GET);
      }
      LabFiles found = LabFiles.in(given);
      Path folder = StateFolder.of(state);
      return new QuickstartOptions(
              Optional.empty(), 0, 0, Duration.ZERO, Duration.ZERO, folder, exit)
          .on(() -> Lab.start(found, folder));
    }
  }

  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new LabCommand())
        .setExecutionExceptionHandler((e, line, _) -> {
          if (!(e instanceof LabFailure || e instanceof IllegalArgumentException)) {
            throw e;
          }
          line.getErr().println("lab: " + e.getMessage());
          return CommandLine.ExitCode.USAGE;
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Run the quickstart with a guest for each node, and check that no acknowledged block is lost.",
        "Everything keeps running until you press Ctrl-C. Inject faults with bin/sandbox."
      })
  int quickstart(
      @Mixin Common common,
      @Option(
              names = "--layout",
              paramLabel = "[NS/VM=]LAYOUT",
              description = "DRBD replica layout for one VM or for all VMs, as in the quickstart")
          @Nullable List<String> layouts,
      @Option(
              names = "--exit",
              description =
                  "exit after the failover, with code 0 only if it completed without a loss")
          boolean exit) {
    QuickstartOptions options = common.options(exit);
    TenantLayout tenants = TenantLayout.onboarded(options);
    for (String layout : Objects.requireNonNullElse(layouts, List.<String>of())) {
      tenants = tenants.withLayout(layout);
    }
    return new Session("lab", options, tenants)
        .run((world, state, cleanup, progress) -> {
          WebPage page = world.startWebPage();
          boolean moved = new Demonstration(world, page, options, state, cleanup, progress).run();
          return verdict(world, progress) && moved;
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Protect a writing VM with the DRBD Operator, fail it over and back, and unprotect it, while nodes and a site lose power and the operator is killed.",
        "Exits with code 0 only if no acknowledged block is missing."
      })
  int operator(@Mixin Common common) {
    return new Session("lab", common.options(true), OperatorDrill.TENANTS)
        .run((world, state, cleanup, progress) -> {
          new OperatorDrill(world, state, cleanup, progress).run();
          return verdict(world, progress);
        });
  }

  /** Prints what the writers found on their disks, and returns whether all is well. */
  private static boolean verdict(World world, ProgressPrinter progress) {
    Lab lab = (Lab) world.hosts();
    List<String> faults = lab.faults();
    faults.forEach(fault -> progress.line("FAILED: %s", fault));
    progress.line(
        "%d blocks acknowledged%s, on %s",
        lab.writes().all().values().stream().mapToLong(Long::longValue).sum(),
        faults.isEmpty() ? " and none missing" : "",
        lab.versions());
    return faults.isEmpty();
  }
}
