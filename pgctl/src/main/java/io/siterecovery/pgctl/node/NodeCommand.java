package io.siterecovery.pgctl.node;

import io.siterecovery.pgctl.cli.UsageError;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code pgctl node}. */
@Command(
    name = "node",
    description = "Recover the VMs of a node that is down, or replace the node.",
    subcommands = {RecoverNodeCommand.class, ReplaceNodeCommand.class})
public final class NodeCommand implements Callable<Integer> {

  @Override
  public Integer call() {
    throw new UsageError("a subcommand is required: recover or replace");
  }
}
