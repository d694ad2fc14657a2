package io.siterecovery.tenants.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.tenants.adapter.RunningInstances;
import io.siterecovery.tenants.api.Callers.Caller;
import io.siterecovery.tenants.api.Problem.Kind;
import io.siterecovery.tenants.core.Access;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP API's router, built from the OpenAPI document. Every route checks authorization, then
 * body size, then body content, so an unauthorized caller cannot make the server buffer or parse a
 * body. Handlers run on virtual threads and may block.
 */
public final class Api {

  private static final Logger LOG = LoggerFactory.getLogger(Api.class);
  private static final long MAX_BODY_BYTES = 1 << 20;
  private static final String CALLER = "caller";
  private static final String REQUEST = "request";
  private static final Pattern JSON_TYPE =
      Pattern.compile("(?i)application/(merge-patch\\+)?json *(;.*)?");

  private final DeploymentsApi deployments;
  private final DeploymentCreation creation;
  private final CredentialRotation rotation;
  private final SiteReplacementApi sites;
  private final EventStreams streams;
  private final RunningInstances instances;
  private final Callers callers;
  private final CallerRateLimiter requests;

  /**
   * Prepares the API.
   *
   * @param requests rate limit of each caller
   */
  Api(
      DeploymentsApi deployments,
      DeploymentCreation creation,
      CredentialRotation rotation,
      SiteReplacementApi sites,
      EventStreams streams,
      RunningInstances instances,
      Callers callers,
      CallerRateLimiter requests) {
    this.deployments = deployments;
    this.creation = creation;
    this.rotation = rotation;
    this.sites = sites;
    this.streams = streams;
    this.instances = instances;
    this.callers = callers;
    this.requests = requests;
  }

  /**
   * The implementation of an operation.
   *
   * @param authorize throws a {@link Problem}; it runs before the body is read
   */
  private record Endpoint(Consumer<Request> authorize, BiConsumer<RoutingContext, Request> run) {}

  /** Builds the router. Call it on a virtual-thread context. */
  Router router(Vertx vertx) {
    Router router = Router.router(vertx);
    router.get(Contract.BASE + "/openapi.yaml").handler(Api::openApi);
    router.get(Contract.BASE + "/asyncapi.yaml").handler(Api::asyncApi);
    router.route(Contract.BASE + "/*").handler(this::authenticate);
    Contract.operations().forEach(operation -> route(router, operation));
    for (int status : new int[] {400, 404, 405, 413, 415, 500}) {
      router.errorHandler(status, context -> refuse(context, status));
    }
    router.route(Contract.BASE + "/*").failureHandler(Api::refuse);
    return router;
  }

  private Endpoint endpoint(String operation) {
    return switch (operation) {
      // The list contains only what the caller may see.
      case "listDeployments" -> new Endpoint(_ -> {}, respondWith(200, this::list));
      case "createDeployment" ->
          new Endpoint(
              r -> deployments.requireCreate(r.caller(), "create deployments"),
              respondWith(202, this::create));
      case "getDeployment" -> on(Access.VIEW, respondWith(200, r -> deployments.get(r.name())));
      case "changeDeployment" ->
          on(
              Access.CHANGE,
              respondWith(200, r -> deployments.change(r.caller(), r.name(), r.body())));
      case "removeDeployment" -> on(Access.REMOVE, respondWith(202, this::remove));
      case "preflight" -> on(Access.VIEW, respondWith(200, r -> deployments.preflight(r.name())));
      case "rotateCredentials" ->
          on(Access.ROTATE, respondWith(200, r -> rotation.rotate(r.caller(), r.name(), r.body())));
      case "cordonDeployment" ->
          on(Access.CORDON, respondWith(200, r -> deployments.cordon(r.name(), r.body())));
      case "replaceSite" -> replaceSite();
      case "followEvents" -> on(Access.VIEW, this::follow);
      case "followResources" -> on(Access.VIEW, this::followResources);
      case "followReplicas" -> on(Access.VIEW, this::followReplicas);
      default -> throw new IllegalStateException("no implementation of " + operation);
    };
  }

  private void route(Router router, Contract.Operation operation) {
    Endpoint endpoint = endpoint(operation.id());
    BodyHandler bodies = BodyHandler.create(false).setBodyLimit(MAX_BODY_BYTES);
    router
        .routeWithRegex(operation.method(), operation.pathPattern())
        .handler(context -> {
          Request request = Request.of(caller(context), operation, context);
          endpoint.authorize().accept(request);
          context.put(REQUEST, request);
          if (operation.body().isPresent()) {
            requireJson(context);
            bodies.handle(context);
          } else {
            discardBody(context);
            context.next();
          }
        })
        .handler(context -> endpoint.run().accept(context, withBody(context, operation)));
  }

  private static void requireJson(RoutingContext context) {
    String type = context.request().getHeader("Content-Type");
    if (type == null || !JSON_TYPE.matcher(type).matches()) {
      throw new Problem(
          Kind.UNSUPPORTED_MEDIA_TYPE, "set the Content-Type header to application/json");
    }
  }

  private static Request withBody(RoutingContext context, Contract.Operation operation) {
    Request request = Objects.requireNonNull(context.get(REQUEST));
    Buffer body = context.body().buffer();
    return operation
        .body()
        .map(schema -> request.with(body == null ? new byte[0] : body.getBytes(), schema))
        .orElse(request);
  }

  /** A client that is still sending would otherwise never read the response. */
  private static void discardBody(RoutingContext context) {
    if (!context.request().isEnded()) {
      context.request().resume();
    }
  }

