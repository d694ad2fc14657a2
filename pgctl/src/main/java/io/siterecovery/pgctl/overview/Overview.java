package io.siterecovery.pgctl.overview;

import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Zone;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A merged view of all clusters, deployments and groups, built from each cluster's reply. */
public final class Overview {

  private static final String HEALTHY = "Healthy";

  private final List<ClusterReply> replies;
  private final List<Zone> zones;
  private final List<Group> groups;
  private final List<OpenFailover> openFailovers;

  public Overview(List<ClusterReply> replies) {
    this.replies = List.copyOf(replies);
    this.zones = ownZones(replies);
    TreeMap<String, Group> found = new TreeMap<>();
    Map<String, OpenFailover> open = new LinkedHashMap<>();
    for (ClusterReply reply : replies) {
      reply.groups().forEach(group -> found.merge(group.id(), group, Overview::current));
      reply.failovers().stream()
          .map(failover -> new OpenFailover(reply.site(), failover))
          .filter(failover -> !failover.isDryRun())
          .forEach(failover -> open.putIfAbsent(failover.requestId(), failover));
    }
    this.groups = List.copyOf(found.values());
    // The quorum cluster also lists the failovers of unrelated deployments.
    this.openFailovers =
        open.values().stream()
            .filter(failover ->
                failover.site().hasWorkloads() || found.containsKey(failover.group().toString()))
            .toList();
  }

  /**
   * Keeps the deployments that name one of these clusters, because an administrator's credential
   * also lists unrelated ones. If none matches, pgctl must be using different cluster names, so all
   * are kept.
   */
  private static List<Zone> ownZones(List<ClusterReply> replies) {
    List<Zone> all = replies.stream().flatMap(reply -> reply.zones().stream()).toList();
    List<Zone> naming =
        all.stream()
            .filter(zone -> replies.stream().anyMatch(reply -> zone.names(reply.site())))
            .toList();
    return naming.isEmpty() ? all : naming;
  }

  /** A site that has just returned still reports itself as active, with an older epoch. */
  private static Group current(Group one, Group other) {
    if (one.epoch() != other.epoch()) {
      return one.epoch() > other.epoch() ? one : other;
    }
    return other.isActiveHere() ? other : one;
  }

  public List<ClusterReply> replies() {
    return replies;
  }

  public List<Zone> zones() {
    return zones;
  }

  /** Each group once, as read from its active site or, if that is unreachable, the other site. */
  public List<Group> groups() {
    return groups;
  }

  public Optional<OpenFailover> openFailover(Group group) {
    return openFailovers.stream()
        .filter(failover -> failover.group().equals(group.groupName()))
        .findFirst();
  }

  /** The deployment of a group; empty if the user may not read it, or it is ambiguous. */
  public Optional<Zone> zone(Group group) {
    List<Zone> covering = zones.stream().filter(zone -> zone.covers(group.namespace())).toList();
    List<Zone> best =
        covering.size() > 1 ? covering.stream().filter(Zone::listsNamespaces).toList() : covering;
    return best.size() == 1 ? Optional.of(best.getFirst()) : Optional.empty();
  }

  public Optional<String> deployment(Group group) {
    return zone(group).map(Zone::deployment);
  }

  /** The name that a deployment uses for one of pgctl's clusters. */
  public Optional<String> nameIn(Zone zone, Site site) {
    if (zone.names(site)) {
      return Optional.of(site.name());
    }
    return zones.stream().anyMatch(other -> other.names(site))
        ? Optional.empty()
        : zone.site(site.role());
  }

  /** The name of a cluster in the status of a group. */
  public String nameFor(Group group, Site site) {
    return zone(group).flatMap(zone -> nameIn(zone, site)).orElse(site.name());
  }

  public Optional<Site> activeSite(Group group) {
    return replies.stream()
        .map(ClusterReply::site)
        .filter(site -> nameFor(group, site).equals(group.activeSite()))
        .findFirst();
  }

