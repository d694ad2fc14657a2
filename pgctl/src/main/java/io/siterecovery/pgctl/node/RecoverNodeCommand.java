package io.siterecovery.pgctl.node;

import io.siterecovery.common.NodeGuests.Risk;
import io.siterecovery.model.Finding;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.failover.site.Evacuation;
import io.siterecovery.pgctl.failover.site.SiteRoute;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.Question;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl node recover}: brings back the VMs of nodes that are off, in all deployments. */
@Command(
    name = "recover",
    description = {
      "Bring back the protected VMs of a node that is powered off.",
      "They restart on other nodes of their site if that loses no data. Otherwise their groups fail over. Requires permission to update the Node, which gets the out-of-service taint."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The VMs are running.",
      "1:Nothing was changed.",
      "2:Invalid command line.",
      "4:Some VMs are not running.",
      "5:Timed out waiting."
    })
final class RecoverNodeCommand implements Callable<Integer> {

  @Parameters(
      arity = "1..*",
      paramLabel = "NODE",
      description = "The nodes that are off, all at one site.")
  private List<String> nodes = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "CLUSTER",
      description = "Start all VMs at this site, whatever pgctl status advises.")
  private @Nullable String to;

  @Option(names = "--dry-run", description = "Only show what would be done.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description = "Confirm that the nodes are off, instead of entering their names.")
  private boolean force;

  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation of a failover unless data may be lost.")
  private boolean yes;

  @Option(names = "--accept-loss", description = "Like --yes, even if data may be lost.")
  private boolean acceptLoss;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait for the VMs (default: 600).")
  private int timeout = 600;

  @Mixin private final Connection clusters;

  RecoverNodeCommand() {
    this(new Connection());
  }

  RecoverNodeCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    Terminal terminal = clusters.terminal();
    Site target =
        to == null
            ? null
            : clusters
                .site(to)
                .filter(Site::hasWorkloads)
                .orElseThrow(() ->
                    new UsageError(
                        "--to must be a workload cluster, not "
                            + Failure.quoted(String.valueOf(to))));
    Overview overview = new Overview(ClusterSurvey.of(clusters, clusters.namespace));
    NodeRecovery plan = NodeRecovery.of(overview, nodes, target);
    if (plan.vms() == 0) {
      terminal.success(
          "Nothing to do: no protected VMs are down with " + String.join(" or ", nodes));
      return 0;
    }
    List<DeadNode> dead = nodes.stream().map(node -> new DeadNode(plan.site(), node)).toList();
    List<Risk> accepted = plan.site().equals(target) ? risks(overview, dead) : List.of();
    print(plan, accepted, terminal);

    Set<String> exempt =
        Stream.concat(
                accepted.stream().map(Risk::group),
                plan.failovers().stream().map(one -> one.group().id()))
            .collect(Collectors.toSet());
    if (!plan.restarts().isEmpty()) {
      refusal(dead, exempt)
          .ifPresent(why -> {
            throw new Failure(Failure.Kind.REFUSED, "nothing was changed: " + why);
          });
    }
    if (dryRun) {
      return plan.failovers().isEmpty() ? 0 : failover(plan).run();
    }
    dead.forEach(node -> node.requireSilent(terminal));
    if (!isConfirmed(plan, terminal)) {
      return Outcome.REFUSED.code();
    }
    // The taint would restart these VMs too, on the data that made a failover necessary. So they
    // must have left first.
    int failedOver = plan.failovers().isEmpty() ? 0 : failover(plan).run();
    if (plan.restarts().isEmpty()) {
      return failedOver;
    }
    if (failedOver != 0) {
      terminal.failure(
          "The other VMs were not restarted, because that would also restart those that have not failed over, which may lose data. Run this command again. To restart them all on %s anyway, add --to %s"
              .formatted(plan.site().name(), plan.site().name()));
      return failedOver;
    }
    // The question and the failovers took time, in which other groups may have changed.
    Optional<String> refusal = refusal(dead, exempt);
    if (refusal.isPresent()) {
      terminal.failure("The VMs were not restarted: " + refusal.get());
      return (plan.failovers().isEmpty() ? Outcome.REFUSED : Outcome.INCOMPLETE).code();
    }
    dead.forEach(node -> mark(node, terminal));
    return new RestartWatch(plan, nodes, to != null).await(clusters, timeout);
  }

  /** A user who chooses the nodes' own site accepts these, but not those of groups out of sight. */
  private static List<Risk> risks(Overview overview, List<DeadNode> dead) {
    Set<String> shown = overview.groups().stream().map(Group::id).collect(Collectors.toSet());
    return dead.stream()
        .flatMap(node -> node.survey().risks().stream())
        .filter(risk -> shown.contains(risk.group()))
        .toList();
  }

  private static Optional<String> refusal(List<DeadNode> dead, Set<String> exempt) {
    return dead.stream().flatMap(node -> node.refusal(exempt).stream()).findFirst();
  }

  private void print(NodeRecovery plan, List<Risk> accepted, Terminal terminal) {
    Table table = new Table("GROUP", "VMS DOWN", "ACTION");
    plan.restarts()
        .forEach(one ->
            table.row(
                one.group().id(),
                UserText.names(one.finding().subjects(), Finding.Subject::name),
                "restart on " + plan.site().name()));
    plan.failovers()
        .forEach(one ->
            table.row(
                one.group().id(),
                UserText.names(one.finding().subjects(), Finding.Subject::name),
                "fail over the whole group"));
    table.lines().forEach(terminal::println);
    Stream.concat(
            Stream.concat(plan.restarts().stream(), plan.failovers().stream())
                .filter(one -> !one.restartsHere())
                .flatMap(one -> one.finding().details().stream()),
            accepted.stream().map(Risk::why))
        .distinct()
        .forEach(terminal::warning);
    if (!plan.restarts().isEmpty()) {
      terminal.sentence(
          "",
          "",
          "The out-of-service taint also restarts the node's other pods and VMs, in all namespaces.");
    }
  }

  private boolean isConfirmed(NodeRecovery plan, Terminal terminal) {
    String fact = nodes.size() == 1 ? "it is off" : "they are off";
    if (!force && terminal.interactive()) {
      terminal.warning(
          "A node that is only cut off keeps writing, and two copies of a VM corrupt its data.");
    }
    return force
        || DeadNode.isConfirmed(
            terminal,
            Question.vouching(
                "Recover %s?".formatted(UserText.count(plan.vms(), "VM")),
                String.join(" ", nodes),
                fact),
            "--force to confirm that "
                + String.join(" and ", nodes)
                + (nodes.size() == 1 ? " is off" : " are off"));
  }

  /** A plan orders the start of a whole service, of which these groups are only a part. */
  private Evacuation failover(NodeRecovery plan) {
    FailoverOptions options = new FailoverOptions(clusters);
    options.force = true;
    options.ignorePlans = true;
    options.dryRun = dryRun;
    options.yes = yes;
    options.acceptLoss = acceptLoss;
    options.timeout = timeout;
    options.reason = "node down: " + UserText.names(nodes, node -> node);
    Set<String> groups =
        plan.failovers().stream().map(one -> one.group().id()).collect(Collectors.toSet());
    String source =
        plan.site().role() == Site.Role.GIVEN
            ? plan.failovers().getFirst().site()
            : plan.site().name();
    return new Evacuation(
        options,
        new SiteRoute.From(
            source,
            null,
            true,
            new SiteRoute.From.Selection(
                groups, NodeRecovery.command(nodes) + (to == null ? "" : " --to " + to))));
  }

  private void mark(DeadNode node, Terminal terminal) {
    try {
      node.markOutOfService(terminal);
    } catch (Failure e) {
      throw e.kind() != Failure.Kind.FORBIDDEN
          ? e
          : new Failure(
              e.kind(),
              "you may not update the Node %s. Ask an administrator of %s to run this command, or add --to with the other site to fail the groups over"
                  .formatted(node.name(), node.site().name()));
    }
  }
}
