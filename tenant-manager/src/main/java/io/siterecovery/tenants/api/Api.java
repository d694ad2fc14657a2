package io.siterecovery.tenants.api;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.tenants.adapter.RunningInstances;
import io.siterecovery.tenants.api.Callers.Caller;
import io.siterecovery.tenants.api.Problem.Kind;
import io.siterecovery.tenants.core.Access;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.openapi.router.OpenAPIRoute;
import io.vertx.ext.web.openapi.router.RequestExtractor;
import io.vertx.ext.web.openapi.router.RouterBuilder;
import io.vertx.openapi.contract.OpenAPIContract;
import io.vertx.openapi.validation.RequestParameter;
import io.vertx.openapi.validation.ValidatedRequest;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The router of the HTTP API, built from the OpenAPI contract. It rejects requests that do not fit
 * the contract before a handler runs. Handlers run on virtual threads and may wait.
 */
public final class Api {

    private static final Logger LOG = LoggerFactory.getLogger(Api.class);
    private static final long LARGEST_BODY = 1 << 20;
    private static final String CALLER = "caller";
    private static final String ROUTED = "routed";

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

    /** Handles a valid request of an authenticated caller. */
    private interface Operation {
        ObjectNode of(Caller caller, Request request);
    }

    /** A request that fits the contract. */
    private record Request(ValidatedRequest validated) {

        String name() {
            return text(validated.getPathParameters().get("deployment"), "");
        }

        String header(String name) {
            return text(validated.getHeaders().get(name), "");
        }

        @Nullable String query(String name) {
            RequestParameter given = validated.getQuery().get(name);
            return given == null || given.isNull() || given.isEmpty()
                    ? null
                    : String.valueOf(given.get());
        }

        JsonNode body() {
            try {
                return ResourceJson.mapper()
                        .readTree(String.valueOf(validated.getBody().getJsonObject()));
            } catch (JsonProcessingException e) {
                throw new Problem(Kind.INVALID, "the body is not JSON");
            }
        }

        private static String text(@Nullable RequestParameter given, String otherwise) {
            return given == null || given.isNull() || given.isEmpty()
                    ? otherwise
                    : String.valueOf(given.get());
        }
    }

    /** Builds the router. Call it on a virtual-thread context. */
    Router router(Vertx vertx) {
        OpenAPIContract contract = await(OpenAPIContract.from(vertx, Contract.forRouter()));
        RouterBuilder builder =
                RouterBuilder.create(vertx, contract, RequestExtractor.withBodyHandler());
        builder.rootHandler(BodyHandler.create(false).setBodyLimit(LARGEST_BODY));
        builder.rootHandler(this::authenticate);
        answer(builder, "listDeployments", 200, this::list);
        answer(builder, "createDeployment", 202, this::create);
        answer(
                builder,
                "getDeployment",
                200,
                on(Access.VIEW, (c, r) -> deployments.get(c, r.name())));
        answer(
                builder,
                "changeDeployment",
                200,
                on(Access.CHANGE, (c, r) -> deployments.change(c, r.name(), r.body())));
        answer(
                builder,
                "removeDeployment",
                202,
                on(
                        Access.REMOVE,
                        (c, r) -> deployments.remove(r.name(), "true".equals(r.query("force")))));
        answer(
                builder,
                "preflight",
                200,
                on(Access.VIEW, (c, r) -> deployments.preflight(r.name())));
        answer(
                builder,
                "rotateCredentials",
                200,
                on(Access.ROTATE, (c, r) -> rotation.rotate(c, r.name(), r.body())));
        answer(
                builder,
                "cordonDeployment",
                200,
                on(Access.CORDON, (c, r) -> deployments.cordon(r.name(), r.body())));
        answer(builder, "replaceSite", 200, on(Access.VIEW, this::replaceSite));
        route(builder, "followEvents").addHandler(this::follow);
        route(builder, "followResources").addHandler(this::followResources);

        Router router = Router.router(vertx);
        router.get(Contract.BASE + "/openapi.yaml").handler(Api::openApi);
        router.get(Contract.BASE + "/asyncapi.yaml").handler(Api::asyncApi);
        router.route(Contract.BASE + "/*").handler(Api::rerouteVerbs);
        router.route(Contract.BASE + "/*").subRouter(builder.createRouter());
        for (int status : new int[] {400, 404, 405, 413, 415, 500}) {
            router.errorHandler(status, context -> refuse(context, status));
        }
        router.route(Contract.BASE + "/*").failureHandler(Api::refuse);
        return router;
    }

    private void answer(RouterBuilder builder, String operation, int status, Operation handler) {
        route(builder, operation)
                .addHandler(
                        context ->
                                json(
                                        context,
                                        status,
                                        handler.of(caller(context), request(context)).toString(),
                                        "application/json"))
                .addFailureHandler(Api::refuse);
    }

