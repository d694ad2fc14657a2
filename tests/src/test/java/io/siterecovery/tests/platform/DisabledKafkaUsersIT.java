package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Configuration;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.core.KafkaCredential;
import io.siterecovery.tenants.core.KafkaResources;
import io.siterecovery.tests.kafka.TestKafka;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Kafka that restarts can lose all its users if its log holds the deletion of one. It takes the
 * user whose name comes first in a HashMap, as {@link #LEAVING} does here.
 */
@Tag("kafka")
class DisabledKafkaUsersIT {

  private static final String PREFIX = "dr-demo.";
  private static final KafkaCredential LEAVING = credential(PREFIX + "reader-b", "first");
  private static final KafkaCredential STAYING = credential("dr-prod.reader-a", "second");

  @TempDir Path dir;
  private final Vertx vertx = Vertx.vertx();
  private TestKafka kafka;
  private KafkaAccess access;

  private static KafkaCredential credential(String user, String password) {
    return KafkaCredential.of(user, SecretText.of(password));
  }

  @BeforeEach
  void start() throws Exception {
    kafka = TestKafka.embedded(dir, Map.of());
    kafka.createUser("manager", "secret");
    kafka.allow(
        "manager",
        new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
        AclOperation.ALL);
    access = newTenantManager();
    assertThat(access.users().ensure(STAYING)).isTrue();
    assertThat(access.users().ensure(LEAVING)).isTrue();
    soon().until(() -> access.users().canLogIn(LEAVING));
    Map<String, Boolean> replayed = new HashMap<>();
    List.of("admin", "manager", STAYING.user(), LEAVING.user()).forEach(u -> replayed.put(u, true));
    assertThat(replayed.keySet()).first().isEqualTo(LEAVING.user());
  }

  private KafkaAccess newTenantManager() throws Exception {
    Map<String, String> environment = new HashMap<>();
    environment.put("SITE_RECOVERY_QUORUM_KUBECONFIG", "unused");
    environment.put("SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS", kafka.bootstrap());
    environment.put("SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", "SASL_PLAINTEXT");
    environment.put("SITE_RECOVERY_KAFKA_USER", "manager");
    environment.put("SITE_RECOVERY_KAFKA_PASSWORD", "secret");
    return new KafkaAccess(
        vertx, Configuration.load(environment).kafka(), 1, UnwritableEvents.create());
  }

  @AfterEach
  void stop() {
    access.close();
    vertx.close().await();
    kafka.close();
  }

  @Test
  void after_a_removal_and_a_restart_the_name_is_free_and_the_old_password_is_not()
      throws Exception {
    access.remove(PREFIX, List.of(), Cause.DEPLOYMENT_REMOVED);
    onlyTheLeavingUserIsLockedOutAfterARestart();
    String name = KafkaResources.userNamed(LEAVING.user());
    assertThat(access.missing(Set.of(name))).containsExactly(name);

    KafkaCredential successor = credential(LEAVING.user(), "third");
    assertThat(access.users().ensure(STAYING)).isTrue();
    assertThat(access.users().ensure(successor)).isTrue();
    soon().until(() -> access.users().canLogIn(successor));
    assertThat(access.users().canLogIn(LEAVING)).isFalse();
  }

  @Test
  void the_end_of_a_rotation_and_a_restart_lock_out_only_the_old_user() throws Exception {
    access.users().disable(LEAVING.user());
    onlyTheLeavingUserIsLockedOutAfterARestart();
  }

  private void onlyTheLeavingUserIsLockedOutAfterARestart() throws Exception {
    soon().until(() -> !access.users().canLogIn(LEAVING));
    access.close();
    kafka.stop();
    kafka.resume();
    access = newTenantManager();
    assertThat(access.users().canLogIn(STAYING)).isTrue();
    assertThat(access.users().canLogIn(LEAVING)).isFalse();
    assertThat(access.remains(PREFIX)).isEmpty();
  }
}
