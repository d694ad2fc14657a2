package io.siterecovery.failover.core.testfailover.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.definition.AddressRange;
import java.util.List;
import java.util.stream.Stream;

/**
 * An interface of a running copy. On a test network, only the guest agent knows its addresses.
 *
 * @param network its NetworkAttachmentDefinition; empty for the pod network
 * @param addresses without those that a guest gives itself when DHCP does not answer
 */
record GuestInterface(String network, List<String> addresses) {

  private static final List<AddressRange> LINK_LOCAL =
      Stream.of("169.254.0.0/16", "fe80::/10")
          .map(range -> AddressRange.parse(range).orElseThrow())
          .toList();

  static List<GuestInterface> of(JsonNode instance) {
    return instance
        .at("/spec/networks")
        .valueStream()
        .map(network ->
            new GuestInterface(
                network.at("/multus/networkName").asText(),
                addresses(instance, network.path("name"))))
        .toList();
  }

  boolean isKept() {
    return !network.isEmpty();
  }

  /** The guest wrote these, so anything but an address is dropped. */
  private static List<String> addresses(JsonNode instance, JsonNode name) {
    return instance
        .at("/status/interfaces")
        .valueStream()
        .filter(nic -> nic.path("name").equals(name))
        .flatMap(nic ->
            Stream.concat(Stream.of(nic.path("ipAddress")), nic.path("ipAddresses").valueStream()))
        .map(JsonNode::asText)
        .filter(address -> !address.contains("/") && AddressRange.parse(address).isPresent())
        .filter(address -> LINK_LOCAL.stream().noneMatch(range -> range.contains(address)))
        .distinct()
        .toList();
  }
}
