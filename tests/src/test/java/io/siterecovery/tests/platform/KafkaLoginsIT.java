package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.events.Topics;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.kafka.KafkaEvents;
import io.siterecovery.platform.kafka.KafkaSettings;
import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.siterecovery.tests.kafka.ListenersBroker;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The control plane logs in to Kafka with what people have, also after it was replaced. */
@Tag("kafka")
class KafkaLoginsIT {

  private static final String TOPIC = Topics.clusters("prod");

  @TempDir private Path dir;
  private final Vertx vertx = Vertx.vertx();
  private Path login;
  private ListenersBroker broker;

  @BeforeEach
  void start() throws Exception {
    // Idle connections end soon, so that clients have to log in again. Busy ones do as on the
    // included broker.
    broker =
        new ListenersBroker(
            dir.resolve("kafka"),
            Map.of(
                "connections.max.idle.ms",
                "1000",
                "listener.name.passwords.scram-sha-512.connections.max.reauth.ms",
                "3000"));
    broker.kafka().createTopic(TOPIC, true, 1);
    login = Files.createDirectory(dir.resolve("login"));
    Files.writeString(dir.resolve("ca.crt"), broker.authority());
    for (String user : List.of("plane", "scram", "next", "CN=plane", "CN=next")) {
      broker
          .kafka()
          .allow(
              user,
              new ResourcePattern(ResourceType.TOPIC, "dr-", PatternType.PREFIXED),
              AclOperation.READ,
              AclOperation.WRITE);
    }
  }

