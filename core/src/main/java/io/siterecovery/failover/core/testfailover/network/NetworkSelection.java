package io.siterecovery.failover.core.testfailover.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.KeptNetworks.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Decides which networks a test needs, and which of production's are one and the same. */
public final class NetworkSelection {

  /** Makes Multus hand a device of the node to the CNI plugin. */
  static final String DEVICE_POOL = "k8s.v1.cni.cncf.io/resourceName";

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();

  /** Settings that do not change where an interface is plugged in. */
  private static final List<String> INCIDENTAL =
      List.of("cniVersion", "ipam", "mtu", "macspoofchk", "netAttachDefName", "capabilities");

  /**
   * @param scope keeps the names of one deployment's test networks apart from another's
   * @param vms the VMs of one namespace
   * @param definitions reads a NetworkAttachmentDefinition of that namespace by its name
   */
  public static List<Network> of(
      String scope, List<JsonNode> vms, Function<String, Optional<JsonNode>> definitions) {
    Map<String, Set<String>> members = new TreeMap<>();
    for (JsonNode vm : vms) {
      for (JsonNode network : vm.at("/spec/template/spec/networks")) {
        nameOf(vm, network)
            .ifPresent(name ->
                members
                    .computeIfAbsent(name, _ -> new TreeSet<>())
                    .add(vm.at("/metadata/name").asText()));
      }
    }
    List<Network> networks = new ArrayList<>();
    members.forEach((name, attached) -> {
      String own = vms.getFirst().at("/metadata/namespace").asText() + "/";
      // A definition in another namespace is not the group's to read.
      String segment =
          Optional.of(name)
              .filter(qualified -> qualified.startsWith(own))
              .flatMap(qualified -> definitions.apply(qualified.substring(own.length())))
              .flatMap(NetworkSelection::segment)
              .orElse(name);
      networks.add(
          new Network(
              name,
              "net-%.12s".formatted(NetworkTemplate.digest(scope, segment)),
              List.copyOf(attached)));
    });
    return networks;
  }

  /** The {@code <namespace>/<name>} of an entry in a VM's networks; empty unless it is Multus's. */
  static Optional<String> nameOf(JsonNode vm, JsonNode network) {
    String name = network.at("/multus/networkName").asText();
    return name.isEmpty()
        ? Optional.empty()
        : Optional.of(
            name.contains("/") ? name : vm.at("/metadata/namespace").asText() + "/" + name);
  }

  /**
   * What a definition connects to. Each namespace usually has its own definition of a VLAN, and the
   * copies of a plan must still meet on it.
   */
  private static Optional<String> segment(JsonNode definition) {
    JsonNode config = parse(definition.at("/spec/config").asText());
    JsonNode main = config.has("plugins") ? config.at("/plugins/0") : config;
    if (!(main instanceof ObjectNode plugin) || !plugin.has("type")) {
      return Optional.empty();
    }
    JsonNode name = config.path("name");
    plugin.remove(INCIDENTAL).remove("name");
    if (plugin.path("type").asText().equals("ovn-k8s-cni-overlay")) {
      plugin.put("name", name.asText());
    }
    if (plugin.path("type").asText().equals("sriov")) {
      plugin.put(DEVICE_POOL, definition.at("/metadata/annotations").path(DEVICE_POOL).asText());
    }
    try {
      return Optional.of(JSON.writeValueAsString(plugin));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The JSON in a string field; a missing node if it is malformed. */
  static JsonNode parse(String text) {
    try {
      return JSON.readTree(text);
    } catch (JsonProcessingException malformed) {
      return MissingNode.getInstance();
    }
  }

  private NetworkSelection() {}
}
