package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneSpecBuilder;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.crd.Crd;
import io.siterecovery.sandbox.players.DrbdWorld;
import java.util.List;
import java.util.Map;

/** Creates the objects of deployments, as onboarding does. */
record Onboarding(Clusters clusters, Map<Role, SiteApi> apis, boolean agentActions) {

  /** Installs the CRDs. This comes first, because an API server takes a moment to serve them. */
  void installDefinitions() {
    for (SiteApi api : apis.values()) {
      for (Crd crd : Crd.ALL) {
        api.ensure(ResourceKind.CUSTOM_RESOURCE_DEFINITION, crd.toJson());
      }
    }
  }

  void onboard(Deployment deployment) {
    SiteApi quorum = api(Role.QUORUM);
    quorum.ensure(ResourceKind.NAMESPACE, Definitions.deploymentNamespace(deployment.name()));
    for (Role role : List.of(Role.PRIMARY, Role.DR)) {
      String kubeconfig = clusters.deployment(role, deployment);
      quorum.ensure(
          ResourceKind.SECRET,
          Definitions.kubeconfigSecret(
              deployment.namespace(), role.word() + "-kubeconfig", kubeconfig));
    }
    quorum.ensure(
        ResourceKind.PROTECTION_ZONE, Definitions.zone(deployment.name(), zone(deployment)));
  }

  /** The onboarding request for the tenant-manager. */
  ObjectNode requestFor(Deployment deployment) {
    ObjectNode request =
        PlatformAdmin.requestFor(
            deployment,
            zone(deployment),
            Map.of(
                Role.PRIMARY,
                clusters.deployment(Role.PRIMARY, deployment),
                Role.DR,
                clusters.deployment(Role.DR, deployment)));
    if (api(Role.QUORUM).siteId().equals(api(Role.DR).siteId())) {
      request.put("platformSite", true);
    }
    return request;
  }

  private ProtectionZoneSpec zone(Deployment deployment) {
    return ProtectionZoneSpecBuilder.builder()
        .primary(site(Role.PRIMARY))
        .dr(site(Role.DR))
        .storageModel(deployment.storageModel())
        .namespaces(deployment.namespaces())
        .failureResponse("Manual")
        .taintPolicy("Remove")
        .drbdActions(agentActions ? ProtectionZoneSpec.AGENT : null)
        .acceptedDrbdVersions(List.of(DrbdWorld.VERSION))
        .build();
  }

  private ProtectionZoneSpec.Site site(Role role) {
    return new ProtectionZoneSpec.Site(role.cluster(), null, api(role).uid());
  }

  private SiteApi api(Role role) {
    SiteApi api = apis.get(role);
    if (api == null) {
      throw new IllegalStateException("no " + role);
    }
    return api;
  }
}
