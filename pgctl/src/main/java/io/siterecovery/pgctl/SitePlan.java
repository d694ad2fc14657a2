package io.siterecovery.pgctl;

import static io.siterecovery.pgctl.StatusCommand.count;

import io.siterecovery.pgctl.failover.VmPlan;
import io.siterecovery.pgctl.failover.VmPlan.Kind;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the plan of a command with {@code --all}, counted in VMs, and asks the one question. */
record SitePlan(Overview overview, Route route, List<GroupPlan> groups) {

    /** Maximum number of causes that are printed in full. The rest is counted. */
    private static final int MAX_CAUSES = 20;

    /**
     * What the user has agreed to.
     *
     * @param confirmed the source site is off
     * @param anyLoss also a data loss that the plan has not shown
     */
    record Consent(boolean confirmed, boolean anyLoss) {}

    void print(Terminal terminal) {
        terminal.warning(
                switch (route) {
                    case Route.From from ->
                            (from.emergency() ? "EMERGENCY" : "PLANNED")
                                    + " FAILOVER from "
                                    + from.site()
                                    + " to "
                                    + target();
                    case Route.Home _ -> "FAILBACK to " + target();
                });
        table().lines().forEach(terminal::say);
        if (size(Kind.READY) > 0) {
            terminal.good(vms(Kind.READY) + " will be " + done() + off(Kind.READY));
        }
        if (size(Kind.IN_PROGRESS) > 0) {
            terminal.good(vms(Kind.IN_PROGRESS) + " in failovers that are already in progress");
        }
        if (size(Kind.NEEDS_CONFIRMATION) > 0) {
            terminal.warning(
                    "%s can be %s only after you confirm that %s%s: %s"
                            .formatted(
                                    vms(Kind.NEEDS_CONFIRMATION),
                                    done(),
                                    claim(),
                                    off(Kind.NEEDS_CONFIRMATION),
                                    Advice.names(names(Kind.NEEDS_CONFIRMATION), name -> name)));
            if (!isSourceLost()) {
                causes(terminal, Kind.NEEDS_CONFIRMATION);
            }
        }
        if (size(Kind.WAITING) > 0) {
            terminal.warning(vms(Kind.WAITING) + " will follow when replication has caught up:");
            causes(terminal, Kind.WAITING);
        }
        if (size(Kind.BLOCKED) > 0) {
            terminal.bad(vms(Kind.BLOCKED) + " cannot be " + done() + ":");
            causes(terminal, Kind.BLOCKED);
        }
        groups.forEach(plan -> warn(terminal, plan.group().namespace(), plan.vms()));
    }

    /** Every warning is printed, however many there are: each is about a VM that will start. */
    static void warn(Terminal terminal, String namespace, List<VmPlan> vms) {
        vms.stream()
                .filter(vm -> !vm.warning().isEmpty())
                .forEach(vm -> terminal.warning(namespace + "/" + vm.name() + " " + vm.warning()));
    }

    private Table table() {
        Table table = new Table("GROUP", "DEPLOYMENT", "VMS", "DATA LOSS");
        for (GroupPlan plan : groups) {
            table.row(
                    plan.group().id(),
                    overview.deployment(plan.group()).orElse("-"),
                    Stream.of(Kind.values())
                            .filter(plan::has)
                            .map(kind -> plan.vms(kind).size() + " " + kind.label())
                            .collect(Collectors.joining(", ")),
                    plan.dataLoss());
        }
        return table;
    }

    /** Prints each cause once for the VMs of a group that share it. */
    private void causes(Terminal terminal, Kind kind) {
        List<String> causes = new ArrayList<>();
        for (GroupPlan plan : groups) {
            Map<String, List<String>> byCause = new LinkedHashMap<>();
            for (VmPlan vm : plan.vms(kind)) {
                String why =
                        vm.why().isEmpty() ? plan.refusal() : KubectlCommands.toPgctl(vm.why());
                byCause.computeIfAbsent(why, _ -> new ArrayList<>()).add(vm.name());
            }
            byCause.forEach(
                    (why, vms) ->
                            causes.add(
                                    "%s (%s): %s"
                                            .formatted(
                                                    plan.group().id(),
                                                    Advice.names(vms, name -> name),
                                                    kind == Kind.WAITING
                                                            ? why.lines().findFirst().orElse("")
                                                            : why)));
        }
        causes.stream()
                .limit(MAX_CAUSES)
                .forEach(cause -> terminal.sentence("  - ", "    ", cause));
        if (causes.size() > MAX_CAUSES) {
            terminal.say(
                    "  - and "
                            + (causes.size() - MAX_CAUSES)
                            + " more; add -n NAMESPACE to see fewer groups");
        }
    }

