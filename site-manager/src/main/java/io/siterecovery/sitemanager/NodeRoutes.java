package io.siterecovery.sitemanager;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.OutOfService;
import io.siterecovery.model.ResourceJson;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;

/** Changes a node of a workload cluster. That cluster checks the user's own token for it. */
record NodeRoutes(SiteLogins sites) {

  /** Controllers also write to a Node that has just failed. */
  private static final int MAX_WRITES = 5;

  void markOutOfService(RoutingContext context) {
    sites.access().require(context, Permission.FAIL_OVER);
    String name = SiteManager.name(context, "node");
    SiteLogins.Login login = sites.of(context, SiteManager.name(context, "site"));
    String path = "/api/v1/nodes/" + name;
    for (int write = 1; ; write++) {
      ObjectNode node =
          ResourceJson.mapper()
              .valueToTree(login.call(HttpMethod.GET, path, null).orRefuse().getMap());
      if (OutOfService.isReady(node)) {
        throw new RequestRefused(
            409,
            "Kubernetes still shows %s as ready, which can last for a minute after it has failed. Try again"
                .formatted(name));
      }
      OutOfService.mark(node);
      UserClient.Response written =
          login.call(HttpMethod.PUT, path, new JsonObject(node.toString()));
      if (written.status() != 409 || write == MAX_WRITES) {
        written.orRefuse();
        SiteManager.json(context, 200, new JsonObject());
        return;
      }
    }
  }
}
