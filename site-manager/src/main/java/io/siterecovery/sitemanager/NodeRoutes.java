package io.siterecovery.sitemanager;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.OutOfService;
import io.siterecovery.common.OutOfServiceCheck;
import io.siterecovery.common.OutOfServiceCheck.Reply;
import io.siterecovery.model.ResourceJson;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Set;
import java.util.stream.Collectors;

/** Changes a node of a workload cluster. That cluster checks the user's own token for it. */
record NodeRoutes(SiteLogins sites) {

  /** Controllers also write to a Node that has just failed. */
  private static final int MAX_WRITES = 5;

  void markOutOfService(RoutingContext context) {
    sites.access().require(context, Permission.FAIL_OVER);
    String name = Exchanges.name(context, "node");
    SiteLogins.Login login = sites.of(context, Exchanges.name(context, "site"));
    Set<String> failedOver = failedOver(RequestBodies.read(context));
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
      if (!OutOfService.isMarked(node)) {
        new OutOfServiceCheck(
                name,
                login.site(),
                wanted -> get(login, wanted),
                login.calls().clock(login.clusterId()).instant())
            .refusal(failedOver)
            .ifPresent(why -> {
              throw new RequestRefused(409, "The VMs were not restarted: " + why);
            });
      }
      OutOfService.mark(node);
      UserClient.Response written =
          login.call(HttpMethod.PUT, path, new JsonObject(node.toString()));
      if (written.status() != 409 || write == MAX_WRITES) {
        written.orRefuse();
        Exchanges.json(context, 200, new JsonObject());
        return;
      }
    }
  }

  /** The groups whose failovers the console has seen succeed. Their status at the site may lag. */
  private static Set<String> failedOver(JsonObject body) {
    if (!(body.getValue("failedOver", new JsonArray()) instanceof JsonArray groups)
        || !groups.stream().allMatch(String.class::isInstance)) {
      throw new RequestRefused(
          400, "failedOver must be a list of groups, each as <namespace>/<name>");
    }
    return groups.stream().map(String.class::cast).collect(Collectors.toSet());
  }

  private static Reply get(SiteLogins.Login login, String path) {
    UserClient.Response response = login.call(HttpMethod.GET, path, null);
    return switch (response.status()) {
      case 403 -> new Reply.Forbidden();
      case 404 -> new Reply.NotFound();
      default ->
          response.ok()
              ? new Reply.Found(ResourceJson.mapper().valueToTree(response.body().getMap()))
              : new Reply.Failed(response.message());
    };
  }
}
