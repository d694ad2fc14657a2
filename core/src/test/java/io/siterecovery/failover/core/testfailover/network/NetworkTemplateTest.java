package io.siterecovery.failover.core.testfailover.network;

import static io.siterecovery.failover.core.testfailover.network.Samples.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.KeptNetworks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NetworkTemplateTest {

  private static final NetworkTemplate BRIDGE =
      new NetworkTemplate(KeptNetworks.BRIDGE, "lab", "uid-1");

  @Test
  void a_bridge_has_no_address_and_keeps_its_ports_out_of_the_vlan_of_the_node() {
    ObjectNode config = config(BRIDGE, "net-a");
    assertThat(config.remove("bridge").asText()).matches("srt[0-9a-f]{12}");
    assertThat(config.remove("vlan").asInt()).isBetween(2, 4094);
    config.remove("name");
    assertThat(config)
        .isEqualTo(yaml("{cniVersion: 0.3.1, type: bridge, preserveDefaultVlan: false}"));
  }

  @Test
  void a_probe_joins_the_same_bridge_with_an_address_of_its_own() {
    ObjectNode probe = config(BRIDGE, "net-a-probe");
    assertThat(probe.remove("ipam")).isEqualTo(yaml("{type: static}"));
    assertThat(probe.remove("capabilities")).isEqualTo(yaml("{ips: true}"));
    assertThat(probe).isEqualTo(config(BRIDGE, "net-a"));
  }

  @Test
  void tests_that_run_at_once_share_no_bridge_and_later_ones_add_none() {
    JsonNode own = config(BRIDGE, "net-a");
    JsonNode beside = config(new NetworkTemplate(KeptNetworks.BRIDGE, "other", "uid-2"), "net-a");
    JsonNode later = config(new NetworkTemplate(KeptNetworks.BRIDGE, "lab", "uid-2"), "net-a");
    assertThat(beside.get("bridge")).isNotEqualTo(own.get("bridge"));
    assertThat(later.get("bridge")).isEqualTo(own.get("bridge"));
    assertThat(later.get("vlan")).isNotEqualTo(own.get("vlan"));
  }

  @Test
  void an_overlay_has_no_subnet_and_a_name_that_no_other_test_has() {
    NetworkTemplate overlay = new NetworkTemplate(KeptNetworks.OVN_KUBERNETES, "lab", "uid-1");
    ObjectNode config = config(overlay, "net-a");
    assertThat(config.remove("name"))
        .isEqualTo(config(overlay, "net-a-probe").get("name"))
        .isNotEqualTo(
            config(new NetworkTemplate(KeptNetworks.OVN_KUBERNETES, "lab", "uid-2"), "net-a")
                .get("name"));
    assertThat(config)
        .isEqualTo(
            yaml(
                "{cniVersion: 0.3.1, type: ovn-k8s-cni-overlay, topology: layer2, netAttachDefName: lab/net-a}"));
  }

  @Test
  void a_definition_that_is_not_exactly_ours_is_refused() {
    assertThat(BRIDGE.altered(Samples.LAN, stored(_ -> {}))).isEmpty();
    assertThat(BRIDGE.altered(Samples.LAN, Map.of())).contains("net-a");
    List<Consumer<ObjectNode>> edits =
        List.of(
            one -> one.withObject("/spec").put("config", "{\"type\":\"macvlan\"}"),
            one -> one.withObject("/metadata/labels").put(ApiGroups.TEST_LABEL, "uid-2"),
            one -> one.withObject("/metadata/annotations").put(NetworkSelection.DEVICE_POOL, "vf"));
    assertThat(edits)
        .allSatisfy(
            edit -> assertThat(BRIDGE.altered(Samples.LAN, stored(edit))).contains("net-a"));
  }

  private static Map<String, JsonNode> stored(Consumer<ObjectNode> edit) {
    Map<String, JsonNode> stored = new HashMap<>();
    BRIDGE
        .definitions(Samples.LAN)
        .forEach((name, config) -> {
          ObjectNode definition =
              yaml("{metadata: {labels: {%s: uid-1}}}".formatted(ApiGroups.TEST_LABEL));
          definition.putObject("spec").put("config", config);
          edit.accept(definition);
          stored.put(name, definition);
        });
    return stored;
  }

  private static ObjectNode config(NetworkTemplate template, String name) {
    return yaml(Objects.requireNonNull(template.definitions(Samples.LAN).get(name)));
  }
}
