package io.siterecovery.pgctl.failover.site;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.VmPreview;
import io.siterecovery.pgctl.operation.VmPreview.Kind;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.OpenFailover;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.StoredRun;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Previews each group of a route from its dry runs.
 *
 * @param dryRun runs a dry run; may throw a {@link Failure}
 */
record GroupPreviewer(
    Overview overview,
    SiteRoute route,
    FailoverOptions options,
    SiteCatalog catalog,
    BiFunction<Group, FailoverRequest, FailoverStatus> dryRun) {

  /** The groups to check, in priority order. */
  List<Group> groups() {
    String deployment = options.clusters.deployment;
    if (deployment != null
        && overview.zones().stream().noneMatch(z -> z.deployment().equals(deployment))) {
      throw new Failure(
          Failure.Kind.NOT_FOUND,
          "deployment \"%s\" not found for these clusters. To see each group's deployment, run: pgctl status"
              .formatted(deployment));
    }
    return overview.groups().stream()
        .filter(group ->
            deployment == null || overview.deployment(group).filter(deployment::equals).isPresent())
        .filter(group -> route.takes(overview, group))
        .sorted(Comparator.comparingInt(Group::priority))
        .toList();
  }

  /** The open runs that go where the route goes. */
  List<StoredRun> continuedRuns() {
    return catalog.openRuns().stream()
        .filter(run -> !options.ignorePlans && catalog.continues(run, route))
        .toList();
  }

  /** Empty if nothing is left to do for the group on this route. */
  Optional<GroupPreview> preview(Group group) {
    Optional<StoredRun> run = catalog.runOf(group, route).filter(_ -> !options.ignorePlans);
    if (run.isPresent()) {
      return Optional.of(GroupPreview.inRun(group, run.get()));
    }
    Optional<OpenFailover> running =
        overview.openFailover(group).filter(failover -> follows(group, failover));
    if (running.isPresent()) {
      return Optional.of(GroupPreview.running(group, running.get()));
    }
    if (group.activeSite() == null && !group.isBetweenSites()) {
      String why = group.is(Group.INVALID) ? Group.INVALID : Group.OWNED;
      return Optional.of(GroupPreview.blocked(group, "not protected: " + group.message(why)));
    }
    return check(group).map(this::waitingForResync).filter(preview -> !preview.isDone());
  }

  /** An emergency never relies on a planned failover, which cannot finish without its source. */
  private boolean follows(Group group, OpenFailover failover) {
    return !failover.isRepair()
        && (failover.isEmergency() || !route.emergency())
        && failover.target().filter(to -> route.reaches(overview, group, to)).isPresent();
  }

  /** Empty if the group's source is not the route's source site. */
  Optional<GroupPreview> check(Group group) {
    String target = route.target(overview, group);
    FailoverRequest request =
        new FailoverRequest(
            target, route.emergency(), false, options.partial, false, options.reason);
    FailoverStatus result = dryRun.apply(group, request);
    if (!matchesRoute(group, result)
        && route instanceof SiteRoute.From from
        && from.to() == null
        && target.equals("dr")) {
      // With one kubeconfig, pgctl does not know which site is the primary.
      request = request.to("primary");
      result = dryRun.apply(group, request);
    }
    if (!matchesRoute(group, result)) {
      return Optional.empty();
    }
    GroupPreview preview = GroupPreview.checked(group, request, result);
    boolean forceEvaluated = route.emergency() && VmPreview.source(result).isPresent();
    if (options.force && preview.has(Kind.BLOCKED) && !forceEvaluated) {
      GroupPreview forced =
          GroupPreview.checked(group, request.forced(), dryRun.apply(group, request.forced()));
      if (forced.vms(Kind.BLOCKED).size() < preview.vms(Kind.BLOCKED).size()) {
        return Optional.of(forced);
      }
    }
    return Optional.of(preview);
  }

  private boolean matchesRoute(Group group, FailoverStatus result) {
    return VmPreview.source(result).map(site -> route.leaves(overview, group, site)).orElse(true);
  }

  /** Between healthy sites, replicas that are not connected yet are about to resync. */
  private GroupPreview waitingForResync(GroupPreview preview) {
    Group group = preview.group();
    boolean catchesUp =
        preview.reason().equals("Reprotecting")
            || (preview.reason().equals("ReplicationNotHealthy")
                && (group.isResyncing() || overview.allHealthy()));
    return route instanceof SiteRoute.Failback
            && !options.noWait
            && catchesUp
            && !group.hasDiverged()
        ? preview.with(Kind.BLOCKED, Kind.WAITING)
        : preview;
  }

  /** Prefers the standby site for creating Failovers, because the active site may be lost. */
  static FailoverLocation location(Overview overview, Group group) {
    Site site =
        overview.replies().stream()
            .filter(reply -> reply.groups().stream().anyMatch(one -> one.id().equals(group.id())))
            .map(ClusterReply::site)
            .min(
                Comparator.comparing(
                    one -> overview.activeSite(group).filter(one::equals).isPresent()))
            .orElseThrow();
    return FailoverLocation.of(site, group);
  }
}
