package io.siterecovery.failover.view;

import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.Tenant;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a deployment from protecting anything new until it has passed its preflight once. What it
 * protects already stays protected.
 */
public final class PreflightGate {

  public static Optional<String> refusal(TenantView view, Tenant tenant) {
    return UnlistedNamespaces.zone(view, tenant)
        .filter(zone -> zone.status().path("phase").asText().equals("Observing"))
        .map(_ ->
            "the deployment %s has not passed its preflight; run pgctl deployment preflight %s"
                .formatted(tenant.name(), tenant.name()));
  }

  /**
   * Empty for a group with fencing tokens, which is not new: its deployment may have been created
   * again after the loss of the quorum cluster.
   */
  static Optional<DeploymentRestrictions> ofGroup(
      TenantView view, Tenant tenant, GroupId group, List<Site> sites) {
    Optional<String> why = refusal(view, tenant);
    return why.filter(_ ->
            sites.stream()
                .flatMap(site -> site.members().stream())
                .flatMap(member -> member.fencingToken().stream())
                .noneMatch(FencingToken.of(tenant.name(), group, 0, 0)::sameGroup))
        .map(_ -> new DeploymentRestrictions(why, why));
  }

  private PreflightGate() {}
}
