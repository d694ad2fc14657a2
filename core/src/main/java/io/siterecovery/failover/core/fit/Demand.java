package io.siterecovery.failover.core.fit;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What one VM needs of a site.
 *
 * @param selectors a node has to match one of them; empty if any node will do
 * @param amounts what the guest needs: {@code memory} in bytes, {@code cpu} in millicores, devices
 *     as a count
 * @param size of its launcher pod, which replaces the guest's memory and CPU
 * @param replicas nodes to which the DRBD Operator's replicas tie it
 * @param taken by anti-affinity rule, the nodes on which other VMs with that rule run
 */
public record Demand(
    String namespace,
    String name,
    List<String> selectors,
    HostNeeds needs,
    Map<String, Long> amounts,
    Optional<PodSize> size,
    Set<String> replicas,
    Map<String, Set<String>> taken,
    Ignored ignored) {

  static final String MEMORY = "memory";
  static final String CPU = "cpu";

  /** Where a quota requires limits, KubeVirt sets this multiple of the memory request. */
  private static final int MEMORY_LIMIT_RATIO = 2;

  /** The obstacles that a user has overridden. */
  public enum Ignored {
    NOTHING,
    CAPACITY,
    ALL;

    boolean covers(Obstacle.Cause cause) {
      return (this == ALL && !cause.stopsGroup()) || (this == CAPACITY && cause.isEstimate());
    }
  }

  /**
   * @param byType the size by the VM's instance type; empty if it has none
   * @param networks the devices that its networks need, one each
   */
  public static Demand of(
      String namespace,
      String name,
      VirtualMachineDefinition vm,
      Map<String, Long> byType,
      List<String> networks) {
    HostNeeds needs = Objects.requireNonNullElse(vm.host(), HostNeeds.NONE);
    Map<String, Long> own = needs.amounts();
    Map<String, Long> amounts = new TreeMap<>(byType.isEmpty() && own != null ? own : byType);
    networks.forEach(device -> amounts.merge(device, 1L, Long::sum));
    return new Demand(
        namespace,
        name,
        Objects.requireNonNullElse(vm.nodes(), List.of()),
        needs,
        amounts,
        Optional.ofNullable(needs.launcher()),
        Set.of(),
        Map.of(),
        Ignored.NOTHING);
  }

  /** The same VM among the replicas and the other VMs of a site. */
  public Demand among(Set<String> replicaNodes, Map<String, Set<String>> takenNodes) {
    return new Demand(
        namespace, name, selectors, needs, amounts, size, replicaNodes, takenNodes, ignored);
  }

  /**
   * @param measured replaces the estimated size
   */
  public Demand with(Optional<PodSize> measured, Ignored overridden) {
    return new Demand(
        namespace,
        name,
        selectors,
        needs,
        amounts,
        measured.or(() -> size),
        replicas,
        taken,
        overridden);
  }

  /** The same size and devices, with the scheduling rules and CPU model of another definition. */
  public Demand withRulesOf(Demand other) {
    return new Demand(
        namespace,
        name,
        other.selectors,
        other.needs,
        amounts,
        size,
        replicas,
        other.taken,
        ignored);
  }

  /** What the scheduler reserves for the VM. */
  public Map<String, Long> requests() {
    Map<String, Long> requests = new TreeMap<>(amounts);
    size.ifPresent(pod -> {
      requests.put(MEMORY, pod.memory());
      requests.put(CPU, pod.cpu());
    });
    return requests;
  }

  /** The pod's own limit of a resource. */
  Optional<Long> limit(String resource) {
    return switch (resource) {
      case MEMORY -> size.map(PodSize::memoryLimit);
      case CPU -> size.map(PodSize::cpuLimit);
      default -> Optional.empty();
    };
  }

  /** The limit that the pod gets in a namespace whose quota requires one. */
  long requiredLimit(String resource) {
    long request = requests().getOrDefault(resource, 0L);
    return limit(resource)
        .orElse(
            switch (resource) {
              case MEMORY -> MEMORY_LIMIT_RATIO * request;
              case CPU -> Math.max(request, 1000L * Objects.requireNonNullElse(needs.vcpus(), 1));
              default -> request;
            });
  }

  /** Its required anti-affinity rules, as in {@link HostNeeds#apart}. */
  public List<String> apart() {
    return Objects.requireNonNullElse(needs.apart(), List.of());
  }

  public String qualifiedName() {
    return namespace + "/" + name;
  }

  Obstacle obstacle(Obstacle.Cause cause, String detail) {
    return new Obstacle(namespace, name, cause, detail);
  }

  /** An amount of a resource, for users. */
  static String shown(String resource, long amount) {
    return switch (resource) {
      case CPU -> amount + "m of CPU";
      case MEMORY -> "%d MiB of memory".formatted(amount >> 20);
      default ->
          resource.startsWith("hugepages-")
              ? "%d MiB of %s".formatted(amount >> 20, resource)
              : "%d of device %s".formatted(amount, resource);
    };
  }
}
