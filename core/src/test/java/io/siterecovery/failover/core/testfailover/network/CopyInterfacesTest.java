package io.siterecovery.failover.core.testfailover.network;

import static io.siterecovery.failover.core.testfailover.network.Samples.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.testfailover.TestVmBuilder;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CopyInterfacesTest {

  private static final String VM =
      """
      metadata: {namespace: shop, name: web}
      spec:
        template:
          metadata: {annotations: {k8s.v1.cni.cncf.io/networks: lan}}
          spec:
            affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{}]}}
            domain:
              devices:
                interfaces:
                  - {name: a, sriov: {}, macAddress: "02:00:00:00:00:0a", pciAddress: "0000:05:00.0"}
                  - {name: b, binding: {name: l2bridge}, macAddress: "02:00:00:00:00:0b"}
                  - {name: c, bridge: {}, model: e1000e, state: down}
            networks:
              - {name: c, multus: {networkName: shop/lan, default: true}}
              - {name: b, pod: {}}
              - {name: a, multus: {networkName: NETWORK}}
      """;

  @Test
  void a_copy_has_the_same_interfaces_and_no_binding_of_production() {
    JsonNode vm = yaml(VM.replace("NETWORK", "lan"));
    ObjectNode copy = TestVmBuilder.of(vm, "lab", "uid-1", Set.of());

    assertThat(CopyInterfaces.unplanned(vm, Samples.LAN)).isEmpty();
    CopyInterfaces.keep(copy, vm, Samples.LAN);

    assertThat(copy.at("/spec/template/metadata/annotations")).isEmpty();
    assertThat(copy.at("/spec/template/spec/domain/devices"))
        .isEqualTo(
            yaml(
                """
                interfaces:
                  - {name: a, bridge: {}, macAddress: "02:00:00:00:00:0a", pciAddress: "0000:05:00.0"}
                  - {name: b, masquerade: {}, macAddress: "02:00:00:00:00:0b"}
                  - {name: c, bridge: {}, model: e1000e, state: down}
                """));
    assertThat(copy.withObject("/spec/template/spec").retain("networks", "affinity"))
        .isEqualTo(
            yaml(
                """
                networks:
                  - {name: a, multus: {networkName: net-a}}
                  - {name: b, pod: {}}
                  - {name: c, multus: {networkName: net-a}}
                affinity:
                  nodeAffinity:
                    requiredDuringSchedulingIgnoredDuringExecution:
                      nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [node-1]}]}]
                """));
  }

  @Test
  void a_network_that_was_added_during_the_test_has_no_replacement() {
    assertThat(CopyInterfaces.unplanned(yaml(VM.replace("NETWORK", "infra/lan")), Samples.LAN))
        .contains("infra/lan");
  }
}
