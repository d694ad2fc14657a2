package io.siterecovery.sitemanager;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes Site Recovery's custom resources with the user's own token. The console sends
 * the manifest that it shows, and the API server validates it.
 */
record ObjectRoutes(UserClient calls, AccessReviews access, SiteLogins sites) {

  private static final List<ResourceKind> KINDS =
      List.of(
          ResourceKind.PROTECTION_GROUP,
          ResourceKind.PROTECTION_REQUEST,
          ResourceKind.DRBD_REPLICATION_POLICY,
          ResourceKind.FAILOVER,
          ResourceKind.TEST_FAILOVER,
          ResourceKind.RECOVERY_PLAN,
          ResourceKind.RECOVERY_RUN,
          ResourceKind.RECOVERY_DECISION);

  /** Deleting one of these would erase the history, unless it is a dry run. */
  private static final List<ResourceKind> HISTORY =
      List.of(ResourceKind.FAILOVER, ResourceKind.RECOVERY_RUN, ResourceKind.RECOVERY_DECISION);

  /** A status update between reading and writing an object is not a conflict of edits. */
  private static final int MAX_WRITES = 5;

  /** Without strict validation, the API server would silently drop a misspelled field. */
  private static final String WRITE_OPTIONS = "?fieldValidation=Strict&fieldManager=site-manager";

  /** The objects of one kind in one namespace. */
  private interface Collection {
    Response call(HttpMethod method, String suffix, @Nullable JsonObject body);
  }

  static String path(ResourceKind kind, String namespace) {
    return "/apis/" + kind.apiVersion() + "/namespaces/" + namespace + "/" + kind.plural();
  }

  void read(RoutingContext context) {
    Collection objects = collection(context, kind(context), "get");
    JsonObject object = objects.call(HttpMethod.GET, suffix(context), null).orRefuse();
    Exchanges.json(context, 200, object);
  }

  void create(RoutingContext context) {
    Collection objects = collection(context, kind(context), "create");
    JsonObject manifest = RequestBodies.readLarge(context);
    JsonObject created = objects.call(HttpMethod.POST, WRITE_OPTIONS, manifest).orRefuse();
    Exchanges.json(context, 201, created);
  }

  /** Replaces the spec, unless it has changed since the generation that the user edited. */
  void edit(RoutingContext context) {
    Collection objects = collection(context, kind(context), "update");
    JsonObject edited = RequestBodies.readLarge(context);
    JsonObject base = edited.getJsonObject("metadata", new JsonObject());
    JsonObject spec = edited.getJsonObject("spec");
    if (spec == null || base.getString("uid") == null || base.getLong("generation") == null) {
      throw new IllegalArgumentException("metadata.uid, metadata.generation and spec are required");
    }
    for (int write = 1; ; write++) {
      JsonObject latest = objects.call(HttpMethod.GET, suffix(context), null).orRefuse();
      JsonObject metadata = latest.getJsonObject("metadata");
      if (!base.getString("uid").equals(metadata.getString("uid"))
          || !base.getLong("generation").equals(metadata.getLong("generation"))) {
        throw new RequestRefused(
            409,
            "the object was changed while you were editing it; reload the page and"
                + " make your change again");
      }
      String suffix = suffix(context) + WRITE_OPTIONS;
      Response written = objects.call(HttpMethod.PUT, suffix, latest.put("spec", spec));
      if (written.status() != 409 || write == MAX_WRITES) {
        Exchanges.json(context, 200, written.orRefuse());
        return;
      }
    }
  }

  /**
   * Applies a JSON merge patch. A ProtectionZone can be patched too, but only the onboarding API
   * creates and removes one.
   */
  void patch(RoutingContext context) {
    ResourceKind zone = ResourceKind.PROTECTION_ZONE;
    Collection objects =
        collection(
            context,
            zone.plural().equals(context.pathParam("kind")) ? zone : kind(context),
            "patch");
    JsonObject patch = RequestBodies.read(context);
    JsonObject patched = objects.call(HttpMethod.PATCH, suffix(context), patch).orRefuse();
    Exchanges.json(context, 200, patched);
  }

  /** Deletes the very object that the user has seen, which the parameter {@code uid} names. */
  void delete(RoutingContext context) {
    ResourceKind kind = kind(context);
    Collection objects = collection(context, kind, "delete");
    String uid = context.request().getParam("uid");
    if (HISTORY.contains(kind) && !isDryRun(objects, context)) {
      throw new IllegalArgumentException(kind.plural() + " are kept as history");
    }
    if (uid == null) {
      throw new IllegalArgumentException("the parameter uid is required");
    }
    JsonObject options =
        JsonObject.of("apiVersion", "v1", "kind", "DeleteOptions")
            .put("preconditions", JsonObject.of("uid", uid));
    objects.call(HttpMethod.DELETE, suffix(context), options).orRefuse();
    Exchanges.json(context, 200, new JsonObject());
  }

  private static boolean isDryRun(Collection objects, RoutingContext context) {
    return objects
        .call(HttpMethod.GET, suffix(context), null)
        .orRefuse()
        .getJsonObject("spec", new JsonObject())
        .getBoolean("dryRun", false);
  }

  void report(RoutingContext context) {
    Collection runs = collection(context, ResourceKind.RECOVERY_RUN, "get");
    String name = Exchanges.name(context, "name");
    JsonObject run = runs.call(HttpMethod.GET, "/" + name, null).orRefuse();
    new ReportResponse(context, name).ofRun(run);
  }

  /**
   * The objects in {@code dr-<d>}, or with the parameters {@code site} and {@code namespace}, the
   * groups at a workload cluster. That cluster checks the user's own token for it.
   */
  private Collection collection(RoutingContext context, ResourceKind kind, String verb) {
    String site = context.request().getParam("site");
    if (site == null) {
      access.require(context, Permission.to(verb, kind.plural()));
      String path = path(kind, "dr-" + Exchanges.name(context, "deployment"));
      return (method, suffix, body) ->
          calls.cluster(Exchanges.session(context).token(), method, path + suffix, body);
    }
    access.require(context, Permission.VIEW);
    if (!kind.equals(ResourceKind.PROTECTION_GROUP)) {
      throw new IllegalArgumentException("only protectiongroups can be changed at a site");
    }
    String path = path(kind, Exchanges.parameter(context, "namespace"));
    SiteLogins.Login login = sites.of(context, site);
    return (method, suffix, body) -> login.call(method, path + suffix, body);
  }

  private static ResourceKind kind(RoutingContext context) {
    String plural = context.pathParam("kind");
    return KINDS.stream()
        .filter(kind -> kind.plural().equals(plural))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "kind must be one of " + KINDS.stream().map(ResourceKind::plural).toList()));
  }

  private static String suffix(RoutingContext context) {
    return "/" + Exchanges.name(context, "name");
  }
}
