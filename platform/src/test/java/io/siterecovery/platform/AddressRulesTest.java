package io.siterecovery.platform;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.platform.AddressRules.Cidr;
import io.siterecovery.platform.AddressRules.Forbidden;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressRulesTest {

  private static final AddressRules ANYWHERE = new AddressRules(List.of(), List.of());
  private static final AddressRules TEN =
      new AddressRules(List.of(Cidr.parse("10.96.0.0/12")), List.of(Cidr.parse("10.0.0.0/8")));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1",
        "127.255.255.254",
        "0.0.0.0",
        "0.1.2.3",
        "169.254.169.254",
        "100.100.100.200",
        "224.0.0.1",
        "255.255.255.255",
        "::1",
        "::",
        "fe80::1",
        "ff02::1",
        "fd00:ec2::254",
        "::ffff:127.0.0.1",
        "::ffff:169.254.169.254",
        "64:ff9b::7f00:1"
      })
  void loopback_link_local_multicast_and_metadata_addresses_are_refused(String address) {
    assertThatThrownBy(() -> ANYWHERE.check(InetAddress.ofLiteral(address)))
        .isInstanceOf(Forbidden.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.1.2.3", "192.168.1.1", "172.16.0.1", "203.0.113.7", "2001:db8::1"})
  void real_clusters_live_in_private_and_public_ranges(String address) {
    ANYWHERE.check(InetAddress.ofLiteral(address));
  }

  @ParameterizedTest
  @ValueSource(strings = {"11.0.0.1", "192.168.1.1", "2001:db8::1", "127.0.0.1"})
  void where_ranges_are_named_nothing_else_is_called(String address) {
    assertThatThrownBy(() -> TEN.check(InetAddress.ofLiteral(address)))
        .isInstanceOf(Forbidden.class);
  }

  @Test
  void a_forbidden_range_is_refused_within_an_allowed_range() {
    TEN.check(InetAddress.ofLiteral("10.1.2.3"));
    assertThatThrownBy(() -> TEN.check(InetAddress.ofLiteral("10.96.0.1")))
        .isInstanceOf(Forbidden.class)
        .hasMessageContaining("10.96.0.1")
        .hasMessageContaining("10.96.0.0/12");
  }

  @Test
  void loopback_is_called_where_it_is_named() throws UnknownHostException {
    AddressRules sandbox = new AddressRules(List.of(), List.of(Cidr.parse("127.0.0.0/8")));
    sandbox.check(URI.create("https://127.0.0.1:6443"));
    assertThatThrownBy(() -> sandbox.check(URI.create("https://[::1]:6443")))
        .isInstanceOf(Forbidden.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.0.0.0",
        "10.0.0.0/33",
        "10.0.0.0/-1",
        "localhost/8",
        "10.0.0/8",
        "/8",
        "::/129",
        "10.0.0.0/8/8",
        "10.0.0.0/x"
      })
  void text_that_is_no_address_range_is_refused_without_a_lookup(String text) {
    assertThatThrownBy(() -> Cidr.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void servers_of_the_platform_are_refused_on_an_allowed_host() throws UnknownHostException {
    AddressRules sandbox =
        new AddressRules(
                List.of(),
                List.of(),
                OurAddresses.of(
                    URI.create("https://localhost:6443"), "127.0.0.1:9092, unknown.invalid:9093"))
            .allowing(List.of(Cidr.parse("127.0.0.0/8")));
    sandbox.check(URI.create("https://127.0.0.1:7443"));
    for (String ours :
        List.of(
            "https://127.0.0.1:6443",
            "https://localhost:6443",
            "https://[::ffff:127.0.0.1]:6443",
            "https://[64:ff9b::7f00:1]:9092")) {
      assertThatThrownBy(() -> sandbox.check(URI.create(ours)))
          .isInstanceOf(Forbidden.class)
          .hasMessageContaining("belongs to the platform");
    }
  }

  @Test
  void a_deployment_on_the_platforms_cluster_may_call_its_api_and_not_its_brokers()
      throws UnknownHostException {
    AddressRules rules =
        new AddressRules(
            List.of(),
            List.of(Cidr.parse("127.0.0.0/8")),
            OurAddresses.of(URI.create("https://localhost:6443"), "127.0.0.1:9092"));
    rules.onPlatformSite(true).check(URI.create("https://127.0.0.1:6443"));
    assertThatThrownBy(() -> rules.onPlatformSite(true).check(URI.create("https://127.0.0.1:9092")))
        .isInstanceOf(Forbidden.class);
    assertThatThrownBy(
            () -> rules.onPlatformSite(false).check(URI.create("https://127.0.0.1:6443")))
        .isInstanceOf(Forbidden.class);
  }
}
