package io.siterecovery.pgctl.deployment;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code pgctl deployment connect-agents}. */
@Command(
    name = "connect-agents",
    description = {
      "Copy the node agents' Kafka credential and address to the sites.",
      "Run it after that credential was rotated or the broker's address has changed."
    })
final class ConnectAgentsCommand implements Callable<Integer> {

  /** The credential appears a few seconds after its first deployment. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "CLUSTER",
      description = "Name or role of one site (default: both).")
  private @Nullable String cluster;

  private final Connection clusters = new Connection();

  @Mixin final ClusterOptions clusterOptions = clusters.options;

  @Override
  public Integer call() {
    List<Site> sites =
        clusters.workloads().stream()
            .filter(site -> cluster == null || site.isCalled(cluster))
            .toList();
    if (sites.isEmpty()) {
      throw Failure.configuration("no such site is registered. To list them, run: pgctl config");
    }
    Installation quorum = Installation.ofControlPlane(Onboarding.quorum(clusters));
    for (Site site : sites) {
      SiteAgents agents = SiteAgents.at(site.api());
      clusters.terminal().success(agents.connect(agents.credentialFrom(quorum, TIMEOUT)));
    }
    return 0;
  }
}
