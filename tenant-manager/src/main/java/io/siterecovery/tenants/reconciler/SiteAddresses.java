package io.siterecovery.tenants.reconciler;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.SiteRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Ties a cluster to the address of its API server.
 *
 * <p>No answer of a server proves which cluster it is: a tenant that has access to the real one can
 * relay every challenge to it, and alter the rest. What a tenant cannot do is answer at the real
 * cluster's address. So deployments share a cluster only if they reach it at the same address, and
 * only the platform changes that address later.
 */
record SiteAddresses(Quorum quorum) {

  private record Site(String deployment, SiteRole role) {}

  /** Whether a kubeconfig leads to an address that the deployment has for this site. */
  boolean has(String deployment, SiteRole role, SecretText kubeconfig) {
    Optional<String> address = address(kubeconfig);
    return address.isPresent()
        && new Kubeconfigs(quorum)
            .stored(deployment, role).stream()
                .map(SiteAddresses::address)
                .anyMatch(address::equals);
  }

  /**
   * Whether a deployment may take the server of a kubeconfig for the cluster that it claims to be.
   *
   * @param accepted the claims that this process has accepted, which may not be recorded yet
   */
  boolean isCredible(
      String deployment,
      SecretText kubeconfig,
      String uid,
      Map<String, Map<SiteRole, String>> accepted) {
    // Saves the list below for all deployments but new ones.
    if (quorum.get(ResourceKind.NAMESPACE, "", Manifests.namespaceOf(deployment)).stream()
        .flatMap(own -> Stream.of(SiteRole.values()).map(role -> recorded(own, role)))
        .anyMatch(recorded -> ReplacedSites.isSameCluster(recorded, uid))) {
      return true;
    }
    List<Site> others = new ArrayList<>();
    for (JsonNode namespace : namespaces()) {
      String other = Deployments.deploymentOf(namespace.at("/metadata/name").asText()).orElse("");
      for (SiteRole role : SiteRole.values()) {
        String recorded = recorded(namespace, role);
        String cluster =
            recorded.isEmpty()
                ? accepted.getOrDefault(other, Map.of()).getOrDefault(role, "")
                : recorded;
        if (!other.equals(deployment) && ReplacedSites.isSameCluster(cluster, uid)) {
          others.add(new Site(other, role));
        }
      }
    }
    return others.isEmpty()
        || others.stream().anyMatch(site -> has(site.deployment(), site.role(), kubeconfig));
  }

  private List<JsonNode> namespaces() {
    Selector deployments = Selector.labels(ApiGroups.DEPLOYMENT_LABEL);
    return await(quorum.cluster().list(ResourceKind.NAMESPACE, null, deployments)).stream()
        .map(KubernetesJson::tree)
        .toList();
  }

  private static String recorded(JsonNode namespace, SiteRole role) {
    try {
      return SiteRecords.in(namespace).clusterId(role.value());
    } catch (IllegalArgumentException reportedByThatDeployment) {
      return "";
    }
  }

  /** With the server name and the path, because a proxy selects the cluster by either. */
  private static Optional<String> address(SecretText text) {
    try {
      Kubeconfig kubeconfig = KubeconfigReader.read(text.bytes());
      return Optional.of(
          kubeconfig.verifiedName() + " " + kubeconfig.server().toString().replaceFirst("/+$", ""));
    } catch (Kubeconfig.Refused e) {
      return Optional.empty();
    }
  }
}
