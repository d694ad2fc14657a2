package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.LinstorAddress;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.linstor.LinstorRefusal;
import io.siterecovery.platform.linstor.QuorumLinstor;
import io.vertx.core.Future;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How to reach the LINSTOR controller: at its Service, or at a URL. */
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
    LinstorAddress address = LinstorAddress.of(where);
    if (address.isOfPlatform() && !ports.tenant().granted().platformLinstor()) {
      String why = LinstorAddress.notGranted(ports.tenant().namespace());
      return (_, _, _, _) -> Future.failedFuture(new LinstorRefusal(why));
    }
    return ports
        .quorumNetwork()
        .filter(_ -> address.isOnQuorum() && address.isOfPiraeus())
        .map(network -> of(new QuorumLinstor(ports.quorum(), address, network)))
        .orElseGet(() -> LinstorProxy.of(ports)::call);
  }

  private static LinstorRoute of(QuorumLinstor controller) {
    return new LinstorRoute() {
      @Override
      public Future<ServiceAnswer> call(
          String method, String path, @Nullable JsonNode body, Duration deadline) {
        return controller.call(method, path, body, deadline);
      }

      @Override
      public Future<Void> refresh() {
        return controller.refresh();
      }

      @Override
      public void close() {
        controller.close();
      }
    };
  }
}
