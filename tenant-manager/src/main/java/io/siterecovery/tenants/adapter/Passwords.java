package io.siterecovery.tenants.adapter;

import io.siterecovery.model.SecretText;
import java.security.SecureRandom;
import java.util.Base64;

/** Generates random passwords of 192 bits. */
public final class Passwords {

  private static final int BYTES = 24;
  private static final SecureRandom RANDOM = new SecureRandom();

  public static SecretText next() {
    byte[] bytes = new byte[BYTES];
    RANDOM.nextBytes(bytes);
    return SecretText.of(Base64.getUrlEncoder().withoutPadding().encode(bytes));
  }

  private Passwords() {}
}
