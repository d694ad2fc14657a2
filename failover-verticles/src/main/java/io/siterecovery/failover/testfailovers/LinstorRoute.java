package io.siterecovery.failover.testfailovers;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How to reach the LINSTOR controller: through an API server proxy, or directly at a URL. */
interface LinstorRoute {

  Future<ServiceAnswer> call(
      String method, String path, @Nullable JsonNode body, Duration deadline);

  /** Reloads the credentials, so that a new test uses the current ones. */
  default Future<Void> refresh() {
    return Future.succeededFuture();
  }

  default void close() {}

  /** The route that the ProtectionZone names. */
  static LinstorRoute of(Ports ports) {
    LinstorService where = ports.tenant().zone().linstor();
    if (where != null && where.url() != null) {
      return new LinstorUrlClient(
          where.url(), ports.quorum(), ports.tenant().namespace(), ports.services());
    }
    String cluster = where == null ? null : where.cluster();
    return proxied(
        switch (Objects.requireNonNullElse(cluster, "quorum")) {
          case "primary" -> ports.primary();
          case "dr" -> ports.dr();
          default -> ports.quorum();
        },
        where);
  }

  static LinstorRoute proxied(KubernetesApi cluster, @Nullable LinstorService where) {
    String namespace =
        Objects.requireNonNullElse(where == null ? null : where.namespace(), "piraeus-datastore");
    String service =
        Objects.requireNonNullElse(
            where == null ? null : where.service(), "linstor-controller:3370");
    return (method, path, body, deadline) ->
        cluster.callService(new ServiceRequest(namespace, service, method, path, body, deadline));
  }
}
