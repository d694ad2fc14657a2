package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.siterecovery.model.SecretText;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Logs in at the OpenID Connect issuer that the quorum cluster trusts, using the authorization code
 * flow with PKCE. The ID token becomes the user's bearer token. The quorum cluster verifies its
 * signature on every use, so this class does not.
 */
final class OidcLogin {

  private static final Duration MAX_LOGIN = Duration.ofMinutes(10);
  private static final int MAX_LOGINS = 1_000;
  private static final int RANDOM_BYTES = 32;
  private static final long TIMEOUT_MS = 10_000;
  private static final String CLIENT_SETTINGS =
      "SITE_RECOVERY_OIDC_CLIENT_ID and SITE_RECOVERY_OIDC_CLIENT_SECRET (chart values oidc.clientId and oidc.clientSecret)";

  /**
   * The issuer, and this process as its client.
   *
   * @param clientSecret absent: a public client
   * @param authority PEM file; absent: the authorities that the JDK trusts
   * @param proxy HTTP proxy for calls to the issuer; absent: none
   */
  record Issuer(
      URI address,
      String clientId,
      @Nullable SecretText clientSecret,
      String scopes,
      @Nullable Path authority,
      @Nullable URI proxy) {}

  /**
   * The tokens from the issuer.
   *
   * @param refresh absent if the user must log in again when the ID token expires
   */
  record Tokens(SecretText id, @Nullable SecretText refresh, Duration life) {}

  /** A completed login; secure if the browser used HTTPS. */
  record Finished(Tokens tokens, boolean secure) {}

  /** A login that has begun. The browser keeps the state in a cookie. */
  record Started(String state, String location) {}

  private record Pending(String nonce, String verifier, String redirect) {}

  private record Response(int status, String body) {

    /** Must run on the request's context, or the body can arrive before it has a reader. */
    static Future<Response> to(HttpClientRequest request, String body) {
      return request.send(body).compose(Response::read);
    }

    private static Future<Response> read(HttpClientResponse head) {
      return head.body().map(text -> new Response(head.statusCode(), text.toString()));
    }

    /** Empty if the body is not a JSON object. */
    JsonObject json() {
      try {
        return new JsonObject(body);
      } catch (DecodeException | ClassCastException e) {
        return new JsonObject();
      }
    }
  }

  /** The issuer rejected the login, or issued a token that the quorum cluster would reject. */
  static class Refused extends RuntimeException {

    private static final long serialVersionUID = 1L;

    Refused(String reason) {
      super(reason);
    }
  }

  /** The issuer is unavailable. A retry may succeed. */
  static final class Unavailable extends Refused {

    private static final long serialVersionUID = 1L;

    Unavailable(String reason) {
      super(reason);
    }
  }

  private final Issuer issuer;
  private final HttpClient client;
  private final Clock clock;
  private final SecureRandom random = new SecureRandom();
  private final Cache<String, Pending> pending =
      Caffeine.newBuilder()
          .maximumSize(MAX_LOGINS)
          .expireAfterWrite(MAX_LOGIN)
          .executor(Runnable::run)
          .build();

  OidcLogin(Vertx vertx, Issuer issuer, Clock clock) {
    HttpClientOptions options = new HttpClientOptions().setConnectTimeout(5_000);
    if (issuer.authority() != null) {
      options.setTrustOptions(new PemTrustOptions().addCertPath(issuer.authority().toString()));
    }
    URI proxy = issuer.proxy();
    if (proxy != null) {
      options.setProxyOptions(new ProxyOptions().setHost(proxy.getHost()).setPort(proxy.getPort()));
    }
    this.issuer = issuer;
    this.clock = clock;
    this.client = vertx.createHttpClient(options);
  }

  /**
   * Begins a login.
   *
   * @param redirect where the issuer sends the browser afterwards
   */
  Started begin(String redirect) {
    Pending login = new Pending(secret(), secret(), redirect);
    String state = secret();
    pending.put(state, login);
    Map<String, String> query = new LinkedHashMap<>();
    query.put("response_type", "code");
    query.put("client_id", issuer.clientId());
    query.put("redirect_uri", redirect);
    query.put("scope", issuer.scopes());
    query.put("state", state);
    query.put("nonce", login.nonce());
    query.put("code_challenge", challenge(login.verifier()));
    query.put("code_challenge_method", "S256");
    String endpoint = endpoint("authorization_endpoint");
    return new Started(state, endpoint + (endpoint.contains("?") ? "&" : "?") + form(query));
  }

  /**
   * Exchanges the issuer's code for tokens.
   *
   * @throws Refused if the login is unknown or already completed, or the issuer rejects it
   */
  Finished finish(String state, String code) {
    Pending login = pending.asMap().remove(state);
    if (login == null) {
      throw new Refused("this login has expired or was already used");
    }
    Map<String, String> request = new LinkedHashMap<>();
    request.put("grant_type", "authorization_code");
    request.put("code", code);
    request.put("redirect_uri", login.redirect());
    request.put("code_verifier", login.verifier());
    Tokens tokens = tokens(request, null);
    if (!login.nonce().equals(claims(tokens.id()).getString("nonce"))) {
      throw new Refused("the ID token belongs to a different login (nonce mismatch)");
    }
    return new Finished(tokens, login.redirect().startsWith("https://"));
  }

  /**
   * The URL has no {@code id_token_hint}, because that token is a credential and never leaves the
   * server. So the issuer may ask the user to confirm.
   */
  String logoutPage() {
    String endpoint = endpoint("end_session_endpoint");
    return endpoint
        + (endpoint.contains("?") ? "&" : "?")
        + form(Map.of("client_id", issuer.clientId()));
  }

