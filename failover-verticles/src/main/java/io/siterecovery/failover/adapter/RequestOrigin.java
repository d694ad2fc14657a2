package io.siterecovery.failover.adapter;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.util.List;
import java.util.Optional;

/**
 * Finds the request that an operation was copied from. Operators can write that annotation too, so
 * it must not lead the control plane out of the deployment.
 */
public final class RequestOrigin {

  public static Optional<ObjectRef> of(Tenant tenant, CustomResourceFact operation) {
    String[] parts =
        operation.meta().annotations().getOrDefault(ApiGroups.ORIGIN, "").split("/", -1);
    return parts.length == 3
            && List.of(tenant.primary(), tenant.dr()).contains(parts[0])
            && tenant.ownsNamespace(parts[1])
        ? Optional.of(new ObjectRef(parts[0], ResourceKind.FAILOVER, parts[1], parts[2]))
        : Optional.empty();
  }

  private RequestOrigin() {}
}
