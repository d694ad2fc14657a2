package io.siterecovery.pgctl.failover.site;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.failover.site.SitePreview.Consent;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.operation.VmPreview;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Implements {@code failover --all} and {@code failback --all}: previews every group that still has
 * VMs to fail over, asks for one confirmation, and fails them over. It is stateless, so running it
 * again picks up the remaining VMs.
 */
public final class Evacuation {

  private final FailoverOptions options;
  private final Connection clusters;
  private final Terminal terminal;
  private final Overview overview;
  private final SiteRoute route;
  private final Set<String> reportedSites = new ConcurrentSkipListSet<>();

  public Evacuation(FailoverOptions options, SiteRoute route) {
    this.options = options;
    this.clusters = options.clusters;
    this.terminal = clusters.terminal();
    this.overview = new Overview(ClusterSurvey.of(clusters, clusters.namespace));
    requireGroups(route);
    this.route = route.resolved(overview);
  }

  /** Fails if a required cluster cannot be listed, because "nothing to do" could then be false. */
  private void requireGroups(SiteRoute wanted) {
    for (ClusterReply reply : overview.replies()) {
      Site site = reply.site();
      boolean mayBeLost =
          wanted instanceof SiteRoute.From from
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
  public int run() {
    SiteCatalog catalog = SiteCatalog.read(overview, options);
    GroupPreviewer previewer = new GroupPreviewer(overview, route, options, catalog, this::dryRun);
    SitePreview preview = new SitePreview(overview, route, preview(previewer));
    PlanPreview plans = new PlanPreview(preview, catalog, options, this::user);
    if (preview.groups().isEmpty() && previewer.continuedRuns().isEmpty()) {
      if (route instanceof SiteRoute.From from) {
        from.requireSite(overview, reportedSites);
      }
      requireWorkloadCluster();
      plans.printOpenRuns(terminal);
      String scope = clusters.namespace == null ? "" : " in namespace " + clusters.namespace;
      terminal.success(
          "Nothing to do: no protected VMs"
              + scope
              + (route instanceof SiteRoute.From from
                  ? " remain on " + from.site()
                  : " need to fail back"));
      return Outcome.SUCCEEDED.code();
    }
    preview.print(terminal, plans);
    if (options.dryRun) {
      return (preview.isComplete(options.force) ? Outcome.SUCCEEDED : Outcome.REFUSED).code();
    }
    Optional<Consent> consent = preview.consent(options, terminal, terminal::ask);

    if (consent.isEmpty()) {
      return Outcome.REFUSED.code();
    }
    SiteExecution.Results results;
    try (SiteDisplay display = new SiteDisplay(options, preview.groups().size())) {
      results = new SiteExecution(previewer, consent.get(), display).run(preview.groups());
      display.printDataLoss();
    }
    SiteSummary summary = new SiteSummary(preview, results.groups(), results.decisionCommands());
    summary.print(terminal, clusters::scoped);
    return summary.exitCode();
  }

  /** Approvals name the users of the quorum cluster. */
  private Optional<String> user() {
    return clusters.site(Site.Role.QUORUM).flatMap(site -> site.api().user());
  }

  private List<GroupPreview> preview(GroupPreviewer previewer) {
    List<Group> groups = previewer.groups();
    AtomicInteger checked = new AtomicInteger();
    try (ProgressPrinter printer =
        new ProgressPrinter(terminal, "checking " + groups.size() + " groups")) {
      Attempts<Group, Optional<GroupPreview>> previews =
          Attempts.of(
              groups,
              group -> {
                Optional<GroupPreview> preview = previewer.preview(group);
                printer.update(
                    "checked %d of %d groups".formatted(checked.incrementAndGet(), groups.size()));
                return preview;
              });
      return groups.stream()
          .flatMap(group -> {
            Failure failure = previews.failed().get(group);
            return failure == null
                ? previews.done().getOrDefault(group, Optional.empty()).stream()
                : Optional.of(GroupPreview.blocked(group, failure.sentence())).stream();
          })
          .toList();
    }
  }

  private FailoverStatus dryRun(Group group, FailoverRequest request) {
    FailoverStatus result =
        GroupPreviewer.location(overview, group)
            .dryRun(request, clusters, _ -> {}, options.timeout, false);
    VmPreview.source(result).ifPresent(reportedSites::add);
    VmPreview.target(result).ifPresent(reportedSites::add);
    return result;
  }
}
