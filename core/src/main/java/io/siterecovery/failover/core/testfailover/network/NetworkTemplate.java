package io.siterecovery.failover.core.testfailover.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.KeptNetworks;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The CNI configuration of a test's networks.
 *
 * <p>The copies have production's addresses and credentials, and NetworkPolicies do not apply to
 * Multus networks. Isolation therefore rests on this configuration alone: it has no uplink, gateway
 * or address pool, and no text that a user wrote becomes part of it, other than the name of the
 * test namespace.
 *
 * @param type as in {@link KeptNetworks#type}
 * @param owner the label value of the test's objects
 */
public record NetworkTemplate(String type, String namespace, String owner) {

  /** The node itself is a member of VLAN 1. */
  private static final int FIRST_VLAN = 2;

  private static final int VLANS = 4093;

  /**
   * The second definition of a network, through which a probe gets the address that it asks for.
   */
  static String forProbes(String network) {
    return network + "-probe";
  }

  /** The {@code spec.config} of each NetworkAttachmentDefinition, by its name. */
  public Map<String, String> definitions(KeptNetworks networks) {
    Map<String, String> configs = new LinkedHashMap<>();
    for (KeptNetworks.Network kept : networks.networks()) {
      String network = kept.testNetwork();
      configs.put(network, config(network, false));
      configs.put(forProbes(network), config(network, true));
    }
    return configs;
  }

  /**
   * The name of a definition that is missing, is not this test's own, or has been changed.
   *
   * @param stored the namespace's definitions, by name
   */
  public Optional<String> altered(KeptNetworks networks, Map<String, JsonNode> stored) {
    return definitions(networks).entrySet().stream()
        .filter(wanted ->
            !isIntact(
                stored.getOrDefault(wanted.getKey(), MissingNode.getInstance()), wanted.getValue()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private boolean isIntact(JsonNode definition, String config) {
    return definition.at("/metadata/labels").path(ApiGroups.TEST_LABEL).asText().equals(owner)
        && definition.at("/spec/config").asText().equals(config)
        && !definition.at("/metadata/annotations").has(NetworkSelection.DEVICE_POOL);
  }

  private String config(String network, boolean forProbes) {
    ObjectNode config = JsonNodeFactory.instance.objectNode().put("cniVersion", "0.3.1");
    // To OVN-Kubernetes, definitions with the same name are one network, in any namespace.
    config.put("name", "site-recovery-test-" + digest(owner, network));
    if (type.equals(KeptNetworks.OVN_KUBERNETES)) {
      return config
          .put("type", "ovn-k8s-cni-overlay")
          .put("topology", "layer2")
          .put("netAttachDefName", namespace + "/" + (forProbes ? forProbes(network) : network))
          .toString();
    }
    // The plugin never deletes a bridge, so the tests that take turns in a namespace reuse it.
    // Linux limits its name to 15 characters.
    config.put("type", "bridge").put("bridge", "srt%.12s".formatted(digest(namespace, network)));
    // Without a VLAN, the node would answer ARP on the bridge and route for the guests.
    config.put(
        "vlan", FIRST_VLAN + Integer.parseInt(digest(owner, "").substring(0, 7), 16) % VLANS);
    config.put("preserveDefaultVlan", false);
    if (forProbes) {
      config.putObject("capabilities").put("ips", true);
      config.putObject("ipam").put("type", "static");
    }
    return config.toString();
  }

  static String digest(String scope, String text) {
    return UUID.nameUUIDFromBytes((scope + "/" + text).getBytes(StandardCharsets.UTF_8))
        .toString()
        .replace("-", "");
  }
}
