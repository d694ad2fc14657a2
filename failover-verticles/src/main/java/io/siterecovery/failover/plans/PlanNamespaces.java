package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the namespaces in which a plan looks for groups or VMs. */
final class PlanNamespaces {

  /** The namespaces that one check reads at each site. */
  private static final int MAX_READS = 128;

  static boolean needCheck(DeploymentServices services, RecoveryPlanSpec plan) {
    return !withoutGroups(services, plan).isEmpty();
  }

  /** Another deployment's namespace is not read, so that its existence is not revealed. */
  static Map<String, String> objections(DeploymentServices services, RecoveryPlanSpec plan) {
    Map<String, String> objections = new HashMap<>();
    Map<String, List<Future<Boolean>>> missing = new LinkedHashMap<>();
    for (String name : withoutGroups(services, plan)) {
      if (!services.tenant().ownsNamespace(name)) {
        objections.put(name, "does not belong to this deployment");
      } else if (missing.size() < MAX_READS) {
        missing.put(
            name,
            services.views().sites().stream()
                .map(site -> isMissing(services, site, name))
                .toList());
      }
    }
    // One site is enough, since the VMs to suspend usually exist only at the DR site.
    missing.forEach((name, sites) -> {
      if (sites.stream().allMatch(site -> await(site))) {
        objections.put(name, "exists at neither site");
      }
    });
    return objections;
  }

  /** False if the site cannot tell. */
  private static Future<Boolean> isMissing(
      DeploymentServices services, ClusterId site, String name) {
    return services.views().known(site)
        ? services
            .ports()
            .cluster(site.name())
            .get(ResourceKind.NAMESPACE, "", name)
            .map(Optional::isEmpty)
            .otherwise(false)
        : Future.succeededFuture(false);
  }

  private static List<String> withoutGroups(DeploymentServices services, RecoveryPlanSpec plan) {
    Set<String> inUse =
        services.views().groups().stream()
            .map(GroupId::namespace)
            .filter(services.tenant()::ownsNamespace)
            .collect(Collectors.toSet());
    return HookChecks.namespacesOf(plan).values().stream()
        .flatMap(List::stream)
        .filter(name -> !inUse.contains(name))
        .distinct()
        .toList();
  }

  private PlanNamespaces() {}
}
