package io.siterecovery.pgctl;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.OrderLocation.Wish;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.Progress;
import io.siterecovery.pgctl.failover.VmPlan;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import java.util.Objects;

/**
 * Prints the last lines of a failover: where the group runs, how much data was lost, and what to
 * type next.
 */
final class FailoverSummary {

    private static final String UNSAFE = "UnsafeToRemoveTaints";

    private final Terminal terminal;
    private final GroupName group;
    private final Wish wish;
    private final OrderLocation location;

    FailoverSummary(Terminal terminal, GroupName group, Wish wish, OrderLocation location) {
        this.terminal = terminal;
        this.group = group;
        this.wish = wish;
        this.location = location;
    }

    /** A command with the namespace that it needs. */
    String command(String words) {
        return "pgctl " + words + " -n " + location.namespace();
    }

    private String onGroup(String words) {
        // Without it, the command could reach a group of this name in another deployment.
        String deployment =
                location.central() ? " --deployment " + location.deployment().orElseThrow() : "";
        return "pgctl " + words + " -n " + group.namespace() + deployment;
    }

    int ended(FailoverStatus status) {
        if (Outcome.isCompleted(status)) {
            return moved(status);
        }
        Outcome outcome = Outcome.of(status);
        return switch (outcome) {
            case MOVED -> moved(status);
            case REFUSED -> refused(status);
            case GIVEN_BACK, NOT_ALL_RUN, NO_ANSWER -> failed(status, outcome);
        };
    }

    private int moved(FailoverStatus status) {
        String target = Objects.requireNonNullElse(status.targetCluster(), wish.target());
        List<FailoverStatus.MemberProgress> left = Outcome.leftBehind(status);
        List<FailoverStatus.MemberProgress> all =
                Objects.requireNonNullElse(status.virtualMachines(), List.of());
        List<String> off =
                all.stream()
                        .filter(vm -> vm.state().equals("Stopped"))
                        .map(FailoverStatus.MemberProgress::name)
                        .toList();
        if (left.isEmpty()) {
            terminal.good("Failover completed successfully!");
        } else {
            terminal.warning(
                    "Failover partly completed: %d of %d VMs not recovered"
                            .formatted(left.size(), all.size()));
        }
        if (!off.isEmpty()) {
            terminal.say("Switched off as before: " + Advice.names(off, name -> name));
        }
        terminal.say(
                (left.isEmpty() && off.isEmpty()
                                ? "All VMs now running on "
                                : "All other VMs now running on ")
                        + target
                        + " ("
                        + Progress.seconds(status)
                        + " s; "
                        + Progress.cost(status)
                        + ")");
        left.forEach(vm -> behind(terminal, vm));
        terminal.say(
                "The way back: "
                        + onGroup(
                                (wish.target().equals("primary") ? "failover " : "failback ")
                                        + group.name()));
        return Outcome.of(status).code();
    }

    /** Prints what a dry run says about data loss and single VMs, before the user confirms. */
    static void forecast(Terminal terminal, GroupName group, FailoverStatus dryRun) {
        List<FailoverStatus.MemberProgress> left = Outcome.leftBehind(dryRun);
        List<VmPlan> vms = VmPlan.of(dryRun, List.of());
        boolean movesNoData = Outcome.isCompleted(dryRun) && dryRun.dataLoss() == null;
        terminal.sentence(
                "", "  ", movesNoData ? DataLossText.LABEL + "none" : Progress.cost(dryRun));
        if (!left.isEmpty() && !vms.isEmpty()) {
            terminal.bad("%d of %d VMs will not be recovered".formatted(left.size(), vms.size()));
        }
        left.forEach(vm -> behind(terminal, vm));
        SitePlan.warn(terminal, group.namespace(), vms);
    }

    /** Names a VM that does not come along, and what to do about it. */
    static void behind(Terminal terminal, FailoverStatus.MemberProgress vm) {
        terminal.warning(
                vm.name()
                        + " stays behind, stopped on both sites: "
                        + KubectlCommands.toPgctl(Objects.requireNonNullElse(vm.reason(), "")));
    }

