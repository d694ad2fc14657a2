package io.siterecovery.watchers.core;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.model.ResourceKind;
import java.util.List;

/** Finds the kinds of configuration that must be watched for the sake of an object. */
public final class ReferredKinds {
  /** The qualified names of the kinds that a VM, or the routes of a group, may refer to. */
  public static List<String> of(ClusterFact fact) {
    if (fact instanceof VirtualMachineFact vm && vm.definition() != null) {
      return vm.definition().needs().stream().map(need -> need.kind()).toList();
    }
    boolean includesRoutes =
        fact instanceof CustomResourceFact group
            && group
                .spec()
                .path("include")
                .valueStream()
                .anyMatch(kind -> kind.asText().equals("Routes"));
    return includesRoutes
        ? List.of(ResourceKind.SECRET.qualified(), ResourceKind.CONFIG_MAP.qualified())
        : List.of();
  }

  private ReferredKinds() {}
}
