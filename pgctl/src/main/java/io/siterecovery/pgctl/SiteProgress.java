package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.GroupPlan.Basis;
import io.siterecovery.pgctl.GroupResult.State;
import io.siterecovery.pgctl.SitePlan.Consent;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.VmPlan.Kind;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Requests what the user has agreed to, and shows its progress. The control plane does the
 * recovery; pgctl only waits for resyncs, and creates Failovers where it cannot create a run.
 */
final class SiteProgress {

    /** Maximum number of resyncs to wait for, since a new one may start when one ends. */
    private static final int MAX_RESYNCS = 5;

    /**
     * @param answers a command for each run that is waiting for a decision
     */
    record Results(List<GroupResult> groups, List<String> answers) {

        static Results of(GroupResult result) {
            return new Results(List.of(result), List.of());
        }

        static Results of(List<Callable<Results>> tasks) {
            List<Results> all = Parallel.run(tasks);
            return new Results(
                    all.stream().flatMap(one -> one.groups().stream()).toList(),
                    all.stream().flatMap(one -> one.answers().stream()).toList());
        }
    }

    private final SitePlanner planner;
    private final SiteCatalog catalog;
    private final Consent consent;
    private final FailoverOptions options;
    private final Terminal terminal;
    private final SiteDisplay display;

    SiteProgress(SitePlanner planner, Consent consent, SiteDisplay display) {
        this.planner = planner;
        this.catalog = planner.catalog();
        this.consent = consent;
        this.options = planner.options();
        this.terminal = options.clusters.terminal();
        this.display = display;
    }

    Results run(List<GroupPlan> plans) {
        List<Callable<Results>> tasks = new ArrayList<>();
        for (StoredRun run : planner.continuedRuns()) {
            List<GroupPlan> own =
                    plans.stream()
                            .filter(
                                    plan ->
                                            plan.basis() instanceof Basis.InRun(var in)
                                                    && in.equals(run))
                            .toList();
            tasks.add(() -> resume(run, own));
        }
        // A plan waits until all its groups have resynced, or it could not keep them in order.
        Map<Object, List<GroupPlan>> units = new LinkedHashMap<>();
        for (GroupPlan plan : plans) {
            if (plan.basis() instanceof Basis.Running(var running)) {
                tasks.add(
                        () ->
                                withConfirmed(
                                        Results.of(
                                                follow(plan, running.location(), running.name()))));
            } else if (!(plan.basis() instanceof Basis.InRun)) {
                Object unit =
                        catalog.plan(plan.group())
                                .<Object>map(own -> List.of(own.namespace(), own.name()))
                                .orElse(plan.group().id());
                units.computeIfAbsent(unit, _ -> new ArrayList<>()).add(plan);
            }
        }
        Set<String> waiting = new HashSet<>();
        for (List<GroupPlan> unit : units.values()) {
            if (unit.stream().anyMatch(plan -> plan.has(Kind.WAITING))) {
                unit.forEach(plan -> waiting.add(plan.group().id()));
                tasks.add(() -> afterResync(unit));
            }
        }
        tasks.addAll(
                start(
                        plans.stream()
                                .filter(plan -> !waiting.contains(plan.group().id()))
                                .filter(
                                        plan ->
                                                plan.basis() instanceof Basis.Checked
                                                        || plan.basis() instanceof Basis.Unchecked)
                                .toList()));
        return Results.of(tasks);
    }

    /** Makes all requests before it returns the watches, so that they start in priority order. */
    private List<Callable<Results>> start(List<GroupPlan> plans) {
        List<Callable<Results>> watches = new ArrayList<>();
        Map<Group, GroupPlan> agreed = new HashMap<>();
        Map<Group, FailoverRequest> requests = new LinkedHashMap<>();
        for (GroupPlan plan : plans) {
            agreed.put(
                    plan.group(),
                    consent.confirmed() ? plan.with(Kind.NEEDS_CONFIRMATION, Kind.READY) : plan);
            plan.request(consent.confirmed())
                    .ifPresentOrElse(
                            request -> requests.put(plan.group(), request),
                            () -> watches.add(() -> Results.of(GroupResult.untouched(plan))));
        }
        new SiteRun(options, catalog)
                .start(requests)
                .forEach(
                        (run, groups) -> {
                            groups.forEach(requests::remove);
                            watches.add(
                                    new SiteRunWatch(
                                                    display,
                                                    run,
                                                    groups.stream().map(agreed::get).toList())
                                            ::follow);
                        });
        Attempts<Group, String> created =
                Attempts.of(
                        List.copyOf(requests.keySet()),
                        group ->
                                location(group)
                                        .submit(
                                                Objects.requireNonNull(requests.get(group)),
                                                options.clusters.settings()));
        for (Group group : requests.keySet()) {
            GroupPlan plan = Objects.requireNonNull(agreed.get(group));
            Failure failure = created.failed().get(group);
            watches.add(
                    () ->
                            Results.of(
                                    failure != null
                                            ? failed(plan, failure)
                                            : follow(
                                                    plan,
                                                    location(group),
                                                    Objects.requireNonNull(
                                                            created.done().get(group)))));
        }
        return watches;
    }

    private FailoverLocation location(Group group) {
        return SitePlanner.location(planner.overview(), group);
    }