    /** Prints the reason of a refusal. */
    int refused(FailoverStatus status) {
        String reason = Outcome.reason(status);
        String message = plain(status);
        if (reason.equals(UNSAFE)) {
            unsafe(message);
        } else {
            terminal.bad(message);
        }
        hint(reason);
        terminal.error("ERROR: Failover aborted; nothing was changed");
        return Outcome.REFUSED.code();
    }

    /** The message without the words that mark a dry run. */
    static String plain(FailoverStatus status) {
        return KubectlCommands.toPgctl(
                Objects.requireNonNullElse(status.message(), "refused")
                        .replaceFirst(
                                "^dry run, nothing was changed: (it would be refused: )?", ""));
    }

    /** Prints the refusal in the form of the product's pages. */
    private void unsafe(String message) {
        String cluster = message.replaceFirst("(?s).*UNSAFE to remove taints on (\\S+).*", "$1");
        terminal.warning(
                "SAFETY CHECK: Other Protection Groups have running VMs on " + cluster + ":");
        message.lines()
                .filter(line -> line.startsWith("Conflicting PGs: "))
                .flatMap(line -> List.of(line.substring(17).split(", | and ", -1)).stream())
                .forEach(one -> terminal.say("    - " + one));
        message.lines()
                .filter(line -> !line.startsWith("Conflicting PGs: "))
                .forEach(terminal::say);
        terminal.say("This could cause scheduling issues for those VMs");
        if (message.contains("force: true")) {
            terminal.say("To override this safety check, use --force flag (NOT RECOMMENDED)");
        }
    }

    private void hint(String reason) {
        String name = group.name();
        String to = " --to " + wish.target();
        String typed =
                switch (reason) {
                    case "AlreadyThere" ->
                            onGroup(
                                    (wish.target().equals("primary") ? "failover " : "failback ")
                                            + name);
                    case "NotAnswering", "SourceLost" -> "pgctl status";
                    case "ConfirmationNeeded" ->
                            "when the lost site is off for sure: "
                                    + onGroup("failover " + name + to + " --emergency --force");
                    case "LockHeld" -> onGroup("list failovers");
                    default -> "";
                };
        if (!typed.isEmpty()) {
            terminal.say("  Next:  " + typed);
        }
        if (!reason.isEmpty()) {
            terminal.say("  More:  pgctl explain " + reason);
        }
    }

    private int failed(FailoverStatus status, Outcome outcome) {
        terminal.bad(plain(status));
        if (outcome == Outcome.NOT_ALL_RUN) {
            String target = Objects.requireNonNullElse(status.targetCluster(), wish.target());
            List<FailoverStatus.MemberProgress> vms =
                    Objects.requireNonNullElse(status.virtualMachines(), List.of());
            terminal.say(
                    "  The group belongs to "
                            + target
                            + " now; "
                            + vms.stream().filter(vm -> vm.state().equals("Running")).count()
                            + " of "
                            + vms.size()
                            + " VMs run; "
                            + Progress.cost(status));
        }
        terminal.say(
                "  Try again:  "
                        + onGroup(
                                "failover "
                                        + group.name()
                                        + " --to "
                                        + wish.target()
                                        + (wish.emergency() ? " --emergency" : "")));
        terminal.say("  More:       pgctl explain " + Outcome.reason(status));
        return outcome.code();
    }

    int unanswered(String failover, String waiting) {
        terminal.bad("no end in time; the failover continues: " + waiting);
        terminal.say("  Watch it:  " + command("watch " + failover));
        return Outcome.NO_ANSWER.code();
    }

    void interrupted(String failover, boolean granted) {
        terminal.error("The failover continues. Watch it: " + command("watch " + failover));
        if (!granted) {
            terminal.error("Take it back: " + command("cancel " + failover));
        }
    }
}
