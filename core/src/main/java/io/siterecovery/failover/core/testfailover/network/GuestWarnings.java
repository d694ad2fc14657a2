package io.siterecovery.failover.core.testfailover.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.KeptNetworksBuilder;
import io.siterecovery.model.UserText;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the guests that have no address on a test network, which has no DHCP server. */
public final class GuestWarnings {

  /** A guest agent can connect before the guest has configured its interfaces. */
  private static final Duration TO_CONFIGURE = Duration.ofSeconds(30);

  /** Whether a guest's addresses may still be on their way. */
  public static boolean isConfiguring(JsonNode instance, Instant now) {
    return lacksAddress(instance)
        && agent(instance)
            .flatMap(GuestWarnings::since)
            // The node's clock may be ahead of ours.
            .filter(since -> Duration.between(since, now).abs().compareTo(TO_CONFIGURE) < 0)
            .isPresent();
  }

  /**
   * @param instances the running copies, by the names of their originals
   */
  public static KeptNetworks of(KeptNetworks networks, Map<String, JsonNode> instances) {
    List<String> without = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    new TreeMap<>(instances)
        .forEach((vm, instance) -> {
          if (lacksAddress(instance)) {
            (agent(instance).isPresent() ? without : unknown).add(vm);
          }
        });
    List<String> warnings = new ArrayList<>();
    if (!without.isEmpty()) {
      warnings.add(
          "%s: an interface has no IP address. The guest probably needs DHCP, which test networks do not have"
              .formatted(some(without)));
    }
    if (!unknown.isEmpty()) {
      warnings.add(
          "%s: the IP addresses are unknown without a guest agent. A guest that needs DHCP has none on a test network"
              .formatted(some(unknown)));
    }
    KeptNetworks.gatewayWarning(networks.networks()).ifPresent(warnings::add);
    return KeptNetworksBuilder.builder(networks)
        .warnings(warnings.isEmpty() ? null : warnings)
        .build();
  }

  private static String some(List<String> vms) {
    return UserText.line(UserText.names(vms, vm -> vm), KeptNetworks.MAX_WARNING_LENGTH * 2 / 3);
  }

  private static boolean lacksAddress(JsonNode instance) {
    return GuestInterface.of(instance).stream()
        .anyMatch(nic -> nic.isKept() && nic.addresses().isEmpty());
  }

  private static Optional<JsonNode> agent(JsonNode instance) {
    return instance
        .at("/status/conditions")
        .valueStream()
        .filter(condition -> condition.path("type").asText().equals("AgentConnected"))
        .filter(condition -> condition.path("status").asText().equals("True"))
        .findFirst();
  }

  private static Optional<Instant> since(JsonNode condition) {
    try {
      return Optional.of(Instant.parse(condition.path("lastProbeTime").asText()));
    } catch (DateTimeParseException absent) {
      return Optional.empty();
    }
  }

  private GuestWarnings() {}
}
