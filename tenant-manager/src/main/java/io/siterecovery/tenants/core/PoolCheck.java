package io.siterecovery.tenants.core;

import io.siterecovery.common.linstor.Pool;
import io.siterecovery.model.UserText;
import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.siterecovery.tenants.core.LinstorSatellite.Connection;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks that a site's storage pools exist and work. A satellite is online without them. */
final class PoolCheck {

  private static final int MAX_CAUSE = 300;

  /** Empty if nothing is wrong, as far as Piraeus and LINSTOR's API show. */
  static Optional<Finding> of(Linstor site) {
    List<Finding> faults = new ArrayList<>();
    site.nodes().stream()
        .filter(node -> node.connection().equals(Optional.of(Connection.ONLINE)))
        .forEach(node -> fault(node).map(PoolCheck::failed).ifPresent(faults::add));
    if (faults.isEmpty()) {
      faults.addAll(ofClasses(site));
    }
    return faults.isEmpty() ? Optional.empty() : Optional.of(Finding.merge(Check.POOLS, faults));
  }

  private static Optional<String> fault(LinstorNode node) {
    Optional<String> unconfigured = node.satellite().flatMap(LinstorSatellite::configurationError);
    if (unconfigured.isPresent()) {
      return Optional.of(
          "Piraeus could not configure the storage pools on %s (%s): check that the node has the pool's devices and that they are empty, or correct the LinstorSatelliteConfiguration"
              .formatted(node.name(), UserText.line(unconfigured.get(), MAX_CAUSE)));
    }
    for (Pool pool : node.pools()) {
      if (!pool.errors().isEmpty()) {
        return Optional.of(
            "LINSTOR cannot use the storage pool %s on %s (%s): repair the pool on that node"
                .formatted(
                    pool.name(), node.name(), UserText.line(pool.errors().getFirst(), MAX_CAUSE)));
      }
    }
    return node.satellite().stream()
        .flatMap(satellite -> satellite.pools().stream())
        .filter(pool -> lacks(node, pool))
        .findFirst()
        .map(pool ->
            "LINSTOR has no storage pool %s on %s, although Piraeus is to create it: check the log of the Piraeus operator"
                .formatted(pool, node.name()));
  }

  /** As with the placement, a class that is wrong need not be one that protected VMs use. */
  private static List<Finding> ofClasses(Linstor site) {
    List<LinstorClass> replicated =
        site.classes().stream().filter(one -> one.replicas() > 1).toList();
    List<Finding> unusable =
        replicated.stream()
            .filter(one -> !one.pools().isEmpty() && !site.nodes().isEmpty())
            .filter(one -> one.pools().stream().allMatch(pool -> lacks(site, pool)))
            .map(one ->
                failed(
                    "storage class %s needs the storage pool %s, which no node of this site has: create the pool, or recreate the class with another storagePool"
                        .formatted(one.name(), String.join(" or ", one.pools()))))
            .toList();
    return unusable.size() == replicated.size()
        ? unusable
        : unusable.stream().map(Finding::atMostWarning).toList();
  }

  private static boolean lacks(Linstor site, String pool) {
    return site.nodes().stream().allMatch(node -> lacks(node, pool));
  }

  /** False if the node's pools are not known. LINSTOR ignores the case of their names. */
  private static boolean lacks(LinstorNode node, String pool) {
    return !node.pools().isEmpty()
        && node.pools().stream().noneMatch(one -> one.name().equalsIgnoreCase(pool));
  }

  private static Finding failed(String message) {
    return OnboardingPreflight.failed(Check.POOLS, message);
  }

  private PoolCheck() {}
}
