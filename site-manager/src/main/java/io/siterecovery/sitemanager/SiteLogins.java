package io.siterecovery.sitemanager;

import io.siterecovery.model.SecretText;
import io.siterecovery.sitemanager.Sessions.Session;
import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;

/**
 * A user's logins at workload clusters, for groups that are defined there. A token is sent only to
 * the cluster that it was entered for.
 */
record SiteLogins(UserClient calls, AccessReviews access) {

  /** Tells the console to ask for a token. 401 would end the user's session instead. */
  private static final int LOGIN_REQUIRED = 428;

  /** Tells the console to offer the YAML. */
  private static final int NOT_CONFIGURED = 501;

  /** A session's login at one site. */
  record Login(UserClient calls, Session session, String site, String clusterId) {

    Response call(HttpMethod method, String path, @Nullable JsonObject body) {
      SecretText token = session.siteTokens().get(clusterId);
      Response response = token == null ? null : calls.site(clusterId, token, method, path, body);
      if (response == null || response.status() == 401) {
        session.siteTokens().remove(clusterId);
        throw new RequestRefused(LOGIN_REQUIRED, "log in to " + site + " with a valid token");
      }
      return response;
    }
  }

  void logIn(RoutingContext context) {
    access.require(context, Permission.VIEW);
    Login login = of(context, Exchanges.name(context, "site"));
    SecretText token = LoginRoutes.token(context, login.site());
    login.session().siteTokens().put(login.clusterId(), token);
    login.call(HttpMethod.GET, "/api", null).orRefuse();
    Exchanges.json(context, 200, new JsonObject());
  }

  /**
   * @param site its name in the request's deployment
   * @throws RequestRefused if the deployment has no such site, or its address is not configured
   */
  Login of(RoutingContext context, String site) {
    Session session = Exchanges.session(context);
    JsonObject clusters =
        calls
            .deployment(session.token(), Exchanges.name(context, "deployment"))
            .getJsonObject("clusters", new JsonObject());
    for (String role : clusters.fieldNames()) {
      JsonObject cluster = clusters.getJsonObject(role);
      if (site.equals(cluster.getString("name"))) {
        String id = cluster.getString("clusterId", "");
        if (!calls.knowsSite(id)) {
          throw new RequestRefused(
              NOT_CONFIGURED,
              "Site Manager does not know the address of %s. A platform administrator can add cluster %s to the chart value sites"
                  .formatted(site, id));
        }
        return new Login(calls, session, site, id);
      }
    }
    throw new RequestRefused(404, "the deployment has no site " + CallFailures.plain(site));
  }
}
