package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.OrderLocation.Wish;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.Progress;
import io.siterecovery.pgctl.output.Terminal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Moves one group: makes a dry run, asks the user, creates the order, and prints its progress. */
final class Move {

    private static final String UNREACHABLE = "NotAnswering";

    private final MoveOptions options;
    private final Connection clusters;
    private final Terminal terminal;
    private final GroupName group;
    private final boolean choosesSurvivor;
    private Wish wish;

    /**
     * @param to null for the DR site, or in an emergency the site that survived
     */
    Move(MoveOptions options, String group, @Nullable String to, boolean emergency) {
        String target = to == null ? "dr" : to;
        this.choosesSurvivor = to == null && emergency;
        this.options = options;
        this.clusters = options.clusters;
        this.terminal = clusters.terminal();
        this.group = GroupName.of(group, options.clusters.namespace());
        this.wish =
                new Wish(
                        // The deployment may have other names for its clusters than pgctl.
                        clusters.site(target)
                                .filter(site -> site.role() != Site.Role.GIVEN)
                                .map(site -> site.role().word())
                                .orElse(target),
                        emergency,
                        options.force,
                        options.partial,
                        options.dryRun,
                        options.reason);
    }

    /** The exit code. */
    int run() {
        OrderLocation location = OrderLocation.find(clusters, group, wish.target());
        if (options.dryRun) {
            terminal.good("Dry run mode - no changes will be made");
            sayDeployment(location);
        }
        FailoverStatus preflight = check(location);
        if (options.dryRun) {
            return new DryRun(clusters, location, wish).report(preflight);
        }
        FailoverSummary ending = new FailoverSummary(terminal, group, wish, location);
        if (!Outcome.isCompleted(preflight)) {
            return ending.refused(preflight);
        }
        describe(location, preflight);
        if (!agreed(preflight)) {
            return Pgctl.FAILED;
        }
        String failover = location.order(wish, clusters.settings());
        if (options.noWait) {
            terminal.good("Ordered as failover/" + failover);
            terminal.say("  Watch it: " + ending.command("watch " + failover));
            return Outcome.MOVED.code();
        }
        terminal.say(
                terminal.dim(
                        "Until step 3 it can be taken back: "
                                + ending.command("cancel " + failover)));
        return new Follower(clusters, location, wish, options.timeout).follow(failover);
    }

    /** Only the control plane knows for certain that the DR site is the one that is lost. */
    private FailoverStatus check(OrderLocation location) {
        FailoverStatus toDr = ask(location, wish);
        if (!choosesSurvivor || !Outcome.reason(toDr).equals(UNREACHABLE)) {
            return toDr;
        }
        FailoverStatus toPrimary = ask(location, wish.to("primary"));
        if (Outcome.reason(toPrimary).equals(UNREACHABLE)) {
            return toDr;
        }
        wish = wish.to("primary");
        return toPrimary;
    }

    private FailoverStatus ask(OrderLocation location, Wish request) {
        try (WaitingLine waitingLine = new WaitingLine(terminal, "checking")) {
            return location.ask(
                    request, clusters, waitingLine::now, options.timeout, options.dryRun);
        }
    }

    private void describe(OrderLocation location, FailoverStatus preflight) {
        String source = Objects.requireNonNullElse(preflight.sourceCluster(), "?");
        String target = Objects.requireNonNullElse(preflight.targetCluster(), wish.target());
        terminal.warning("FAILOVER OPERATION");
        terminal.say(
                "Protection Group: " + group.name() + " (namespace " + group.namespace() + ")");
        sayDeployment(location);
        terminal.say("Source: " + source + running(location, source));
        terminal.say("Target: " + target);
        FailoverSummary.forecast(terminal, group, preflight);
        terminal.say("This will:");
        terminal.say("1. Stop VMs on " + source);
        terminal.say("2. Wait for DRBD locks to release");
        terminal.say("3. Start VMs on " + target);
    }

    private void sayDeployment(OrderLocation location) {
        location.deployment().ifPresent(name -> terminal.say("Deployment: " + name));
    }

    private String running(OrderLocation location, String source) {
        return clusters.workloads().stream()
                .flatMap(site -> Groups.find(site, group).stream())
                .filter(seen -> seen.cluster().equals(source))
                .findFirst()
                .map(seen -> " (" + seen.running() + " VMs running)")
                .orElseGet(
                        () ->
                                location.group()
                                        .filter(_ -> wish.emergency())
                                        .map(
                                                seen ->
                                                        " ("
                                                                + seen.size()
                                                                + " VMs; it does not answer)")
                                        .orElse(""));
    }

    private boolean agreed(FailoverStatus preflight) {
        boolean lossless =
                preflight.dataLoss() == null || preflight.dataLoss().verdict().equals("NoLoss");
        if (options.acceptLoss || (options.yes && lossless)) {
            return true;
        }
        if (!terminal.interactive()) {
            terminal.error(
                    "pgctl: nothing was changed: there is no terminal to ask on. Add "
                            + (lossless ? "--yes" : "--accept-loss: " + Progress.cost(preflight)));
            return false;
        }
        return terminal.confirm("Continue?");
    }
}
