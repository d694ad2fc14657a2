package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.platform.linstor.LinstorRefusal;
import io.siterecovery.platform.linstor.LinstorSecret;
import io.siterecovery.platform.linstor.LinstorUrl;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.SiteRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads LINSTOR's nodes from the controller that a ProtectionZone names, by the same route as a
 * test failover. Blocks, so call it on a virtual-thread context.
 *
 * @param addresses the deployment's rules, which apply to a URL and to a site's API server
 */
public record LinstorController(Quorum quorum, Inspection inspection, AddressRules addresses) {

  private static final String NODES = "/v1/nodes";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Empty if the controller cannot be read. The preflight then uses what Kubernetes shows.
   *
   * @param where {@code spec.linstor} of the ProtectionZone
   */
  public List<JsonNode> nodes(
      String deployment, JsonNode where, Function<SiteRole, Optional<SecretText>> kubeconfigs) {
    try {
      Optional<ServiceAnswer> response =
          where.hasNonNull("url")
              ? Optional.of(atUrl(deployment, where.path("url").asText()))
              : proxied(where, kubeconfigs);
      return response
          .filter(one -> one.isSuccess() && one.body().isArray())
          .map(one -> one.body().valueStream().toList())
          .orElse(List.of());
    } catch (KubernetesFailure | LinstorRefusal | Kubeconfig.Refused | AddressRules.Forbidden e) {
      return List.of();
    }
  }

  private ServiceAnswer atUrl(String deployment, String url) {
    JsonNode secret =
        quorum
            .get(ResourceKind.SECRET, Manifests.namespaceOf(deployment), LinstorSecret.NAME)
            .orElse(MissingNode.getInstance());
    try (ServiceClient client = LinstorUrl.connect(inspection.vertx(), url, secret, addresses)) {
      return await(client.call("GET", NODES, null, TIMEOUT));
    }
  }

  private Optional<ServiceAnswer> proxied(
      JsonNode where, Function<SiteRole, Optional<SecretText>> kubeconfigs)
      throws Kubeconfig.Refused {
    ServiceRequest request =
        new ServiceRequest(
            where.path("namespace").asText("piraeus-datastore"),
            where.path("service").asText("linstor-controller:3370"),
            "GET",
            NODES,
            null,
            TIMEOUT);
    for (SiteRole role : SiteRole.values()) {
      if (role.value().equals(where.path("cluster").asText())) {
        Optional<SecretText> text = kubeconfigs.apply(role);
        if (text.isEmpty()) {
          return Optional.empty();
        }
        Kubeconfig kubeconfig = KubeconfigReader.read(text.get().bytes());
        try (KubernetesCluster site = inspection.connect(role.value(), kubeconfig, addresses)) {
          return Optional.of(await(site.callService(request)));
        }
      }
    }
    return Optional.of(await(quorum.cluster().callService(request)));
  }
}
