package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The resources of a launcher pod, as virt-controller sets them by default for a guest without
 * passed-through devices or huge pages.
 */
final class LauncherResources {

  static final Map<String, ?> CONSOLE_LOG =
      Map.of(
          "requests", Map.of("cpu", "5m", "memory", "35M"),
          "limits", Map.of("cpu", "15m", "memory", "60M"));

  private static final long MIB = 1L << 20;

  static Map<String, ?> of(GenericKubernetesResource vmi) {
    Map<String, Object> requests = stated(vmi, "requests");
    Map<String, Object> limits = stated(vmi, "limits");
    long vcpus =
        Stream.of("sockets", "cores", "threads")
            .map(part -> vmi.<Object>get("spec", "domain", "cpu", part))
            .mapToLong(count -> count instanceof Number n ? n.longValue() : 1)
            .reduce(1, (one, other) -> one * Math.max(1, other));
    Optional<Long> limit = Optional.ofNullable(limits.get("memory")).map(LauncherResources::bytes);
    Optional.ofNullable(requests.get("memory"))
        .or(() -> Optional.ofNullable(limits.get("memory")))
        .or(() -> Optional.ofNullable(vmi.get("spec", "domain", "memory", "guest")))
        .map(LauncherResources::bytes)
        .ifPresent(memory -> {
          long overhead = (280 + 8 * vcpus) * MIB + memory / 512;
          requests.put("memory", Long.toString(memory + overhead));
          limit.ifPresent(max -> limits.put("memory", Long.toString(max + overhead)));
        });
    requests.putIfAbsent("cpu", limits.getOrDefault("cpu", 100 * vcpus + "m"));
    return limits.isEmpty()
        ? Map.of("requests", requests)
        : Map.of("requests", requests, "limits", limits);
  }

  private static Map<String, Object> stated(GenericKubernetesResource vmi, String field) {
    Map<String, Object> stated = vmi.get("spec", "domain", "resources", field);
    return stated == null ? new HashMap<>() : new HashMap<>(stated);
  }

  private static long bytes(Object quantity) {
    return Quantity.getAmountInBytes(Quantity.parse(quantity.toString())).longValue();
  }

  private LauncherResources() {}
}
