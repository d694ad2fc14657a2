package io.siterecovery.model;

import static io.siterecovery.model.ReportDocument.row;
import static io.siterecovery.model.RunReport.orEmpty;

import io.siterecovery.model.KeptNetworks.Network;
import io.siterecovery.model.ReportDocument.Finding;
import io.siterecovery.model.ReportDocument.Section;
import io.siterecovery.model.ReportDocument.Tone;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Words what the report of a test says about the networks that its copies kept.
 *
 * @param tests one for each group. Networks that were never verified were not used, and are left
 *     out
 */
record NetworkReport(List<KeptNetworks> tests) {

  NetworkReport {
    tests = tests.stream().filter(one -> Boolean.TRUE.equals(one.verified())).toList();
  }

  static NetworkReport of(@Nullable KeptNetworks networks) {
    return new NetworkReport(networks == null ? List.of() : List.of(networks));
  }

  /** The groups of a plan can have VMs of the same name, so these get their namespace. */
  static NetworkReport ofPlan(List<GroupOutcome> outcomes) {
    List<KeptNetworks> tests = new ArrayList<>();
    for (GroupOutcome outcome : outcomes) {
      KeptNetworks networks = outcome.networks();
      if (networks != null) {
        String prefix = outcome.group().split("/", 2)[0] + "/";
        // The warning about a gateway is worded anew, for all groups together.
        List<String> warnings = new ArrayList<>(orEmpty(networks.warnings()));
        KeptNetworks.gatewayWarning(networks.networks()).ifPresent(warnings::remove);
        tests.add(
            KeptNetworksBuilder.builder(networks)
                .warnings(warnings)
                .kept(networks.networks().stream().map(one -> qualified(one, prefix)).toList())
                .build());
      }
    }
    return new NetworkReport(tests);
  }

  private static Network qualified(Network network, String prefix) {
    return new Network(
        network.name(),
        network.testNetwork(),
        network.virtualMachines().stream().map(prefix::concat).toList());
  }

  List<Finding> findings() {
    Stream<String> ofGuests = tests.stream().flatMap(test -> orEmpty(test.warnings()).stream());
    List<String> warnings =
        Stream.concat(ofGuests, KeptNetworks.gatewayWarning(networks()).stream())
            .distinct()
            .limit(UserText.MAX_NAMED)
            .toList();
    return warnings.isEmpty()
        ? List.of()
        : List.of(
            new Finding(
                Tone.WARNING,
                "Some guests may need more than the test networks provide.",
                String.join(". ", warnings) + "."));
  }

  Section table() {
    Map<List<String>, TreeSet<String>> members = new LinkedHashMap<>();
    for (Network network : networks()) {
      members
          .computeIfAbsent(List.of(network.name(), network.testNetwork()), _ -> new TreeSet<>())
          .addAll(network.virtualMachines());
    }
    return Section.table(
        "Networks that were kept",
        List.of("Production network", "Isolated replacement, without DHCP, gateway or DNS", "VMs"),
        members.entrySet().stream()
            .map(one ->
                row(
                    one.getKey().getFirst(),
                    one.getKey().getLast() + " (" + kind() + ")",
                    String.join(", ", one.getValue()))));
  }

  private String kind() {
    KeptNetworks first = tests.getFirst();
    return first.node() == null ? "OVN-Kubernetes overlay" : "bridge on node " + first.node();
  }

  private List<Network> networks() {
    return tests.stream().flatMap(test -> test.networks().stream()).toList();
  }
}
