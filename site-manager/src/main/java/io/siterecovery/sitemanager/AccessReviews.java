package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import io.siterecovery.sitemanager.Sessions.Session;
import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.TreeMap;

/** Asks the quorum cluster what a user may do. A review that fails is an error, never a denial. */
record AccessReviews(UserClient calls) {

  /** The permissions that decide which actions the console enables. */
  private static final Map<String, Permission> SHOWN =
      Map.ofEntries(
          Map.entry("order", Permission.FAIL_OVER),
          Map.entry("cancel", Permission.CANCEL),
          Map.entry("forget", Permission.DELETE_DRY_RUN),
          Map.entry("test", Permission.TEST),
          Map.entry("clear", Permission.CLEAN_UP),
          Map.entry("cordon", Permission.CORDON),
          Map.entry("change", Permission.CHANGE),
          Map.entry("rotate", Permission.ROTATE),
          Map.entry("replaceSite", Permission.ONBOARD),
          Map.entry("editGroups", Permission.to("create", "protectiongroups")),
          Map.entry("protect", Permission.to("create", "protectionrequests")),
          Map.entry("editPlans", Permission.to("create", "recoveryplans")),
          Map.entry("runPlans", Permission.to("create", "recoveryruns")),
          Map.entry("decide", Permission.to("create", "recoverydecisions")));

  JsonObject shown(Session session, String deployment) {
    Map<String, Future<Response>> reviews = new TreeMap<>();
    SHOWN.forEach((name, one) -> reviews.put(name, review(session, deployment, one)));
    JsonObject allowed = new JsonObject();
    reviews.forEach((name, review) -> allowed.put(name, isAllowed(await(review))));
    return allowed;
  }

  boolean mayOnboard(Session session) {
    return isAllowed(await(review(session, "", Permission.ONBOARD)));
  }

  /**
   * Checks a permission before the body is read. The API server checks it again, but its error
   * names only a verb and a resource.
   *
   * @throws RequestRefused if the user lacks it
   */
  void require(RoutingContext context, Permission permission) {
    String deployment =
        permission.equals(Permission.ONBOARD) ? "" : Exchanges.name(context, "deployment");
    if (!isAllowed(await(review(Exchanges.session(context), deployment, permission)))) {
      throw new RequestRefused(403, permission.refusal(deployment));
    }
  }

  private Future<Response> review(Session session, String deployment, Permission permission) {
    return calls.clusterLater(
        session.token(),
        HttpMethod.POST,
        "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
        permission.review(deployment));
  }

  private static boolean isAllowed(Response review) {
    return review.orRefuse().getJsonObject("status", new JsonObject()).getBoolean("allowed", false);
  }
}
