package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.GroupResult.State;
import io.siterecovery.pgctl.failover.FailoverWatch;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.Progress;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the parallel watches of a command with {@code --all} share: the terminal and the timeout.
 */
final class SiteDisplay implements AutoCloseable {

    final FailoverOptions options;
    final StatusLine line;
    final CommandPrompt prompt;
    private final Terminal terminal;
    private final int groups;
    private final Set<String> ended = ConcurrentHashMap.newKeySet();
    private final long began = System.nanoTime();

    SiteDisplay(FailoverOptions options, int groups) {
        this.options = options;
        this.groups = groups;
        this.terminal = options.clusters.terminal();
        this.line = new StatusLine(terminal, "0 of %d groups finished".formatted(groups));
        this.prompt = new CommandPrompt(terminal);
    }

    @Override
    public void close() {
        line.close();
        prompt.close();
    }

    void groupEnded(Group group) {
        ended.add(group.id());
        line.update("%d of %d groups finished".formatted(ended.size(), groups));
    }

    /** Reports a Failover that has ended. */
    GroupResult ended(GroupPlan plan, FailoverStatus end) {
        GroupResult result = GroupResult.ended(plan, end);
        report(plan, result, end);
        return result;
    }

    private void report(GroupPlan plan, GroupResult result, FailoverStatus end) {
        String group = plan.group().id();
        if (!Outcome.isCompleted(end)) {
            terminal.failure(group + ": " + FailoverSummary.plain(end));
            return;
        }
        String details =
                " ("
                        + FailoverWatch.secondsSince(began)
                        + " s)"
                        + (end.dataLoss() == null ? "" : ". " + Progress.dataLoss(end));
        if (result.isComplete()) {
            terminal.success(
                    group
                            + (result.count(State.RUNNING) == 0
                                    ? " is powered off on "
                                    : " is running on ")
                            + end.targetCluster()
                            + details);
            return;
        }
        terminal.warning(
                "%s: %d of %d VMs are on %s%s"
                        .formatted(
                                group,
                                result.arrived(),
                                result.vms().size(),
                                end.targetCluster(),
                                details));
        // The plan has already explained the other VMs.
        Outcome.notRecovered(end).stream()
                .filter(
                        vm ->
                                plan.vms().stream()
                                        .noneMatch(
                                                one ->
                                                        one.name().equals(vm.name())
                                                                && !one.why().isEmpty()))
                .forEach(vm -> FailoverSummary.printNotRecovered(terminal, vm));
    }

    Optional<Duration> timeLeft() {
        return Optional.ofNullable(options.timeout)
                .map(seconds -> Duration.ofSeconds(seconds).minusNanos(System.nanoTime() - began));
    }

    boolean isTimeUp() {
        return timeLeft().filter(left -> !left.isPositive()).isPresent();
    }
}
