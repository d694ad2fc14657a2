package io.siterecovery.sitemanager;

import io.siterecovery.model.SecretText;
import io.siterecovery.sitemanager.OidcLogin.Tokens;
import io.siterecovery.sitemanager.Sessions.Session;
import io.siterecovery.sitemanager.UserClient.Response;
import io.vertx.core.Vertx;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes that need no session: login with a token, or at an OpenID Connect issuer. */
final class LoginRoutes {

  private static final Logger LOG = LoggerFactory.getLogger(LoginRoutes.class);
  private static final int MAX_TOKEN = 16 << 10;
  private static final String CALLBACK = "/api/login/callback";

  /** The cookie that binds an OIDC login to the browser that started it. */
  private static final String STATE = "site-manager-login";

  /**
   * The cookie that takes the cause of a failed login to the login page. In the URL, any link could
   * set that text.
   */
  private static final String FAILURE = "site-manager-failure";

  private static final long FAILURE_SECONDS = 60;

  /** The fraction of an ID token's lifetime after which it is refreshed. */
  private static final double REFRESH_AFTER = 0.7;

  /** The retry interval while the issuer is unreachable. The session survives the outage. */
  private static final long RETRY_MS = 5_000;

  private final Vertx vertx;
  private final Sessions sessions;
  private final UserClient calls;
  private final @Nullable OidcLogin oidc;

  LoginRoutes(Vertx vertx, Sessions sessions, UserClient calls, OidcLogin.@Nullable Issuer issuer) {
    this.vertx = vertx;
    this.sessions = sessions;
    this.calls = calls;
    this.oidc = issuer == null ? null : new OidcLogin(vertx, issuer, Clock.systemUTC());
  }

  void on(Router router) {
    router.post("/api/session").handler(this::withToken);
    router.get("/api/login").handler(this::methods);
    OidcLogin issuer = oidc;
    if (issuer != null) {
      router.post("/api/login").handler(context -> begin(context, issuer));
      router.get(CALLBACK).handler(context -> finish(context, issuer));
    }
  }

  private void methods(RoutingContext context) {
    JsonObject methods = new JsonObject().put("oidc", oidc != null);
    Cookie failure = context.request().getCookie(FAILURE);
    if (failure != null) {
      context.response().addCookie(Sessions.cookie(FAILURE, "", false).setMaxAge(0));
      methods.put("failure", URLDecoder.decode(failure.getValue(), StandardCharsets.UTF_8));
    }
    Exchanges.json(context, 200, methods);
  }

  /** Answers with the page that ends the issuer's session too, if it has one. */
  void logOut(RoutingContext context) {
    Session session = Exchanges.session(context);
    sessions.close(session);
    context.response().addCookie(Sessions.cookie(Sessions.COOKIE, "", false).setMaxAge(0));
    JsonObject next = new JsonObject();
    if (oidc != null && session.fromIssuer()) {
      try {
        next.put("location", oidc.logoutPage());
      } catch (OidcLogin.Refused e) {
        next.put(
            "notice",
            "You are still logged in at the identity provider, because " + e.getMessage() + ".");
      }
    }
    Exchanges.json(context, 200, next);
  }

  /** The token in the body of a request. */
  static SecretText token(RoutingContext context, String cluster) {
    String text = RequestBodies.read(context).getString("token", "").strip();
    if (text.isEmpty() || text.length() > MAX_TOKEN || !text.matches("[!-~]+")) {
      throw new IllegalArgumentException("enter a valid token from " + cluster);
    }
    return SecretText.of(text);
  }

  private void withToken(RoutingContext context) {
    SecretText token = token(context, "the quorum cluster");
    review(token).orRefuse();
    Session session = open(context, token, isSecure(context), false);
    Exchanges.json(context, 200, new JsonObject().put("user", session.user()));
  }

  private void begin(RoutingContext context, OidcLogin issuer) {
    try {
      OidcLogin.Started login = issuer.begin(origin(context) + CALLBACK);
      context.response().addCookie(Sessions.cookie(STATE, login.state(), isSecure(context)));
      Exchanges.json(context, 200, new JsonObject().put("location", login.location()));
    } catch (OidcLogin.Refused e) {
      logFailure(e.getMessage());
      Exchanges.refuse(context, 502, e.getMessage() + "; log in with a token");
    }
  }

