package io.siterecovery.sitemanager;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.siterecovery.model.SecretText;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of logged-in users. Tokens never leave the server: a browser holds only a random
 * HttpOnly cookie.
 */
final class Sessions {

  static final String COOKIE = "site-manager";
  private static final Duration IDLE = Duration.ofHours(12);
  private static final int MAX_SESSIONS = 10_000;
  private static final int ID_BYTES = 32;

  /**
   * A session.
   *
   * @param name the user name reported by the quorum cluster; empty if it reports none
   * @param latest the token; one from an issuer is replaced before it expires
   * @param siteTokens the user's tokens for workload clusters, by cluster ID
   */
  record Session(
      String id,
      Optional<String> name,
      AtomicReference<SecretText> latest,
      Map<String, SecretText> siteTokens,
      boolean fromIssuer) {

    String user() {
      return name.orElse("unknown");
    }

    SecretText token() {
      return latest.get();
    }
  }

  private final SecureRandom random = new SecureRandom();
  private final Cache<String, Session> sessions =
      Caffeine.newBuilder()
          .maximumSize(MAX_SESSIONS)
          .expireAfterAccess(IDLE)
          .executor(Runnable::run)
          .build();

  Session open(Optional<String> name, SecretText token, boolean fromIssuer) {
    byte[] id = new byte[ID_BYTES];
    random.nextBytes(id);
    Session session =
        new Session(
            Base64.getUrlEncoder().withoutPadding().encodeToString(id),
            name,
            new AtomicReference<>(token),
            new ConcurrentHashMap<>(),
            fromIssuer);
    sessions.put(session.id(), session);
    return session;
  }

  Optional<Session> of(@Nullable Cookie cookie) {
    return cookie == null
        ? Optional.empty()
        : Optional.ofNullable(sessions.getIfPresent(cookie.getValue()));
  }

  void close(Session session) {
    sessions.invalidate(session.id());
  }

  /** Whether the session exists. This does not extend it. */
  boolean has(Session session) {
    return sessions.asMap().containsKey(session.id());
  }

  boolean isOpen(Session session) {
    return sessions.getIfPresent(session.id()) != null;
  }

  /**
   * The browser's cookie. Other sites cannot send it with a write.
   *
   * @param secure whether the browser used HTTPS
   */
  static Cookie cookie(String name, String value, boolean secure) {
    return Cookie.cookie(name, value)
        .setPath("/")
        .setHttpOnly(true)
        .setSecure(secure)
        .setSameSite(CookieSameSite.LAX);
  }
}
