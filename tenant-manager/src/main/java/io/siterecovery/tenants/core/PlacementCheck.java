package io.siterecovery.tenants.core;

import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.siterecovery.tenants.core.LinstorNode.Property;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that a site cannot hold all replicas of a volume. LINSTOR accepts any node that lacks the
 * placement key, so a wrong key causes no error.
 */
final class PlacementCheck {

  private static final String SITE = LinstorNode.AUX + "site";
  private static final String HARM = ", so all replicas of a volume can be placed at one site";

  /** Empty if no class asks for spreading. Groups warn about such classes when they use them. */
  static Optional<Finding> of(Linstor site, Linstor other) {
    List<LinstorNode> nodes = storageNodes(site);
    if (nodes.isEmpty()) {
      return Optional.empty();
    }
    List<LinstorNode> others = storageNodes(other);
    List<Finding> classes =
        site.classes().stream()
            .filter(LinstorClass::spreads)
            .map(one -> ofClass(one, nodes, others))
            .toList();
    if (classes.isEmpty()) {
      return Optional.empty();
    }
    Finding all = Finding.merge(Check.PLACEMENT, classes);
    // A class that is wrong need not be one that protected VMs use.
    return Optional.of(
        classes.stream().allMatch(one -> one.outcome() == Outcome.FAILED)
            ? all
            : all.atMostWarning());
  }

  /** Storage pools can also be created in LINSTOR, where they are not visible. */
  private static List<LinstorNode> storageNodes(Linstor site) {
    List<LinstorNode> declared =
        site.nodes().stream()
            .filter(n -> n.satellite().filter(s -> !s.pools().isEmpty()).isPresent())
            .toList();
    return declared.isEmpty() ? site.nodes() : declared;
  }

  /** LINSTOR applies all keys of a class, so one key that separates the sites is enough. */
  private static Finding ofClass(
      LinstorClass storageClass, List<LinstorNode> nodes, List<LinstorNode> others) {
    return storageClass.spreadBy().keySet().stream()
        .map(key -> ofKey(storageClass, key, nodes, others))
        .min(Comparator.comparingInt(finding -> finding.outcome().severity()))
        .orElseThrow();
  }

  private static Finding ofKey(
      LinstorClass storageClass, String key, List<LinstorNode> nodes, List<LinstorNode> others) {
    String subject = "storage class " + storageClass.name() + " spreads replicas by " + key;
    if (nodes.stream().anyMatch(node -> node.property(key) instanceof Property.Unknown)) {
      return finding(
          Outcome.UNKNOWN,
          subject
              + ", whose values could not be read from LINSTOR's API: correct spec.linstor in the ProtectionZone, or check with linstor node list-properties that each site has its own value");
    }
    List<LinstorNode> without = nodes.stream().filter(node -> !has(node, key)).toList();
    if (without.size() == nodes.size()) {
      boolean certain =
          nodes.stream().allMatch(node -> node.property(key) instanceof Property.Absent);
      return finding(
          certain && nodes.size() >= storageClass.replicas() ? Outcome.FAILED : Outcome.WARNING,
          subject
              + asRead(key, nodes)
              + (certain ? ", which no node has" : ", which no LinstorSatelliteConfiguration sets")
              + HARM
              + fix(key, nodes));
    }
    if (!without.isEmpty()) {
      return finding(
          Outcome.WARNING,
          subject
              + ", which some nodes lack ("
              + Finding.some(without.stream().map(LinstorNode::name).toList())
              + ")"
              + HARM
              + ": set it on every node");
    }
    Set<String> values = values(nodes, key);
    long room = (long) values.size() * storageClass.spreadBy().getOrDefault(key, 1);
    if (room >= storageClass.replicas()) {
      return finding(
          Outcome.WARNING,
          subject + ", which allows " + room + " at this site" + HARM + fix(key, nodes));
    }
    return Collections.disjoint(values, values(others, key))
        ? finding(Outcome.OK, subject)
        : finding(
            Outcome.WARNING,
            subject
                + ", which has the same value at both sites, so LINSTOR cannot tell them apart: give each site its own value");
  }

  private static String asRead(String key, List<LinstorNode> nodes) {
    return key.startsWith(LinstorNode.AUX) || nodes.getFirst().satellite().isEmpty()
        ? ""
        : " (with Piraeus, the property " + LinstorNode.TOPOLOGY + key + ")";
  }

  /** The parameters of a StorageClass are immutable. */
  private static String fix(String key, List<LinstorNode> nodes) {
    for (String better : List.of(LinstorNode.AUX + key, SITE)) {
      if (!better.equals(key)
          && nodes.stream().allMatch(node -> has(node, better))
          && values(nodes, better).size() == 1) {
        return ": recreate the class with replicasOnDifferent: " + better;
      }
    }
    return ": give each site's nodes one value of %s, and use a class with replicasOnDifferent: %s, as in deploy/linstor"
        .formatted(SITE, SITE);
  }

  private static boolean has(LinstorNode node, String key) {
    return node.property(key) instanceof Property.Present;
  }

  private static Set<String> values(List<LinstorNode> nodes, String key) {
    return nodes.stream()
        .map(node -> node.property(key))
        .filter(Property.Present.class::isInstance)
        .map(property -> ((Property.Present) property).value())
        .collect(Collectors.toSet());
  }

  private static Finding finding(Outcome outcome, String message) {
    return new Finding(Check.PLACEMENT, outcome, message);
  }

  private PlacementCheck() {}
}
