package io.siterecovery.tenants.core;

import io.siterecovery.model.SecretText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The Kafka user that was in use before the last rotation. It stays valid for a grace period, so
 * that its clients can read the new password. Its slot is not free for another rotation until then.
 *
 * @param until end of the grace period
 */
public record RetiredUser(String user, Instant until) {

  public static final String USER = "retired-user";

  /**
   * Stored during the grace period so that the user can be recreated if Kafka loses it, because its
   * clients may not have seen the rotation yet.
   */
  public static final String PASSWORD = "retired-password";

  public static final String ROTATED_AT = "rotated-at";

  /** The retired user that a credential's Secret names, if any. */
  public static Optional<RetiredUser> in(Map<String, SecretText> secret, Duration grace) {
    return Optional.ofNullable(secret.get(USER))
        .map(SecretText::text)
        .filter(user -> !user.isEmpty())
        .map(user -> new RetiredUser(user, changed(secret).orElse(Instant.EPOCH).plus(grace)));
  }

  /** When the current password was created, if the Secret records it. */
  public static Optional<Instant> changed(Map<String, SecretText> secret) {
    return Optional.ofNullable(secret.get(ROTATED_AT)).map(SecretText::text).map(RetiredUser::at);
  }

  /** The remaining grace period; zero or negative once the user can be disabled. */
  public Duration left(Instant now) {
    return Duration.between(now, until);
  }

  private static Instant at(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeException e) {
      // The Secret was edited by hand. A credential without a readable date counts as old.
      return Instant.EPOCH;
    }
  }
}
