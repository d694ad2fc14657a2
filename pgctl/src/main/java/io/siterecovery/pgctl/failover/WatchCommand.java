package io.siterecovery.pgctl.failover;

import io.siterecovery.pgctl.cli.IgnoredConsent;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.connection.Connection;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl watch}: prints the progress of an existing failover. */
@Command(name = "watch", description = "Watch the progress of a failover until it finishes.")
public final class WatchCommand implements Callable<Integer> {

  @Mixin final IgnoredConsent consent = new IgnoredConsent();

  @Parameters(
      index = "0",
      paramLabel = "FAILOVER",
      description = "Name of the failover, as shown by pgctl list failovers.")
  private String failover = "";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait. The failover continues after a timeout.")
  private @Nullable Integer timeout;

  @Mixin private final Connection clusters = new Connection();

  @Override
  public Integer call() {
    FailoverSearch found = FailoverSearch.find(clusters, clusters.namespace(), failover);
    return new FailoverMonitor(clusters, found.location(), found.request(), timeout)
        .follow(found.name());
  }
}
