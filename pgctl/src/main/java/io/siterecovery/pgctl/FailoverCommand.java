package io.siterecovery.pgctl;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code pgctl failover}: moves one group, or all groups of a site. */
final class FailoverCommand implements CommandSyntax.Command {

    private @Nullable String group;

    private @Nullable String target;

    private boolean emergency;

    private boolean all;

    private @Nullable String from;

    private MoveOptions options = new MoveOptions();

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about("Moves a group to the other cluster.")
                .exitCodes(
                        "0:the group runs on the target",
                        "1:refused; nothing was changed",
                        "2:the command line is wrong",
                        "3:failed, and given back to the cluster where it ran",
                        "4:the target has the group, and not all VMs run",
                        "5:no answer in time; the failover continues",
                        "130:Ctrl-C; the failover continues")
                .optional(
                        "GROUP",
                        "Name of the ProtectionGroup, or <namespace>/<name>.",
                        value -> group = value)
                .text(
                        "--to, --to-cluster",
                        "CLUSTER",
                        "Cluster to move to; default: the DR cluster, or in an emergency the one that survived.",
                        value -> target = value)
                .flag(
                        "--emergency",
                        "The cluster that the group runs on may be lost.",
                        value -> emergency = value)
                .flag(
                        "--all",
                        "Every VM that is left on the cluster that --from names. Can be repeated.",
                        value -> all = value)
                .text(
                        "--from",
                        "CLUSTER",
                        "With --all: the cluster that is lost or shall be empty.",
                        value -> from = value);
        options.declare(syntax);
    }

    @Override
    public Integer call() {
        if (all != (from != null) || all == (group != null)) {
            throw new UsageError("name either one GROUP, or --all and --from <cluster>");
        }
        if (from != null) {
            return new Evacuation(options, new Route.From(from, target, emergency)).run();
        }
        return new Move(options, Objects.requireNonNull(group), target, emergency).run();
    }
}
