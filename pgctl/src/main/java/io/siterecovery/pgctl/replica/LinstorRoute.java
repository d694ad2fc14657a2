package io.siterecovery.pgctl.replica;

import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.LinstorConnection;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.resource.Zone;
import java.util.Optional;

/** Finds the LINSTOR controller that a deployment names. */
final class LinstorRoute {

  static LinstorConnection of(Connection clusters, Zone zone) {
    Optional<LinstorService> service = Optional.ofNullable(zone.spec().linstor());
    Optional<String> url = service.map(LinstorService::url);
    return url.isPresent()
        ? LinstorConnection.at(
            url.get(),
            ReplicaRepair.api(clusters, "quorum")
                .find(
                    ApiServer.path(
                        ResourceKind.SECRET, zone.namespace(), LinstorConnection.SECRET)))
        : LinstorConnection.through(
            ReplicaRepair.api(
                clusters, zone.resolve(service.map(LinstorService::cluster).orElse("quorum"))),
            service.map(LinstorService::namespace).orElse("piraeus-datastore"),
            service.map(LinstorService::service).orElse("linstor-controller:3370"));
  }

  private LinstorRoute() {}
}
