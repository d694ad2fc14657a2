package io.siterecovery.pgctl;

import org.jspecify.annotations.Nullable;

/** {@code pgctl failback}: a planned failover to the primary cluster. */
final class FailbackCommand implements CommandSyntax.Command {

    private @Nullable String group;

    private boolean all;

    private MoveOptions options = new MoveOptions();

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about("Moves a group back to the primary cluster.")
                .optional(
                        "GROUP",
                        "Name of the ProtectionGroup, or <namespace>/<name>.",
                        value -> group = value)
                .flag(
                        "--all",
                        "Every group that is not at its primary site. Waits for a running resync.",
                        value -> all = value);
        options.declare(syntax);
    }

    @Override
    public Integer call() {
        if (all == (group != null)) {
            throw new UsageError("name either one GROUP or --all");
        }
        return group == null
                ? new Evacuation(options, new Route.Home()).run()
                : new Move(options, group, "primary", false).run();
    }
}
