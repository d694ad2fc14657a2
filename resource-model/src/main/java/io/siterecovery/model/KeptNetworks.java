package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The networks that stand in for production's during a test failover with {@code keepNetworks}. */
public record KeptNetworks(
    @Schema(
            value = "Type of the test networks. See spec.testIsolation of ProtectionZone.",
            words = {BRIDGE, OVN_KUBERNETES})
        String type,
    @Schema(
            value = "Node on which all test VMs run. Set for the type Bridge.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String node,
    @Schema(value = "The Multus networks of the VMs.", maxItems = MAX_NETWORKS)
        @Nullable List<Network> kept,
    @Schema("True once a pod has been attached to all test networks. No test VM starts earlier.")
        @Nullable Boolean verified,
    @Schema(
            value = "Guests that may not work on these networks, such as those that need DHCP.",
            maxItems = MAX_WARNINGS,
            maxLength = MAX_WARNING_LENGTH)
        @Nullable List<String> warnings) {

  public static final String BRIDGE = "Bridge";
  public static final String OVN_KUBERNETES = "OVNKubernetes";
  public static final int MAX_NETWORKS = 32;
  public static final int MAX_WARNINGS = 4;
  public static final int MAX_WARNING_LENGTH = 512;

  static final int MAX_PROBE_ADDRESSES = 16;
  static final int ADDRESS_LENGTH = 49;
  static final String ADDRESS =
      "^(([0-9]{1,3}[.]){3}[0-9]{1,3}|[0-9a-fA-F]*:[0-9a-fA-F:]*)/[0-9]{1,3}$";
  static final String NEEDS_KEEP =
      "!has(self.probeAddresses) || (has(self.keepNetworks) && self.keepNetworks)";
  static final String NEEDS_KEEP_MESSAGE = "probeAddresses requires keepNetworks: true";

  /** The networks; empty if no VM has a Multus interface. */
  public List<Network> networks() {
    return kept == null ? List.of() : kept;
  }

  /** Names two VMs that could reach each other only through a gateway, if there are any. */
  public static Optional<String> gatewayWarning(List<Network> networks) {
    Map<String, Set<String>> byVm = new TreeMap<>();
    for (Network network : networks) {
      for (String vm : network.virtualMachines()) {
        byVm.computeIfAbsent(vm, _ -> new TreeSet<>()).add(network.testNetwork());
      }
    }
    Map<Set<String>, String> examples = new LinkedHashMap<>();
    byVm.forEach((vm, attached) -> examples.putIfAbsent(attached, vm));
    return examples.entrySet().stream()
        .flatMap(one ->
            examples.entrySet().stream()
                .filter(other -> Collections.disjoint(one.getKey(), other.getKey()))
                .map(other -> one.getValue() + " and " + other.getValue()))
        .findFirst()
        .map(
            "%.400s share no network and would need a gateway, which test networks do not have"
                ::formatted);
  }

  /** A production network and its replacement. */
  public record Network(
      @Schema(
              value = "NetworkAttachmentDefinition of the original VMs, as <namespace>/<name>.",
              maxLength = Names.QUALIFIED_LENGTH)
          String name,
      @Schema(
              value = "NetworkAttachmentDefinition in the test namespace that replaces it.",
              maxLength = Names.LABEL_LENGTH)
          String testNetwork,
      @Schema(
              value = "VMs that have an interface on the network.",
              maxItems = Names.MEMBERS,
              maxLength = Names.SUBDOMAIN_LENGTH)
          List<String> virtualMachines) {}
}
