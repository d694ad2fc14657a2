package io.siterecovery.pgctl.failover.site;

import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the groups and the direction for a command with {@code --all}. Pure. */
public sealed interface SiteRoute {

  /** Whether the group may still have VMs to fail over on this route. A dry run confirms it. */
  boolean takes(Overview overview, Group group);

  /** The {@code targetCluster} to request. */
  String target(Overview overview, Group group);

  /** Whether a failover from this site is in the route's direction. */
  boolean leaves(Overview overview, Group group, String site);

  /** Whether a failover to this site is in the route's direction. */
  boolean reaches(Overview overview, Group group, String site);

  boolean emergency();

  /** The pgctl command for this route. */
  String command();

  /** Validates and resolves the cluster names that the user specified. */
  SiteRoute resolved(Overview overview);

  private static boolean isUnfinished(Group group) {
    return !group.notRecovered().isEmpty() || !group.notRunning().isEmpty();
  }

  /**
   * Away from a site that is lost or is being evacuated.
   *
   * @param to null for the other site of each group's deployment
   * @param only null for all groups of the site
   */
  record From(String site, @Nullable String to, boolean emergency, @Nullable Selection only)
      implements SiteRoute {

    /** The groups that another command has chosen, and that command. */
    public record Selection(Set<String> groups, String command) {}

    public From(String site, @Nullable String to, boolean emergency) {
      this(site, to, emergency, null);
    }

    @Override
    public boolean takes(Overview overview, Group group) {
      if (only != null) {
        return only.groups().contains(group.id());
      }
      String name = name(overview, group);
      if (overview.zone(group).filter(zone -> !zone.sites().contains(name)).isPresent()) {
        return false;
      }
      if (group.activeSite() == null) {
        return group.isBetweenSites() || group.running() == 0 || group.cluster().equals(site);
      }
      return name.equals(group.activeSite()) || isUnfinished(group);
    }

    @Override
    public String target(Overview overview, Group group) {
      if (to != null) {
        return to;
      }
      String name = name(overview, group);
      String activeSite = group.activeSite();
      if (activeSite != null && !activeSite.equals(name)) {
        return activeSite;
      }
      return overview.primary(group).filter(primary -> !primary.equals(name)).isPresent()
          ? "primary"
          : "dr";
    }

    @Override
    public boolean leaves(Overview overview, Group group, String source) {
      return source.equals(name(overview, group));
    }

    @Override
    public boolean reaches(Overview overview, Group group, String target) {
      return !leaves(overview, group, target);
    }

    private String name(Overview overview, Group group) {
      return cluster(overview).map(known -> overview.nameFor(group, known)).orElse(site);
    }

    /** The registered cluster that {@code --from} refers to. */
    Optional<Site> cluster(Overview overview) {
      return workloads(overview).filter(known -> known.isCalled(site)).findFirst();
    }

    @Override
    public String command() {
      return only != null
          ? only.command()
          : "pgctl failover --all --from "
              + site
              + (to == null ? "" : " --to " + to)
              + (emergency ? " --emergency" : "");
    }

    @Override
    public SiteRoute resolved(Overview overview) {
      Optional<Site> cluster = cluster(overview);
      if (to != null && (to.equals(site) || cluster.filter(c -> c.isCalled(to)).isPresent())) {
        throw new UsageError("--from and --to must be different clusters");
      }
      From route = new From(cluster.map(Site::name).orElse(site), to, emergency, only);
      // With one kubeconfig, only the dry runs know the other site of a recovered group.
      boolean dryRunsKnow =
          overview.zones().isEmpty()
              && workloads(overview).allMatch(one -> one.role() == Site.Role.GIVEN)
              && overview.groups().stream().anyMatch(SiteRoute::isUnfinished);
      if (cluster.isEmpty() && !dryRunsKnow) {
        route.requireSite(overview, Set.of());
      }
      return route;
    }

    /**
     * Fails unless the name is known to stand for a site. No group is active at any other name,
     * which must not be reported as a finished recovery.
     *
     * @param reported the sites that dry runs have named
     */
    void requireSite(Overview overview, Set<String> reported) {
      List<String> known =
          Stream.of(
                  workloads(overview).filter(one -> standsForSite(overview, one)).map(Site::name),
                  overview.zones().stream().flatMap(zone -> zone.sites().stream()),
                  activeSites(overview.groups().stream()),
                  reported.stream())
              .flatMap(names -> names)
              .distinct()
              .toList();
      if (!known.contains(site)) {
        throw new Failure(
            Failure.Kind.NOT_FOUND,
            "unknown workload cluster \"%s\", or it has no groups. Known clusters: %s"
                .formatted(site, known.isEmpty() ? "none" : UserText.names(known, name -> name)));
      }
    }

    /**
     * pgctl's name for a cluster may not be the deployment's. Only a ProtectionZone translates it,
     * by the role. Without one, the groups must not contradict it.
     */
    private static boolean standsForSite(Overview overview, Site cluster) {

      if (!overview.zones().isEmpty()) {
        return cluster.role() != Site.Role.GIVEN;
      }
      List<String> names = workloads(overview).map(Site::name).toList();
      return activeSites(
              overview.groups().stream().filter(group -> names.size() > 1 || group.isActiveHere()))
          .allMatch(names::contains);
    }

    private static Stream<String> activeSites(Stream<Group> groups) {
      return groups.flatMap(group -> Stream.ofNullable(group.activeSite()));
    }

    private static Stream<Site> workloads(Overview overview) {
      return overview.replies().stream().map(ClusterReply::site).filter(Site::hasWorkloads);
    }
  }

  /** To the primary site of each group's deployment. */
  record Failback() implements SiteRoute {

    @Override
    public boolean takes(Overview overview, Group group) {
      if (group.activeSite() == null) {
        return group.isBetweenSites();
      }
      return overview.primary(group).isEmpty()
          || overview.isFailedOver(group)
          || isUnfinished(group);
    }

    @Override
    public String target(Overview overview, Group group) {
      return "primary";
    }

    @Override
    public boolean leaves(Overview overview, Group group, String source) {
      return true;
    }

    @Override
    public boolean reaches(Overview overview, Group group, String target) {
      return overview.primary(group).filter(target::equals).isPresent();
    }

    @Override
    public boolean emergency() {
      return false;
    }

    @Override
    public String command() {
      return "pgctl failback --all";
    }

    @Override
    public SiteRoute resolved(Overview overview) {
      return this;
    }
  }
}