    /** True if every VM would reach the target. */
    boolean isComplete(boolean confirmed) {
        return size(Kind.BLOCKED) + size(Kind.WAITING) == 0
                && (confirmed || size(Kind.NEEDS_CONFIRMATION) == 0);
    }

    /**
     * Asks once, unless flags have answered. Only {@code --force} or a user's answer confirms that
     * the source is off.
     *
     * @return empty if the user has declined, or cannot be asked
     */
    Optional<Consent> consent(MoveOptions options, Terminal terminal, Predicate<String> question) {
        boolean loses = groups.stream().anyMatch(plan -> plan.mayLoseData(options.force));
        if (options.acceptLoss || (options.yes && !loses)) {
            return Optional.of(new Consent(options.force, options.acceptLoss));
        }
        int vms = size(Kind.READY) + size(Kind.WAITING) + size(Kind.NEEDS_CONFIRMATION);
        if (vms == 0 && !(options.force && size(Kind.IN_PROGRESS) > 0)) {
            return Optional.of(new Consent(false, false));
        }
        boolean confirms = size(Kind.NEEDS_CONFIRMATION) > 0;
        if (confirms && terminal.interactive()) {
            terminal.warning(
                    "If those VMs still run at their old site, both sites write to their disks and the data diverges.");
        }
        String action =
                "%s %s %s %s?"
                        .formatted(
                                verb(),
                                count(vms + size(Kind.IN_PROGRESS), "VM"),
                                route.emergency() ? "on" : "to",
                                target());
        if (question.test(confirms ? "Confirm that " + claim() + ". " + action : action)) {
            return Optional.of(new Consent(confirms || options.force, false));
        }
        terminal.error(
                terminal.interactive()
                        ? "pgctl: cancelled; nothing was changed"
                        : "pgctl: nothing was changed: there is no terminal to ask on. Add "
                                + (loses ? "--accept-loss" : "--yes")
                                + (confirms && !options.force
                                        ? ", and --force to confirm that " + claim()
                                        : ""));
        return Optional.empty();
    }

    /** What {@code force} asserts. If the source site still answers, only some hosts are gone. */
    String claim() {
        String site = route instanceof Route.From from ? from.site() : "the source site";
        return isSourceLost() ? site + " is off" : "the unreachable hosts are off";
    }

    private boolean isSourceLost() {
        return route instanceof Route.From from
                && from.cluster(overview).map(overview::isLost).orElse(true);
    }

    String target() {
        List<String> names =
                groups.stream().flatMap(plan -> plan.target().stream()).distinct().toList();
        if (!names.isEmpty()) {
            return Advice.names(names, name -> name);
        }
        return route instanceof Route.Home ? "the primary site" : "the other site";
    }

    private String verb() {
        return route.emergency()
                ? "Recover"
                : route instanceof Route.Home ? "Fail back" : "Fail over";
    }

    String done() {
        return route.emergency()
                ? "recovered"
                : route instanceof Route.Home ? "failed back" : "failed over";
    }

    private String off(Kind kind) {
        long off =
                groups.stream()
                        .flatMap(plan -> plan.vms(kind).stream())
                        .filter(VmPlan::staysOff)
                        .count();
        return off == 0 ? "" : " (" + off + " switched off, and not started)";
    }

    private String vms(Kind kind) {
        return count(size(kind), "VM");
    }

    private int size(Kind kind) {
        return groups.stream().mapToInt(plan -> plan.vms(kind).size()).sum();
    }

    private List<String> names(Kind kind) {
        return groups.stream()
                .flatMap(
                        plan ->
                                plan.vms(kind).stream()
                                        .map(vm -> plan.group().namespace() + "/" + vm.name()))
                .toList();
    }
}
