package io.siterecovery.sandbox;

import io.siterecovery.sandbox.quickstart.HardwareCommand;
import io.siterecovery.sandbox.quickstart.QuickstartCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** {@code bin/sandbox}: a simulated environment in which the control plane can run. */
@Command(
    name = "bin/sandbox",
    description =
        "Run Site Recovery in a simulated environment with Kubernetes, KubeVirt, CSI, DRBD and Kafka.",
    subcommands = {
      QuickstartCommand.class,
      HardwareCommand.Power.class,
      HardwareCommand.Agents.class,
      HardwareCommand.Link.class,
      HardwareCommand.Api.class,
      HardwareCommand.Kafka.class,
      HardwareCommand.Site.class,
      HardwareCommand.Module.class,
      HardwareCommand.Operator.class,
      HardwareCommand.Writes.class,
      HelpCommand.class
    },
    mixinStandardHelpOptions = true)
public final class Sandbox {

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Sandbox()).execute(arguments));
  }
}
