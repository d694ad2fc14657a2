package io.siterecovery.pgctl.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverSummary;
import io.siterecovery.pgctl.operation.FailoverWatch;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.DeploymentChoice;
import io.siterecovery.pgctl.resource.Zone;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Prints the progress of one failover until it finishes. */
public final class FailoverMonitor {

  private static final int DEFAULT_DRBD_WAIT_SECONDS = 30;

  private final Connection clusters;
  private final Terminal terminal;
  private final FailoverLocation location;
  private final FailoverSummary summary;
  private final @Nullable Integer timeout;

  public FailoverMonitor(
      Connection clusters,
      FailoverLocation location,
      FailoverRequest request,
      @Nullable Integer timeout) {
    this.clusters = clusters;
    this.terminal = clusters.terminal();
    this.location = location;
    this.summary = new FailoverSummary(terminal, location.name(), request, location);
    this.timeout = timeout;
  }

  /** Returns the exit code. */
  int follow(String failover) {
    return watchToEnd(failover).map(summary::ended).orElse(Outcome.TIMED_OUT.code());
  }

  /** Returns the final status; empty after a timeout, which it reports. */
  public Optional<FailoverStatus> watchToEnd(String failover) {
    Integer drbdWait = clusters.settings().seconds(Settings.DRBD_WAIT_TIME);
    ProgressPrinter printer = new ProgressPrinter(terminal);
    FailoverSteps steps =
        new FailoverSteps(printer, Objects.requireNonNullElse(drbdWait, DEFAULT_DRBD_WAIT_SECONDS));
    Optional<FailoverStatus> end;
    try (printer) {
      printer.onInterrupt(() -> summary.interrupted(failover, steps.ownershipTransferred()));
      end =
          watch(failover)
              .untilEnd(
                  status -> {
                    steps.accept(status);
                    printer.update(steps.waiting());
                  },
                  printer::update,
                  timeout == null ? null : Duration.ofSeconds(timeout));
    }
    if (end.isEmpty()) {
      summary.timedOut(failover, steps.waiting());
    }
    return end;
  }

  /** The operation in {@code dr-<d>} continues if the site that has the request is lost. */
  private FailoverWatch watch(String failover) {
    Optional<Site> quorum = clusters.site(Site.Role.QUORUM);
    if (quorum.isEmpty() || location.isOnQuorumCluster()) {
      return location.watch(failover);
    }
    Optional<String> deployment = location.deployment();
    return new FailoverWatch(
        new ObjectWatch(
            location.api(),
            ResourceKind.FAILOVER,
            location.namespace(),
            failover,
            () -> operation(quorum.get(), deployment, failover)));
  }

  private Optional<JsonNode> operation(Site quorum, Optional<String> deployment, String failover) {
    String name = String.join(".", location.api().name(), location.namespace(), failover);
    try {
      return deployment
          .or(() ->
              DeploymentChoice.ofNamespace(clusters, quorum.api(), location.namespace())
                  .map(Zone::deployment))
          .map(found -> ApiServer.path(ResourceKind.FAILOVER, "dr-" + found, name))
          .flatMap(quorum.api()::find);
    } catch (Failure e) {
      // The outage of the site is already on the screen.
      return Optional.empty();
    }
  }
}
