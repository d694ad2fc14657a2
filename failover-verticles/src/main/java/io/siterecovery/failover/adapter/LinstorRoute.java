package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.platform.ServiceAnswer;
import io.vertx.core.Future;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How to reach the LINSTOR controller: through an API server proxy, or directly at a URL. */
public interface LinstorRoute {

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
    return LinstorProxy.of(ports)::call;
  }
}
