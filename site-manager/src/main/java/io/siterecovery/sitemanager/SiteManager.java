package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.siterecovery.platform.Configuration.Certificate;
import io.siterecovery.sitemanager.Sessions.Session;
import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's web server. It holds the sessions and calls the APIs with each user's own token.
 */
final class SiteManager extends VerticleBase {

    private static final Logger LOG = LoggerFactory.getLogger(SiteManager.class);
    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final Duration RENEWAL = Duration.ofHours(1);
    private static final String SESSION = "session";
    private static final int MAX_PREFLIGHTS = 1_000;

    /**
     * A cached preflight result, shared between users.
     *
     * @param clusters the deployment's clusters, because its name may be reused later
     */
    private record Preflight(long at, String clusters, JsonObject body) {

        JsonObject shown(long now) {
            return body.copy().put("ageMs", now - at);
        }
    }

    /** Names of deployments and Failovers, so that no path of another resource can be formed. */
    private static final String NAME = "[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?";

    private final SiteManagerSettings settings;
    private final Sessions sessions = new Sessions();
    private final Clock clock = Clock.systemUTC();
    private final Map<String, DeploymentFeed> feeds = new HashMap<>();
    private final Cache<String, Preflight> preflights =
            Caffeine.newBuilder()
                    .maximumSize(MAX_PREFLIGHTS)
                    .expireAfterWrite(Duration.ofMinutes(10))
                    .executor(Runnable::run)
                    .build();
    private int port;
    private List<String> served = List.of();

    SiteManager(SiteManagerSettings settings) {
        this.settings = settings;
    }

    /** The port that the console is served on, once started. */
    int port() {
        return port;
    }

    /** Methods and path of each route, once started. */
    List<String> served() {
        return served;
    }

    @Override
    public Future<?> start() {
        UserClient calls = new UserClient(vertx, settings);
        Router router = Router.router(vertx);
        router.route().handler(PageFiles::protect);
        router.get("/healthz").handler(context -> json(context, 200, new JsonObject()));
        router.route("/api/*").handler(this::rejectCrossOriginWrites);
        router.route("/api/*").handler(RequestBodies::hold);
        new LoginRoutes(vertx, sessions, calls, settings.issuer()).on(router);
        router.route("/api/*").handler(this::authenticate);
        router.get("/api/session").handler(context -> whoAmI(context, calls));
        router.delete("/api/session").handler(this::logOut);
        ActionRoutes orders = new ActionRoutes(calls, clock);
        for (DeploymentRoute route : DeploymentRoute.values()) {
            router.route(
                            HttpMethod.valueOf(route.method()),
                            DeploymentRoute.DEPLOYMENT + route.path())
                    .handler(context -> answer(route, context, calls, orders));
        }
        router.route("/api/*").failureHandler(SiteManager::failed);
        PageFiles.serve(router);
        router.errorHandler(
                400,
                context -> refuse(context, 400, "the URL is malformed; write a literal % as %25"));
        served =
                router.getRoutes().stream()
                        .map(route -> route.methods() + " " + route.getPath())
                        .toList();
        HttpServer server = await(listen(router));
        port = server.actualPort();
        LOG.atInfo().addKeyValue("port", port).log("site manager started");
        return Future.succeededFuture();
    }

    private void answer(
            DeploymentRoute route, RoutingContext context, UserClient calls, ActionRoutes orders) {
        switch (route) {
            case SHOW -> deployment(context, calls, orders);
            case FOLLOW -> follow(context, calls);
            case CHECK -> preflight(context, calls);
            case ORDER -> orders.failover(context);
            case RUN -> orders.run(context);
            case CANCEL -> orders.cancel(context);
            case FORGET -> orders.deleteDryRun(context);
            case TEST -> orders.test(context);
            case CLEAR -> orders.deleteTest(context);
            case CORDON -> orders.cordon(context);
        }
    }

    private Future<HttpServer> listen(Router router) {
        HttpServerOptions options =
                new HttpServerOptions()
                        .setMaxHeaderSize(MAX_HEADER_BYTES)
                        .setCompressionSupported(true)
                        .setIdleTimeout(120);
        Certificate files = settings.certificate();
        if (files != null) {
            // Browsers use HTTP/2 with TLS only. Without it, a browser has six connections.
            options.setSsl(true).setUseAlpn(true).setKeyCertOptions(read(files));
        } else {
            LOG.warn("no certificate configured; tokens are sent over plain HTTP");
        }
        Future<HttpServer> listening =
                vertx.createHttpServer(options)
                        .requestHandler(router)
                        .listen(settings.httpPort(), settings.httpHost());
        return files == null
                ? listening
                : listening.onSuccess(
                        server -> vertx.setPeriodic(RENEWAL.toMillis(), _ -> renew(server, files)));
    }

    private static PemKeyCertOptions read(Certificate files) {
        return new PemKeyCertOptions()
                .setCertPath(files.chain().toString())
                .setKeyPath(files.key().toString());
    }

    private static void renew(HttpServer server, Certificate files) {
        server.updateSSLOptions(new ServerSSLOptions().setKeyCertOptions(read(files)), true)
                .onFailure(
                        e ->
                                LOG.atWarn()
                                        .addKeyValue("reason", e.getMessage())
                                        .log(
                                                "failed to reload the TLS certificate; still using the previous one"));
    }

