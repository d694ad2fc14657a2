package io.siterecovery.pgctl.group;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.StatusTrust;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pgctl sync}: waits until a group's resources are synced to the other site. The control
 * plane syncs continuously, so there is nothing to trigger.
 */
@Command(
    name = "sync",
    description = {
      "Wait until a group's resources are synced to the other cluster.",
      "Changes are synced automatically. If a resource cannot be synced, this command shows why."
    })
public final class SyncCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "vm|protectiongroup",
      description = "Resource type: vm, protectiongroup or pg.")
  private String kind = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "Name of the VM or group.")
  private String name = "";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait (default: 60).")
  private int timeout = 60;

  @Mixin private final Connection clusters;

  public SyncCommand() {
    this(new Connection());
  }

  SyncCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    String namespace = clusters.namespace();
    Terminal terminal = clusters.terminal();
    GroupName group =
        switch (kind) {
          case "vm", "virtualmachine" -> groupOf(namespace);
          case "protectiongroup", "protection-group", "pg" -> GroupName.of(name, namespace);
          default ->
              throw new UsageError(
                  "unknown resource type " + Failure.quoted(kind) + ". Use vm or protectiongroup");
        };
    terminal.step("Syncing Protection Group: " + group.name());
    FailoverLocation location = FailoverLocation.atSite(clusters, group);
    Optional<JsonNode> synced;
    try (ProgressPrinter printer = new ProgressPrinter(terminal, "syncing")) {
      synced =
          new ObjectWatch(
                  location.api(), ResourceKind.PROTECTION_GROUP, group.namespace(), group.name())
              .until(
                  resource -> {
                    Group observed = new Group(location.api().name(), resource);
                    printer.update(message(observed));
                    return observed.is(Group.SYNCED) && !StatusTrust.isBehind(observed);
                  },
                  printer::update,
                  Duration.ofSeconds(timeout));
    }
    if (synced.isPresent()) {
      Group observed = new Group(location.api().name(), synced.get());
      Optional<String> doubt = StatusTrust.doubt(clusters, observed);
      if (doubt.isPresent()) {
        terminal.failure(
            "Cannot tell whether the group is synced: " + doubt.get() + ". Run: pgctl status");
        return ExitCodes.FAILED;
      }
      terminal.success(message(observed));
      return 0;
    }
    Group observed =
        new Group(
            location.api().name(),
            location
                .api()
                .get(
                    ApiServer.path(
                        ResourceKind.PROTECTION_GROUP, group.namespace(), group.name())));
    terminal.failure("The group is still not synced after " + timeout + " s: " + message(observed));
    terminal.println("  Details:  pgctl explain Synced");
    return ExitCodes.FAILED;
  }

  private static String message(Group group) {
    return group.condition(Group.SYNCED).map(Condition::message).orElse("no status yet");
  }

  /** The group that the VM belongs to. */
  private GroupName groupOf(String namespace) {
    Failure failure = null;
    for (Site site : clusters.workloads()) {
      try {
        for (Group group : Groups.list(site, namespace)) {
          if (group.names().contains(name)) {
            return new GroupName(group.namespace(), group.name());
          }
        }
      } catch (Failure e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    throw new Failure(
        Failure.Kind.NOT_FOUND,
        "VM "
            + name
            + " is not in any ProtectionGroup in namespace "
            + namespace
            + ", so it is not protected. To add it, run: pgctl add vm "
            + name
            + " --group <group> -n "
            + namespace);
  }
}
