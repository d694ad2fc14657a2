package io.siterecovery.pgctl.operation;

import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.connection.Connection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that {@code failover} and {@code failback} share. */
public final class FailoverOptions {

  @Option(
      names = "--dry-run",
      description =
          "Show what would happen, or why it would be refused, without changing anything.")
  public boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description =
          "Skip the confirmation prompt unless data may be lost. With --all, also skip the approvals and pauses of plans.")
  public boolean yes;

  @Option(names = "--accept-loss", description = "Like --yes, even if data may be lost.")
  public boolean acceptLoss;

  @Option(
      names = "--force",
      description =
          "Confirm that the lost site is powered off when DRBD cannot verify it. Also "
              + "removes DRBD taints from nodes that run VMs of other groups.")
  public boolean force;

  @Option(
      names = "--partial",
      description = "Fail over the remaining VMs if some VMs in the group cannot fail over.")
  public boolean partial;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Reason to record in the audit trail.")
  public @Nullable String reason;

  @Option(
      names = "--no-wait",
      description = "Start the failover and return without waiting for it.")
  public boolean noWait;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait. The failover continues after a timeout.")
  public @Nullable Integer timeout;

  @Option(
      names = "--ignore-plans",
      description =
          "With --all: start all groups at once, without the stages, hooks and approvals of their plans.")
  public boolean ignorePlans;

  @Mixin public final Connection clusters;

  public FailoverOptions() {
    this(new Connection());
  }

  public FailoverOptions(Connection clusters) {
    this.clusters = clusters;
  }

  @Option(
      names = "--deployment",
      paramLabel = "NAME",
      description = "Include only groups in this deployment.")
  void deployment(String name) {
    clusters.deployment = name;
  }

  /** A command that skips the question may run in a script, where nobody could answer a plan. */
  public boolean isUnattended() {
    return yes || acceptLoss;
  }

  public String unattendedFlag() {
    return yes ? "--yes" : "--accept-loss";
  }
}
