package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a site is the cluster that it claims to be, before it gets the credential of that
 * cluster's node agents. With it, the site could forge the disk states of the cluster's tenants.
 * The evidence is the same as the tenant-manager's: the address of the API server.
 */
final class SiteIdentity {

  /**
   * @throws Failure if deployments have this cluster, and none reaches it at the site's address
   */
  static void verify(ApiServer quorum, ApiServer site, String siteId) {
    List<String> addresses = new ArrayList<>();
    for (JsonNode namespace : quorum.list(ResourceKind.NAMESPACE, null)) {
      for (String role : List.of(ReplacedSites.PRIMARY, ReplacedSites.DR)) {
        if (ReplacedSites.isSameCluster(recorded(namespace).clusterId(role), siteId)) {
          String name = namespace.at("/metadata/name").asText();
          quorum
              .find(ApiServer.path(ResourceKind.SECRET, name, role + "-kubeconfig"))
              .ifPresent(secret -> addresses.addAll(servers(secret)));
          if (addresses.contains(site.address().toString())) {
            return;
          }
        }
      }
    }
    if (!addresses.isEmpty()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "%s at %s claims to be the cluster that the control plane reaches at %s, so its node agents get no credential. If it is that cluster, register it with that address, or copy the Secret yourself; see docs/install/onboarding.md"
              .formatted(site.name(), site.address(), Failure.quoted(addresses.getFirst())));
    }
  }

  private static ReplacedSites recorded(JsonNode namespace) {
    try {
      return ReplacedSites.read(
          namespace.at("/metadata/annotations").path(ApiGroups.REPLACED_SITES).asText(null));
    } catch (IllegalArgumentException reportedByThatDeployment) {
      return ReplacedSites.NONE;
    }
  }

  /** Reads the text as data, because loading a tenant's kubeconfig could run its programs. */
  private static List<String> servers(JsonNode secret) {
    String key = secret.path("data").has("last-good") ? "last-good" : "kubeconfig";
    try {
      return new YAMLMapper()
          .readTree(Installation.entry(secret, key)).findValuesAsText("server").stream()
              .map(server -> server.replaceFirst("/+$", ""))
              .toList();
    } catch (JsonProcessingException reportedByThatDeployment) {
      return List.of();
    }
  }

  private SiteIdentity() {}
}
