package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.Topics;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Configuration;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.core.KafkaCredential;
import io.siterecovery.tenants.core.KafkaResources;
import io.siterecovery.tenants.core.Limits;
import io.siterecovery.tests.kafka.TestKafka;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hosted brokers, which permit us to create topics with some settings, but neither users nor rights
 * nor quotas.
 */
@Tag("kafka")
class HostedKafkaIT {

  /** Refuses a setting that only some providers take. */
  public static final class Policy implements CreateTopicPolicy {

    @Override
    public void validate(RequestMetadata topic) {
      if (topic.configs().containsKey("min.cleanable.dirty.ratio")) {
        throw new PolicyViolationException("min.cleanable.dirty.ratio is not yours to set");
      }
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
  }

  @TempDir Path dir;
  private final Vertx vertx = Vertx.vertx();
  private TestKafka kafka;
  private KafkaAccess access;
  private Context context;

  @BeforeEach
  void start() throws Exception {
    kafka =
        TestKafka.embedded(dir, Map.of("create.topic.policy.class.name", Policy.class.getName()));
    kafka.createUser("manager", "secret");
    for (String prefix : Set.of("dr-", "site-")) {
      kafka.allow(
          "manager",
          new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
          AclOperation.CREATE,
          AclOperation.DESCRIBE,
          AclOperation.DELETE);
    }
    Map<String, String> environment = new HashMap<>();
    environment.put("SITE_RECOVERY_QUORUM_KUBECONFIG", "unused");
    environment.put("SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS", kafka.bootstrap());
    environment.put("SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", "SASL_PLAINTEXT");
    environment.put("SITE_RECOVERY_KAFKA_USER", "manager");
    environment.put("SITE_RECOVERY_KAFKA_PASSWORD", "secret");
    access =
        new KafkaAccess(
            vertx, Configuration.load(environment).kafka(), 1, UnwritableEvents.create());
    CompletableFuture<Context> started = new CompletableFuture<>();
    vertx.deployVerticle(
        new VerticleBase() {
          @Override
          public Future<?> start() {
            started.complete(vertx.getOrCreateContext());
            return Future.succeededFuture();
          }
        },
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD));
    context = started.get(20, TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() throws Exception {
    access.close();
    vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    kafka.close();
  }

  @Test
  void topics_are_created_and_users_are_brought() throws Exception {
    KafkaResources resources = KafkaResources.ofDeployment("prod", Limits.DEFAULTS, Set.of());
    String user = "dr-prod.reader-a";
    Set<String> names = new HashSet<>(resources.names());
    names.add(KafkaResources.userNamed(user));
    assertThat(on(() -> access.missing(names))).contains("topic dr-prod.operations");
    on(() -> {
      access.ensure(resources);
      access.ensure(KafkaResources.ofPlatform());
      return true;
    });
    // Resources that the brokers do not show must not count as lost, because they would be
    // created again forever.
    soon().until(() -> on(() -> access.missing(names)).isEmpty());
    soon().until(() -> kafka.admin().listTopics().names().get().contains(Topics.TENANTS));
    KafkaCredential credential = KafkaCredential.of(user, SecretText.of("secret"));
    assertThat(on(() -> access.users().ensure(credential))).isFalse();
    assertThat(access.users().canCreate(credential)).isFalse();
    kafka.createUser(user, "secret");
    assertThat(on(() -> access.users().ensure(credential))).isTrue();
    on(() -> {
      access.users().disable(user);
      return true;
    });
    assertThat(on(() -> access.users().ensure(credential))).isTrue();
  }

  /** One wrong password says nothing about the brokers, and must not end rotations for all. */
  @Test
  void a_user_that_may_be_created_gets_the_password_of_its_restored_secret() throws Exception {
    kafka.allow(
        "manager",
        new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
        AclOperation.ALTER,
        AclOperation.DESCRIBE);
    kafka.createUser("dr-prod.reader-a", "newer than the backup");
    KafkaCredential restored =
        KafkaCredential.of("dr-prod.reader-a", SecretText.of("from the backup"));
    soon().until(() -> on(() -> access.users().ensure(restored)));
    assertThat(access.users().canCreate(restored)).isTrue();
  }

  private <T> T on(Callable<T> work) throws Exception {
    CompletableFuture<T> done = new CompletableFuture<>();
    context.runOnContext(_ -> {
      try {
        done.complete(work.call());
      } catch (Exception e) {
        done.completeExceptionally(e);
      }
    });
    return done.get(60, TimeUnit.SECONDS);
  }
}
