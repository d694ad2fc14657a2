package io.siterecovery.sitemanager;

import io.siterecovery.model.ResourceKind;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.time.Clock;
import org.jspecify.annotations.Nullable;

/** Starts, cancels and deletes failovers and tests. Each is one call with the user's own token. */
final class ActionRoutes {

  private final UserClient calls;
  private final AccessReviews access;
  private final RequestTimestamps times;

  ActionRoutes(UserClient calls, Clock clock) {
    this.calls = calls;
    this.access = new AccessReviews(calls);
    this.times = new RequestTimestamps(clock);
  }

  void failover(RoutingContext context) {
    access.require(context, Permission.FAIL_OVER);
    create(
        context,
        ResourceKind.FAILOVER,
        FailoverRequests.of(
            RequestBodies.read(context), Exchanges.session(context).name(), times.next()));
  }

  void test(RoutingContext context) {
    access.require(context, Permission.TEST);
    create(
        context,
        ResourceKind.TEST_FAILOVER,
        FailoverRequests.test(
            RequestBodies.read(context), Exchanges.session(context).name(), times.next()));
  }

  void cancel(RoutingContext context) {
    access.require(context, Permission.CANCEL);
    String path = path(context, ResourceKind.FAILOVER) + "/" + Exchanges.name(context, "failover");
    JsonObject patch = new JsonObject().put("spec", new JsonObject().put("cancel", true));
    write(context, HttpMethod.PATCH, path, patch);
  }

  /** Deletes a dry run that the console created. Real Failovers are kept as history. */
  void deleteDryRun(RoutingContext context) {
    String failover = Exchanges.name(context, "failover");
    if (!FailoverRequests.isDryRun(failover)) {
      throw new RequestRefused(403, "only dry runs created by Site Manager can be deleted here");
    }
    access.require(context, Permission.DELETE_DRY_RUN);
    write(context, HttpMethod.DELETE, path(context, ResourceKind.FAILOVER) + "/" + failover, null);
  }

  /** Deletes a TestFailover. Its copies are deleted with it. */
  void deleteTest(RoutingContext context) {
    access.require(context, Permission.CLEAN_UP);
    String path = path(context, ResourceKind.TEST_FAILOVER) + "/" + Exchanges.name(context, "test");
    write(context, HttpMethod.DELETE, path, null);
  }

  private void create(RoutingContext context, ResourceKind kind, JsonObject object) {
    calls
        .cluster(Exchanges.session(context).token(), HttpMethod.POST, path(context, kind), object)
        .orRefuse();
    String name = object.getJsonObject("metadata").getString("name");
    Exchanges.json(context, 201, new JsonObject().put("name", name));
  }

  private void write(
      RoutingContext context, HttpMethod method, String path, @Nullable JsonObject body) {
    calls.cluster(Exchanges.session(context).token(), method, path, body).orRefuse();
    Exchanges.json(context, 200, new JsonObject());
  }

  private static String path(RoutingContext context, ResourceKind kind) {
    return ObjectRoutes.path(kind, "dr-" + Exchanges.name(context, "deployment"));
  }
}
