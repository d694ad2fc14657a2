package io.siterecovery.tenants.core;

import io.siterecovery.common.Pem;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.model.SecretText;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.stream.Collectors;

/** A Kafka user as its Secret describes it, with the entries of {@link KafkaLogin}. */
public record KafkaCredential(Map<String, SecretText> secret) {

  public KafkaCredential {
    secret = Map.copyOf(secret);
  }

  /** A user with a password for the default SASL mechanism. */
  public static KafkaCredential of(String user, SecretText password) {
    return new KafkaCredential(
        Map.of(KafkaLogin.USER, SecretText.of(user), KafkaLogin.PASSWORD, password));
  }

  private String text(String entry, String otherwise) {
    SecretText value = secret.get(entry);
    return value == null ? otherwise : value.text().strip();
  }

  /** Defaults to SASL_SSL, because Secrets from older releases only held passwords. */
  public String protocol() {
    return text(KafkaLogin.PROTOCOL, "SASL_SSL");
  }

  /** False for a client certificate. */
  public boolean hasPassword() {
    return KafkaLogin.hasPassword(protocol());
  }

  public String mechanism() {
    return text(KafkaLogin.MECHANISM, KafkaLogin.USUAL_MECHANISM);
  }

  public SecretText password() {
    return secret.getOrDefault(KafkaLogin.PASSWORD, SecretText.of(""));
  }

  /**
   * The Kafka principal name. For a certificate without a user name this is its subject, unless the
   * brokers have their own principal mapping rules.
   */
  public String user() {
    String user = text(KafkaLogin.USER, "");
    return user.isEmpty() ? subject(text(KafkaLogin.CERTIFICATE, "")) : user;
  }

  private static String subject(String certificate) {
    try {
      return Pem.leaf(certificate).getSubjectX500Principal().getName();
    } catch (CertificateException e) {
      return "";
    }
  }

  /** Whether every entry that the protocol requires is present and valid. */
  public boolean isUsable() {
    return KafkaLogin.missing(login()).isEmpty() && KafkaLogin.faults(login()).isEmpty();
  }

  public Map<String, String> login() {
    Map<String, String> login =
        secret.entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, e -> e.getValue().text()));
    login.put(KafkaLogin.PROTOCOL, protocol());
    return login;
  }
}