  /** New tokens, shortly before the old ones expire. */
  Tokens refresh(SecretText refresh) {
    Map<String, String> request = new LinkedHashMap<>();
    request.put("grant_type", "refresh_token");
    request.put("refresh_token", refresh.text());
    return tokens(request, refresh);
  }

  private Tokens tokens(Map<String, String> request, @Nullable SecretText lastRefresh) {
    RequestOptions options =
        new RequestOptions().putHeader("Content-Type", "application/x-www-form-urlencoded");
    SecretText secret = issuer.clientSecret();
    if (secret == null) {
      request.put("client_id", issuer.clientId());
    } else {
      String login = encoded(issuer.clientId()) + ":" + encoded(secret.text());
      options.putHeader(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }
    JsonObject response =
        call(
            options.setMethod(HttpMethod.POST).setAbsoluteURI(endpoint("token_endpoint")),
            form(request));
    String id = response.getString("id_token");
    if (id == null) {
      throw new Refused("the issuer did not return an ID token");
    }
    String refresh = response.getString("refresh_token");
    JsonObject claims = claims(SecretText.of(id));
    long expires = claims.getLong("exp", 0L);
    long issued = claims.getLong("iat", 0L);
    check(claims.getValue("aud"), Instant.ofEpochSecond(expires));
    return new Tokens(
        SecretText.of(id),
        refresh == null ? lastRefresh : SecretText.of(refresh),
        Duration.ofSeconds(Math.max(0, expires - issued)));
  }

  /**
   * Validates a token. The quorum cluster would also reject an invalid one, but without saying why.
   */
  private void check(@Nullable Object audience, Instant expires) {
    boolean ours =
        audience instanceof JsonArray all
            ? all.contains(issuer.clientId())
            : issuer.clientId().equals(audience);
    if (!ours) {
      throw new Refused(
          "the ID token was issued for client "
              + audience
              + ", but SITE_RECOVERY_OIDC_CLIENT_ID is "
              + issuer.clientId());
    }
    if (!expires.isAfter(clock.instant())) {
      throw new Refused(
          "the ID token already expired at "
              + expires
              + "; check that the issuer's and Site Manager's clocks are synchronized");
    }
  }

  private String endpoint(String name) {
    String base = issuer.address().toString().replaceFirst("/$", "");
    JsonObject found =
        call(
            new RequestOptions()
                .setMethod(HttpMethod.GET)
                .setAbsoluteURI(base + "/.well-known/openid-configuration"),
            "");
    String endpoint = found.getString(name);
    if (endpoint == null) {
      throw new Refused("the issuer's discovery document has no " + name);
    }
    return endpoint;
  }

  private JsonObject call(RequestOptions options, String body) {
    Response response;
    try {
      response =
          await(
              client
                  .request(options.setTimeout(TIMEOUT_MS))
                  .compose(request -> Response.to(request, body)));
    } catch (Exception e) {
      // await throws the connection's IOException undeclared.
      URI proxy = issuer.proxy();
      String server =
          "the issuer "
              + options.getHost()
              + (proxy == null ? "" : " (through the proxy " + proxy.getHost() + ")");
      throw new Unavailable(
          CallFailures.describe(
              server, e, "SITE_RECOVERY_OIDC_CA_FILE (chart value oidc.caSecret)"));
    }
    JsonObject json = response.json();
    if (response.status() == 200 && !json.isEmpty()) {
      return json;
    }
    String status = "status " + response.status();
    String reason =
        json.getValue("error") instanceof String error
            ? reason(error, json.getValue("error_description") instanceof String text ? text : null)
            : "";
    if (response.status() >= 500 || response.status() == 429) {
      throw new Unavailable(
          "the issuer failed with " + status + (reason.isEmpty() ? "" : ": " + reason));
    }
    if (!reason.isEmpty() && options.getMethod().equals(HttpMethod.POST)) {
      throw new Refused("the issuer rejected the login: " + reason);
    }
    // While an issuer restarts, its gateway may respond with an error page of its own.
    String message =
        "the issuer did not return an OpenID Connect document for %s (%s). Check %s"
            .formatted(
                CallFailures.plain(options.getURI()),
                status,
                response.status() == 401
                    ? CLIENT_SETTINGS
                    : "SITE_RECOVERY_OIDC_ISSUER (chart value oidc.issuer)");
    throw response.status() == 200 ? new Unavailable(message) : new Refused(message);
  }

  /** The issuer's reason for a refusal (RFC 6749, 4.1.2.1 and 5.2), with the setting to check. */
  static String reason(String error, @Nullable String description) {
    String detail = CallFailures.plain(description);
    return CallFailures.plain(error)
        + (detail.isEmpty() ? "" : " (" + detail + ")")
        + switch (error) {
          case "invalid_client", "unauthorized_client" -> ". Check " + CLIENT_SETTINGS;
          case "invalid_scope" -> ". Check SITE_RECOVERY_OIDC_SCOPES (chart value oidc.scopes)";
          default -> "";
        };
  }

  /** A token's claims, unverified. */
  private static JsonObject claims(SecretText token) {
    String[] parts = token.text().split("\\.", -1);
    if (parts.length != 3) {
      throw new Refused("the issuer's ID token is not a JWT");
    }
    return new JsonObject(
        new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8));
  }

  private String secret() {
    byte[] bytes = new byte[RANDOM_BYTES];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static String challenge(String verifier) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(StandardCharsets.US_ASCII));
      return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String form(Map<String, String> values) {
    return values.entrySet().stream()
        .map(value -> value.getKey() + "=" + encoded(value.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
