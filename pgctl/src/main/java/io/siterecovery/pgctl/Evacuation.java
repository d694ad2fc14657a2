package io.siterecovery.pgctl;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.SitePlan.Consent;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.failover.VmPlan;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Implements {@code failover --all} and {@code failback --all}: plans every group that still has
 * VMs to fail over, asks for one confirmation, and runs the plan. It is stateless, so running it
 * again picks up the remaining VMs.
 */
final class Evacuation {

    private final FailoverOptions options;
    private final Connection clusters;
    private final Terminal terminal;
    private final Overview overview;
    private final Route route;
    private final Set<String> reportedSites = new ConcurrentSkipListSet<>();

    Evacuation(FailoverOptions options, Route route) {
        this.options = options;
        this.clusters = options.clusters;
        this.terminal = clusters.terminal();
        this.overview = new Overview(ClusterSurvey.of(clusters, clusters.namespace));
        requireGroups(route);
        this.route = route.resolved(overview);
    }

    /**
     * Fails if a required cluster cannot be listed, because "nothing to do" could then be false.
     */
    private void requireGroups(Route wanted) {
        for (ClusterReply reply : overview.replies()) {
            Site site = reply.site();
            boolean mayBeLost =
                    wanted instanceof Route.From from
                            && site.isCalled(from.site())
                            && !overview.survivors(site).isEmpty();
            if (site.hasWorkloads() && !mayBeLost && reply.failure().isPresent()) {
                throw reply.failure().get();
            }
        }
    }

    /** The quorum cluster has no groups, which says nothing about the sites. */
    private void requireWorkloadCluster() {
        if (overview.groups().isEmpty()
                && !overview.zones().isEmpty()
                && overview.replies().size() == 1) {
            throw new Failure(
                    Failure.Kind.NOT_FOUND,
                    "this is the quorum cluster, and it has no protection groups. Use the kubeconfig of the target site, or add the sites with: pgctl config add-cluster");
        }
    }

    /** Returns the exit code. */
    int run() {
        SiteCatalog catalog = SiteCatalog.read(overview, options);
        SitePlanner planner = new SitePlanner(overview, route, options, catalog, this::dryRun);
        SitePlan plan = new SitePlan(overview, route, plan(planner));
        PlanPreview plans = new PlanPreview(plan, catalog, options);
        if (plan.groups().isEmpty() && planner.continuedRuns().isEmpty()) {
            if (route instanceof Route.From from) {
                from.requireSite(overview, reportedSites);
            }
            requireWorkloadCluster();
            plans.printOpenRuns(terminal);
            String scope = clusters.namespace == null ? "" : " in namespace " + clusters.namespace;
            terminal.success(
                    "Nothing to do: no protected VMs"
                            + scope
                            + (route instanceof Route.From from
                                    ? " remain on " + from.site()
                                    : " need to fail back"));
            return Outcome.SUCCEEDED.code();
        }
        plan.print(terminal, plans);
        if (options.dryRun) {
            return (plan.isComplete(options.force) ? Outcome.SUCCEEDED : Outcome.REFUSED).code();
        }
        Optional<Consent> consent = plan.consent(options, terminal, terminal::confirm);
        if (consent.isEmpty()) {
            return Outcome.REFUSED.code();
        }
        SiteProgress.Results results;
        try (SiteDisplay display = new SiteDisplay(options, plan.groups().size())) {
            results = new SiteProgress(planner, consent.get(), display).run(plan.groups());
        }
        SiteSummary summary = new SiteSummary(plan, results.groups(), results.answers());
        summary.print(terminal, clusters::scoped);
        return summary.exitCode();
    }

    private List<GroupPlan> plan(SitePlanner planner) {
        List<Group> groups = planner.groups();
        AtomicInteger checked = new AtomicInteger();
        try (ProgressPrinter printer =
                new ProgressPrinter(terminal, "checking " + groups.size() + " groups")) {
            Attempts<Group, Optional<GroupPlan>> plans =
                    Attempts.of(
                            groups,
                            group -> {
                                Optional<GroupPlan> plan = planner.plan(group);
                                printer.update(
                                        "checked %d of %d groups"
                                                .formatted(
                                                        checked.incrementAndGet(), groups.size()));
                                return plan;
                            });
            return groups.stream()
                    .flatMap(
                            group -> {
                                Failure failure = plans.failed().get(group);
                                return failure == null
                                        ? plans
                                                .done()
                                                .getOrDefault(group, Optional.empty())
                                                .stream()
                                        : Optional.of(GroupPlan.blocked(group, failure.sentence()))
                                                .stream();
                            })
                    .toList();
        }
    }

    private FailoverStatus dryRun(Group group, FailoverRequest request) {
        FailoverStatus result =
                SitePlanner.location(overview, group)
                        .dryRun(request, clusters, _ -> {}, options.timeout, false);
        VmPlan.source(result).ifPresent(reportedSites::add);
        VmPlan.target(result).ifPresent(reportedSites::add);
        return result;
    }
}