    /** Rejects cross-origin writes, which would act on behalf of a logged-in user (CSRF). */
    private void rejectCrossOriginWrites(RoutingContext context) {
        HttpMethod method = context.request().method();
        if (method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD)) {
            context.next();
            return;
        }
        String origin = Objects.requireNonNullElse(context.request().getHeader("Origin"), "");
        String own = String.valueOf(context.request().authority());
        if (origin.equals("https://" + own) || origin.equals("http://" + own)) {
            context.next();
        } else {
            refuse(context, 403, "cross-origin requests are not allowed");
        }
    }

    private void authenticate(RoutingContext context) {
        sessions.of(context.request().getCookie(Sessions.COOKIE))
                .ifPresentOrElse(
                        session -> {
                            context.put(SESSION, session);
                            context.next();
                        },
                        () -> refuse(context, 401, "log in first"));
    }

    private void whoAmI(RoutingContext context, UserClient calls) {
        Session session = session(context);
        Response list = calls.api(session.token(), HttpMethod.GET, "/deployments?limit=500", null);
        if (!list.ok()) {
            refuseAs(context, list);
            return;
        }
        JsonArray names = new JsonArray();
        list.body()
                .getJsonArray("items", new JsonArray())
                .forEach(item -> names.add(((JsonObject) item).getString("name")));
        json(context, 200, new JsonObject().put("user", session.user()).put("deployments", names));
    }

    private void logOut(RoutingContext context) {
        sessions.close(session(context));
        context.response().addCookie(Sessions.cookie(Sessions.COOKIE, "", false).setMaxAge(0));
        json(context, 200, new JsonObject());
    }

    /** The deployment, and the actions that this user is allowed to perform. */
    private void deployment(RoutingContext context, UserClient calls, ActionRoutes orders) {
        Session session = session(context);
        String name = name(context, "deployment");
        Response answer = calls.api(session.token(), HttpMethod.GET, "/deployments/" + name, null);
        if (!answer.ok()) {
            refuseAs(context, answer);
            return;
        }
        Response rights = orders.permissions(session, name);
        if (rights.ok()) {
            json(context, 200, answer.body().put("may", rights.body()));
        } else {
            refuseAs(context, rights);
        }
    }

    private void follow(RoutingContext context, UserClient calls) {
        Session session = session(context);
        String name = name(context, "deployment");
        Response answer = calls.api(session.token(), HttpMethod.GET, "/deployments/" + name, null);
        if (!answer.ok()) {
            refuseAs(context, answer);
            return;
        }
        if (!context.response().closed()) {
            feeds.computeIfAbsent(
                            name, _ -> new DeploymentFeed(vertx, calls, sessions, name, clock))
                    .join(
                            new FeedReader(
                                    session,
                                    context.response(),
                                    PageFiles.acceptsGzip(context),
                                    "true".equals(context.request().getParam("brief"))));
        }
    }

    /**
     * Runs the preflight checks. The result is cached for a few minutes, because it calls both
     * clusters.
     */
    private void preflight(RoutingContext context, UserClient calls) {
        Session session = session(context);
        String name = name(context, "deployment");
        String path = "/deployments/" + name;
        Response deployment = calls.api(session.token(), HttpMethod.GET, path, null);
        if (!deployment.ok()) {
            refuseAs(context, deployment);
            return;
        }
        String clusters = String.valueOf(deployment.body().getValue("clusters"));
        Preflight known = preflights.getIfPresent(name);
        boolean fresh = "true".equals(context.request().getParam("fresh"));
        if (known != null && known.clusters().equals(clusters) && !fresh) {
            json(context, 200, known.shown(clock.millis()));
            return;
        }
        Response answer = calls.api(session.token(), HttpMethod.GET, path + "/preflight", null);
        if (answer.ok()) {
            Preflight found = new Preflight(clock.millis(), clusters, answer.body());
            preflights.put(name, found);
            json(context, 200, found.shown(found.at()));
        } else {
            refuseAs(context, answer);
        }
    }

    static Session session(RoutingContext context) {
        return Objects.requireNonNull(context.get(SESSION));
    }

    static String name(RoutingContext context, String parameter) {
        String name = String.valueOf(context.pathParam(parameter));
        if (!name.matches(NAME)) {
            throw new IllegalArgumentException(
                    parameter + " must consist of at most 253 lowercase letters, digits, - and .");
        }
        return name;
    }

    static JsonObject body(RoutingContext context) {
        return RequestBodies.read(context);
    }

    static void refuseAs(RoutingContext context, Response answer) {
        refuse(context, answer.status() == 0 ? 502 : answer.status(), answer.message());
    }

    private static void failed(RoutingContext context) {
        Throwable cause = context.failure();
        if (context.response().headWritten()) {
            context.response().reset();
        } else if (cause instanceof IllegalArgumentException) {
            refuse(context, 400, String.valueOf(cause.getMessage()));
        } else if (cause instanceof io.vertx.core.json.DecodeException
                || cause instanceof ClassCastException) {
            refuse(context, 400, "the request body is not the expected JSON");
        } else if (context.statusCode() == 413) {
            refuse(
                    context,
                    413,
                    "the request body must not exceed " + RequestBodies.MAX_BYTES + " bytes");
        } else if (cause != null && !(cause instanceof HttpException)) {
            LOG.atError().setCause(cause).log("request failed");
            refuse(context, 500, "internal error; see the Site Manager log for details");
        } else {
            refuse(context, Math.max(400, context.statusCode()), "the request was rejected");
        }
    }

    static void refuse(RoutingContext context, int status, String message) {
        json(context, status, new JsonObject().put("message", message));
    }

    static void json(RoutingContext context, int status, JsonObject body) {
        context.response()
                .setStatusCode(status)
                .putHeader("Content-Type", "application/json")
                .putHeader("Cache-Control", "no-store")
                .end(body.encode() + "\n");
    }
}
