package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.KafkaLogin;
import io.siterecovery.events.Topics;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Configuration;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.core.KafkaCredential;
import io.siterecovery.tenants.core.KafkaResources;
import io.siterecovery.tenants.core.Limits;
import io.siterecovery.tests.kafka.ListenersBroker;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hosted brokers with accounts of their own. They grant rights to these alone, and take users that
 * they never let in.
 */
@Tag("kafka")
class OwnAccountsIT {

  /** Refuses rights for a user that is no account. */
  public static final class Accounts extends StandardAuthorizer {

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
        AuthorizableRequestContext request, List<AclBinding> bindings) {
      return bindings.stream().anyMatch(one -> one.entry().principal().startsWith("User:dr-"))
          ? bindings.stream()
              .map(_ ->
                  CompletableFuture.completedFuture(
                      new AclCreateResult(new InvalidRequestException("no such account"))))
              .toList()
          : super.createAcls(request, bindings);
    }
  }

  @TempDir private Path dir;
  private final Vertx vertx = Vertx.vertx();
  private ListenersBroker broker;
  private KafkaAccess access;

  @BeforeEach
  void start() throws Exception {
    broker =
        new ListenersBroker(
            dir.resolve("kafka"),
            Map.of(
                "authorizer.class.name",
                Accounts.class.getName(),
                "listener.name.passwords.sasl.enabled.mechanisms",
                "PLAIN"));
    broker
        .kafka()
        .allow(
            "manager",
            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
            AclOperation.ALL);
    Configuration.Kafka connection =
        new Configuration.Kafka(
            broker.passwords(),
            "SASL_SSL",
            "manager",
            SecretText.of(ListenersBroker.PLAIN_USERS.getOrDefault("manager", "")),
            Files.writeString(dir.resolve("ca.crt"), broker.authority()),
            Duration.ofMinutes(1),
            "PLAIN",
            null);
    access = new KafkaAccess(vertx, connection, 1, UnwritableEvents.create());
  }

  @AfterEach
  void stop() throws Exception {
    access.close();
    get(vertx.close());
    broker.close();
  }

  @Test
  void refused_rights_hold_up_neither_topics_nor_users() throws Exception {
    access.ensure(KafkaResources.ofDeployment("prod", Limits.DEFAULTS, Set.of()));
    soon()
        .until(() ->
            broker.kafka().admin().listTopics().names().get().contains(Topics.operations("prod")));
    KafkaCredential ours = KafkaCredential.of("dr-prod.reader-a", SecretText.of("secret"));
    assertThat(access.users().ensure(ours)).as("is taken, but not let in").isFalse();
    assertThat(access.users().canCreate(ours)).isFalse();
    KafkaCredential theirs =
        new KafkaCredential(
            Map.of(
                KafkaLogin.MECHANISM, SecretText.of("PLAIN"),
                KafkaLogin.USER, SecretText.of("plane"),
                KafkaLogin.PASSWORD,
                    SecretText.of(ListenersBroker.PLAIN_USERS.getOrDefault("plane", ""))));
    assertThat(access.users().ensure(theirs)).isTrue();
  }
}
