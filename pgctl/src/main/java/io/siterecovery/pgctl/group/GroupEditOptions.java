package io.siterecovery.pgctl.group;

import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.GroupResources;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that change or delete a group, and their confirmation prompt. */
final class GroupEditOptions {

  @Option(names = "--dry-run", description = "Show what would happen, and change nothing.")
  boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  boolean yes;

  @Mixin final Connection clusters;

  GroupEditOptions(Connection clusters) {
    this.clusters = clusters;
  }

  @Option(
      names = "--deployment",
      paramLabel = "NAME",
      description = "The group's deployment, if its name is ambiguous.")
  void deployment(String name) {
    clusters.deployment = name;
  }

  /** Finds the group that the user named, and prints its warnings. */
  GroupResources find(String group) {
    GroupResources found = GroupResources.find(clusters, GroupName.of(group, clusters.namespace()));
    found.warnings().forEach(clusters.terminal()::warning);
    return found;
  }

  /** False for a dry run, and if the user does not agree. */
  boolean confirmed() {
    Terminal terminal = clusters.terminal();
    if (dryRun) {
      terminal.success("Dry run: nothing was changed");
      return false;
    }
    if (!yes && !terminal.interactive()) {
      terminal.confirmationRequired("--yes");
    }
    return yes || terminal.confirm("Continue?");
  }

  /** The exit code of a command that was not {@link #confirmed}. */
  int unconfirmed() {
    return dryRun ? 0 : ExitCodes.FAILED;
  }
}
