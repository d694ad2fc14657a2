package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import io.siterecovery.sitemanager.Sessions.Session;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Serves the state of a deployment from streams that its viewers share. Every request is authorized
 * with its own user's token first.
 */
final class FeedRoutes {

  private static final Set<String> DISKS = Set.of("VirtualMachine", "PersistentVolumeClaim");

  private final Vertx vertx;
  private final UserClient calls;
  private final Sessions sessions;
  private final Clock clock;
  private final Map<String, DeploymentFeed> feeds = new HashMap<>();
  private final Map<String, ReplicaWatch> replicas = new HashMap<>();

  FeedRoutes(Vertx vertx, UserClient calls, Sessions sessions, Clock clock) {
    this.vertx = vertx;
    this.calls = calls;
    this.sessions = sessions;
    this.clock = clock;
  }

  void follow(RoutingContext context) {
    String name = authorized(context);
    if (!context.response().closed()) {
      feeds
          .computeIfAbsent(name, _ -> new DeploymentFeed(vertx, calls, sessions, name, clock))
          .join(
              new FeedReader(
                  Exchanges.session(context),
                  context.response(),
                  PageFiles.acceptsGzip(context),
                  "true".equals(context.request().getParam("brief"))));
    }
  }

  /** A group's objects on all clusters. */
  void group(RoutingContext context) {
    respond(context, groupObjects(context, authorized(context)));
  }

  /** The VMs and PVCs of a namespace, and the storage classes. */
  void disks(RoutingContext context) {
    ResourceDetails details = details(authorized(context));
    String namespace = Exchanges.name(context, "namespace");
    respond(
        context,
        details.find(key ->
            key.kind().equals("StorageClass")
                || (DISKS.contains(key.kind()) && key.namespace().equals(namespace))));
  }

  /** The DRBD replicas of a group's disks, and the node agents that report them. */
  void replicas(RoutingContext context) {
    String name = authorized(context);
    Set<String> resources = new HashSet<>();
    for (Object object : groupObjects(context, name)) {
      resources.addAll(ConsoleObject.drbdResources(((JsonObject) object).getJsonObject("object")));
    }
    respond(
        context,
        drbd(context, name)
            .find(key -> key.kind().equals("Agents") || resources.contains(key.name())));
  }

  void agents(RoutingContext context) {
    respond(context, drbd(context, authorized(context)).find(key -> key.kind().equals("Agents")));
  }

  /** The report of a test failover, wherever it was requested. */
  void testReport(RoutingContext context) {
    ResourceDetails details = details(authorized(context));
    String name = Exchanges.name(context, "name");
    ResourceDetails.Key test =
        new ResourceDetails.Key(
            String.valueOf(context.pathParam("cluster")),
            "TestFailover",
            Exchanges.name(context, "namespace"),
            name);
    JsonArray found = details.find(test::equals);
    if (found.isEmpty()) {
      throw new RequestRefused(404, "test " + name + " does not exist, or it has been deleted");
    }
    new ReportResponse(context, name).ofTest(found.getJsonObject(0).getJsonObject("object"));
  }

  private JsonArray groupObjects(RoutingContext context, String deployment) {
    String namespace = Exchanges.name(context, "namespace");
    String group = Exchanges.name(context, "name");
    return details(deployment)
        .find(key ->
            key.kind().equals("ProtectionGroup")
                && key.name().equals(group)
                && (key.namespace().equals(namespace)
                    || key.cluster().equals(ConsoleObject.QUORUM)));
  }

  private ResourceDetails details(String deployment) {
    DeploymentFeed feed = feeds.get(deployment);
    ResourceDetails details = feed == null ? null : feed.details();
    if (details == null) {
      throw new RequestRefused(503, "the state of the deployment has not been loaded yet");
    }
    return details;
  }

  private ResourceDetails drbd(RoutingContext context, String deployment) {
    Session session = Exchanges.session(context);
    replicas.values().removeIf(ReplicaWatch::isClosed);
    ReplicaWatch watch =
        replicas.computeIfAbsent(
            deployment, _ -> new ReplicaWatch(vertx, calls, session.token(), deployment, clock));
    return await(watch.details());
  }

  /** The name of the deployment, once the user has proved to be one of its viewers. */
  private String authorized(RoutingContext context) {
    String name = Exchanges.name(context, "deployment");
    calls.deployment(Exchanges.session(context).token(), name);
    return name;
  }

  private static void respond(RoutingContext context, JsonArray items) {
    Exchanges.json(context, 200, new JsonObject().put("items", items));
  }
}
