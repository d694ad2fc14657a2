package io.siterecovery.failover.core.testfailover.network;

import static io.siterecovery.failover.core.testfailover.network.Samples.guest;
import static io.siterecovery.failover.core.testfailover.network.Samples.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProbeRouteTest {

  private static final List<String> OFFERED = List.of("10.2.0.250/24", "10.1.0.250/24");

  @Test
  void a_probe_joins_the_network_of_its_vm_with_the_address_of_that_subnet() {
    ProbeRoute route =
        new ProbeRoute(List.of(guest("web", "net-a", "fe80::1", "10.1.0.11")), "web", OFFERED);
    assertThat(route.hosts()).isEqualTo(Map.of("web", "10.1.0.11"));
    assertThat(route.fault()).isEmpty();
    assertThat(route.attach(yaml("{}")))
        .isEqualTo(
            yaml(
                """
                template:
                  metadata:
                    annotations:
                      k8s.v1.cni.cncf.io/networks: '[{"name":"net-a-probe","ips":["10.1.0.250/24"]}]'
                  spec: {nodeName: node-1}
                """));
  }

  @Test
  void of_two_networks_with_one_subnet_it_joins_that_of_its_vm() {
    List<JsonNode> copies =
        List.of(guest("db", "net-a", "10.1.0.11"), guest("web", "net-b", "10.1.0.11"));
    ProbeRoute route = new ProbeRoute(copies, "web", OFFERED);
    assertThat(route.hosts()).containsOnlyKeys("web");
    assertThat(route.attach(yaml("{}")).toString()).contains("net-b").doesNotContain("net-a");
  }

  @Test
  void without_an_address_in_the_subnet_it_uses_the_pod_network_or_says_what_to_add() {
    ObjectNode web = guest("web", "net-a", "10.3.0.11");
    assertThat(new ProbeRoute(List.of(web), "web", OFFERED).fault().orElseThrow())
        .contains("subnet of 10.3.0.11", "probeAddresses");

    web.withArray("/spec/networks").add(yaml("{name: default, pod: {}}"));
    web.withArray("/status/interfaces").add(yaml("{name: default, ipAddress: 10.244.0.9}"));
    ProbeRoute route = new ProbeRoute(List.of(web), "web", OFFERED);
    assertThat(route.hosts()).isEqualTo(Map.of("web", "10.244.0.9"));
    assertThat(route.attach(yaml("{}"))).isEmpty();
  }

  @Test
  void a_probe_does_not_take_the_address_of_a_copy() {
    ProbeRoute route = new ProbeRoute(List.of(guest("web", "net-a", "10.1.0.250")), "web", OFFERED);
    assertThat(route.fault().orElseThrow()).contains("10.1.0.250/24 belongs to VM web");
  }

  @Test
  void it_waits_for_a_guest_that_reports_no_usable_address() {
    ProbeRoute route =
        new ProbeRoute(List.of(guest("web", "net-a", "169.254.3.4", "$(id)")), "web", OFFERED);
    assertThat(route.hosts()).isEmpty();
    assertThat(route.fault()).isEmpty();
  }
}
