package io.siterecovery.failover.core.testfailover.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.KeptNetworks.Network;
import java.util.List;

/** Objects that the tests of this package share. */
final class Samples {

  private static final YAMLMapper YAML = new YAMLMapper();

  static final KeptNetworks LAN =
      new KeptNetworks(
          KeptNetworks.BRIDGE,
          "node-1",
          List.of(new Network("shop/lan", "net-a", List.of("db", "web"))),
          null,
          null);

  static ObjectNode yaml(String text) {
    try {
      return (ObjectNode) YAML.readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** A running copy with one interface on a test network. */
  static ObjectNode guest(String name, String network, String... addresses) {
    ObjectNode vmi =
        yaml(
            """
            metadata: {name: %s}
            spec: {networks: [{name: lan, multus: {networkName: %s}}]}
            status: {nodeName: node-1, interfaces: [{name: lan, ipAddresses: []}]}
            """
                .formatted(name, network));
    List.of(addresses).forEach(vmi.withArray("/status/interfaces/0/ipAddresses")::add);
    return vmi;
  }

  private Samples() {}
}
