package io.siterecovery.failover.core.testfailover.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.definition.AddressRange;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How a probe reaches the copies of a test. If a copy has kept a network, the pod joins it with the
 * one of {@code probeAddresses} whose subnet has the copy's address. Otherwise it uses the copy's
 * pod network, if the copy has one.
 */
public final class ProbeRoute {

  private final List<String> offered;
  private final Map<String, String> hosts = new TreeMap<>();

  /** The network on which the probe takes each of its addresses. */
  private final Map<String, String> joined = new LinkedHashMap<>();

  private String node = "";
  private Optional<String> fault = Optional.empty();

  /**
   * @param instances all VMIs of the test namespace
   * @param target the name of the probed one; null if the probe may use any
   */
  public ProbeRoute(
      List<JsonNode> instances, @Nullable String target, @Nullable List<String> probeAddresses) {
    this.offered = probeAddresses == null ? List.of() : probeAddresses;
    // Two networks can have the same subnet, and then the target's counts.
    instances.stream()
        .sorted(Comparator.comparing(instance -> !name(instance).equals(target)))
        .forEach(instance -> add(instance, name(instance).equals(target)));
    instances.forEach(this::checkConflict);
  }

  /** The addresses of the copies that the probe can reach, by name. */
  public Map<String, String> hosts() {
    return hosts;
  }

  /** Why the probe cannot run, however long it waits. */
  public Optional<String> fault() {
    return fault;
  }

  /** Attaches the pod of a Job to the networks, on the node that has them. */
  public ObjectNode attach(ObjectNode jobSpec) {
    if (!joined.isEmpty()) {
      ArrayNode request = JsonNodeFactory.instance.arrayNode();
      joined.forEach((address, network) ->
          request
              .addObject()
              .put("name", NetworkTemplate.forProbes(network))
              .putArray("ips")
              .add(address));
      jobSpec
          .withObject("/template/metadata/annotations")
          .put(NetworkCheck.REQUEST, request.toString());
      jobSpec.withObject("/template/spec").put("nodeName", node);
    }
    return jobSpec;
  }

  private void add(JsonNode instance, boolean isTarget) {
    List<GuestInterface> nics = GuestInterface.of(instance);
    for (GuestInterface nic : nics) {
      for (String address : nic.addresses()) {
        if (nic.isKept() && join(nic.network(), address)) {
          hosts.put(name(instance), address);
          node = instance.at("/status/nodeName").asText();
          return;
        }
      }
    }
    if (nics.stream().noneMatch(GuestInterface::isKept)) {
      Optional.of(instance.at("/status/interfaces/0/ipAddress").asText())
          .filter(address -> !address.isEmpty())
          .ifPresent(address -> hosts.put(name(instance), address));
    } else if (nics.stream().anyMatch(nic -> !nic.isKept())) {
      first(nics, false).ifPresent(address -> hosts.put(name(instance), address));
    } else if (isTarget) {
      fault =
          first(nics, true)
              .map(
                  "the probe has no address in the subnet of %s. Add a free one with its prefix length to probeAddresses (pgctl: --probe-address)"
                      ::formatted);
    }
  }

  private boolean join(String network, String address) {
    return offered.stream()
        .filter(own -> AddressRange.parse(own).filter(net -> net.contains(address)).isPresent())
        .findFirst()
        .filter(own -> joined.computeIfAbsent(own, _ -> network).equals(network))
        .isPresent();
  }

  /** A probe that has its target's address would connect to itself. */
  private void checkConflict(JsonNode instance) {
    for (GuestInterface nic : GuestInterface.of(instance)) {
      joined.forEach((own, network) -> {
        String address = AddressRange.canonical(own.split("/", 2)[0]);
        if (network.equals(nic.network())
            && nic.addresses().stream().map(AddressRange::canonical).anyMatch(address::equals)) {
          fault =
              Optional.of(
                  "the probe address %s belongs to VM %s. Choose a free one in probeAddresses (pgctl: --probe-address)"
                      .formatted(own, name(instance)));
        }
      });
    }
  }

  private static Optional<String> first(List<GuestInterface> nics, boolean kept) {
    return nics.stream()
        .filter(nic -> nic.isKept() == kept)
        .flatMap(nic -> nic.addresses().stream())
        .findFirst();
  }

  private static String name(JsonNode instance) {
    return instance.at("/metadata/name").asText();
  }
}
