package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneSpec.StorageClassMapping;
import io.siterecovery.model.ProtectionZoneSpecBuilder;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.SecretText;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A platform administrator's request for a deployment: the body of {@code POST /deployments}. It is
 * stored until the deployment has been created.
 *
 * @param timeouts seconds by name, as in the ProtectionZone
 * @param platformSite whether one of its clusters may be the one that the platform itself runs on
 */
public record DeploymentRequest(
    String name,
    @Nullable String storageModel,
    Clusters clusters,
    @Nullable String protocol,
    @Nullable String failureResponse,
    @Nullable Integer automaticDelaySeconds,
    @Nullable String taintPolicy,
    @Nullable String isolation,
    @Nullable List<String> namespaces,
    @Nullable List<StorageClassMapping> storageClassMappings,
    @Nullable Map<String, Integer> timeouts,
    @Nullable List<String> allowedCidrs,
    @Nullable Limits limits,
    @Nullable Boolean platformSite,
    @Nullable String drbdActions,
    @Nullable Integer historyLimit,
    @Nullable List<String> acceptedDrbdVersions) {

  /**
   * Applies to new deployments only. Existing ones keep their full history until they set a limit.
   */
  static final int DEFAULT_HISTORY_LIMIT = 500;

  public record Clusters(Cluster primary, Cluster dr) {

    public Cluster of(SiteRole role) {
      return switch (role) {
        case PRIMARY -> primary;
        case DR -> dr;
      };
    }
  }

  /**
   * A cluster of the deployment.
   *
   * @param kubeconfig as YAML
   */
  public record Cluster(String name, @Nullable List<String> aliases, SecretText kubeconfig) {

    private Cluster with(UnaryOperator<SecretText> other) {
      return new Cluster(name, aliases, other.apply(kubeconfig));
    }
  }

  /** A copy with both kubeconfigs transformed. */
  public DeploymentRequest withKubeconfigs(UnaryOperator<SecretText> other) {
    return new DeploymentRequest(
        name,
        storageModel,
        new Clusters(clusters.primary().with(other), clusters.dr().with(other)),
        protocol,
        failureResponse,
        automaticDelaySeconds,
        taintPolicy,
        isolation,
        namespaces,
        storageClassMappings,
        timeouts,
        allowedCidrs,
        limits,
        platformSite,
        drbdActions,
        historyLimit,
        acceptedDrbdVersions);
  }

  /** The request as JSON, including its kubeconfigs, for the Secret that stores it. */
  public SecretText text() {
    ObjectNode request = ResourceJson.write(this);
    for (SiteRole role : SiteRole.values()) {
      request
          .withObject("/clusters/" + role.value())
          .put("kubeconfig", clusters.of(role).kubeconfig().text());
    }
    return SecretText.of(request.toString());
  }

  public ProtectionZoneSpec zone(Map<SiteRole, String> clusterIds) {
    return ProtectionZoneSpecBuilder.builder()
        .primary(site(SiteRole.PRIMARY, clusterIds))
        .dr(site(SiteRole.DR, clusterIds))
        .storageModel(storageModel == null ? "linstor" : storageModel)
        .namespaces(namespaces)
        .failureResponse(failureResponse == null ? "Manual" : failureResponse)
        .automaticDelaySeconds(automaticDelaySeconds)
        .taintPolicy(taintPolicy == null ? "Remove" : taintPolicy)
        .storageClassMappings(storageClassMappings)
        .timeouts(timeouts)
        .drbdActions(drbdActions)
        .acceptedDrbdVersions(acceptedDrbdVersions)
        .historyLimit(historyLimit == null ? DEFAULT_HISTORY_LIMIT : historyLimit)
        .build();
  }

  private ProtectionZoneSpec.Site site(SiteRole role, Map<SiteRole, String> clusterIds) {
    Cluster cluster = clusters.of(role);
    return new ProtectionZoneSpec.Site(cluster.name(), cluster.aliases(), clusterIds.get(role));
  }
}
