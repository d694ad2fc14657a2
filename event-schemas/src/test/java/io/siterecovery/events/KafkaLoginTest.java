package io.siterecovery.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaLoginTest {

  private static final String KEY = "-----BEGIN PRIVATE KEY-----\nMA==\n-----END PRIVATE KEY-----";

  @ParameterizedTest
  @CsvSource({
    "SASL_SSL, SCRAM-SHA-512, scram.ScramLoginModule",
    "SASL_PLAINTEXT, SCRAM-SHA-256, scram.ScramLoginModule",
    "SASL_SSL, PLAIN, plain.PlainLoginModule",
  })
  void each_mechanism_has_its_module(String protocol, String mechanism, String module) {
    Map<String, String> login =
        Map.of(
            "security.protocol",
            protocol,
            "sasl.mechanism",
            mechanism,
            "user",
            "u",
            "password",
            "a\"b\\");
    assertThat(KafkaLogin.faults(login)).isEmpty();
    assertThat(KafkaLogin.settings(login))
        .containsEntry("sasl.mechanism", mechanism)
        .containsEntry(
            "sasl.jaas.config",
            "org.apache.kafka.common.security."
                + module
                + " required username=\"u\" password=\"a\\\"b\\\\\";");
  }

  /** Secrets of earlier releases do not name it. */
  @Test
  void a_login_without_a_mechanism_uses_scram_sha_512() {
    assertThat(KafkaLogin.settings(Map.of("security.protocol", "SASL_SSL", "user", "u")))
        .containsEntry("sasl.mechanism", "SCRAM-SHA-512");
  }

  @Test
  void a_certificate_needs_no_password() {
    Map<String, String> login =
        Map.of("security.protocol", "SSL", "user.crt", "C", "user.key", KEY, "ca.crt", "A");
    assertThat(KafkaLogin.faults(login)).isEmpty();
    assertThat(KafkaLogin.settings(login))
        .containsEntry("ssl.keystore.certificate.chain", "C")
        .containsEntry("ssl.keystore.key", KEY)
        .containsEntry("ssl.truststore.certificates", "A")
        .doesNotContainKeys("sasl.mechanism", "sasl.jaas.config");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SASL_SSL       | sasl.mechanism=OAUTHBEARER | OAUTHBEARER is not supported; use",
        "SASL_SSL       | sasl.mechanism=GSSAPI      | GSSAPI is not supported; use",
        "SASL_PLAINTEXT | sasl.mechanism=PLAIN       | send the password unencrypted; use",
        "SASL_SSL       | user.crt=C                 | authenticate with the certificate",
        "SSL            | user.crt=C                 | one is missing",
        "SSL            | user.key=BEGIN RSA PRIVATE | openssl pkcs8",
      })
  void invalid_credentials_are_refused_with_a_remedy(
      String protocol, String entry, String message) {
    Map<String, String> login = new HashMap<>(Map.of("security.protocol", protocol));
    login.put(entry.substring(0, entry.indexOf('=')), entry.substring(entry.indexOf('=') + 1));
    assertThat(KafkaLogin.faults(login)).anyMatch(fault -> fault.contains(message));
  }

  @Test
  void a_reason_names_what_is_wrong_with_a_certificate() {
    Exception names = new IllegalStateException("No subject alternative names matching n1");
    Exception failure =
        new IllegalStateException(
            "SSL handshake failed", new IllegalStateException(names.toString(), names));
    assertThat(KafkaLogin.reason(failure))
        .isEqualTo(
            "IllegalStateException: SSL handshake failed:"
                + " java.lang.IllegalStateException: No subject alternative names"
                + " matching n1");
  }
}
