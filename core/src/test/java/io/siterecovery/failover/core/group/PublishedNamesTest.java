package io.siterecovery.failover.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.group.network.DnsRecord;
import io.siterecovery.failover.core.group.network.PublishedNames;
import io.siterecovery.failover.core.group.network.PublishedNames.Query;
import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DnsRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PublishedNamesTest {

  private static final String NAME = "shop.example.com";
  private static final String OURS = "heritage=external-dns,external-dns/owner=site-recovery";
  private static final DnsRecord ADDRESS = new DnsRecord(NAME, "A", 30, List.of("192.0.2.1"));

  private final Map<Query, List<String>> zone = new HashMap<>();
  private final Set<String> failingTypes = new HashSet<>();
  private DnsRegistry registry = DnsRegistry.DEFAULT;
  private boolean isObserved = true;

  @BeforeEach
  void published() {
    set(NAME, "A", "192.0.2.1");
    set("a-" + NAME, "TXT", OURS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        OURS,
        '"' + OURS + '"',
        OURS + ",external-dns/resource=crd/dr-prod/shop.web",
        OURS + ",external-dns/resource=ingress/shop/web"
      })
  void a_name_that_external_dns_owns_is_reachable(String txt) {
    set("a-" + NAME, "TXT", txt);
    assertThat(result(ADDRESS)).startsWith("Reachable");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        OURS + "-2",
        "external-dns/owner=site-recovery",
        OURS + ",external-dns/resource=crd/dr-prod-2/shop.web",
        OURS + " heritage=external-dns,external-dns/owner=default"
      })
  void a_name_with_another_owner_cannot_switch(String values) {
    set("a-" + NAME, "TXT", values.split(" ", -1));
    assertThat(result(ADDRESS)).startsWith("DnsNotSwitchable");
  }

  @Test
  void a_record_made_by_hand_is_reported_before_and_after_a_failover() {
    set("a-" + NAME, "TXT");
    assertThat(result(ADDRESS))
        .startsWith("DnsNotSwitchable")
        .contains("a-shop.example.com is missing", OURS);
    set(NAME, "A", "192.0.2.2");
    assertThat(result(ADDRESS)).startsWith("DnsPending").contains("instead of 192.0.2.1", OURS);
  }

  @Test
  void only_the_configured_prefix_and_owner_count() {
    registry =
        DnsRegistry.read(
            Map.of(
                ApiGroups.DNS_TXT_PREFIX,
                "_owner-%{record_type}.",
                ApiGroups.DNS_TXT_OWNER_ID,
                "site-recovery-2"));
    assertThat(result(ADDRESS)).startsWith("DnsNotSwitchable");
    set("_owner-a." + NAME, "TXT", OURS + "-2");
    assertThat(result(ADDRESS)).startsWith("Reachable");
    assertThat(new DnsRegistry("x", "txt.").txtName(NAME, "AAAA")).isEqualTo("txt.aaaa-" + NAME);
    registry = new DnsRegistry("", "");
    assertThat(result(ADDRESS)).startsWith("NotChecked");
  }

  @Test
  void each_record_type_needs_its_own_owner() {
    set(NAME, "AAAA", "2001:db8::1");
    assertThat(result(ADDRESS, new DnsRecord(NAME, "AAAA", 30, List.of("2001:db8::1"))))
        .startsWith("DnsNotSwitchable")
        .contains("aaaa-" + NAME);
  }

  @ParameterizedTest
  @CsvSource({"AAAA, 2001:db8::1", "CNAME, old.example.com"})
  void a_record_of_another_type_is_reported(String type, String target) {
    set(NAME, type, target);
    assertThat(result(ADDRESS)).startsWith("DnsPending").contains("a record of type " + type);
  }

  @Test
  void addresses_in_place_of_a_cname_are_explained() {
    DnsRecord host = new DnsRecord(NAME, "CNAME", 30, List.of("lb.example.net"));
    assertThat(result(host)).startsWith("DnsPending").contains("--aws-prefer-cname");
    set(NAME, "CNAME", "lb.example.net.");
    set("cname-" + NAME, "TXT", OURS);
    assertThat(result(host)).startsWith("Reachable");
  }

  @Test
  void a_name_cannot_switch_until_external_dns_reads_it() {
    isObserved = false;
    assertThat(result(ADDRESS)).startsWith("DnsNotSwitchable").contains("has not read");
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "AAAA", "CNAME", "TXT"})
  void a_query_without_an_answer_proves_nothing(String type) {
    failingTypes.add(type);
    assertThat(result(ADDRESS)).doesNotStartWith("Reachable");
  }

  private void set(String name, String type, String... values) {
    zone.put(new Query(name, type), List.of(values));
  }

  private String result(DnsRecord... records) {
    PublishedNames names = new PublishedNames(List.of(records), registry, "dr-prod");
    Reachability result =
        names.evaluate(
            Stream.concat(names.targetQueries().stream(), names.ownershipQueries().stream())
                .filter(query -> !failingTypes.contains(query.type()))
                .collect(
                    Collectors.toMap(query -> query, query -> zone.getOrDefault(query, List.of()))),
            isObserved);
    return result.reason() + ": " + result.message();
  }
}
