package io.siterecovery.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentEnvironmentTest {

  private static final Map<String, String> MIN =
      Map.of(
          "NODE_NAME", "n1",
          "CLUSTER_NAME", "primary",
          "SITE_ID", "0123456789ab",
          "KAFKA_BOOTSTRAP_SERVERS", "kafka:9093",
          "KAFKA_USERNAME", "site-0123456789ab",
          "KAFKA_PASSWORD", "a\"b");

  @Test
  void the_least_is_enough_and_the_rest_has_defaults() throws Exception {
    AgentConfig config = AgentEnvironment.read(MIN);
    assertThat(config.node()).isEqualTo("n1");
    assertThat(config.drbdsetup()).containsExactly("drbdsetup");
    assertThat(config.heartbeatInterval()).isEqualTo(Duration.ofSeconds(1));
    assertThat(config.kafka())
        .containsEntry("security.protocol", "SASL_SSL")
        .hasEntrySatisfying(
            "sasl.jaas.config", jaas -> assertThat(jaas).contains("password=\"a\\\"b\""));
  }

  @Test
  void every_missing_setting_is_named_at_once() {
    assertThatThrownBy(() -> AgentEnvironment.read(Map.of("BEAT_INTERVAL", "soon")))
        .isInstanceOf(AgentEnvironment.Refused.class)
        .hasMessageContainingAll(
            "NODE_NAME",
            "CLUSTER_NAME",
            "SITE_ID",
            "KAFKA_BOOTSTRAP_SERVERS",
            "KAFKA_USERNAME",
            "KAFKA_PASSWORD",
            "BEAT_INTERVAL");
  }

  @Test
  void the_child_and_the_intervals_can_be_set() throws Exception {
    Map<String, String> environment = new HashMap<>(MIN);
    environment.put("DRBDSETUP", "nsenter -t 1 drbdsetup");
    environment.put("STATISTICS_INTERVAL", "0.5");
    AgentConfig config = AgentEnvironment.read(environment);
    assertThat(config.drbdsetup()).containsExactly("nsenter", "-t", "1", "drbdsetup");
    assertThat(config.statisticsInterval()).isEqualTo(Duration.ofMillis(500));
  }

  @Test
  void the_password_is_never_printed() throws Exception {
    assertThat(AgentEnvironment.read(MIN).toString()).doesNotContain("a\"b");
  }

  @Test
  void the_folder_of_a_secret_has_all_about_kafka_and_other_settings_win(@TempDir Path dir)
      throws Exception {
    Map<String, String> secret =
        Map.of(
            "bootstrap.servers", "kafka:9093",
            "security.protocol", "SASL_SSL",
            "sasl.mechanism", "SCRAM-SHA-256",
            "user", "site-1",
            "password", "first",
            "ca.crt", "authority");
    for (Map.Entry<String, String> entry : secret.entrySet()) {
      Files.writeString(dir.resolve(entry.getKey()), entry.getValue() + "\n");
    }
    Map<String, String> environment =
        new HashMap<>(Map.of("NODE_NAME", "n1", "CLUSTER_NAME", "c", "SITE_ID", "1"));
    environment.put("KAFKA_LOGIN_DIR", dir.toString());
    Map<String, String> kafka = AgentEnvironment.read(environment).kafka();
    assertThat(kafka)
        .containsEntry("bootstrap.servers", "kafka:9093")
        .containsEntry("sasl.mechanism", "SCRAM-SHA-256")
        .containsEntry("ssl.truststore.certificates", "authority");
    assertThat(kafka.get("sasl.jaas.config")).contains("username=\"site-1\"", "first");

    environment.put("KAFKA_BOOTSTRAP_SERVERS", "outside:9094");
    Files.writeString(dir.resolve("password"), "second");
    assertThat(AgentEnvironment.read(environment).kafka())
        .containsEntry("bootstrap.servers", "outside:9094")
        .hasEntrySatisfying("sasl.jaas.config", jaas -> assertThat(jaas).contains("second"));
  }

  @Test
  void a_mechanism_that_cannot_be_used_is_refused_with_others() {
    Map<String, String> environment = new HashMap<>(MIN);
    environment.put("KAFKA_SASL_MECHANISM", "OAUTHBEARER");
    assertThatThrownBy(() -> AgentEnvironment.read(environment))
        .hasMessageContaining("OAUTHBEARER is not supported; use SCRAM-SHA-512");
  }
}
