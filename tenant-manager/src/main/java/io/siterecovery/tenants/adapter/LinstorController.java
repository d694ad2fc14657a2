package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.common.LinstorAddress;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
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
import io.siterecovery.platform.linstor.QuorumLinstor;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.SiteRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads LINSTOR's nodes and storage pools from the controller that a ProtectionZone names, by the
 * same route as a test failover. Blocks, so call it on a virtual-thread context.
 *
 * @param addresses the deployment's rules, which apply to a URL and to a site's API server
 */
public record LinstorController(Quorum quorum, Inspection inspection, AddressRules addresses) {

  public static final String NODES = "/v1/nodes";
  public static final String POOLS = "/v1/view/storage-pools";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Empty if the controller cannot be read. The preflight then uses what Kubernetes shows.
   *
   * @param where {@code spec.linstor} of the ProtectionZone
   */
  public List<JsonNode> list(
      String path,
      String deployment,
      JsonNode where,
      Function<SiteRole, Optional<SecretText>> kubeconfigs) {
    try {
      if (isDenied(deployment, where)) {
        return List.of();
      }
      Optional<ServiceAnswer> response =
          where.hasNonNull("url")
              ? Optional.of(atUrl(path, deployment, where.path("url").asText()))
              : atService(path, address(where), kubeconfigs);
      return response
          .filter(one -> one.isSuccess() && one.body().isArray())
          .map(one -> one.body().valueStream().toList())
          .orElse(List.of());
    } catch (KubernetesFailure | LinstorRefusal | Kubeconfig.Refused | AddressRules.Forbidden e) {
      return List.of();
    }
  }

  /**
   * Whether {@code spec.linstor} names the platform's controller, and the tenant policy forbids it.
   */
  private boolean isDenied(String deployment, JsonNode where) {
    return !where.hasNonNull("url")
        && address(where).isOfPlatform()
        && quorum
            .get(ResourceKind.NAMESPACE, "", Manifests.namespaceOf(deployment))
            .map(
                namespace -> namespace.at("/metadata/annotations").path(ApiGroups.PLATFORM_LINSTOR))
            .filter(value -> LinstorAddress.isGranted(value.textValue()))
            .isEmpty();
  }

  private ServiceAnswer atUrl(String path, String deployment, String url) {
    JsonNode secret =
        quorum
            .get(ResourceKind.SECRET, Manifests.namespaceOf(deployment), LinstorSecret.NAME)
            .orElse(MissingNode.getInstance());
    try (ServiceClient client = LinstorUrl.connect(inspection.vertx(), url, secret, addresses)) {
      return await(client.call("GET", path, null, TIMEOUT));
    }
  }

  private Optional<ServiceAnswer> atService(
      String path, LinstorAddress where, Function<SiteRole, Optional<SecretText>> kubeconfigs)
      throws Kubeconfig.Refused {
    ServiceRequest request =
        new ServiceRequest(where.namespace(), where.service(), "GET", path, null, TIMEOUT);
    for (SiteRole role : SiteRole.values()) {
      if (role.value().equals(where.cluster())) {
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
    if (!where.isOfPiraeus()) {
      return Optional.of(await(quorum.cluster().callService(request)));
    }
    try (ServiceClient client =
        new QuorumLinstor(quorum.cluster(), where, QuorumLinstor.Network.of(inspection.vertx()))) {
      return Optional.of(await(client.call("GET", path, null, TIMEOUT)));
    }
  }

  private static LinstorAddress address(JsonNode where) {
    return LinstorAddress.of(
        new LinstorService(
            where.path("cluster").textValue(),
            where.path("namespace").textValue(),
            where.path("service").textValue(),
            null,
            null));
  }
}
