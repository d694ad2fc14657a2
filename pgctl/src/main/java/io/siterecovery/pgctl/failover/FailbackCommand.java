package io.siterecovery.pgctl.failover;

import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.failover.site.Evacuation;
import io.siterecovery.pgctl.failover.site.SiteRoute;
import io.siterecovery.pgctl.operation.FailoverOptions;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl failback}: a planned failover to the primary cluster. */
@Command(name = "failback", description = "Fail back a group to the primary cluster.")
public final class FailbackCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "GROUP",
      description = "Name of the ProtectionGroup, or <namespace>/<name>.")
  private @Nullable String group;

  @Option(
      names = "--all",
      description =
          "Fail back every group that is not at its primary site. Waits for any resync to finish.")
  private boolean all;

  @Mixin private final FailoverOptions options = new FailoverOptions();

  @Override
  public Integer call() {
    if (all == (group != null)) {
      throw new UsageError("specify either GROUP or --all");
    }
    if (options.ignorePlans && !all) {
      throw new UsageError("--ignore-plans applies only to --all. A single group follows no plan");
    }
    return group == null
        ? new Evacuation(options, new SiteRoute.Failback()).run()
        : new GroupFailover(options, group, "primary", false).run();
  }
}
