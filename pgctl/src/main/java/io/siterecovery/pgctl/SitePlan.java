package io.siterecovery.pgctl;

import static io.siterecovery.model.UserText.count;

import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.failover.VmPlan;
import io.siterecovery.pgctl.failover.VmPlan.Kind;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Prints the per-VM plan of a command with {@code --all}, and asks for a single confirmation. */
record SitePlan(Overview overview, Route route, List<GroupPlan> groups) {

    /** Maximum number of causes that are printed in full. The rest are only counted. */
    private static final int MAX_CAUSES = 20;

    /**
     * What the user has agreed to.
     *
     * @param confirmed the user has confirmed that the source site is off
     * @param anyLoss the user also accepts data loss that the plan did not show
     */
    record Consent(boolean confirmed, boolean anyLoss) {}

    void print(Terminal terminal, PlanPreview plans) {
        if (groups.isEmpty()) {
            plans.printOpenRuns(terminal);
            return;
        }
        terminal.warning(
                switch (route) {
                    case Route.From from ->
                            (from.emergency() ? "EMERGENCY" : "PLANNED")
                                    + " FAILOVER from "
                                    + from.site()
                                    + " to "
                                    + target();
                    case Route.Failback _ -> "FAILBACK to " + target();
                });
        plans.table().orElseGet(this::table).lines().forEach(terminal::println);
        if (size(Kind.READY) > 0) {
            terminal.success(vms(Kind.READY) + " will be " + done() + off(Kind.READY));
        }
        if (size(Kind.IN_PROGRESS) > 0) {
            terminal.success(vms(Kind.IN_PROGRESS) + " already failing over");
        }
        if (size(Kind.NEEDS_CONFIRMATION) > 0) {
            terminal.warning(
                    "%s can be %s only after you confirm that %s%s: %s"
                            .formatted(
                                    vms(Kind.NEEDS_CONFIRMATION),
                                    done(),
                                    confirmation(),
                                    off(Kind.NEEDS_CONFIRMATION),
                                    UserText.names(names(Kind.NEEDS_CONFIRMATION), name -> name)));
            if (!isSourceLost()) {
                causes(terminal, Kind.NEEDS_CONFIRMATION);
            }
        }
        if (size(Kind.WAITING) > 0) {
            terminal.warning(
                    vms(Kind.WAITING) + " will be " + done() + " once replication has caught up:");
            causes(terminal, Kind.WAITING);
        }
        if (size(Kind.BLOCKED) > 0) {
            terminal.failure(vms(Kind.BLOCKED) + " cannot be " + done() + ":");
            causes(terminal, Kind.BLOCKED);
        }
        groups.forEach(
                plan -> FailoverSummary.warn(terminal, plan.group().namespace(), plan.vms()));
        plans.print(terminal);
    }

    private Table table() {
        Table table = new Table("GROUP", "DEPLOYMENT", "VMS", "DATA LOSS");
        for (GroupPlan plan : groups) {
            table.row(
                    plan.group().id(),
                    overview.deployment(plan.group()).orElse("-"),
                    kinds(List.of(plan)),
                    plan.dataLoss());
        }
        return table;
    }

    /** Such as "2 ready, 1 blocked". */
    static String kinds(List<GroupPlan> groups) {
        Map<Kind, Long> counts =
                groups.stream()
                        .flatMap(plan -> plan.vms().stream())
                        .collect(
                                Collectors.groupingBy(
                                        VmPlan::kind, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .map(kind -> kind.getValue() + " " + kind.getKey().label())
                .collect(Collectors.joining(", "));
    }

    /** Prints each cause once for the VMs of a group that share it. */
    private void causes(Terminal terminal, Kind kind) {
        List<String> causes = new ArrayList<>();
        for (GroupPlan plan : groups) {
            Map<String, List<String>> byCause = new LinkedHashMap<>();
            for (VmPlan vm : plan.vms(kind)) {
                String why = vm.why().isEmpty() ? plan.refusal() : vm.why();
                byCause.computeIfAbsent(why, _ -> new ArrayList<>()).add(vm.name());
            }
            byCause.forEach(
                    (why, vms) ->
                            causes.add(
                                    "%s (%s): %s"
                                            .formatted(
                                                    plan.group().id(),
                                                    UserText.names(vms, name -> name),
                                                    kind == Kind.WAITING
                                                            ? why.lines().findFirst().orElse("")
                                                            : why)));
        }
        causes.stream()
                .limit(MAX_CAUSES)
                .forEach(cause -> terminal.sentence("  - ", "    ", cause));
        if (causes.size() > MAX_CAUSES) {
            terminal.println(
                    "  - and "
                            + (causes.size() - MAX_CAUSES)
                            + " more. Use -n NAMESPACE to narrow the list");
        }
    }

    /** True if every VM would reach the target. */
    boolean isComplete(boolean confirmed) {
        return size(Kind.BLOCKED) + size(Kind.WAITING) == 0
                && (confirmed || size(Kind.NEEDS_CONFIRMATION) == 0);
    }

    /**
     * Prompts once, unless flags make that unnecessary. Only {@code --force} or an interactive
     * answer confirms that the source is off.
     *
     * @return empty if the user declined, or there is no terminal
     */
    Optional<Consent> consent(
            FailoverOptions options, Terminal terminal, Predicate<String> question) {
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
            SourceConfirmation.warn(terminal);
        }
        String action =
                "%s %s %s %s?"
                        .formatted(
                                verb(),
                                count(vms + size(Kind.IN_PROGRESS), "VM"),
                                route.emergency() ? "on" : "to",
                                target());
        if (question.test(
                confirms ? SourceConfirmation.question(confirmation(), action) : action)) {
            return Optional.of(new Consent(confirms || options.force, false));
        }
        if (terminal.interactive()) {
            terminal.error("pgctl: cancelled; nothing was changed");
        } else {
            terminal.confirmationRequired(
                    (loses ? "--accept-loss" : "--yes")
                            + (confirms && !options.force
                                    ? ", and --force to confirm that " + confirmation()
                                    : ""));
        }
        return Optional.empty();
    }

    /**
     * What {@code force} confirms. If the source site is reachable, only some of its nodes are
     * lost.
     */
    String confirmation() {
        String site = route instanceof Route.From from ? from.site() : "the source site";
        return isSourceLost() ? site + " is off" : "the unreachable nodes are off";
    }

    private boolean isSourceLost() {
        return route instanceof Route.From from
                && from.cluster(overview).map(overview::isLost).orElse(true);
    }

    String target() {
        List<String> names =
                groups.stream().flatMap(plan -> plan.target().stream()).distinct().toList();
        if (!names.isEmpty()) {
            return UserText.names(names, name -> name);
        }
        return route instanceof Route.Failback ? "the primary site" : "the other site";
    }

    private String verb() {
        return route.emergency()
                ? "Recover"
                : route instanceof Route.Failback ? "Fail back" : "Fail over";
    }

    String done() {
        return route.emergency()
                ? "recovered"
                : route instanceof Route.Failback ? "failed back" : "failed over";
    }

    private String off(Kind kind) {
        long off =
                groups.stream()
                        .flatMap(plan -> plan.vms(kind).stream())
                        .filter(VmPlan::staysOff)
                        .count();
        return off == 0 ? "" : " (" + off + " will stay powered off)";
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
