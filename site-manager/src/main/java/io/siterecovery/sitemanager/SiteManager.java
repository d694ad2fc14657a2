package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.siterecovery.model.Release;
import io.siterecovery.platform.Configuration.Certificate;
import io.siterecovery.platform.https.ServedCertificate;
import io.siterecovery.sitemanager.Sessions.Session;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's web server. It holds the sessions and calls the APIs with each user's own token.
 */
final class SiteManager extends VerticleBase {

  private static final Logger LOG = LoggerFactory.getLogger(SiteManager.class);
  private static final int MAX_HEADER_BYTES = 32 << 10;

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

  private final SiteManagerSettings settings;
  private final Sessions sessions = new Sessions();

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
    router.get("/healthz").handler(context -> Exchanges.json(context, 200, new JsonObject()));
    router.route("/api/*").handler(this::rejectCrossOriginWrites);
    router.route("/api/*").handler(RequestBodies::hold);
    LoginRoutes logins = new LoginRoutes(vertx, sessions, calls, settings.issuer());
    logins.on(router);
    router.route("/api/*").handler(this::authenticate);
    router.get("/api/session").handler(context -> whoAmI(context, calls));
    router.delete("/api/session").handler(logins::logOut);
    routeDeployments(router, calls);
    router.route("/api/*").failureHandler(Exchanges::failed);
    PageFiles.serve(router);
    router.errorHandler(
        400,
        context ->
            Exchanges.refuse(context, 400, "the URL is malformed; write a literal % as %25"));
    served =
        router.getRoutes().stream().map(route -> route.methods() + " " + route.getPath()).toList();
    HttpServer server = listen(router);
    port = server.actualPort();
    LOG.atInfo().addKeyValue("port", port).log("site manager started");
    return Future.succeededFuture();
  }

  private void routeDeployments(Router router, UserClient calls) {
    AccessReviews access = new AccessReviews(calls);
    FeedRoutes feeds = new FeedRoutes(vertx, calls, sessions, calls.clock());
    ActionRoutes actions = new ActionRoutes(calls, calls.clock());
    SiteLogins sites = new SiteLogins(calls, access);
    ObjectRoutes objects = new ObjectRoutes(calls, access, sites);
    OnboardingRoutes onboarding = new OnboardingRoutes(calls, access);
    router.get(OnboardingRoutes.PATH).handler(onboarding::list);
    router.post(OnboardingRoutes.PATH).handler(onboarding::create);
    for (DeploymentRoute route : DeploymentRoute.values()) {
      Handler<RoutingContext> handler =
          switch (route) {
            case SHOW -> context -> deployment(context, calls, access);
            case FOLLOW -> feeds::follow;
            case CHECK -> context -> preflight(context, calls);
            case CREATE_FAILOVER -> actions::failover;
            case CANCEL -> actions::cancel;
            case DELETE_DRY_RUN -> actions::deleteDryRun;
            case TEST -> actions::test;
            case DELETE_TEST -> actions::deleteTest;
            case CORDON -> onboarding::cordon;
            case GROUP -> feeds::group;
            case REPLICAS -> feeds::replicas;
            case DISKS -> feeds::disks;
            case AGENTS -> feeds::agents;
            case REPORT -> objects::report;
            case TEST_REPORT -> feeds::testReport;
            case READ -> objects::read;
            case CREATE -> objects::create;
            case EDIT -> objects::edit;
            case PATCH -> objects::patch;
            case DELETE -> objects::delete;
            case SITE_LOGIN -> sites::logIn;
            case OUT_OF_SERVICE -> new NodeRoutes(sites)::markOutOfService;
            case ROTATE -> onboarding::rotate;
            case REPLACE_SITE -> onboarding::replaceSite;
            case CHANGE -> onboarding::change;
            case REMOVE -> onboarding::remove;
          };
      router
          .route(HttpMethod.valueOf(route.method()), DeploymentRoute.DEPLOYMENT + route.path())
          .handler(handler);
    }
  }

  private HttpServer listen(Router router) {
    Certificate files = settings.certificate();
    if (files == null) {
      LOG.atWarn()
          .addKeyValue("host", settings.httpHost())
          .log("no certificate configured; serving plain HTTP");
      return listen(router, options(), settings.httpHost(), settings.httpPort());
    }
    ServedCertificate certificate = new ServedCertificate(files);
    // Browsers use HTTP/2 with TLS only. Without it, a browser has six connections.
    HttpServer server =
        listen(
            router,
            certificate.on(options()).setUseAlpn(true),
            settings.httpHost(),
            settings.httpPort());
    certificate.reloadPeriodically(vertx, server);
    String loopback = settings.loopbackHost();
    if (loopback != null) {
      listen(router, options(), loopback, server.actualPort());
    }
    return server;
  }

  private HttpServer listen(Router router, HttpServerOptions options, String host, int atPort) {
    return await(vertx.createHttpServer(options).requestHandler(router).listen(atPort, host));
  }

  private static HttpServerOptions options() {
    return new HttpServerOptions()
        .setMaxHeaderSize(MAX_HEADER_BYTES)
        .setCompressionSupported(true)
        .setIdleTimeout(120);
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
      Exchanges.refuse(context, 403, "cross-origin requests are not allowed");
    }
  }

  private void authenticate(RoutingContext context) {
    sessions
        .of(context.request().getCookie(Sessions.COOKIE))
        .ifPresentOrElse(
            session -> {
              Exchanges.setSession(context, session);
              context.next();
            },
            () ->
                Exchanges.json(
                    context, 401, JsonObject.of("message", "log in first", "reason", "NoSession")));
  }

  private void whoAmI(RoutingContext context, UserClient calls) {
    Session session = Exchanges.session(context);
    JsonArray names = new JsonArray();
    calls
        .api(session.token(), HttpMethod.GET, OnboardingRoutes.LIST, null)
        .orRefuse()
        .getJsonArray("items", new JsonArray())
        .forEach(item -> names.add(((JsonObject) item).getString("name")));
    Exchanges.json(
        context,
        200,
        new JsonObject()
            .put("user", session.user())
            .put("verified", session.name().isPresent())
            .put("deployments", names)
            .put("version", Release.VERSION)
            .put("now", calls.clock().millis())
            .put("mayOnboard", new AccessReviews(calls).mayOnboard(session)));
  }

  /** The deployment, and the actions that this user is allowed to perform. */
  private void deployment(RoutingContext context, UserClient calls, AccessReviews access) {
    Session session = Exchanges.session(context);
    String name = Exchanges.name(context, "deployment");
    JsonObject deployment = calls.deployment(session.token(), name);
    Exchanges.json(context, 200, deployment.put("may", access.shown(session, name)));
  }

  /**
   * Runs the preflight checks. The result is cached for a few minutes, because it calls both
   * clusters.
   */
  private void preflight(RoutingContext context, UserClient calls) {
    Session session = Exchanges.session(context);
    String name = Exchanges.name(context, "deployment");
    String clusters = String.valueOf(calls.deployment(session.token(), name).getValue("clusters"));
    Preflight known = preflights.getIfPresent(name);
    boolean fresh = "true".equals(context.request().getParam("fresh"));
    if (known != null && known.clusters().equals(clusters) && !fresh) {
      Exchanges.json(context, 200, known.shown(calls.clock().millis()));
      return;
    }
    String path = "/deployments/" + name + "/preflight";
    JsonObject result = calls.slowApi(session.token(), HttpMethod.GET, path, null).orRefuse();
    Preflight found = new Preflight(calls.clock().millis(), clusters, result);
    preflights.put(name, found);
    Exchanges.json(context, 200, found.shown(found.at()));
  }
}
