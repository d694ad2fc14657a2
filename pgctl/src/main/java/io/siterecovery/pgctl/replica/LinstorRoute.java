package io.siterecovery.pgctl.replica;

import io.siterecovery.common.LinstorAddress;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.LinstorConnection;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.resource.Zone;

/** Finds the LINSTOR controller that a deployment names. */
final class LinstorRoute {

  static LinstorConnection of(Connection clusters, Zone zone) {
    LinstorService spec = zone.spec().linstor();
    if (spec != null && spec.url() != null) {
      return LinstorConnection.at(
          spec.url(),
          ReplicaRepair.api(clusters, "quorum")
              .find(
                  ApiServer.path(ResourceKind.SECRET, zone.namespace(), LinstorConnection.SECRET)));
    }
    LinstorAddress address = LinstorAddress.of(spec);
    ApiServer cluster = ReplicaRepair.api(clusters, zone.resolve(address.cluster()));
    if (address.isOfPlatform() && isDenied(cluster, zone.namespace())) {
      throw new Failure(Failure.Kind.REFUSED, LinstorAddress.notGranted(zone.namespace()));
    }
    return LinstorConnection.through(cluster, address);
  }

  /** Keeps an administrator from acting on volumes that a tenant's own cluster has made up. */
  private static boolean isDenied(ApiServer quorum, String namespace) {
    try {
      return quorum
          .find(ApiServer.path(ResourceKind.NAMESPACE, null, namespace))
          .map(found -> found.at("/metadata/annotations").path(ApiGroups.PLATFORM_LINSTOR))
          .filter(value -> !LinstorAddress.isGranted(value.textValue()))
          .isPresent();
    } catch (Failure e) {
      // The calls are made with the user's own permissions, which need not cover the Namespace.
      if (e.kind() == Failure.Kind.FORBIDDEN) {
        return false;
      }
      throw e;
    }
  }

  private LinstorRoute() {}
}
