package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.apply;
import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.events.Topics;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tests.kafka.ListenersBroker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tenant-manager where Kafka has other users than it can create, and where it can. */
@Tag("kafka")
class BroughtUsersIT {

  private static final String PLATFORM = "site-recovery";

  @TempDir private Path dir;
  private ListenersBroker broker;
  private TwoSites world;
  private TenantManagerProcess process;

  @BeforeEach
  void start() throws Exception {
    broker = new ListenersBroker(dir.resolve("kafka"));
    world = new TwoSites(dir, broker.kafka());
    apply(world.onQuorum, ResourceKind.NAMESPACE, "{metadata: {name: %s}}", PLATFORM);
    Files.writeString(dir.resolve("ca.crt"), broker.authority());
    for (String user : Set.of("manager", "CN=manager")) {
      broker
          .kafka()
          .allow(
              user,
              new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
              AclOperation.ALL);
    }
  }

  @AfterEach
  void stop() throws Exception {
    process.close();
    world.close();
  }

  @Test
  void certificates_are_asked_for_and_get_the_rights_of_their_secret() throws Exception {
    CertificateAuthority.Credential manager = broker.client("manager");
    Path login = Files.createDirectory(dir.resolve("login"));
    Files.writeString(login.resolve("user.crt"), manager.certificatePem());
    Files.writeString(login.resolve("user.key"), manager.keyPem());
    begin(broker.certificates(), "SSL", Map.of("SITE_RECOVERY_KAFKA_LOGIN_DIR", login.toString()));
    soon()
        .untilAsserted(() ->
            assertThat(usersCondition())
                .contains("\"status\":\"False\"")
                .contains("user.crt and user.key")
                .contains("dr-prod/kafka-reader"));
    Map<String, String> secret = secret("kafka-reader");
    assertThat(secret)
        .containsEntry("security.protocol", "SSL")
        .containsEntry("ca.crt", broker.authority().strip())
        .doesNotContainKeys("user", "password");

    for (String name : Set.of("kafka-reader", "kafka-controller")) {
      bring(name, broker.client(name));
    }
    checkAgain();
    soon().until(() -> topicsOf(secret("kafka-reader")).contains(Topics.operations("prod")));
    assertThat(topicsOf(secret("kafka-reader"))).allMatch(topic -> topic.startsWith("dr-prod."));
  }

  @Test
  void users_are_created_for_the_mechanism_that_the_brokers_have() throws Exception {
    begin(
        broker.passwords(),
        "SASL_SSL",
        Map.of(
            "SITE_RECOVERY_KAFKA_SASL_MECHANISM", "SCRAM-SHA-256",
            "SITE_RECOVERY_KAFKA_USER", "scram-manager",
            "SITE_RECOVERY_KAFKA_PASSWORD", "secret"));
    soon()
        .ignoreExceptions()
        .until(() -> topicsOf(secret("kafka-reader")).contains(Topics.operations("prod")));
    assertThat(secret("kafka-reader"))
        .containsEntry("sasl.mechanism", "SCRAM-SHA-256")
        .containsEntry("user", "dr-prod.reader-a");
    assertThat(usersCondition()).isEmpty();
  }

  @Test
  void users_with_plain_passwords_are_brought() throws Exception {
    begin(
        broker.passwords(),
        "SASL_SSL",
        Map.of(
            "SITE_RECOVERY_KAFKA_SASL_MECHANISM", "PLAIN",
            "SITE_RECOVERY_KAFKA_USER", "manager",
            "SITE_RECOVERY_KAFKA_PASSWORD", ListenersBroker.PLAIN_USERS.get("manager")));
    soon().untilAsserted(() -> assertThat(usersCondition()).contains("dr-prod.reader-a (Secret"));
    patch(
        "kafka-reader",
        Map.of("user", "plane", "password", ListenersBroker.PLAIN_USERS.get("plane")));
    checkAgain();
    soon().until(() -> topicsOf(secret("kafka-reader")).contains(Topics.operations("prod")));
  }

  private void begin(String brokers, String protocol, Map<String, String> more) throws Exception {
    Map<String, String> environment = new HashMap<>(more);
    environment.put("SITE_RECOVERY_QUORUM_KUBECONFIG", "unused");
    environment.put("SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS", brokers);
    environment.put("SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", protocol);
    environment.put("SITE_RECOVERY_KAFKA_CA_FILE", dir.resolve("ca.crt").toString());
    environment.put("SITE_RECOVERY_NAMESPACE", PLATFORM);
    process = new TenantManagerProcess(world, Configuration.load(environment), 1);
    world.deployment("prod", "production");
  }

  /** Lets half a minute pass, and the tenant-manager look. */
  private void checkAgain() throws Exception {
    process.passTime(Duration.ofMinutes(1));
    get(
        world.onQuorum.mergePatch(
            ResourceKind.PROTECTION_ZONE,
            "dr-prod",
            "prod",
            (ObjectNode)
                KubernetesJson.mapper()
                    .readTree("{\"metadata\": {\"annotations\": {\"looked\":" + " \"at\"}}}")));
  }

  /** The topics that a client sees if it uses a Secret as it is. */
  private static Set<String> topicsOf(Map<String, String> secret) throws Exception {
    Map<String, Object> settings = new HashMap<>(KafkaLogin.settings(secret));
    settings.put("bootstrap.servers", secret.get("bootstrap.servers"));
    try (Admin admin = Admin.create(settings)) {
      return new TreeSet<>(admin.listTopics().names().get(20, TimeUnit.SECONDS));
    }
  }

  private void bring(String secret, CertificateAuthority.Credential credential) throws Exception {
    patch(secret, Map.of("user.crt", credential.certificatePem(), "user.key", credential.keyPem()));
  }

  private void patch(String secret, Map<String, String> entries) throws Exception {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    ObjectNode data = patch.putObject("data");
    entries.forEach((key, value) -> data.put(key, Manifests.encoded(SecretText.of(value))));
    get(world.onQuorum.mergePatch(ResourceKind.SECRET, "dr-prod", secret, patch));
  }

  private Map<String, String> secret(String name) throws Exception {
    JsonNode data =
        KubernetesJson.tree(
                get(world.onQuorum.get(ResourceKind.SECRET, "dr-prod", name)).orElseThrow())
            .path("data");
    Map<String, String> entries = new HashMap<>();
    for (Map.Entry<String, JsonNode> entry : data.properties()) {
      entries.put(
          entry.getKey(), new String(entry.getValue().binaryValue(), StandardCharsets.UTF_8));
    }
    return entries;
  }

  /** The condition about Kafka users; empty if there is none. */
  private String usersCondition() throws Exception {
    JsonNode conditions =
        KubernetesJson.tree(
                get(world.onQuorum.get(ResourceKind.PROTECTION_ZONE, "dr-prod", "prod"))
                    .orElseThrow())
            .at("/status/conditions");
    for (JsonNode condition : conditions) {
      if (condition.path("type").asText().equals("KafkaUsersExist")) {
        return condition.toString();
      }
    }
    return "";
  }
}