    private Operation on(Access access, BiFunction<Caller, Request, ObjectNode> handler) {
        return (caller, request) -> {
            deployments.require(caller, access, request.name());
            return handler.apply(caller, request);
        };
    }

    private ObjectNode list(Caller caller, Request request) {
        String limit = request.query("limit");
        return deployments.list(
                caller, limit == null ? 100 : Integer.parseInt(limit), request.query("continue"));
    }

    private ObjectNode create(Caller caller, Request request) {
        deployments.requireCreate(caller, "create deployments");
        return creation.create(request.body(), request.header("Idempotency-Key"));
    }

    /** A replacement brings a new cluster to the platform, so it needs the right of a creation. */
    private ObjectNode replaceSite(Caller caller, Request request) {
        deployments.requireCreate(caller, "replace sites");
        return sites.replace(request.name(), request.body());
    }

    private void follow(RoutingContext context) {
        Request request = request(context);
        Runnable checkAccess = viewer(context, request);
        String last = request.header("Last-Event-ID");
        streams.follow(
                request.name(),
                last.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(last)),
                "beginning".equals(request.query("from")),
                context.response(),
                checkAccess);
    }

    private void followResources(RoutingContext context) {
        Request request = request(context);
        Runnable checkAccess = viewer(context, request);
        AtomicReference<String> group =
                new AtomicReference<>(deployments.instances(request.name()));
        streams.followResources(
                request.name(),
                () -> instances.any(group.get()),
                context.response(),
                () -> {
                    checkAccess.run();
                    group.set(deployments.instances(request.name()));
                });
    }

    /** Checks that the caller may see the deployment, and returns the same check for later. */
    private Runnable viewer(RoutingContext context, Request request) {
        deployments.require(caller(context), Access.VIEW, request.name());
        String uid = deployments.uid(request.name());
        String authorization = authorization(context);
        String address = address(context);
        return () -> {
            deployments.require(
                    callers.caller(authorization, address), Access.VIEW, request.name());
            if (!uid.equals(deployments.uid(request.name()))) {
                throw new Problem(
                        Kind.NOT_FOUND, "the deployment was removed; another one has its name now");
            }
        };
    }

    private void authenticate(RoutingContext context) {
        Caller caller = callers.caller(authorization(context), address(context));
        requests.acquire(caller.user());
        context.put(CALLER, caller);
        context.next();
    }

    private static String address(RoutingContext context) {
        return String.valueOf(context.request().remoteAddress().hostAddress());
    }

    private static String authorization(RoutingContext context) {
        return Objects.requireNonNullElse(context.request().getHeader("Authorization"), "");
    }

    private static OpenAPIRoute route(RouterBuilder builder, String operation) {
        return Objects.requireNonNull(builder.getRoute(operation), operation);
    }

    private static Caller caller(RoutingContext context) {
        return Objects.requireNonNull(context.get(CALLER));
    }

    private static Request request(RoutingContext context) {
        return new Request(
                Objects.requireNonNull(context.get(RouterBuilder.KEY_META_DATA_VALIDATED_REQUEST)));
    }

    private static void rerouteVerbs(RoutingContext context) {
        HttpServerRequest request = context.request();
        String path = context.normalizedPath();
        String routed = Contract.routed(path);
        if (context.get(ROUTED) != null) {
            context.next();
        } else if (path.contains("/~")) {
            context.fail(404);
        } else if (routed.equals(path)) {
            context.next();
        } else {
            context.put(ROUTED, true);
            String query = request.query();
            context.reroute(request.method(), query == null ? routed : routed + "?" + query);
        }
    }

    private static void openApi(RoutingContext context) {
        json(context, 200, Contract.text(Contract.OPENAPI), "application/yaml");
    }

    private static void asyncApi(RoutingContext context) {
        json(context, 200, Contract.text("/asyncapi.yaml"), "application/yaml");
    }

    private static void refuse(RoutingContext context) {
        refuse(context, context.statusCode());
    }

    private static void refuse(RoutingContext context, int status) {
        Problem problem = ProblemMapper.of(context.failure(), status);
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
        problem.retryAfter()
                .ifPresent(
                        seconds ->
                                context.response()
                                        .putHeader("Retry-After", String.valueOf(seconds)));
        json(
                context,
                problem.kind().status(),
                problem.toJson().encode(),
                "application/problem+json");
    }

    private static void json(RoutingContext context, int status, String text, String type) {
        context.response()
                .setStatusCode(status)
                .putHeader("Content-Type", type)
                .putHeader("Cache-Control", "no-store")
                .end(HttpMethod.HEAD.equals(context.request().method()) ? "" : text + "\n");
    }
}
