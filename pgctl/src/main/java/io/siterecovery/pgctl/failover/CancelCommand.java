package io.siterecovery.pgctl.failover;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.UserRequests;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code pgctl cancel}: rolls a failover back to its source cluster. */
@Command(
    name = "cancel",
    description =
        "Cancel a failover and roll it back. Possible until ownership is transferred to the target.")
public final class CancelCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "FAILOVER",
      description = "Name of the failover, as shown by pgctl list failovers.")
  private String failover = "";

  @Mixin private final Connection clusters = new Connection();

  @Override
  public Integer call() {
    String namespace = clusters.namespace();
    FailoverSearch found = FailoverSearch.find(clusters, namespace, failover);
    Terminal terminal = clusters.terminal();
    Optional<FailoverStatus> before =
        ResourceJson.status(found.failover(), FailoverStatus.class)
            .filter(status -> status.state() != null);
    if (before.isPresent()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "failover " + failover + " has already finished: " + first(before.get()));
    }
    UserRequests.set(
        found.api(), ApiServer.path(ResourceKind.FAILOVER, found.namespace(), failover), "cancel");
    FailoverStatus end;
    try (ProgressPrinter printer = new ProgressPrinter(terminal, "cancelling")) {
      end =
          found
              .location()
              .watch(failover)
              .untilEnd(status -> printer.update(first(status)), printer::update, null)
              .orElseThrow();
    }
    boolean cancelled = Outcome.reason(end).equals("Cancelled");
    if (cancelled) {
      terminal.success(first(end));
    } else {
      terminal.failure("Too late to cancel: " + first(end));
    }
    return cancelled ? 0 : ExitCodes.FAILED;
  }

  private static String first(FailoverStatus status) {
    return Objects.requireNonNullElse(status.message(), "cancelling")
        .lines()
        .findFirst()
        .orElse("");
  }
}
