package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka loses the users of the tenant-manager, or all data. */
@Tag("outages")
class KafkaLossE2E {

  @RegisterExtension static final SharedWorld<OnboardedWorld> WORLD = Worlds.onboarded();

  private final OnboardedWorld onboarded;
  private final FailoverWorld in;

  KafkaLossE2E(OnboardedWorld shared) {
    onboarded = shared;
    in = shared.in;
  }

  @BeforeEach
  void there_is_a_group() {
    onboarded.protectGroup();
  }

  /** Strimzi's User Operator deletes every user without a KafkaUser. */
  @Test
  void users_that_vanish_from_kafka_are_created_again() throws Exception {
    Set<String> before = Set.copyOf(onboarded.kafka("dr-prod."));
    List<UserScramCredentialAlteration> deletions = new ArrayList<>();
    for (String user :
        in.world.kafka().admin().describeUserScramCredentials().all().get().keySet()) {
      if (user.startsWith("dr-") || user.startsWith("site-")) {
        deletions.add(new UserScramCredentialDeletion(user, ScramMechanism.SCRAM_SHA_512));
      }
    }
    assertThat(deletions).hasSizeGreaterThan(5);
    in.world.kafka().admin().alterUserScramCredentials(deletions).all().get();
    await().atMost(TIMEOUT).until(() -> before.equals(Set.copyOf(onboarded.kafka("dr-prod."))));
    await().atMost(TIMEOUT).until(() -> !onboarded.kafka("site-").isEmpty());
  }

  @Test
  @Tag("critical")
  void kafka_starts_empty_and_all_goes_on_without_a_restart() throws Exception {
    in.world.stopKafka();
    in.world.startEmptyKafka();
    await()
        .atMost(TIMEOUT)
        .until(() -> onboarded.kafka("dr-prod.").contains("topic dr-prod.operations"));
    in.primary.apply(failover(CANONICAL, "production", "without-past", "group-1", "dr"));
    completes(in.primary, "production", "without-past");
    in.primary.apply(failover(CANONICAL, "production", "and-back", "group-1", "primary"));
    completes(in.primary, "production", "and-back");
  }
}
