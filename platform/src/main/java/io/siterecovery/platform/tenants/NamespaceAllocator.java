package io.siterecovery.platform.tenants;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.platform.KubernetesJson;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assigns namespaces to deployments, so that no two have the same one. */
final class NamespaceAllocator {

  private static final Logger LOG = LoggerFactory.getLogger(NamespaceAllocator.class);

  private final Map<String, NamespaceAllocation> all = new HashMap<>();

  /**
   * Deployments whose requests may overlap, in both directions. Only these are compared with each
   * other.
   */
  private final Map<String, Set<String>> overlapping = new HashMap<>();

  private final Map<String, String> refusals = new HashMap<>();

  /**
   * Updates a deployment.
   *
   * @param zone the zone in that namespace of the quorum cluster; null: there is none
   * @return namespaces of the deployments that may get more or fewer namespaces now
   */
  Set<String> update(String namespace, @Nullable GenericKubernetesResource zone) {
    NamespaceAllocation now =
        zone == null ? null : NamespaceAllocation.of(KubernetesJson.tree(zone));
    NamespaceAllocation before = now == null ? all.remove(namespace) : all.put(namespace, now);
    if (now == null) {
      refusals.remove(namespace);
    }
    if (Objects.equals(before, now)) {
      return Set.of();
    }
    Set<String> affected = new HashSet<>();
    Set<String> previousRivals =
        Objects.requireNonNullElse(overlapping.remove(namespace), Set.of());
    previousRivals.forEach(rival -> overlappingWith(rival).remove(namespace));
    affected.addAll(previousRivals);
    if (now != null) {
      Set<String> newRivals = overlappingWith(namespace);
      all.values().stream()
          .filter(other -> !other.owner().equals(namespace) && other.touches(now))
          .forEach(other -> newRivals.add(other.owner()));
      newRivals.forEach(rival -> overlappingWith(rival).add(namespace));
      affected.addAll(newRivals);
    }
    return Collections.unmodifiableSet(affected);
  }

  private Set<String> overlappingWith(String namespace) {
    return overlapping.computeIfAbsent(namespace, _ -> new HashSet<>(0));
  }

  /**
   * The zone of a deployment with the namespaces that it gets.
   *
   * @throws IllegalArgumentException if all that it requests belongs to other deployments
   */
  ProtectionZoneSpec allocate(String namespace, ProtectionZoneSpec zone) {
    NamespaceAllocation own = all.get(namespace);
    if (own == null) {
      return zone;
    }
    List<NamespaceAllocation> others = overlappingWith(namespace).stream().map(all::get).toList();
    ProtectionZoneSpec granted = own.allocate(zone, others);
    String refusal = own.refusal(others).orElse("");
    String before = refusals.put(namespace, refusal);
    if (!refusal.isEmpty() && !refusal.equals(before)) {
      LOG.atWarn()
          .addKeyValue("namespace", namespace)
          .addKeyValue("reason", refusal)
          .log("namespace request rejected; the deployment keeps its current namespaces");
    }
    return granted;
  }
}
