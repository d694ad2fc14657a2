package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.quickstart.HardwareOrders.Answer;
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

/** Injects or removes a fault in the world of a quickstart that runs in another terminal. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class HardwareCommand implements Callable<Integer> {

    /** {@code bin/sandbox power}. */
    @Command(
            name = "power",
            description = {
                "Takes the power from a site, or from one of its nodes, in the world of a running"
                        + " quickstart, and gives it back.",
                "A site goes down with its API server, nodes, agents and replicas; a node with its"
                        + " agent and replicas, while VMIs, pods and attachments of its VMs stay."
            })
    public static final class Power extends HardwareCommand {
        @Parameters(index = "0", paramLabel = "off|on")
        private String what = "";

        @Parameters(
                index = "1",
                paramLabel = "NAME",
                description = "cluster1 (primary), cluster2 (dr), or a node: cluster1-node1")
        private String name = "";

        @Option(
                names = "--virt-api-seconds",
                paramLabel = "S",
                description =
                        "with on and a site: how long virt-api stays down, so that writes to VMs fail (default: 2; about 25 on real KubeVirt)")
        private @Nullable Integer virtApiSeconds;

        @Override
        List<String> order() {
            return virtApiSeconds != null && what.equals("on")
                    ? List.of("power", "on-slowly", virtApiSeconds.toString(), name)
                    : order("power", what, List.of("off", "on"), List.of(name));
        }
    }

    /** {@code bin/sandbox link}. */
    @Command(
            name = "link",
            description =
                    "Cuts replication between two nodes, or between the sites, in the world of a"
                            + " running quickstart, and heals it.")
    public static final class Link extends HardwareCommand {
        @Parameters(index = "0", paramLabel = "cut|heal")
        private String what = "";

        @Parameters(
                index = "1..*",
                arity = "0..2",
                paramLabel = "NODE",
                description = "two nodes; default: every two of different sites")
        private List<String> ends = new ArrayList<>();

        @Override
        List<String> order() {
            return order("link", what, List.of("cut", "heal"), ends);
        }
    }

    /** {@code bin/sandbox api}. */
    @Command(
            name = "api",
            description =
                    "Stops the API server of a cluster of a running quickstart, and starts it again."
                            + " VMs and replication go on.")
    public static final class Api extends HardwareCommand {
        @Parameters(index = "0", paramLabel = "stop|start")
        private String what = "";

        @Parameters(
                index = "1",
                paramLabel = "NAME",
                description = "cluster1 (primary), cluster2 (dr) or cluster3 (quorum)")
        private String name = "";

        @Override
        List<String> order() {
            return order("api", what, List.of("stop", "start"), List.of(name));
        }
    }

    /** {@code bin/sandbox kafka}. */
    @Command(
            name = "kafka",
            description =
                    "Stops Kafka in a running quickstart, and starts it again. VMs and replication continue.")
    public static final class Kafka extends HardwareCommand {
        @Parameters(index = "0", paramLabel = "stop|start")
        private String what = "";

        @Option(
                names = "--empty",
                description =
                        "with start: without topics, records and the deployments' users, as after a loss of Kafka's disks")
        private boolean empty;

        @Override
        List<String> order() {
            return empty
                    ? order("kafka", what, List.of("start"), List.of("empty"))
                    : order("kafka", what, List.of("stop", "start"), List.of());
        }
    }

    /** {@code bin/sandbox site}. */
    @Command(
            name = "site",
            description = {
                "Destroys a site of a running quickstart with all its disks, and starts an empty cluster in its place.",
                "It prints the pgctl commands that give the new cluster its role."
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
        List<String> order() {
            return order("site", what, List.of("rebuild"), List.of(name));
        }
    }

    /** {@code bin/sandbox module}. */
    @Command(
            name = "module",
            description =
                    "Unloads DRBD's kernel module on a node of a running quickstart, and loads it"
                            + " again.")
    public static final class Module extends HardwareCommand {
        @Parameters(index = "0", paramLabel = "unload|load")
        private String what = "";

        @Parameters(index = "1", paramLabel = "NODE", description = "as in cluster1-node1")
        private String node = "";

        @Override
        List<String> order() {
            return order("module", what, List.of("unload", "load"), List.of(node));
        }
    }

    /** {@code bin/sandbox operator}. */
    @Command(
            name = "operator",
            description = {
                "Stops the DRBD Operator of a quickstart with --storage drbd-operator, and starts it"
                        + " again; or fills the storage pool of a cluster, and frees it.",
                "Disks that are replicated already go on."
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
        List<String> order() {
            return order(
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
                    "Says how often the guest of each VM of a running quickstart has written, and"
                            + " which VMs have started without their last writes.")
    public static final class Writes extends HardwareCommand {
        @Override
        List<String> order() {
            return List.of("writes", "count");
        }
    }

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            description = "the one that the quickstart was given (default: target/quickstart)")
    private @Nullable Path state;

    private HardwareCommand() {}

    /** As {@link HardwareOrders} takes it. */
    abstract List<String> order();

    List<String> order(String command, String what, List<String> known, List<String> names) {
        if (!known.contains(what) && spec != null) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    "%s takes %s, not %s".formatted(command, String.join(" or ", known), what));
        }
        List<String> order = new ArrayList<>(List.of(command, what));
        order.addAll(names);
        return order;
    }

    @Override
    public Integer call() {
        List<String> order = order();
        try {
            Answer answer = ControlChannel.order(StateFolder.shown(StateFolder.of(state)), order);
            (answer.accepted() ? System.out : System.err).println(answer.text());
            return answer.accepted() ? 0 : 1;
        } catch (QuickstartFailure e) {
            System.err.println(e.getMessage());
            return 1;
        }
    }
}
