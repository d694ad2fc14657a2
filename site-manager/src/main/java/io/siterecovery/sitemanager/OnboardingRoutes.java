package io.siterecovery.sitemanager;

import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;

/** Passes requests on to the onboarding API, which validates and authorizes them again. */
record OnboardingRoutes(UserClient calls, AccessReviews access) {

  static final String PATH = "/api/onboarding/deployments";
  static final String LIST = "/deployments?limit=500";

  void list(RoutingContext context) {
    forward(context, HttpMethod.GET, LIST, null);
  }

  void create(RoutingContext context) {
    access.require(context, Permission.ONBOARD);
    forward(context, HttpMethod.POST, "/deployments", RequestBodies.readLarge(context));
  }

  void change(RoutingContext context) {
    access.require(context, Permission.CHANGE);
    forward(context, HttpMethod.PATCH, path(context), RequestBodies.readLarge(context));
  }

  void remove(RoutingContext context) {
    access.require(context, Permission.REMOVE);
    boolean force = "true".equals(context.request().getParam("force"));
    forward(context, HttpMethod.DELETE, path(context) + "?force=" + force, null);
  }

  void cordon(RoutingContext context) {
    post(context, Permission.CORDON, ":cordon");
  }

  void rotate(RoutingContext context) {
    post(context, Permission.ROTATE, "/credentials:rotate");
  }

  void replaceSite(RoutingContext context) {
    post(context, Permission.ONBOARD, "/sites:replace");
  }

  private void post(RoutingContext context, Permission permission, String suffix) {
    access.require(context, permission);
    forward(context, HttpMethod.POST, path(context) + suffix, RequestBodies.readLarge(context));
  }

  private void forward(
      RoutingContext context, HttpMethod method, String path, @Nullable JsonObject body) {
    Response response = calls.slowApi(Exchanges.session(context).token(), method, path, body);
    Exchanges.json(context, 200, response.orRefuse());
  }

  private static String path(RoutingContext context) {
    return "/deployments/" + Exchanges.name(context, "deployment");
  }
}
