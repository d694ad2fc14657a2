package io.siterecovery.platform.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.kubernetes.ClusterClients;
import io.vertx.core.Vertx;

/** Connects to {@code spec.linstor.url} from a process that has no tenant context. */
public final class LinstorUrl {

  /**
   * Creates a client that obeys the deployment's address rules.
   *
   * @param secret the {@link LinstorSecret}, or a missing node if there is none
   */
  public static ServiceClient connect(
      Vertx vertx, String url, JsonNode secret, AddressRules addresses) {
    return new ClusterClients()
        .services(vertx, addresses)
        .connect(LinstorSecret.endpoint(url, secret));
  }

  private LinstorUrl() {}
}
