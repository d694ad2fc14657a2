package io.siterecovery.pgctl.get;

import io.siterecovery.pgctl.cli.KindNames;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl get} and {@code pgctl list}: groups, VMs, failovers and tests. */
@Command(name = "get", description = "List protection groups, VMs, failovers or test failovers.")
public sealed class GetCommand implements Callable<Integer> {

  /** {@code pgctl list}: an alias of {@code pgctl get}. */
  @Command(name = "list", description = "Alias for get.")
  public static final class Listing extends GetCommand {}

  @Parameters(
      index = "0",
      paramLabel = "pg|failovers",
      description =
          "Resource type: protectiongroups (pg), vms, unprotected (VMs that would not fail over), failovers (fo) or testfailovers (tests, tfo).")
  private String kind = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "Show only the resource with this name.")
  private @Nullable String name;

  @Option(
      names = "--all-clusters",
      description = "Show each cluster separately. With a group's NAME, also list its VMs.")
  private boolean allClusters;

  @Mixin private final OutputOptions output = new OutputOptions();
  @Mixin private final Connection clusters = new Connection();

  @Override
  public Integer call() {
    String wanted = kind.toLowerCase(Locale.ROOT);
    if (KindNames.GROUPS.contains(wanted)) {
      GroupLister lister = new GroupLister(clusters, output);
      if (name == null) {
        lister.list(allClusters);
      } else if (allClusters && !output.format.raw()) {
        lister.everywhere(name);
      } else {
        lister.one(name);
      }
      return 0;
    }
    if (KindNames.VMS.contains(wanted)) {
      new VmLister(clusters, output, allClusters).list(name);
      return 0;
    }
    if (wanted.equals(UnprotectedLister.KIND)) {
      return new UnprotectedLister(clusters, output).list(name);
    }
    Optional<TableLayout> layout = TableLayout.named(wanted);
    if (layout.isPresent()) {
      new ObjectLister(clusters, output, layout.get()).list(name);
      return 0;
    }
    throw new UsageError(
        "unknown resource type "
            + Failure.quoted(kind)
            + ". Use protectiongroups, vms, unprotected, "
            + TableLayout.choices(TableLayout::plural));
  }

  /** The error for an empty list, worded like kubectl's. */
  static Failure nothing(String what, @Nullable String namespace) {
    return new Failure(
        Failure.Kind.NOT_FOUND,
        "no "
            + what
            + " found"
            + (namespace == null
                ? ""
                : " in namespace " + namespace + ". Use -A to list all namespaces"));
  }
}
