package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that copies of a test failover have no parts of production, from the objects themselves.
 */
public final class CopyRules {

  /** The settings of the bridge plugin that give it no address, route or uplink. */
  private static final Set<String> HARMLESS =
      Set.of("cniVersion", "name", "type", "bridge", "vlan", "preserveDefaultVlan");

  /** Whether a test failover has made this object. */
  public static boolean isOfTest(JsonNode object) {
    return object.path("metadata").path("labels").has(ApiGroups.TEST_LABEL);
  }

  /** The fault of a copy's volume, if it is a disk of production. */
  public static Optional<String> disk(JsonNode volume, Set<String> production) {
    String handle = volume.at("/spec/csi/volumeHandle").asText();
    return production.contains(handle.split("/", 2)[0])
        ? Optional.of("is production's " + handle)
        : Optional.empty();
  }

  /**
   * A way from the copy of a VM out of its namespace, if there is one.
   *
   * @param policies all NetworkPolicies of the namespace
   * @param definitions its NetworkAttachmentDefinitions, by name. Only a test that has some may
   *     give its copies MAC addresses
   */
  public static Optional<String> wayOut(
      JsonNode vm, Collection<JsonNode> policies, Map<String, JsonNode> definitions) {
    JsonNode guest = vm.at("/spec/template/spec");
    Set<String> bridged = new HashSet<>();
    for (JsonNode network : guest.path("networks")) {
      if (!network.has("pod")) {
        JsonNode definition = definitions.get(network.at("/multus/networkName").asText());
        if (definition == null || network.path("multus").size() > 1 || !isDeadEnd(definition, vm)) {
          return Optional.of("is in the network " + network);
        }
        bridged.add(network.path("name").asText());
      }
    }
    for (JsonNode nic : guest.at("/domain/devices/interfaces")) {
      if (!nic.has(bridged.contains(nic.path("name").asText()) ? "bridge" : "masquerade")
          || (nic.has("macAddress") && definitions.isEmpty())) {
        return Optional.of("is not hidden: " + nic);
      }
    }
    return policies.stream().anyMatch(CopyRules::isClosed)
        ? Optional.empty()
        : Optional.of("is in a namespace that is open");
  }

  /** Whether it is a bridge of this test, in a VLAN of which the node is not a member. */
  private static boolean isDeadEnd(JsonNode definition, JsonNode vm) {
    JsonNode config = Multus.parse(definition.at("/spec/config").asText());
    return testOf(definition).equals(testOf(vm))
        && config.propertyStream().allMatch(field -> HARMLESS.contains(field.getKey()))
        && config.path("type").asText().equals("bridge")
        && config.path("bridge").asText().startsWith("srt")
        && config.path("vlan").asInt() > 1
        && !config.path("preserveDefaultVlan").asBoolean(true);
  }

  private static JsonNode testOf(JsonNode object) {
    return object.at("/metadata/labels").path(ApiGroups.TEST_LABEL);
  }

  static boolean isClosed(JsonNode policy) {
    JsonNode spec = policy.path("spec");
    return spec.path("podSelector").isEmpty()
        && spec.path("policyTypes").toString().equals("[\"Ingress\",\"Egress\"]")
        && spec.path("ingress").toString().equals("[{\"from\":[{\"podSelector\":{}}]}]")
        && spec.path("egress").toString().equals("[{\"to\":[{\"podSelector\":{}}]}]");
  }

  private CopyRules() {}
}
