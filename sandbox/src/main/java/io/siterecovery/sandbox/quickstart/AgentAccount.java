package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.agent.KubernetesAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;

/**
 * The account of a site's node agents at its API server, with the permissions and the start-up
 * taint's policy that their chart installs.
 */
final class AgentAccount {

  private static final String AGENTS = "site-recovery:drbd-agents";

  static KubernetesAccess at(
      SiteApi site, EmbeddedClusters clusters, Path home, StateFolder state) {
    ManifestRoles.of(home.resolve("drbd-agent/deploy/rbac.yaml")).grant(site, AGENTS);
    ManifestRoles.of(home.resolve("drbd-agent/deploy/rbac-actions.yaml")).grant(site, AGENTS);
    RequesterPolicies.install(site, home.resolve("drbd-agent/deploy/startup-taint.yaml"));
    String kubeconfig = clusters.server(site.role()).kubeconfig("drbd-agent", AGENTS);
    try {
      JsonNode given = new YAMLMapper().readTree(kubeconfig);
      String name = "agents/" + site.role().cluster();
      JsonNode cluster = given.at("/clusters/0/cluster");
      JsonNode user = given.at("/users/0/user");
      return new KubernetesAccess(
          URI.create(cluster.path("server").asText()),
          Optional.empty(),
          Optional.of(write(state, name + "-ca.pem", cluster, "certificate-authority-data")),
          Optional.of(write(state, name + ".pem", user, "client-certificate-data")),
          Optional.of(write(state, name + "-key.pem", user, "client-key-data")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path write(StateFolder state, String file, JsonNode from, String field) {
    byte[] pem = Base64.getDecoder().decode(from.path(field).asText());
    return state.write(file, new String(pem, StandardCharsets.US_ASCII));
  }

  private AgentAccount() {}
}
