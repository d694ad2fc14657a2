package io.siterecovery.failover.core.testfailover.network;

import static io.siterecovery.failover.core.testfailover.network.Samples.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.KeptNetworks.Network;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NetworkSelectionTest {

  private static final String VLAN = "{\"type\":\"bridge\",\"bridge\":\"br0\",\"vlan\":%d}";

  @Test
  void definitions_of_one_vlan_in_two_namespaces_get_one_test_network() {
    String listed =
        "{\"name\":\"x\",\"plugins\":[{\"vlan\":10,\"ipam\":{},\"bridge\":\"br0\",\"type\":\"bridge\"}]}";
    assertThat(select("dr-a", "shop", VLAN.formatted(10)))
        .isEqualTo(select("dr-a", "billing", listed))
        .isNotEqualTo(select("dr-a", "shop", VLAN.formatted(20)))
        .isNotEqualTo(select("dr-b", "shop", VLAN.formatted(10)));
  }

  @Test
  void networks_that_cannot_be_compared_stay_apart() {
    String overlay = "{\"type\":\"ovn-k8s-cni-overlay\",\"topology\":\"layer2\",\"name\":\"%s\"}";
    assertThat(select("dr-a", "shop", overlay.formatted("red")))
        .isNotEqualTo(select("dr-a", "shop", overlay.formatted("blue")));
    for (String config : List.of("", "{", "[]", "{}")) {
      assertThat(select("dr-a", "shop", config)).isNotEqualTo(select("dr-a", "billing", config));
    }
  }

  @Test
  void a_definition_of_another_namespace_is_not_read() {
    List<Network> networks =
        NetworkSelection.of(
            "dr-a",
            List.of(vm("shop", "web", "infra/lan"), vm("shop", "db", "infra/lan")),
            name -> {
              throw new AssertionError("read " + name);
            });
    assertThat(networks).extracting(Network::name).containsExactly("infra/lan");
    assertThat(networks.getFirst().virtualMachines()).containsExactly("db", "web");
  }

  private static String select(String deployment, String namespace, String config) {
    ObjectNode definition = yaml("{}");
    definition.putObject("spec").put("config", config);
    return NetworkSelection.of(
            deployment, List.of(vm(namespace, "web", "lan")), _ -> Optional.of(definition))
        .getFirst()
        .testNetwork();
  }

  private static JsonNode vm(String namespace, String name, String network) {
    return yaml(
        """
        metadata: {namespace: %s, name: %s}
        spec: {template: {spec: {networks: [{name: a, pod: {}}, {name: b, multus: {networkName: %s}}]}}}
        """
            .formatted(namespace, name, network));
  }
}
