package io.siterecovery.tests.kafka;

import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.siterecovery.sandbox.kubernetes.auth.User;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A broker with the listeners that people have: passwords over TLS, and client certificates. Both
 * have a private authority.
 */
public final class ListenersBroker implements AutoCloseable {

  /** Users that are fixed in the broker's settings, as with Confluent Platform. */
  public static final Map<String, String> PLAIN_USERS =
      Map.of("manager", "manager's", "plane", "plane's");

  private static final String PASSWORDS = "PASSWORDS";
  private static final String CERTIFICATES = "CERTIFICATES";

  private final CertificateAuthority authority = new CertificateAuthority("kafka", false);
  private final TestKafka kafka;

  public ListenersBroker(Path dir) {
    this(dir, Map.of());
  }

  public ListenersBroker(Path dir, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>();
    settings.put("listeners", PASSWORDS + "://127.0.0.1:0," + CERTIFICATES + "://127.0.0.1:0");
    settings.put(
        "listener.security.protocol.map", PASSWORDS + ":SASL_SSL," + CERTIFICATES + ":SSL");
    CertificateAuthority.Credential server = authority.server();
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.certificate.chain", server.certificatePem());
    settings.put("ssl.keystore.key", server.keyPem());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", authority.certificatePem());
    settings.put("listener.name.certificates.ssl.client.auth", "required");
    String passwords = "listener.name.passwords.";
    settings.put(passwords + "sasl.enabled.mechanisms", "SCRAM-SHA-512,SCRAM-SHA-256,PLAIN");
    for (String scram : List.of("scram-sha-512", "scram-sha-256")) {
      settings.put(
          passwords + scram + ".sasl.jaas.config",
          "org.apache.kafka.common.security.scram.ScramLoginModule required;");
    }
    StringBuilder users = new StringBuilder();
    PLAIN_USERS.forEach(
        (user, password) -> users.append(" user_%s=\"%s\"".formatted(user, password)));
    settings.put(
        passwords + "plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required" + users + ";");
    settings.putAll(more);
    kafka = TestKafka.embedded(dir, settings);
  }

  public TestKafka kafka() {
    return kafka;
  }

  /** The address for clients with passwords. */
  public String passwords() {
    return kafka.bootstrap(PASSWORDS);
  }

  /** The address for clients with certificates. */
  public String certificates() {
    return kafka.bootstrap(CERTIFICATES);
  }

  public String authority() {
    return authority.certificatePem();
  }

  /** Issues a certificate that the brokers accept. They know its owner as {@code CN=name}. */
  public CertificateAuthority.Credential client(String name) {
    return authority.client(new User(name, List.of()));
  }

  @Override
  public void close() {
    kafka.close();
  }
}
