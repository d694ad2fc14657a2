package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.LinstorAddress;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.vertx.core.Future;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The Service of LINSTOR's controller, called through the API server of its cluster.
 *
 * @param service as {@code <name>:<port>}
 */
public record LinstorProxy(KubernetesApi cluster, String namespace, String service) {

  /** The Service that the ProtectionZone names, or the one of Piraeus on the quorum cluster. */
  public static LinstorProxy of(Ports ports) {
    LinstorService where = ports.tenant().zone().linstor();
    return of(
        switch (LinstorAddress.of(where).cluster()) {
          case "primary" -> ports.primary();
          case "dr" -> ports.dr();
          default -> ports.quorum();
        },
        where);
  }

  public static LinstorProxy of(KubernetesApi cluster, @Nullable LinstorService where) {
    LinstorAddress address = LinstorAddress.of(where);
    return new LinstorProxy(cluster, address.namespace(), address.service());
  }

  public Future<ServiceAnswer> call(
      String method, String path, @Nullable JsonNode body, Duration deadline) {
    return cluster.callService(
        new ServiceRequest(namespace, service, method, path, body, deadline));
  }
}
