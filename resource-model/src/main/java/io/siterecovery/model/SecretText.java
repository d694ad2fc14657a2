package io.siterecovery.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A confidential text: a password, a token, a key, or a kubeconfig that contains one. Log output
 * and JSON show {@code [redacted]}. The text is available from {@link #text()} and {@link #bytes()}
 * only.
 */
public final class SecretText {

  private static final String REDACTED = "[redacted]";

  private final byte[] utf8;

  private SecretText(byte[] utf8) {
    this.utf8 = utf8;
  }

  @JsonCreator
  public static SecretText of(String text) {
    return new SecretText(text.getBytes(StandardCharsets.UTF_8));
  }

  public static SecretText of(byte[] utf8) {
    return new SecretText(utf8.clone());
  }

  public byte[] bytes() {
    return utf8.clone();
  }

  public String text() {
    return new String(utf8, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SecretText secret && MessageDigest.isEqual(utf8, secret.utf8);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(utf8);
  }

  @Override
  @JsonValue
  public String toString() {
    return REDACTED;
  }
}
