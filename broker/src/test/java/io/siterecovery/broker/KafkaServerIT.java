package io.siterecovery.broker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.siterecovery.common.PemCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("kafka")
class KafkaServerIT {

  /** The ports are fixed, so each run takes a loopback address of its own. */
  private final String host = "127.0.%d.1".formatted(ThreadLocalRandom.current().nextInt(1, 255));

  /** The broker ends only with its process, and would end that if its data were deleted. */
  @Test
  void open_connections_end_when_their_password_is_replaced() throws Exception {
    Path data = Files.createTempDirectory(Path.of("target"), "broker-").toAbsolutePath();
    PemCertificate authority = PemCertificate.newAuthority("Test");
    KafkaServer kafka =
        KafkaServer.start(
            data,
            host,
            host,
            SiteAddress.given(SiteAddress.join(host, KafkaServer.SITES_PORT)),
            authority.issue(List.of(host)),
            Duration.ofSeconds(2));
    for (int port : List.of(KafkaServer.INTERNAL_PORT, KafkaServer.SITES_PORT)) {
      kafka.admit(new PlatformUser("user", "old", PlatformUser.TENANT_MANAGER));
      try (Admin client = Admin.create(login(port, authority))) {
        await()
            .atMost(Duration.ofMinutes(1))
            .ignoreExceptions()
            .during(Duration.ofSeconds(3))
            .until(() -> client.listTopics().names().get() != null);

        kafka.admit(new PlatformUser("user", "new", PlatformUser.TENANT_MANAGER));

        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() ->
                assertThatThrownBy(() -> client.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class));
      }
    }
  }

  private Map<String, Object> login(int port, PemCertificate authority) {
    return Map.of(
        "bootstrap.servers",
        SiteAddress.join(host, port),
        "security.protocol",
        "SASL_SSL",
        "sasl.mechanism",
        "SCRAM-SHA-512",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=user password=old;",
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.certificates",
        authority.certificate());
  }
}
