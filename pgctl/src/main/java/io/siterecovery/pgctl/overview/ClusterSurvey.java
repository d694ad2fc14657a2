package io.siterecovery.pgctl.overview;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.Parallel;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Zone;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Queries all clusters in parallel, so that unreachable clusters cost one timeout in total. */
public final class ClusterSurvey {

  /**
   * The reply of one cluster.
   *
   * @param failure why the cluster could not be read
   * @param failovers the Failovers that have not finished
   * @param vms user VMs as {@code <namespace>/<name>}; empty unless requested
   */
  public record ClusterReply(
      Site site,
      Optional<Failure> failure,
      List<Group> groups,
      List<Zone> zones,
      List<JsonNode> failovers,
      List<String> vms) {

    public ClusterReply(
        Site site,
        Optional<Failure> failure,
        List<Group> groups,
        List<Zone> zones,
        List<JsonNode> failovers) {
      this(site, failure, groups, zones, failovers, List.of());
    }

    /** Whether the cluster is reachable but rejects pgctl's own credential. */
    public boolean rejectsUs() {
      return failure.filter(Failure::isRejection).isPresent();
    }

    /** The value of the API column in {@code pgctl status}. */
    public String access() {
      return failure
          .map(why ->
              switch (why.kind()) {
                case UNREACHABLE -> "Unreachable";
                case UNAUTHORIZED -> "Unauthorized";
                case FORBIDDEN -> "Forbidden";
                case CONFIGURATION -> "NotConfigured";
                case NOT_FOUND, ALREADY_EXISTS, CONFLICT, EXPIRED, REFUSED -> "RequestFailed";
              })
          .orElse("Reachable");
    }
  }

  public static List<ClusterReply> of(Connection clusters, @Nullable String namespace) {
    return of(clusters, site -> query(site, clusters, namespace));
  }

  /** Also lists all VMs. Failovers skip this because it is slow. */
  public static List<ClusterReply> withVms(Connection clusters, @Nullable String namespace) {
    return of(
        clusters,
        site -> {
          ClusterReply reply = query(site, clusters, namespace);
          if (reply.failure().isPresent() || !site.hasWorkloads()) {
            return reply;
          }
          List<JsonNode> vms = vms(site, namespace);
          return new ClusterReply(
              site,
              reply.failure(),
              FrozenGroups.corrected(site, reply.groups(), vms),
              reply.zones(),
              reply.failovers(),
              ownNames(vms));
        });
  }

  private static List<String> ownNames(List<JsonNode> vms) {
    return vms.stream()
        .filter(vm -> !vm.path("annotations").has(ApiGroups.COPY_OF))
        .filter(vm -> !vm.path("labels").has(ApiGroups.TEST_LABEL))
        .map(vm -> vm.path("namespace").asText() + "/" + vm.path("name").asText())
        .toList();
  }

  private static List<JsonNode> vms(Site site, @Nullable String namespace) {
    try {
      return site.api().listMetadata(ResourceKind.VIRTUAL_MACHINE, namespace);
    } catch (Failure e) {
      // The user may be allowed to read groups but not VMs, and a quorum cluster has no
      // KubeVirt.
      return List.of();
    }
  }

  private static List<ClusterReply> of(Connection clusters, Function<Site, ClusterReply> query) {
    List<Site> sites = clusters.sites();
    if (!clusters.terminal().redraws()) {
      return Parallel.run(tasks(sites, query, _ -> {}));
    }
    Set<String> pending = new ConcurrentSkipListSet<>(sites.stream().map(Site::name).toList());
    try (ProgressPrinter printer =
        new ProgressPrinter(clusters.terminal(), "querying " + String.join(", ", pending))) {
      return Parallel.run(
          tasks(
              sites,
              query,
              site -> {
                pending.remove(site.name());
                if (!pending.isEmpty()) {
                  printer.update("waiting for " + String.join(", ", pending));
                }
              }));
    }
  }

  private static List<Callable<ClusterReply>> tasks(
      List<Site> sites, Function<Site, ClusterReply> query, Consumer<Site> onReply) {
    return sites.stream()
        .map(site ->
            (Callable<ClusterReply>)
                () -> {
                  ClusterReply reply = query.apply(site);
                  onReply.accept(site);
                  return reply;
                })
        .toList();
  }

  private static ClusterReply query(Site site, Connection clusters, @Nullable String namespace) {
    try {
      List<Group> groups =
          site.hasWorkloads()
              ? list(site, ResourceKind.PROTECTION_GROUP, clusters, namespace).stream()
                  .map(group -> new Group(site.name(), group))
                  .toList()
              : List.of();
      List<Zone> zones =
          site.role() == Site.Role.QUORUM || site.role() == Site.Role.GIVEN
              ? list(site, ResourceKind.PROTECTION_ZONE, clusters, null).stream()
                  .map(zone -> new Zone(zone, site.api().now()))
                  .toList()
              : List.of();
      // A run creates its Failovers in dr-<d>, whatever the namespace of their groups.
      List<JsonNode> running =
          list(
                  site,
                  ResourceKind.FAILOVER,
                  clusters,
                  (zones.isEmpty() || site.hasWorkloads()) ? namespace : null)
              .stream()
              .filter(failover -> !failover.path("status").has("state"))
              .toList();
      return new ClusterReply(site, Optional.empty(), groups, zones, running);
    } catch (Failure e) {
      return new ClusterReply(site, Optional.of(e), List.of(), List.of(), List.of());
    }
  }

  /** Lists cluster-wide, and falls back to the default namespace if that is forbidden. */
  private static List<JsonNode> list(
      Site site, ResourceKind kind, Connection clusters, @Nullable String namespace) {
    ApiServer api = site.api();
    try {
      return api.list(kind, namespace);
    } catch (Failure e) {
      if (e.kind() == Failure.Kind.NOT_FOUND && site.role() == Site.Role.GIVEN) {
        return List.of();
      }
      if (e.kind() != Failure.Kind.FORBIDDEN) {
        throw e;
      }
      if (namespace == null) {
        String own = api.access().getNamespace();
        return list(site, kind, clusters, own != null ? own : clusters.defaultNamespace());
      }
      // The user may be allowed to read groups only.
      if (kind.equals(ResourceKind.PROTECTION_ZONE)) {
        return List.of();
      }
      throw e;
    }
  }

  private ClusterSurvey() {}
}
