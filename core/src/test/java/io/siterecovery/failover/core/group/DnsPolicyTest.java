package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.group.network.DnsPolicy;
import io.siterecovery.failover.core.group.network.DnsRecord;
import io.siterecovery.failover.core.ownership.GroupId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DnsPolicyTest extends NetworkScene {

  private static final String NAME = "shop.apps.example.com";

  private Optional<JsonNode> stored = Optional.empty();
  private List<DnsPolicy.Request> requests = List.of();

  DnsPolicyTest() {
    targets("[192.0.2.10]", "[198.51.100.10]");
  }

  @Test
  void the_targets_change_with_the_transfer_although_the_source_is_lost() {
    assertThat(publish()).isEqualTo("192.0.2.10");
    assertThat(decide().orElseThrow().write()).isEmpty();

    ownership = Optional.of(CLOSED);
    assertThat(decide()).isEmpty();

    ownership = Optional.of(AT_TARGET);
    source.known = false;
    assertThat(
            decide().orElseThrow().write().orElseThrow().at("/metadata/resourceVersion").asText())
        .isEqualTo("7");
    assertThat(publish()).isEqualTo("198.51.100.10");
  }

  @Test
  void an_instance_that_has_not_observed_the_transfer_leaves_the_name_alone() {
    ownership = Optional.of(AT_TARGET);
    publish();

    ownership = Optional.of(AT_SOURCE);

    assertThat(decide()).isEmpty();
  }

  @Test
  void a_quorum_cluster_from_a_backup_publishes_nothing() {
    target.up().marked(AT_TARGET);

    assertThat(decide()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"example.com", "myapps.example.com", "apps.example.com.example.org"})
  void a_name_outside_the_granted_domains_is_refused(String name) {
    features = features.replace(NAME, name);

    assertRefused(name + " is not in the deployment's DNS domains (apps.example.com)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[192.0.2.10] | [lb.example.com] | primary has A and dr has CNAME",
        "[192.0.2.10] | [192.0.2.300] | neither an IP address nor a host name",
        "[a.example.com, b.example.com] | [c.example.com] | must be the only target"
      })
  void targets_that_cannot_be_switched_are_refused(String primary, String dr, String refusal) {
    targets(primary, dr);

    assertRefused(refusal);
  }

  @Test
  void the_group_that_has_published_a_name_keeps_it() {
    requests =
        List.of(
            new DnsPolicy.Request(GROUP, NOW.minusSeconds(60), Set.of(NAME), Set.of()),
            new DnsPolicy.Request(
                new GroupId("production", "newer"), NOW, Set.of(NAME), Set.of(NAME)));

    assertRefused("belongs to the group ");
  }

  @Test
  void the_group_of_another_namespace_that_has_a_name_is_not_named() {
    requests =
        List.of(
            new DnsPolicy.Request(GROUP, NOW, Set.of(NAME), Set.of()),
            new DnsPolicy.Request(
                new GroupId("payroll", "salaries"), NOW, Set.of(NAME), Set.of(NAME)));

    assertRefused("belongs to a group of another namespace. Choose");
  }

  @Test
  void only_the_exact_targets_count_as_an_answer() {
    DnsRecord record = new DnsRecord(NAME, "AAAA", 30, List.of("2001:db8::1"));

    assertThat(record.isAnsweredBy(List.of("2001:db8:0:0:0:0:0:1"))).isTrue();
    assertThat(record.isAnsweredBy(List.of("2001:db8::1", "2001:db8::2"))).isFalse();
    assertThat(record.isAnsweredBy(List.of())).isFalse();
  }

  private void assertRefused(String why) {
    DnsPolicy.Decision decision = decide().orElseThrow();
    assertThat(decision.write()).isEmpty();
    assertThat(decision.refusals()).singleElement().asString().contains(why);
  }

  private void targets(String primary, String dr) {
    features = "dns: [{name: %s, targets: {primary: %s, dr: %s}}]".formatted(NAME, primary, dr);
  }

  private Optional<DnsPolicy.Decision> decide() {
    return DnsPolicy.decide(observe(), "dr-prod", stored, requests);
  }

  /** Stores the write, and returns its target. */
  private String publish() {
    ObjectNode object = decide().orElseThrow().write().orElseThrow();
    object.withObject("/metadata").put("resourceVersion", "7");
    stored = Optional.of(object);
    return object.at("/spec/endpoints/0/targets/0").asText();
  }
}
