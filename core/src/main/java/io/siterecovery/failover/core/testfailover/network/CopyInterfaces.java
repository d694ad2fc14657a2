package io.siterecovery.failover.core.testfailover.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.KeptNetworks.Network;
import java.util.List;
import java.util.Optional;

/**
 * Gives the copy of a VM the interfaces of its original, plugged into the test's networks. Each is
 * rebuilt from the fields that the guest sees, so that no binding or plugin of production is left.
 */
public final class CopyInterfaces {

  private static final List<String> SEEN_BY_GUEST =
      List.of(
          "name", "model", "macAddress", "pciAddress", "acpiIndex", "bootOrder", "tag", "state");

  /** A network of the VM that the test has no replacement for, because it was added since. */
  public static Optional<String> unplanned(JsonNode original, KeptNetworks networks) {
    return original
        .at("/spec/template/spec/networks")
        .valueStream()
        .flatMap(network -> NetworkSelection.nameOf(original, network).stream())
        .filter(name -> replacement(name, networks).isEmpty())
        .findFirst();
  }

  /** Requires that no network is {@link #unplanned}. */
  public static void keep(ObjectNode copy, JsonNode original, KeptNetworks networks) {
    ObjectNode guest = copy.withObject("/spec/template/spec");
    if (networks.node() != null) {
      pin(guest, networks.node());
    }
    JsonNode source = original.at("/spec/template/spec");
    JsonNode nics = source.at("/domain/devices/interfaces");
    if (nics.isEmpty()) {
      return;
    }
    ArrayNode interfaces = guest.withObject("/domain/devices").putArray("interfaces");
    ArrayNode attached = guest.putArray("networks");
    for (JsonNode nic : nics) {
      ObjectNode kept = nic.<ObjectNode>deepCopy().retain(SEEN_BY_GUEST);
      interfaces.add(kept);
      ObjectNode network = attached.addObject().put("name", nic.path("name").asText());
      JsonNode production = networkOf(source, nic);
      Optional<String> multus = NetworkSelection.nameOf(original, production);
      if (multus.isPresent()) {
        kept.putObject("bridge");
        network
            .putObject("multus")
            .put("networkName", replacement(multus.get(), networks).orElseThrow());
      } else {
        kept.putObject("masquerade");
        network.putObject("pod");
      }
    }
  }

  private static JsonNode networkOf(JsonNode guest, JsonNode nic) {
    return guest
        .path("networks")
        .valueStream()
        .filter(network -> network.path("name").equals(nic.path("name")))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private static Optional<String> replacement(String name, KeptNetworks networks) {
    return networks.networks().stream()
        .filter(network -> network.name().equals(name))
        .map(Network::testNetwork)
        .findFirst();
  }

  /** Replaces the rules that would spread the copies. The node was chosen by their other rules. */
  private static void pin(ObjectNode guest, String node) {
    guest.remove("topologySpreadConstraints");
    // A copy that must be migrated and cannot leave its node would block the node's drain.
    guest.put("evictionStrategy", "None");
    guest
        .putObject("affinity")
        .withObject("/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution")
        .putArray("nodeSelectorTerms")
        .addObject()
        .putArray("matchFields")
        .addObject()
        .put("key", "metadata.name")
        .put("operator", "In")
        .putArray("values")
        .add(node);
  }

  private CopyInterfaces() {}
}
