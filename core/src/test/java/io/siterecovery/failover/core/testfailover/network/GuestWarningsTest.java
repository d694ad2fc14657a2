package io.siterecovery.failover.core.testfailover.network;

import static io.siterecovery.failover.core.testfailover.network.Samples.guest;
import static io.siterecovery.failover.core.testfailover.network.Samples.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.KeptNetworks.Network;
import io.siterecovery.model.KeptNetworksBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GuestWarningsTest {

  private static final Instant CONNECTED = Instant.parse("2027-01-09T03:00:00Z");

  @Test
  void a_guest_without_an_address_needs_dhcp_and_one_without_an_agent_may() {
    Map<String, JsonNode> copies =
        Map.of(
            "static", withAgent(guest("static", "net-a", "10.1.0.11")),
            "windows", withAgent(guest("windows", "net-a", "169.254.3.4", "fe80::1")),
            "appliance", guest("appliance", "net-a"));
    assertThat(GuestWarnings.of(Samples.LAN, copies).warnings())
        .satisfiesExactly(
            dhcp -> assertThat(dhcp).startsWith("windows: an interface has no IP address"),
            unknown -> assertThat(unknown).startsWith("appliance: the IP addresses are unknown"));
  }

  @Test
  void a_guest_has_half_a_minute_to_report_its_address() {
    JsonNode booting = withAgent(guest("web", "net-a"));
    assertThat(GuestWarnings.isConfiguring(booting, CONNECTED.plusSeconds(29))).isTrue();
    assertThat(GuestWarnings.isConfiguring(booting, CONNECTED.plusSeconds(30))).isFalse();
    assertThat(GuestWarnings.isConfiguring(booting, CONNECTED.minusSeconds(3600))).isFalse();
    assertThat(
            GuestWarnings.isConfiguring(withAgent(guest("web", "net-a", "10.1.0.11")), CONNECTED))
        .isFalse();
  }

  @Test
  void guests_without_a_common_network_need_a_gateway() {
    Network front = new Network("shop/front", "net-a", List.of("web"));
    assertThat(warnings(front, new Network("shop/back", "net-b", List.of("db"))).warnings())
        .containsExactly(
            "db and web share no network and would need a gateway, which test networks do not have");
    assertThat(warnings(front, new Network("shop/back", "net-b", List.of("db", "web"))).warnings())
        .isNull();
    assertThat(warnings(front, new Network("shop/same", "net-a", List.of("db"))).warnings())
        .isNull();
  }

  private static KeptNetworks warnings(Network... networks) {
    return GuestWarnings.of(
        KeptNetworksBuilder.builder(Samples.LAN).kept(List.of(networks)).build(), Map.of());
  }

  private static JsonNode withAgent(ObjectNode vmi) {
    vmi.withArray("/status/conditions")
        .add(
            yaml(
                "{type: AgentConnected, status: 'True', lastProbeTime: '%s'}"
                    .formatted(CONNECTED)));
    return vmi;
  }
}