  /** Finishes a login. The issuer sends the browser to this route. */
  private void finish(RoutingContext context, OidcLogin issuer) {
    Cookie begun = context.request().getCookie(STATE);
    String state = Objects.requireNonNullElse(context.request().getParam("state"), "");
    String code = Objects.requireNonNullElse(context.request().getParam("code"), "");
    if (begun == null || state.isEmpty() || !begun.getValue().equals(state)) {
      end(context, 400, "This login was not started in this browser.");
      return;
    }
    if (code.isEmpty()) {
      String error =
          Objects.requireNonNullElse(context.request().getParam("error"), "no reason given");
      fail(
          context,
          "the issuer rejected the login: "
              + OidcLogin.reason(error, context.request().getParam("error_description")));
      return;
    }
    try {
      OidcLogin.Finished login = issuer.finish(state, code);
      SecretText token = login.tokens().id();
      Response review = review(token);
      if (!review.ok()) {
        fail(
            context,
            review.status() == 401
                ? "the identity provider accepted you, but the quorum cluster rejected its ID token. Ask an administrator to check that the API server trusts this issuer and client ID"
                : review.message());
        return;
      }
      Session session = open(context, token, login.secure(), true);
      renew(issuer, session, login.tokens());
      context
          .response()
          .addCookie(Sessions.cookie(STATE, "", login.secure()).setMaxAge(0))
          .setStatusCode(303)
          .putHeader("Location", "/")
          .end();
    } catch (OidcLogin.Refused e) {
      fail(context, e.getMessage());
    }
  }

  private static void fail(RoutingContext context, @Nullable String reason) {
    logFailure(reason);
    end(context, 403, "Login failed: " + reason + ".");
  }

  private static void logFailure(@Nullable String reason) {
    LOG.atWarn().addKeyValue("reason", reason).log("OIDC login failed");
  }

  private static void end(RoutingContext context, int status, String message) {
    if (String.valueOf(context.request().getHeader("Accept")).contains("text/html")) {
      context
          .response()
          .addCookie(
              Sessions.cookie(FAILURE, URLEncoder.encode(message, StandardCharsets.UTF_8), false)
                  .setMaxAge(FAILURE_SECONDS))
          .setStatusCode(303)
          .putHeader("Location", "/")
          .end();
      return;
    }
    context
        .response()
        .setStatusCode(status)
        .putHeader("Content-Type", "text/plain; charset=utf-8")
        .end(message + " Return to Site Manager and log in again.\n");
  }

  /** Replaces the ID token before it expires, for as long as the session lasts. */
  private void renew(OidcLogin issuer, Session session, Tokens tokens) {
    SecretText refresh = tokens.refresh();
    if (refresh == null || tokens.life().isZero()) {
      return;
    }
    renewIn(
        Math.max(1_000, (long) (tokens.life().toMillis() * REFRESH_AFTER)),
        issuer,
        session,
        refresh);
  }

  private void renewIn(long millis, OidcLogin issuer, Session session, SecretText refresh) {
    vertx.setTimer(
        millis,
        _ -> {
          if (!sessions.has(session)) {
            return;
          }
          try {
            Tokens next = issuer.refresh(refresh);
            session.latest().set(next.id());
            renew(issuer, session, next);
          } catch (OidcLogin.Unavailable e) {
            renewIn(RETRY_MS, issuer, session, refresh);
          } catch (OidcLogin.Refused e) {
            LOG.atInfo()
                .addKeyValue("user", session.user())
                .addKeyValue("reason", e.getMessage())
                .log("token refresh failed; the user must log in again");
          }
        });
  }

  /** Asks the onboarding API, which has the quorum cluster review the token. */
  private Response review(SecretText token) {
    return calls.api(token, HttpMethod.GET, "/deployments?limit=1", null);
  }

  private Session open(
      RoutingContext context, SecretText token, boolean secure, boolean fromIssuer) {
    Session session = sessions.open(user(token), token, fromIssuer);
    context.response().addCookie(Sessions.cookie(Sessions.COOKIE, session.id(), secure));
    LOG.atInfo().addKeyValue("user", session.user()).log("logged in");
    return session;
  }

  private Optional<String> user(SecretText token) {
    JsonObject question =
        new JsonObject()
            .put("apiVersion", "authentication.k8s.io/v1")
            .put("kind", "SelfSubjectReview");
    Response response =
        calls.cluster(
            token, HttpMethod.POST, "/apis/authentication.k8s.io/v1/selfsubjectreviews", question);
    return Optional.ofNullable(
        response
            .body()
            .getJsonObject("status", new JsonObject())
            .getJsonObject("userInfo", new JsonObject())
            .getString("username"));
  }

  /** The origin of the page. */
  private static String origin(RoutingContext context) {
    return Objects.requireNonNullElse(context.request().getHeader("Origin"), "");
  }

  private static boolean isSecure(RoutingContext context) {
    return origin(context).startsWith("https://");
  }
}