  @AfterEach
  void stop() throws Exception {
    get(vertx.close());
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN", "certificate"})
  void writes_and_reads_with_each_login(String mechanism) throws Exception {
    Configuration.Kafka kafka;
    switch (mechanism) {
      case "PLAIN" -> {
        password("plane", ListenersBroker.PLAIN_USERS.get("plane"));
        kafka = configuration("SASL_SSL", mechanism);
      }
      case "certificate" -> {
        certificate("plane");
        kafka = configuration("SSL", "SCRAM-SHA-512");
      }
      default -> {
        scram("scram", "secret", mechanism);
        password("scram", "secret");
        kafka = configuration("SASL_SSL", mechanism);
      }
    }
    KafkaEvents events = new KafkaEvents(vertx, kafka, new SimpleMeterRegistry());
    try {
      assertThat(write(events)).isZero();
      var subscription = events.reader().subscribe(TOPIC, "prod", _ -> {});
      get(subscription.caughtUp());
      assertThat(subscription.position()).isEqualTo(1);
    } finally {
      get(events.close());
    }
  }

  @Test
  void a_password_that_is_replaced_in_its_file_is_used_without_a_restart() throws Exception {
    scram("scram", "secret", "SCRAM-SHA-512");
    scram("next", "other", "SCRAM-SHA-512");
    password("scram", "secret");
    isReplaced(
        configuration("SASL_SSL", "SCRAM-SHA-512"), "scram", () -> password("next", "other"));
  }

  /** Kafka refuses a connection that logs in again as another user, as it does after a rotation. */
  @Test
  void a_rotation_is_no_outage_when_a_busy_connection_logs_in_again() throws Exception {
    scram("scram", "secret", "SCRAM-SHA-512");
    scram("next", "other", "SCRAM-SHA-512");
    password("scram", "secret");
    KafkaEvents events =
        new KafkaEvents(
            vertx, configuration("SASL_SSL", "SCRAM-SHA-512"), new SimpleMeterRegistry());
    try {
      soon().until(() -> canWrite(events));
      var subscription = events.reader().subscribe(TOPIC, "prod", _ -> {});
      get(subscription.caughtUp());
      get(events.reachable());
      password("next", "other");
      scram("scram", "disabled", "SCRAM-SHA-512");

      List<String> failures = new ArrayList<>();
      soon()
          .pollInterval(Duration.ofMillis(100))
          .during(Duration.ofSeconds(7))
          .until(() -> {
            try {
              get(events.reachable());
              write(events);
            } catch (Exception e) {
              failures.add(KafkaLogin.reason(e));
            }
            return true;
          });
      assertThat(failures).isEmpty();
      long last = write(events);
      soon().until(() -> subscription.position() > last);
    } finally {
      get(events.close());
    }
  }

  @Test
  void a_certificate_that_is_replaced_in_its_file_is_used_without_a_restart() throws Exception {
    certificate("plane");
    isReplaced(configuration("SSL", "SCRAM-SHA-512"), "CN=plane", () -> certificate("next"));
  }

  private interface Replacement {
    void run() throws IOException;
  }

  /** The former user loses its rights, so only the next one can write. */
  private void isReplaced(Configuration.Kafka kafka, String former, Replacement replacement)
      throws Exception {
    KafkaEvents events = new KafkaEvents(vertx, kafka, new SimpleMeterRegistry());
    try {
      write(events);
      var itsRights =
          new AclBindingFilter(
              ResourcePatternFilter.ANY,
              new AccessControlEntryFilter(
                  "User:" + former, null, AclOperation.ANY, AclPermissionType.ANY));
      broker.kafka().admin().deleteAcls(List.of(itsRights)).all().get(20, TimeUnit.SECONDS);
      soon().until(() -> !canWrite(events));
      replacement.run();
      // The broker ends a connection that is idle for a second.
      soon().pollInterval(Duration.ofSeconds(2)).until(() -> canWrite(events));
    } finally {
      get(events.close());
    }
  }

  @Test
  void a_broker_with_another_name_or_authority_is_refused_with_the_reason() throws Exception {
    certificate("plane");
    Files.writeString(
        dir.resolve("ca.crt"), new CertificateAuthority("other", false).certificatePem());
    try (Admin admin =
        Admin.create(
            Map.<String, Object>copyOf(
                KafkaSettings.admin(configuration("SSL", "SCRAM-SHA-512"))))) {
      assertThatThrownBy(() -> admin.describeCluster().nodes().get(20, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class)
          .satisfies(failure ->
              assertThat(KafkaLogin.reason(failure.getCause()))
                  .contains("SSL handshake failed")
                  .containsIgnoringCase("certif"));
    }
  }

  private boolean canWrite(KafkaEvents events) {
    try {
      write(events);
      return true;
    } catch (Exception e) {
      return false;
    }
  }

  private long write(KafkaEvents events) throws Exception {
    return get(
        events
            .writer()
            .publish(
                TOPIC,
                "cluster1",
                new ReachabilityFact(true, true, Instant.EPOCH, "site", ""),
                new EventHeaders(
                    "id",
                    EventType.REACHABILITY,
                    "/clusters/quorum",
                    "cluster1",
                    Instant.EPOCH,
                    "prod",
                    null,
                    null)));
  }

  private Configuration.Kafka configuration(String protocol, String mechanism) throws Exception {
    Map<String, String> environment = new HashMap<>();
    environment.put("SITE_RECOVERY_QUORUM_KUBECONFIG", "unused");
    environment.put(
        "SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS",
        protocol.equals("SSL") ? broker.certificates() : broker.passwords());
    environment.put("SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", protocol);
    environment.put("SITE_RECOVERY_KAFKA_SASL_MECHANISM", mechanism);
    environment.put("SITE_RECOVERY_KAFKA_LOGIN_DIR", login.toString());
    environment.put("SITE_RECOVERY_KAFKA_CA_FILE", dir.resolve("ca.crt").toString());
    return Configuration.load(environment).kafka();
  }

  private void password(String user, String password) throws IOException {
    Files.writeString(login.resolve("user"), user);
    Files.writeString(login.resolve("password"), password);
  }

  private void certificate(String name) throws IOException {
    CertificateAuthority.Credential client = broker.client(name);
    Files.writeString(login.resolve("user.crt"), client.certificatePem());
    Files.writeString(login.resolve("user.key"), client.keyPem());
  }

  private void scram(String user, String password, String mechanism) throws Exception {
    broker
        .kafka()
        .admin()
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    user,
                    new ScramCredentialInfo(ScramMechanism.fromMechanismName(mechanism), 4096),
                    password)))
        .all()
        .get(20, TimeUnit.SECONDS);
  }
}
