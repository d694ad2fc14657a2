package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.quickstart.FaultInjector.Response;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Injects or clears a fault in a quickstart that is running in another terminal. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class HardwareCommand implements Callable<Integer> {

  /** {@code bin/sandbox power}. */
  @Command(
      name = "power",
      description = {
        "Power a site or a node off or on in a running quickstart.",
        "Powering off a site stops its API server, nodes, agents and replicas. Powering off a node"
            + " stops its agent and replicas, but leaves the VMIs, pods and volume attachments of its VMs in place."
      })
  public static final class Power extends HardwareCommand {
    @Parameters(index = "0", paramLabel = "off|on")
    private String what = "";

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "cluster1 (primary), cluster2 (dr), or a node such as cluster1-node1")
    private String name = "";

    @Option(
        names = "--virt-api-seconds",
        paramLabel = "S",
        description =
            "when powering on a site, seconds until virt-api is up and VMs can be modified (default: 2; real KubeVirt takes about 25)")
    private @Nullable Integer virtApiSeconds;

    @Override
    List<String> arguments() {
      return virtApiSeconds != null && what.equals("on")
          ? List.of("power", "on-slowly", virtApiSeconds.toString(), name)
          : arguments("power", what, List.of("off", "on"), List.of(name));
    }
  }

  /** {@code bin/sandbox agents}. */
  @Command(
      name = "agents",
      description = {
        "Stop or start a site's node agents in a running quickstart.",
        "VMs and replication keep running. Agents that are off stay off after a power cut."
      })
  public static final class Agents extends HardwareCommand {
    @Parameters(index = "0", paramLabel = "off|on")
    private String what = "";

    @Parameters(
        index = "1",
        paramLabel = "CLUSTER",
        description = "cluster1 (primary) or cluster2 (dr)")
    private String name = "";

    @Override
    List<String> arguments() {
      return arguments("agents", what, List.of("off", "on"), List.of(name));
    }
  }

  /** {@code bin/sandbox link}. */
  @Command(
      name = "link",
      description =
          "Cut or restore replication between two nodes, or between the sites, in a running quickstart.")
  public static final class Link extends HardwareCommand {
    @Parameters(index = "0", paramLabel = "cut|heal")
    private String what = "";

    @Parameters(
        index = "1..*",
        arity = "0..2",
        paramLabel = "NODE",
        description = "two nodes (default: all links between the sites)")
    private List<String> ends = new ArrayList<>();

    @Override
    List<String> arguments() {
      return arguments("link", what, List.of("cut", "heal"), ends);
    }
  }

  /** {@code bin/sandbox api}. */
  @Command(
      name = "api",
      description =
          "Stop or start a cluster's API server in a running quickstart. VMs and replication keep running.")
  public static final class Api extends HardwareCommand {
    @Parameters(index = "0", paramLabel = "stop|start")
    private String what = "";

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "cluster1 (primary), cluster2 (dr) or cluster3 (quorum)")
    private String name = "";

    @Override
    List<String> arguments() {
      return arguments("api", what, List.of("stop", "start"), List.of(name));
    }
  }

  /** {@code bin/sandbox kafka}. */
  @Command(
      name = "kafka",
      description =
          "Stop or start Kafka in a running quickstart. VMs and replication keep running.")
  public static final class Kafka extends HardwareCommand {
    @Parameters(index = "0", paramLabel = "stop|start")
    private String what = "";

    @Option(
        names = "--empty",
        description =
            "with start, discard all topics, records and deployment users, as if Kafka had lost its disks")
    private boolean empty;

    @Override
    List<String> arguments() {
      return empty
          ? arguments("kafka", what, List.of("start"), List.of("empty"))
          : arguments("kafka", what, List.of("stop", "start"), List.of());
    }
  }

  /** {@code bin/sandbox site}. */
  @Command(
      name = "site",
      description = {
        "Destroy a site and its disks in a running quickstart, and replace it with an empty cluster.",
        "Prints the pgctl commands that add the new cluster to the deployments."
      })
  public static final class Site extends HardwareCommand {
    @Parameters(index = "0", paramLabel = "rebuild")
    private String what = "";

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "cluster1 (primary) or cluster2 (dr)")
    private String name = "";

    @Override
    List<String> arguments() {
      return arguments("site", what, List.of("rebuild"), List.of(name));
    }
  }

  /** {@code bin/sandbox module}. */
  @Command(
      name = "module",
      description = "Unload or load the DRBD kernel module on a node in a running quickstart.")
  public static final class Module extends HardwareCommand {
    @Parameters(index = "0", paramLabel = "unload|load")
    private String what = "";

    @Parameters(index = "1", paramLabel = "NODE", description = "node name, such as cluster1-node1")
    private String node = "";

    @Override
    List<String> arguments() {
      return arguments("module", what, List.of("unload", "load"), List.of(node));
    }
  }

  /** {@code bin/sandbox operator}. */
  @Command(
      name = "operator",
      description = {
        "Stop or start the DRBD Operator, or fill or free a cluster's storage pool.",
        "Requires a quickstart started with --storage drbd-operator. Existing disks keep replicating."
      })
  public static final class Operator extends HardwareCommand {
    @Parameters(index = "0", paramLabel = "stop|start|full|free")
    private String what = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "CLUSTER",
        description = "for full and free: cluster1 (primary) or cluster2 (dr)")
    private String name = "";

    @Override
    List<String> arguments() {
      return arguments(
          "operator",
          what,
          List.of("stop", "start", "full", "free"),
          name.isEmpty() ? List.of() : List.of(name));
    }
  }

  /** {@code bin/sandbox writes}. */
  @Command(
      name = "writes",
      description =
          "Show each guest's write count in a running quickstart, and list the VMs that lost writes.")
  public static final class Writes extends HardwareCommand {
    @Override
    List<String> arguments() {
      return List.of("writes", "count");
    }
  }

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--state",
      paramLabel = "DIR",
      description = "state directory of the quickstart (default: target/quickstart)")
  private @Nullable Path state;

  private HardwareCommand() {}

  /** The command in the form that {@link FaultInjector} accepts. */
  abstract List<String> arguments();

  List<String> arguments(String command, String what, List<String> known, List<String> names) {
    if (!known.contains(what) && spec != null) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "%s expects %s, not %s".formatted(command, String.join(" or ", known), what));
    }
    List<String> order = new ArrayList<>(List.of(command, what));
    order.addAll(names);
    return order;
  }

  @Override
  public Integer call() {
    List<String> order = arguments();
    try {
      Response response = ControlChannel.send(StateFolder.shown(StateFolder.of(state)), order);
      (response.accepted() ? System.out : System.err).println(response.text());
      return response.accepted() ? 0 : 1;
    } catch (QuickstartFailure e) {
      System.err.println(e.getMessage());
      return 1;
    }
  }
}