  private static BiConsumer<RoutingContext, Request> respondWith(
      int status, Function<Request, ObjectNode> handler) {
    return (context, request) ->
        json(context, status, handler.apply(request).toString(), "application/json");
  }

  /** An operation on an existing deployment. */
  private Endpoint on(Access access, BiConsumer<RoutingContext, Request> run) {
    return new Endpoint(
        request -> deployments.authorize(request.caller(), access, request.name()),
        (context, request) -> {
          deployments.requireExisting(request.name());
          run.accept(context, request);
        });
  }

  private ObjectNode list(Request request) {
    String limit = request.parameter("limit");
    return deployments.list(
        request.caller(),
        limit == null ? 100 : Integer.parseInt(limit),
        request.parameter("continue"));
  }

  private ObjectNode create(Request request) {
    return creation.create(
        request.body(), Objects.requireNonNullElse(request.parameter("Idempotency-Key"), ""));
  }

  private ObjectNode remove(Request request) {
    return deployments.remove(request.name(), "true".equals(request.parameter("force")));
  }

  /** Replacing a site adds a cluster to the platform, so it requires the create permission. */
  private Endpoint replaceSite() {
    Endpoint visible = on(Access.VIEW, respondWith(200, r -> sites.replace(r.name(), r.body())));
    return new Endpoint(
        visible.authorize().andThen(r -> deployments.requireCreate(r.caller(), "replace sites")),
        visible.run());
  }

  private void follow(RoutingContext context, Request request) {
    Runnable checkAccess = viewer(context, request);
    String last = request.parameter("Last-Event-ID");
    streams.follow(
        request.name(),
        last == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(last)),
        "beginning".equals(request.parameter("from")),
        context.response(),
        checkAccess);
  }

  private void followResources(RoutingContext context, Request request) {
    Runnable checkAccess = viewer(context, request);
    AtomicReference<String> group = new AtomicReference<>(deployments.instances(request.name()));
    streams.followResources(
        request.name(),
        () -> instances.any(group.get()),
        context.response(),
        () -> {
          checkAccess.run();
          group.set(deployments.instances(request.name()));
        });
  }

  private void followReplicas(RoutingContext context, Request request) {
    streams.followReplicas(request.name(), context.response(), viewer(context, request));
  }

  /** A check that the caller may still see the deployment. */
  private Runnable viewer(RoutingContext context, Request request) {
    String uid = deployments.uid(request.name());
    String authorization = authorization(context);
    String address = address(context);
    return () -> {
      deployments.authorize(callers.caller(authorization, address), Access.VIEW, request.name());
      deployments.requireExisting(request.name());
      if (!uid.equals(deployments.uid(request.name()))) {
        throw new Problem(
            Kind.NOT_FOUND, "the deployment was removed and recreated with the same name");
      }
    };
  }

  private void authenticate(RoutingContext context) {
    // The body stays in the socket until the caller is authorized.
    if (!context.request().isEnded()) {
      context.request().pause();
    }
    Caller caller = callers.caller(authorization(context), address(context));
    requests.acquire(caller.user());
    context.put(CALLER, caller);
    context.next();
  }

  private static String address(RoutingContext context) {
    return String.valueOf(context.request().remoteAddress().hostAddress());
  }

  /** The API server's proxy removes the Authorization header, so its clients send a second one. */
  private static String authorization(RoutingContext context) {
    String proxied = context.request().getHeader("Site-Recovery-Authorization");
    return Objects.requireNonNullElse(
        context.request().getHeader("Authorization"), Objects.requireNonNullElse(proxied, ""));
  }

  private static Caller caller(RoutingContext context) {
    return Objects.requireNonNull(context.get(CALLER));
  }

  private static void openApi(RoutingContext context) {
    json(context, 200, Contract.text(Contract.OPENAPI), "application/yaml");
  }

  private static void asyncApi(RoutingContext context) {
    json(context, 200, Contract.text("/asyncapi.yaml"), "application/yaml");
  }

  /** Rejects a request whose path cannot be decoded and therefore matches no route. */
  static void refuseMalformedPath(RoutingContext context) {
    respond(
        context,
        new Problem(
            Kind.INVALID, "the path has an invalid percent-encoding; write a literal % as %25"));
  }

  private static void refuse(RoutingContext context) {
    refuse(context, context.statusCode());
  }

  private static void refuse(RoutingContext context, int status) {
    respond(context, ProblemMapper.of(context.failure(), status));
  }

  private static void respond(RoutingContext context, Problem problem) {
    discardBody(context);
    if (problem.kind() == Kind.INTERNAL) {
      LOG.atError()
          .setCause(context.failure())
          .addKeyValue("method", context.request().method().name())
          .log("request failed");
    }
    if (context.response().ended() || context.response().headWritten()) {
      context.response().reset();
      return;
    }
    if (problem.kind() == Kind.UNAUTHENTICATED) {
      context.response().putHeader("WWW-Authenticate", "Bearer");
    }
    problem
        .retryAfter()
        .ifPresent(seconds -> context.response().putHeader("Retry-After", String.valueOf(seconds)));
    json(context, problem.kind().status(), problem.toJson().encode(), "application/problem+json");
  }

  private static void json(RoutingContext context, int status, String text, String type) {
    context
        .response()
        .setStatusCode(status)
        .putHeader("Content-Type", type)
        .putHeader("Cache-Control", "no-store")
        .end(HttpMethod.HEAD.equals(context.request().method()) ? "" : text + "\n");
  }
}
