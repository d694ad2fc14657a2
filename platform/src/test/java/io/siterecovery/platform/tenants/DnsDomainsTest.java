package io.siterecovery.platform.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.platform.Granted;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DnsDomainsTest {

  private final DnsDomains domains = new DnsDomains();

  @Test
  void the_older_deployment_keeps_an_overlapping_domain_until_it_is_removed() {
    grant("dr-new", "2027-02-01T00:00:00Z", "example.com, shop.a.example.com, Example.ORG.");
    grant("dr-old", "2027-01-01T00:00:00Z", "a.example.com");

    assertThat(granted("dr-old")).isEqualTo("a.example.com");
    assertThat(granted("dr-new")).isEqualTo("example.org");

    assertThat(domains.update("dr-old", null)).isTrue();
    assertThat(granted("dr-new")).isEqualTo("example.com,shop.a.example.com,example.org");
  }

  @Test
  void malformed_annotations_grant_nothing() {
    Granted granted =
        Granted.read(
            Map.of(
                ApiGroups.DNS_SUFFIXES, "*, ., a b,",
                ApiGroups.DNS_RESOLVER, "127.0.0.1:99999",
                ApiGroups.CREATE_NAMESPACES, "yes"));

    assertThat(granted.network()).isEqualTo(Granted.Network.NONE);
  }

  private void grant(String namespace, String createdAt, String suffixes) {
    domains.update(
        namespace,
        new ObjectMetaBuilder()
            .withCreationTimestamp(createdAt)
            .addToAnnotations(ApiGroups.DNS_SUFFIXES, suffixes)
            .build());
  }

  private @Nullable String granted(String namespace) {
    return domains.exclusive(namespace, Map.of()).get(ApiGroups.DNS_SUFFIXES);
  }
}
