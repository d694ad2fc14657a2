package io.siterecovery.pgctl.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.DeploymentChoice;
import io.siterecovery.pgctl.resource.StoredRun;
import io.siterecovery.pgctl.resource.Zone;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every {@code pgctl plan} command, and the lookup of plans and runs. */
public final class PlanOptions {

  final Connection clusters;

  @Mixin final ClusterOptions clusterOptions;

  PlanOptions() {
    this(new Connection());
  }

  public PlanOptions(Connection clusters) {
    this.clusters = clusters;
    this.clusterOptions = clusters.options;
  }

  @Option(
      names = "--deployment",
      paramLabel = "NAME",
      description = "Deployment of the plan. Required if the name is ambiguous.")
  void deployment(String name) {
    clusters.deployment = name;
  }

  /** Without a quorum cluster, the control plane uses the DR cluster. */
  ApiServer quorum() {
    return clusters
        .site(Site.Role.QUORUM)
        .or(() -> clusters.site(Site.Role.GIVEN))
        .or(() -> clusters.site(Site.Role.DR))
        .orElseThrow(() ->
            Failure.configuration(
                "plans are stored on the quorum cluster. Register it with pgctl config add-cluster --role quorum"))
        .api();
  }

  StoredRun run(String name) {
    return new StoredRun(quorum(), find(ResourceKind.RECOVERY_RUN, name));
  }

  /**
   * @throws Failure unless exactly one deployment has an object with this name
   */
  JsonNode find(ResourceKind kind, String name) {
    ApiServer.segment(kind.kind() + " name", name);
    List<JsonNode> found = list(kind, "?fieldSelector=metadata.name%3D" + name);
    if (found.isEmpty()) {
      throw new Failure(
          Failure.Kind.NOT_FOUND,
          "%s %s not found%s. To list plans and runs, run: %s"
              .formatted(
                  kind.kind(),
                  Failure.quoted(name),
                  clusters.deployment == null ? "" : " in deployment " + clusters.deployment,
                  clusters.scoped("pgctl plan list")));
    }
    if (found.size() > 1) {
      throw DeploymentChoice.ambiguous(
          kind.kind() + " " + name, found.stream().map(PlanOptions::deploymentOf).toList());
    }
    return found.getFirst();
  }

  /** The objects of the selected deployment, or of all deployments of the user's clusters. */
  public List<JsonNode> list(ResourceKind kind, String query) {
    ApiServer api = quorum();
    Function<String, List<JsonNode>> items =
        path -> api.get(path + query).path("items").valueStream().toList();
    try {
      if (clusters.deployment != null) {
        return items.apply(ApiServer.path(kind, "dr-" + clusters.deployment));
      }
      try {
        return own(items.apply(ApiServer.path(kind, null)));
      } catch (Failure e) {
        if (e.kind() != Failure.Kind.FORBIDDEN) {
          throw e;
        }
        String home =
            Optional.ofNullable(api.access().getNamespace())
                .filter(namespace -> namespace.startsWith("dr-"))
                .orElseThrow(() ->
                    new Failure(
                        e.kind(),
                        "you may not list %ss in all deployments. Select yours with --deployment NAME"
                            .formatted(kind.kind())));
        return items.apply(ApiServer.path(kind, home));
      }
    } catch (Failure e) {
      throw e.kind() != Failure.Kind.NOT_FOUND
          ? e
          : new Failure(
              e.kind(),
              "%s has no CRD for %ss. Select the quorum cluster, or upgrade its CRDs"
                  .formatted(api.name(), kind.kind()));
    }
  }

  /**
   * An administrator's credential also lists tenants that have nothing to do with these clusters.
   */
  private List<JsonNode> own(List<JsonNode> objects) {
    List<String> own =
        zones(null).stream()
            .filter(zone ->
                clusters.workloads().stream()
                    .anyMatch(site -> site.role() != Site.Role.GIVEN && zone.names(site)))
            .map(Zone::deployment)
            .toList();
    return objects.stream()
        .filter(object -> own.isEmpty() || own.contains(deploymentOf(object)))
        .toList();
  }

  /** Empty if the user may not read deployments, as an approver may not. */
  List<Zone> zones(@Nullable String namespace) {
    try {
      return quorum().list(ResourceKind.PROTECTION_ZONE, namespace).stream()
          .map(Zone::new)
          .toList();
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.FORBIDDEN) {
        throw e;
      }
      return List.of();
    }
  }

  public static String deploymentOf(JsonNode object) {
    return object.at("/metadata/namespace").asText().replaceFirst("^dr-", "");
  }
}
