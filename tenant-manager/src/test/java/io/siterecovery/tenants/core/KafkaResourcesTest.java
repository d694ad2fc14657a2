package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tenants.core.KafkaResources.Acl;
import io.siterecovery.tenants.core.KafkaResources.ClientRole;
import io.siterecovery.tenants.core.KafkaResources.Pattern;
import io.siterecovery.tenants.core.KafkaResources.Quota;
import io.siterecovery.tenants.core.KafkaResources.Slot;
import io.siterecovery.tenants.core.KafkaResources.Verb;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KafkaResourcesTest {

  private static final String SITE = "0123456789ab";
  private static final KafkaResources PLAN =
      KafkaResources.ofDeployment("prod", Limits.DEFAULTS, Set.of(SITE));

  @Test
  void no_name_of_one_deployment_begins_with_anothers_prefix() {
    String prefix = KafkaResources.prefix("prod");
    KafkaResources longer = KafkaResources.ofDeployment("prod-eu", Limits.DEFAULTS, Set.of());
    assertThat(longer.topics())
        .extracting(KafkaResources.Topic::name)
        .isNotEmpty()
        .noneMatch(t -> t.startsWith(prefix));
    assertThat(longer.acls())
        .extracting(Acl::user)
        .isNotEmpty()
        .noneMatch(user -> user.startsWith(prefix));
  }

  @Test
  void readers_read_their_own_and_write_nothing() {
    List<Acl> readers = of(ClientRole.READER);
    assertThat(readers)
        .isNotEmpty()
        .allSatisfy(right -> {
          assertThat(right.verbs()).doesNotContain(Verb.WRITE, Verb.DESCRIBE_CONFIGS);
          assertThat(prefixOf(right.on())).isEqualTo("dr-prod.");
        });
  }

  @Test
  void controllers_write_their_own_and_only_read_what_the_agents_of_their_sites_write() {
    for (Acl right : of(ClientRole.CONTROLLER)) {
      boolean own = prefixOf(right.on()).equals("dr-prod.");
      assertThat(right.verbs().contains(Verb.WRITE)).as(right.toString()).isEqualTo(own);
    }
    assertThat(of(ClientRole.CONTROLLER))
        .extracting(Acl::on)
        .contains(new Pattern.TopicNamed("site-" + SITE + ".drbd"));
  }

  @Test
  void agents_write_their_states_and_only_read_their_actions() {
    KafkaResources site = KafkaResources.ofSite(SITE);
    assertThat(site.acls())
        .extracting(Acl::on)
        .containsOnly(
            new Pattern.TopicNamed("site-" + SITE + ".drbd"),
            new Pattern.TopicNamed("dr-_actions." + SITE));
    assertThat(site.acls())
        .filteredOn(right -> right.verbs().contains(Verb.WRITE))
        .extracting(Acl::on)
        .containsOnly(new Pattern.TopicNamed("site-" + SITE + ".drbd"));
    assertThat(site.quotas()).isNotEmpty().allMatch(quota -> quota.producedBytes() > 0);
  }

  @Test
  void readers_have_a_quota_and_the_control_plane_has_none() {
    for (Slot slot : Slot.values()) {
      assertThat(PLAN.quotas())
          .contains(new Quota(ClientRole.CONTROLLER.user("prod", slot), 0, 0, 0))
          .filteredOn(quota -> quota.user().equals(ClientRole.READER.user("prod", slot)))
          .hasSize(1)
          .allMatch(quota -> quota.consumedBytes() == Limits.EVENT_BYTES_PER_SECOND);
    }
  }

  @Test
  void both_users_of_the_agents_may_do_the_same() {
    assertThat(KafkaResources.ofSite(SITE).acls())
        .extracting(Acl::user)
        .containsExactly(
            "site-" + SITE, "site-" + SITE, "site-" + SITE + "-b", "site-" + SITE + "-b");
  }

  @Test
  void both_slots_of_each_client_have_the_same_acls_and_quotas() {
    for (ClientRole party : ClientRole.values()) {
      assertThat(rights(party, Slot.A)).isEqualTo(rights(party, Slot.B)).isNotEmpty();
    }
    assertThat(PLAN.quotas()).hasSize(ClientRole.values().length * Slot.values().length);
  }

  private static List<?> rights(ClientRole party, Slot slot) {
    return PLAN.acls().stream()
        .filter(right -> right.user().equals(party.user("prod", slot)))
        .map(right -> List.of(right.on(), right.verbs()))
        .toList();
  }

  private static List<Acl> of(ClientRole party) {
    return PLAN.acls().stream()
        .filter(right ->
            right.user().equals(party.user("prod", Slot.A))
                || right.user().equals(party.user("prod", Slot.B)))
        .toList();
  }

  private static String prefixOf(Pattern pattern) {
    return switch (pattern) {
      case Pattern.TopicNamed(String name) -> name;
      case Pattern.TopicsFrom(String prefix) -> prefix;
      case Pattern.GroupNamed(String name) -> name;
      case Pattern.GroupsFrom(String prefix) -> prefix;
    };
  }

  @Test
  void one_of_three_replicas_may_be_missing_and_a_single_one_is_enough_alone() {
    for (KafkaResources.Topic topic :
        KafkaResources.ofDeployment("prod", Limits.DEFAULTS, Set.of()).topics()) {
      assertThat(topic.settings(3)).containsEntry("min.insync.replicas", "2");
      assertThat(topic.settings(2)).doesNotContainKey("min.insync.replicas");
      assertThat(topic.settings(1)).doesNotContainKey("min.insync.replicas");
    }
  }

  @Test
  void an_external_user_gets_the_acls_of_the_one_it_replaces() {
    KafkaResources resources = KafkaResources.ofDeployment("prod", Limits.DEFAULTS, Set.of("s1"));
    KafkaResources brought = resources.aclsFor("dr-prod.reader-a", "team-reader");
    assertThat(brought.topics()).isEmpty();
    assertThat(brought.acls()).hasSize(2).allMatch(r -> r.user().equals("team-reader"));
  }
}