  /** The name of the group's primary site; empty if pgctl knows only one workload cluster. */
  public Optional<String> primary(Group group) {
    return zone(group)
        .map(Zone::primary)
        .or(() ->
            replies.stream()
                .map(ClusterReply::site)
                .filter(site -> site.role() == Site.Role.PRIMARY)
                .map(Site::name)
                .findFirst());
  }

  /** True if the group's active site is known and is not its primary site. */
  public boolean isFailedOver(Group group) {
    return group.activeSite() != null
        && primary(group).filter(primary -> !primary.equals(group.activeSite())).isPresent();
  }

  /** The control plane's status for a cluster. The worst one wins if deployments disagree. */
  public Optional<SiteStatus> siteStatus(Site site) {
    return zones.stream()
        .flatMap(zone -> nameIn(zone, site).flatMap(zone::siteStatus).stream())
        .min(Comparator.comparingInt(Overview::rank));
  }

  private static int rank(SiteStatus status) {
    return switch (status.verdict()) {
      case "SiteDown" -> 0;
      case HEALTHY -> 2;
      default -> 1;
    };
  }

  /**
   * True if the control plane reports the cluster as down, or reports nothing and the cluster is
   * unreachable. A cluster that rejects our credential is not lost.
   */
  public boolean isLost(ClusterReply reply) {
    String siteStatus = siteStatus(reply.site()).map(SiteStatus::verdict).orElse("");
    return siteStatus.equals("SiteDown")
        || (siteStatus.isEmpty()
            && reply.failure().filter(why -> why.kind() == Failure.Kind.UNREACHABLE).isPresent());
  }

  public boolean isLost(Site site) {
    return replies.stream().anyMatch(reply -> reply.site() == site && isLost(reply));
  }

  /** The workload cluster that is lost, if there is one. */
  public Optional<Site> lostSite() {
    return replies.stream()
        .filter(reply -> reply.site().hasWorkloads() && isLost(reply))
        .map(ClusterReply::site)
        .findFirst();
  }

  public boolean allReachable() {
    return replies.stream().allMatch(reply -> reply.failure().isEmpty());
  }

  public boolean allHealthy() {
    return allReachable()
        && replies.stream()
            .flatMap(reply -> siteStatus(reply.site()).stream())
            .allMatch(status -> status.verdict().equals(HEALTHY));
  }

  /** False while the quorum cluster is lost, in which case no failover is suggested. */
  public boolean canFailOver() {
    return replies.stream().noneMatch(reply -> !reply.site().hasWorkloads() && isLost(reply));
  }

  /** Whether nothing keeps the stored status of a group up to date. */
  public boolean isStale(Group group) {
    return !canFailOver() || zone(group).flatMap(Zone::staleSince).isPresent();
  }

  /** The VMs of a group that are down until they are recovered from a lost site. */
  public List<Group.Vm> strandedAt(Site lost, Group group) {
    if (group.isBetweenSites() || activeSite(group).filter(lost::equals).isPresent()) {
      return group.members();
    }
    return group.notRecovered();
  }

  /** The other workload clusters that are reachable. */
  public List<Site> survivors(Site lost) {
    return replies.stream()
        .filter(reply -> reply.site() != lost && reply.failure().isEmpty())
        .map(ClusterReply::site)
        .filter(Site::hasWorkloads)
        .toList();
  }

  /** VMs that no group lists, as {@code <namespace>/<name>}. */
  public List<String> unprotectedVms() {
    Set<String> members =
        groups.stream()
            .flatMap(group -> group.names().stream().map(vm -> group.namespace() + "/" + vm))
            .collect(Collectors.toSet());
    return replies.stream()
        .flatMap(reply -> reply.vms().stream())
        .filter(vm -> !members.contains(vm))
        .distinct()
        .sorted()
        .toList();
  }
}
