package io.siterecovery.pgctl;

import org.jspecify.annotations.Nullable;

/** Options of all commands that move groups. */
final class MoveOptions {

    boolean dryRun;
    boolean yes;
    boolean acceptLoss;
    boolean force;
    boolean partial;
    @Nullable String reason;
    boolean noWait;
    @Nullable Integer timeout;

    final Connection clusters = new Connection();

    void declare(CommandSyntax syntax) {
        syntax.flag(
                        "--dry-run",
                        "Only say what would happen, or why it would be refused.",
                        value -> dryRun = value)
                .flag(
                        "-y, --yes",
                        "Do not ask. It does not cover a loss of data.",
                        value -> yes = value)
                .flag(
                        "--accept-loss",
                        "Do not ask, even if data may be lost.",
                        value -> acceptLoss = value)
                .flag(
                        "--force",
                        "Confirms that the lost site is off, if DRBD does not prove it. It also "
                                + "removes DRBD's taints from nodes where other groups have VMs.",
                        value -> force = value)
                .flag(
                        "--partial",
                        "Move the other VMs if some of the group cannot go.",
                        value -> partial = value)
                .text(
                        "--reason",
                        "TEXT",
                        "The reason, for the audit trail.",
                        value -> reason = value)
                .text(
                        "--deployment",
                        "NAME",
                        "Only groups of this deployment.",
                        value -> clusters.deployment = value)
                .flag(
                        "--no-wait",
                        "Order it, and do not wait for the end.",
                        value -> noWait = value)
                .timeout(
                        "Stop waiting after this time. The failover continues.",
                        value -> timeout = value);
        clusters.declare(syntax, "Namespace of the group.");
    }
}
