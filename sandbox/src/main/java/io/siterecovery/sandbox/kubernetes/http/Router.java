package io.siterecovery.sandbox.kubernetes.http;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.api.FieldError;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import io.siterecovery.sandbox.kubernetes.auth.AccessRequest;
import io.siterecovery.sandbox.kubernetes.auth.AccessReviews;
import io.siterecovery.sandbox.kubernetes.auth.Reviews;
import io.siterecovery.sandbox.kubernetes.discovery.Discovery;
import io.siterecovery.sandbox.kubernetes.discovery.OpenApi;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.resources.Call;
import io.siterecovery.sandbox.kubernetes.resources.Cluster;
import io.siterecovery.sandbox.kubernetes.resources.PodBinder;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Finds the handler of a path, and serves requests that are not about objects. */
final class Router {
  private final Cluster cluster;
  private final Verbs verbs;
  private final AccessReviews reviews;

  Router(Cluster cluster) {
    this.cluster = cluster;
    verbs = new Verbs(cluster);
    reviews = new AccessReviews(cluster.authorizer(), cluster.tokens());
  }

  /**
   * Authorization comes first, so a user without permissions does not learn which resources exist.
   */
  Reply route(Request request) {
    List<String> path = request.path();
    RequestInfo info = RequestInfo.of(path);
    authorize(request, info);
    if (path.isEmpty()) {
      return get(request, index());
    }
    for (var service : cluster.services().entrySet()) {
      int depth = service.getKey().size();
      if (path.size() > depth && path.subList(0, depth).equals(service.getKey())) {
        return proxied(request, path.subList(depth, path.size()), service.getValue());
      }
    }
    return switch (path.getFirst()) {
      case "healthz", "livez", "readyz" -> Reply.text("ok");
      case "version" -> get(request, Discovery.version());
      case "openapi" -> openApi(request);
      case "api" -> api(request, info, "", path.subList(1, path.size()));
      case "apis" ->
          path.size() == 1
              ? groups(request, false)
              : named(request, info, path.get(1), path.subList(2, path.size()));
      default -> throw ApiError.noSuchPath();
    };
  }

  private static Reply proxied(Request request, List<String> path, ProxiedService service) {
    if (!service.producesJson(request.method())
        && MediaRange.parse(request.accept()).stream()
            .noneMatch(range -> range.type().equals("*/*"))) {
      return Reply.text(406, "406: Not Acceptable\n\nAvailable representations: ");
    }
    boolean empty = request.body().length() == 0;
    ProxiedService.Response response =
        service.respond(
            new ProxiedService.Request(
                request.method(),
                path,
                request.query().getAll(service.parameter(path)),
                empty ? MissingNode.getInstance() : Bodies.json(request)));
    return response.body().isTextual()
        ? Reply.text(response.code(), response.body().asText())
        : Reply.json(response.code(), response.body());
  }

  private void authorize(Request request, RequestInfo info) {
    AccessRequest wanted = info.access(request);
    if (cluster.authorizer().allows(request.user(), wanted)) {
      return;
    }
    String why = wanted.refusal(request.user());
    cluster.refusals().add(why);
    throw wanted.isResource()
        ? ApiError.forbidden(wanted.group(), wanted.resource(), wanted.name(), why)
        : new ApiError(403, "Forbidden", "forbidden: " + why);
  }

  private Reply api(Request request, RequestInfo info, String group, List<String> rest) {
    if (rest.isEmpty()) {
      return groups(request, true);
    }
    String version = rest.getFirst();
    Discovery discovery = new Discovery(cluster.catalog());
    if (!discovery.serves(group, version)) {
      throw ApiError.noSuchPath();
    }
    return rest.size() == 1
        ? get(request, discovery.resources(group, version))
        : resource(request, info);
  }

  private Reply named(Request request, RequestInfo info, String group, List<String> rest) {
    if (!rest.isEmpty()) {
      return api(request, info, group, rest);
    }
    Discovery discovery = new Discovery(cluster.catalog());
    if (!discovery.serves(group)) {
      throw ApiError.noSuchPath();
    }
    return get(request, discovery.group(group));
  }

  private Reply groups(Request request, boolean core) {
    Discovery discovery = new Discovery(cluster.catalog());
    for (MediaRange range : MediaRange.parse(request.accept())) {
      String version = range.parameter("v");
      if (range.isJson()
          && range.parameter("as").equals("APIGroupDiscoveryList")
          && range.parameter("g").equals("apidiscovery.k8s.io")
          && (version.equals("v2") || version.equals("v2beta1"))) {
        return new Reply.Body(
            200,
            "application/json;g=apidiscovery.k8s.io;v=" + version + ";as=APIGroupDiscoveryList",
            Buffer.buffer(Json.bytes(discovery.aggregated(core, version))),
            List.of());
      }
      if (range.isJson() && range.parameter("as").isEmpty()) {
        break;
      }
    }
    ResponseFormat.of(request.accept());
    return get(request, core ? discovery.coreVersions() : discovery.groupList());
  }

