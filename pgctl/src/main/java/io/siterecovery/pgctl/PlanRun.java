package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.GroupPlan.Basis;
import io.siterecovery.pgctl.GroupResult.State;
import io.siterecovery.pgctl.SitePlan.Consent;
import io.siterecovery.pgctl.SiteRun.Started;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.failover.FailoverWatch;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.Progress;
import io.siterecovery.pgctl.failover.VmPlan.Kind;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the plans of many groups in parallel. No group waits for another. */
final class PlanRun {

    /** Maximum number of resyncs to wait for, since a new one may start when one ends. */
    private static final int MAX_RESYNCS = 5;

    private final SitePlanner planner;
    private final Consent consent;
    private final FailoverOptions options;
    private final Terminal terminal;
    private final long began = System.nanoTime();
    private final StatusLine line;
    private final CommandPrompt prompt;

    PlanRun(SitePlanner planner, Consent consent) {
        this.planner = planner;
        this.consent = consent;
        this.options = planner.options();
        this.terminal = options.clusters.terminal();
        this.line = new StatusLine(terminal, "requesting failovers");
        this.prompt = new CommandPrompt(terminal);
    }

    List<GroupResult> run(List<GroupPlan> plans) {
        AtomicInteger ended = new AtomicInteger();
        try (line;
                prompt) {
            // Create all Failovers before watching any, so that they start in priority order.
            Attempts<Group, Started> requests = request(plans);
            line.update("0 of %d groups finished".formatted(plans.size()));
            return ClusterSurvey.inParallel(
                    plans.stream()
                            .<Callable<GroupResult>>map(
                                    plan ->
                                            () -> {
                                                GroupResult result = finish(plan, requests);
                                                line.update(
                                                        "%d of %d groups finished"
                                                                .formatted(
                                                                        ended.incrementAndGet(),
                                                                        plans.size()));
                                                return result;
                                            })
                            .toList());
        }
    }

    private Attempts<Group, Started> request(List<GroupPlan> plans) {
        Map<Group, FailoverRequest> toCreate = new LinkedHashMap<>();
        plans.forEach(
                plan ->
                        plan.request(consent.confirmed())
                                .ifPresent(request -> toCreate.put(plan.group(), request)));
        return request(toCreate);
    }

    private Attempts<Group, Started> request(Map<Group, FailoverRequest> requests) {
        Map<Group, Started> taken = SiteRun.start(options.clusters, planner.overview(), requests);
        return Attempts.of(
                List.copyOf(requests.keySet()),
                group ->
                        taken.containsKey(group)
                                ? taken.get(group)
                                : create(group, Objects.requireNonNull(requests.get(group))));
    }

    private Started create(Group group, FailoverRequest request) {
        FailoverLocation location = SitePlanner.location(planner.overview(), group);
        return new Started(location, location.submit(request, options.clusters.settings()));
    }

    private GroupResult finish(GroupPlan plan, Attempts<Group, Started> requests) {
        Group group = plan.group();
        Started started = requests.done().get(group);
        Failure failure = requests.failed().get(group);
        try {
            if (failure != null) {
                throw failure;
            }
            if (started != null) {
                return follow(plan, started.location(), started.failover());
            }
            if (plan.basis() instanceof Basis.Running(var running)) {
                return resume(plan, running);
            }
            return plan.has(Kind.WAITING) ? afterResync(plan) : GroupResult.untouched(plan);
        } catch (Failure e) {
            terminal.failure(group.id() + ": " + e.sentence());
            return GroupResult.untouched(plan);
        }
    }

    /** The earlier request may have lacked the confirmation that the user has now given. */
    private GroupResult resume(GroupPlan plan, OpenFailover running) {
        GroupResult result = follow(plan, running.location(), running.name());
        if (result.isComplete() || result.count(State.IN_PROGRESS) > 0) {
            return result;
        }
        Optional<GroupPlan> rest = planner.check(plan.group());
        if (rest.filter(this::addsConfirmedVms).isPresent()) {
            return start(rest.get());
        }
        return rest.map(
                        now ->
                                new GroupResult(
                                        plan.group(),
                                        result.outcome(),
                                        GroupResult.untouched(now).vms()))
                .orElse(result);
    }

    private boolean addsConfirmedVms(GroupPlan plan) {
        return consent.confirmed()
                && plan.has(Kind.NEEDS_CONFIRMATION)
                && (consent.anyLoss() || !plan.mayLoseData(true));
    }

    private GroupResult afterResync(GroupPlan waiting) {
        Group group = waiting.group();
        Site site =
                planner.overview().replies().stream()
                        .map(ClusterReply::site)
                        .filter(one -> one.name().equals(group.cluster()))
                        .findFirst()
                        .orElseThrow();
        GroupPlan plan = waiting;
        for (int round = 0; round < MAX_RESYNCS; round++) {
            new ResyncWait(site, group, this::timeLeft, line::update).await();
            plan = planner.check(group).orElse(plan);
            if (!plan.reason().equals("Reprotecting") || isTimeUp()) {
                break;
            }
        }
        if (plan.request(false).isPresent() && !isTimeUp()) {
            return start(plan);
        }
        if (!plan.isDone()) {
            terminal.failure(
                    group.id()
                            + (isTimeUp() ? ": not ready within --timeout. " : ": ")
                            + plan.refusal());
        }
        return GroupResult.untouched(plan);
    }

    private GroupResult start(GroupPlan plan) {
        Group group = plan.group();
        SitePlan.warn(terminal, group.namespace(), plan.vms());
        Started started =
                Objects.requireNonNull(
                        request(Map.of(group, plan.request(consent.confirmed()).orElseThrow()))
                                .done()
                                .get(group));
        return follow(plan, started.location(), started.failover());
    }

    private GroupResult follow(GroupPlan planned, FailoverLocation location, String failover) {
        GroupPlan plan =
                consent.confirmed() ? planned.with(Kind.NEEDS_CONFIRMATION, Kind.READY) : planned;
        String group = plan.group().id();
        if (options.noWait) {
            terminal.success(group + ": created failover/" + failover);
            return GroupResult.unfinished(plan, Outcome.SUCCEEDED);
        }
        Optional<FailoverStatus> end;
        try {
            end =
                    location.watch(failover)
                            .untilEnd(prompt::accept, _ -> {}, timeLeft().orElse(null));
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
        GroupResult result = GroupResult.ended(plan, end.get());
        report(plan, result, end.get());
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

    private Optional<Duration> timeLeft() {
        return Optional.ofNullable(options.timeout)
                .map(seconds -> Duration.ofSeconds(seconds).minusNanos(System.nanoTime() - began));
    }

    private boolean isTimeUp() {
        return timeLeft().filter(left -> !left.isPositive()).isPresent();
    }
}
