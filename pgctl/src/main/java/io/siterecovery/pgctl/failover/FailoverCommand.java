package io.siterecovery.pgctl.failover;

import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.failover.site.Evacuation;
import io.siterecovery.pgctl.failover.site.SiteRoute;
import io.siterecovery.pgctl.operation.FailoverOptions;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl failover}: fails over one group, or all groups of a site. */
@Command(
    name = "failover",
    description = "Fail over a group to the other cluster.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The group is running on the target.",
      "1:The failover was refused. Nothing was changed.",
      "2:Invalid command line.",
      "3:The failover failed and was rolled back.",
      "4:The target owns the group, but some VMs are not running.",
      "5:Timed out waiting. The failover continues.",
      "6:With --all: a plan is waiting for a decision.",
      "130:Interrupted with Ctrl-C. The failover continues."
    })
public final class FailoverCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "GROUP",
      description = "Name of the ProtectionGroup, or <namespace>/<name>.")
  private @Nullable String group;

  @Option(
      names = {"--to", "--to-cluster"},
      paramLabel = "CLUSTER",
      description =
          "Target cluster (default: the DR cluster; with --emergency, the surviving cluster).")
  private @Nullable String target;

  @Option(names = "--emergency", description = "Fail over even if the source cluster is down.")
  private boolean emergency;

  @Option(
      names = "--all",
      description =
          "Fail over every protected VM that remains on the --from cluster. Safe to run again.")
  private boolean all;

  @Option(
      names = "--from",
      paramLabel = "CLUSTER",
      description = "With --all: the cluster that is down or is being evacuated.")
  private @Nullable String from;

  @Mixin private final FailoverOptions options = new FailoverOptions();

  @Override
  public Integer call() {
    if (all != (from != null) || all == (group != null)) {
      throw new UsageError("specify either GROUP, or --all with --from <cluster>");
    }
    if (options.ignorePlans && !all) {
      throw new UsageError("--ignore-plans applies only to --all. A single group follows no plan");
    }
    if (from != null) {
      return new Evacuation(options, new SiteRoute.From(from, target, emergency)).run();
    }
    return new GroupFailover(options, Objects.requireNonNull(group), target, emergency).run();
  }
}