  private Reply resource(Request request, RequestInfo info) {
    Reviews review = Reviews.find(info.group(), info.version(), info.plural());
    if (review != null) {
      return review(request, review, info);
    }
    ApiResource resource = cluster.catalog().find(info.group(), info.version(), info.plural());
    boolean scoped = !info.namespace().isEmpty();
    if (resource == null
        || info.extraSegments() > 0
        || (scoped && !resource.namespaced())
        || (resource.namespaced() && !scoped && !info.name().isEmpty())) {
      throw ApiError.noSuchPath();
    }
    Call call =
        new Call(
            request.user(),
            resource,
            info.namespace(),
            info.name(),
            info.subresource(),
            dryRun(request),
            fieldValidation(request));
    if (info.subresource().equals("eviction")
        && resource.table().equals("pods")
        && request.method().equals("POST")) {
      new Evictions(cluster).evict(call);
      return created();
    }
    if (info.subresource().equals("token")
        && resource.table().equals("serviceaccounts")
        && request.method().equals("POST")) {
      return Reply.json(201, cluster.tokenRequests().issue(call, Bodies.object(request)));
    }
    if (info.subresource().equals("binding")
        && resource.table().equals("pods")
        && request.method().equals("POST")) {
      new PodBinder(cluster).bind(call, Bodies.object(request));
      return created();
    }
    if (info.subresource().equals("log")
        && resource.table().equals("pods")
        && request.method().equals("GET")) {
      cluster.reader().get(call);
      PodLogs.Log log =
          cluster.logs().of(info.namespace(), info.name(), request.param("container"));
      return request.flag("follow") ? new Reply.Following(log) : Reply.text(log.text());
    }
    if (info.subresource().equals("portforward") && resource.table().equals("pods")) {
      cluster.reader().get(call);
      int port = request.number("ports");
      if (!cluster.forwarded().contains(new Cluster.PodPort(info.namespace(), info.name(), port))) {
        throw ApiError.badRequest("nothing listens on port " + port + " of the pod");
      }
      return new Reply.Forwarding(port);
    }
    if (!info.subresource().isEmpty()
        && !(info.subresource().equals("status") && resource.statusSubresource())) {
      throw ApiError.noSuchPath();
    }
    return verbs.handle(request, call);
  }

  private static Reply created() {
    return Reply.json(
        201,
        Json.object()
            .put("kind", "Status")
            .put("apiVersion", "v1")
            .put("status", "Success")
            .put("code", 201));
  }

  private Reply review(Request request, Reviews review, RequestInfo info) {
    if (!info.name().isEmpty() || review.namespaced() == info.namespace().isEmpty()) {
      throw ApiError.noSuchPath();
    }
    if (!request.method().equals("POST")) {
      throw ApiError.methodNotAllowed();
    }
    ObjectNode question = Bodies.object(request);
    return Reply.json(201, reviews.respond(review, question, info.namespace(), request.user()));
  }

  private Reply openApi(Request request) {
    List<String> path = request.path();
    if (path.size() == 2 && path.get(1).equals("v2")) {
      return openApiV2(request);
    }
    if (path.size() < 2 || !path.get(1).equals("v3")) {
      throw ApiError.noSuchPath();
    }
    OpenApi documents = new OpenApi(cluster.catalog());
    if (path.size() == 2) {
      return get(request, documents.index());
    }
    String prefix = String.join("/", path.subList(2, path.size()));
    if (!documents.has(prefix)) {
      throw ApiError.noSuchPath();
    }
    return get(request, documents.document(prefix));
  }

  /** kubectl up to 1.29 requests this document before the v3 documents, as protobuf or as JSON. */
  private static Reply openApiV2(Request request) {
    for (MediaRange range : MediaRange.parse(request.accept())) {
      if (range.type().equals(OpenApi.V2_PROTOBUF)) {
        return new Reply.Body(
            200,
            // Go's MIME parser refuses the @ in the media type that Go's client
            // requests.
            OpenApi.V2_PROTOBUF.replace('@', '.'),
            Buffer.buffer(OpenApi.emptyV2Protobuf()),
            List.of());
      }
    }
    return get(request, OpenApi.emptyV2());
  }

  private static Reply get(Request request, ObjectNode document) {
    if (!request.method().equals("GET")) {
      throw ApiError.methodNotAllowed();
    }
    return Reply.json(200, document);
  }

  private static ObjectNode index() {
    ObjectNode index = Json.object();
    index.set(
        "paths",
        Json.arrayOf(
            List.of("/api", "/apis", "/healthz", "/livez", "/openapi/v3", "/readyz", "/version")));
    return index;
  }

  private static boolean dryRun(Request request) {
    String desired = request.param("dryRun");
    if (!desired.isEmpty() && !desired.equals("All")) {
      throw ApiError.invalid(
          "Options.meta.k8s.io",
          "",
          List.of(
              FieldError.notSupported("dryRun", Json.arrayOf(List.of(desired)), List.of("All"))));
    }
    return desired.equals("All");
  }

  private static Call.FieldValidation fieldValidation(Request request) {
    String desired = request.param("fieldValidation");
    return switch (desired) {
      // The real API server's own default is Warn.
      case "", "Warn" -> Call.FieldValidation.Warn;
      case "Ignore" -> Call.FieldValidation.Ignore;
      case "Strict" -> Call.FieldValidation.Strict;
      default ->
          throw ApiError.invalid(
              "Options.meta.k8s.io",
              "",
              List.of(
                  FieldError.notSupported(
                      "fieldValidation",
                      Json.object().textNode(desired),
                      List.of("", "Ignore", "Strict", "Warn"))));
    };
  }
}
