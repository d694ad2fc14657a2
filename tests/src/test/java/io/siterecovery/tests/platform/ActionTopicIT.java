package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.Topics;
import io.siterecovery.platform.Configuration;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.core.KafkaResources;
import io.siterecovery.tenants.core.Limits;
import io.siterecovery.tests.kafka.TestKafka;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may send DRBD actions, at a real broker with the ACLs that the tenant-manager creates. */
@Tag("kafka")
class ActionTopicIT {

  private static final String SITE = "0123456789ab";
  private static final String OTHER_SITE = "ba9876543210";
  private static final String POOLED = "control-plane";
  private static final String CONTROLLER = "dr-prod.controller-a";
  private static final String READER = "dr-prod.reader-a";
  private static final String AGENTS = "site-" + SITE;
  private static final String PASSWORD = "secret";

  @TempDir private Path dir;

  @Test
  void only_instances_of_the_control_plane_write_it() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (TestKafka kafka = TestKafka.start(dir);
        KafkaAccess access = tenantManager(vertx, kafka)) {
      List.of(POOLED, CONTROLLER, READER, AGENTS).forEach(user -> kafka.createUser(user, PASSWORD));
      KafkaResources pooled = KafkaResources.ofDeployment("prod", Limits.DEFAULTS, Set.of(SITE));
      List.of(pooled, KafkaResources.ofSite(SITE), KafkaResources.ofSite(OTHER_SITE))
          .forEach(access::ensure);
      // The ACL that installations had before there were actions.
      kafka.allow(POOLED, topics("dr-"), AclOperation.WRITE, AclOperation.DESCRIBE);

      assertThat(writes(kafka, POOLED, SITE)).isTrue();
      for (String user : List.of(CONTROLLER, READER, AGENTS)) {
        assertThat(writes(kafka, user, SITE)).as(user).isFalse();
      }

      access.ensure(pooled.withActions("prod", Set.of(SITE)));
      soon().until(() -> writes(kafka, CONTROLLER, SITE));
      assertThat(writes(kafka, CONTROLLER, OTHER_SITE)).isFalse();
      assertThat(writes(kafka, READER, SITE)).isFalse();

      access.ensure(pooled);
      soon().until(() -> !writes(kafka, CONTROLLER, SITE));
    } finally {
      get(vertx.close());
    }
  }

  private static KafkaAccess tenantManager(Vertx vertx, TestKafka kafka) throws Exception {
    kafka.createUser("manager", PASSWORD);
    kafka.allow(
        "manager",
        new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
        AclOperation.CREATE,
        AclOperation.ALTER,
        AclOperation.ALTER_CONFIGS);
    for (String prefix : List.of("dr-", "site-")) {
      kafka.allow("manager", topics(prefix), AclOperation.CREATE, AclOperation.DESCRIBE);
    }
    Map<String, String> environment =
        Map.of(
            "SITE_RECOVERY_QUORUM_KUBECONFIG", "unused",
            "SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS", kafka.bootstrap(),
            "SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", "SASL_PLAINTEXT",
            "SITE_RECOVERY_KAFKA_USER", "manager",
            "SITE_RECOVERY_KAFKA_PASSWORD", PASSWORD);
    return new KafkaAccess(
        vertx, Configuration.load(environment).kafka(), 1, UnwritableEvents.create());
  }

  private static boolean writes(TestKafka kafka, String user, String site) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>copyOf(kafka.clientProperties(user, PASSWORD)),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>(Topics.siteActions(site), "n1/r0", "{}")).get();
      return true;
    } catch (ExecutionException e) {
      assertThat(e).hasCauseInstanceOf(AuthorizationException.class);
      return false;
    }
  }

  private static ResourcePattern topics(String prefix) {
    return new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED);
  }
}