    private GroupResult failed(GroupPlan plan, Failure failure) {
        terminal.failure(plan.group().id() + ": " + failure.sentence());
        return GroupResult.untouched(plan);
    }

    /** The user's own rights decide whether a run may stop waiting for people. */
    private Results resume(StoredRun run, List<GroupPlan> groups) {
        if (options.isUnattended() && !Boolean.TRUE.equals(run.spec().unattended())) {
            try {
                Requests.set(run.api(), run.path(), "unattended");
            } catch (Failure e) {
                terminal.warning(
                        "Run %s keeps its approvals and pauses: %s"
                                .formatted(run.name(), e.sentence()));
            }
        }
        return withConfirmed(new SiteRunWatch(display, run, groups).follow());
    }

    /** An earlier request may have lacked the confirmation that the user has now given. */
    private Results withConfirmed(Results earlier) {
        List<GroupResult> results = new ArrayList<>();
        List<GroupPlan> confirmed = new ArrayList<>();
        for (GroupResult result : earlier.groups()) {
            boolean isFinal =
                    result.isComplete()
                            || result.count(State.IN_PROGRESS) > 0
                            || !earlier.answers().isEmpty();
            GroupPlan rest = isFinal ? null : checkAgain(result.group()).orElse(null);
            if (rest == null) {
                results.add(result);
            } else if (addsConfirmedVms(rest)) {
                confirmed.add(rest);
            } else {
                results.add(
                        new GroupResult(
                                result.group(),
                                result.outcome(),
                                GroupResult.untouched(rest).vms()));
            }
        }
        return startLater(confirmed, new Results(results, earlier.answers()));
    }

    private boolean addsConfirmedVms(GroupPlan plan) {
        return consent.confirmed()
                && plan.has(Kind.NEEDS_CONFIRMATION)
                && (consent.anyLoss() || !plan.mayLoseData(true));
    }

    private Optional<GroupPlan> checkAgain(Group group) {
        try {
            return planner.check(group);
        } catch (Failure e) {
            return Optional.of(GroupPlan.blocked(group, e.sentence()));
        }
    }

    /** A request that fails now must not end the watches of the other groups. */
    private Results startLater(List<GroupPlan> plans, Results finished) {
        List<Callable<Results>> tasks = new ArrayList<>(List.of(() -> finished));
        plans.forEach(plan -> FailoverSummary.warn(terminal, plan.group().namespace(), plan.vms()));
        try {
            tasks.addAll(start(plans));
        } catch (Failure e) {
            plans.forEach(plan -> tasks.add(() -> Results.of(failed(plan, e))));
        }
        return Results.of(tasks);
    }

    private Results afterResync(List<GroupPlan> unit) {
        List<GroupPlan> ready = new ArrayList<>();
        List<GroupResult> others = new ArrayList<>();
        List<GroupPlan> checked =
                Parallel.run(
                        unit.stream()
                                .<Callable<GroupPlan>>map(
                                        plan ->
                                                () ->
                                                        plan.has(Kind.WAITING)
                                                                ? awaitResync(plan)
                                                                : plan)
                                .toList());
        for (GroupPlan plan : checked) {
            if (plan.request(false).isPresent() && !display.isTimeUp()) {
                ready.add(plan);
                continue;
            }
            if (!plan.isDone()) {
                terminal.failure(
                        plan.group().id()
                                + (display.isTimeUp() ? ": not ready within --timeout. " : ": ")
                                + plan.refusal());
            }
            others.add(GroupResult.untouched(plan));
        }
        return startLater(ready, new Results(others, List.of()));
    }

    private GroupPlan awaitResync(GroupPlan waiting) {
        Group group = waiting.group();
        Site site =
                planner.overview().replies().stream()
                        .map(ClusterReply::site)
                        .filter(one -> one.name().equals(group.cluster()))
                        .findFirst()
                        .orElseThrow();
        GroupPlan plan = waiting;
        try {
            for (int round = 0; round < MAX_RESYNCS; round++) {
                new ResyncWait(site, group, display::timeLeft, display.printer::update).await();
                plan = planner.check(group).orElse(plan);
                if (!plan.reason().equals("Reprotecting") || display.isTimeUp()) {
                    break;
                }
            }
            return plan;
        } catch (Failure e) {
            return GroupPlan.blocked(group, e.sentence());
        }
    }

    /** Watches a Failover that belongs to no run of this command. */
    private GroupResult follow(GroupPlan plan, FailoverLocation location, String failover) {
        String group = plan.group().id();
        if (options.noWait) {
            terminal.success(group + ": created failover/" + failover);
            return GroupResult.unfinished(plan, Outcome.SUCCEEDED);
        }
        Optional<FailoverStatus> end;
        try {
            end =
                    location.watch(failover)
                            .untilEnd(
                                    display.prompt::accept,
                                    _ -> {},
                                    display.timeLeft().orElse(null));
        } catch (Failure e) {
            terminal.failure(group + ": stopped watching the failover: " + e.sentence());
            return GroupResult.unfinished(plan, Outcome.TIMED_OUT);
        }
        if (end.isEmpty()) {
            terminal.failure(
                    group
                            + " did not finish within --timeout; failover/"
                            + failover
                            + " continues");
            return GroupResult.unfinished(plan, Outcome.TIMED_OUT);
        }
        display.groupEnded(plan.group());
        return display.ended(plan, end.get());
    }
}
