package io.siterecovery.pgctl.status;

import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.release.HeldVms;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pgctl status}: reports problems and the commands that resolve them. */
@Command(
    name = "status",
    description = "Show the status of all clusters and groups, and what to do next.")
public final class ShowStatusCommand implements Callable<Integer> {

  /** Has no effect. Accepted because the product documentation uses it. */
  @Option(names = "--all-clusters", description = "Query all clusters. This is the default.")
  boolean allClusters;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json|yaml|jsonpath=…",
      description = "Print the report in a machine-readable format.")
  private OutputFormat format = OutputFormat.TABLE;

  @Option(
      names = "--exit-code",
      description = "Exit with code 1 if there is an error, such as a lost site.")
  private boolean exitCode;

  @Mixin private final Connection clusters = new Connection();

  @Override
  public Integer call() {
    if (format.kind() == OutputFormat.Kind.NAME) {
      throw new UsageError("status does not support -o name. Use -o json");
    }
    Terminal terminal = clusters.terminal();
    clusters.useShortTimeout();
    Overview overview = new Overview(ClusterSurvey.withVms(clusters, clusters.namespace));
    // Held VMs come first, because they are down, and the outage that holds them may last.
    List<StatusAdvice> findings =
        Stream.concat(
                HeldVms.of(overview, clusters.namespace).stream()
                    .map(held ->
                        StatusAdvice.of(held.finding(), overview, Optional.empty())
                            .then(
                                "Release them, after pgctl has checked that the other site does not run them",
                                "pgctl release " + held.site().name())),
                StatusAdvice.of(overview, clusters.namespace).stream())
            .sorted(StatusAdvice.BY_SEVERITY)
            .toList();
    StatusReport report = new StatusReport(overview, findings, clusters::scoped);
    if (format.raw()) {
      terminal.document(format.of(List.of(report.json()), true));
    } else {
      new StatusText(report).print(terminal);
    }
    return exitCode && report.hasErrors() ? ExitCodes.FAILED : 0;
  }
}
