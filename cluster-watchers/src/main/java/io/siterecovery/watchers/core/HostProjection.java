package io.siterecovery.watchers.core;

import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.model.definition.PodAffinity;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the resources that nodes offer and those that VMs need. KubeVirt turns a VM's fields into
 * requirements of its launcher pod (pkg/virt-controller/services: template.go,
 * nodeselectorrenderer.go).
 */
final class HostProjection {

  /** Prefixes of KubeVirt's node capability labels, mapped to the prefixes used in facts. */
  private static final Map<String, String> CAPABILITIES =
      Map.of(
          "cpu-model.node.kubevirt.io/",
          "",
          "cpu-feature.node.kubevirt.io/",
          "",
          "machine-type.node.kubevirt.io/",
          HostNeeds.MACHINE_TYPE,
          "hyperv.node.kubevirt.io/",
          HostNeeds.HYPERV);

  /** Features of Hyper-V that depend on the host (makeHVFeatureLabelTable). */
  private static final List<String> OF_HOST =
      List.of(
          "vpindex",
          "runtime",
          "reset",
          "synic",
          "synictimer",
          "frequencies",
          "reenlightenment",
          "tlbflush",
          "ipi");

  /** CPU models that every host supports. */
  private static final Set<String> ANY_MODEL = Set.of("host-model", "host-passthrough");

  private static final BigDecimal MAX = BigDecimal.valueOf(Long.MAX_VALUE);

  /**
   * @param instance {@code spec.template.spec} of a VM
   */
  static @Nullable HostNeeds needs(Tree instance, PodAffinity affinity) {
    PodSize launcher = LauncherSize.estimate(instance.at("domain"));
    HostNeeds needs =
        new HostNeeds(
            cpuCapabilities(instance),
            instance.at("tolerations").items().stream().map(HostProjection::toleration).toList(),
            amounts(instance),
            affinity.apart(),
            affinity.beside(),
            launcher,
            launcher == null ? null : LauncherSize.vcpus(instance.at("domain")));
    return needs.equals(HostNeeds.NONE) ? null : needs;
  }

  private static List<String> cpuCapabilities(Tree instance) {
    // Some users select nodes directly by KubeVirt's CPU capability labels.
    String chosen = cpuCapabilities(instance.at("nodeSelector").texts());
    List<String> names = new ArrayList<>();
    if (chosen != null) {
      names.addAll(List.of(chosen.split(",")));
    }
    String machine = instance.at("domain", "machine", "type").textOr("");
    if (!machine.isEmpty()) {
      names.add(HostNeeds.MACHINE_TYPE + machine);
    }
    Tree cpu = instance.at("domain", "cpu");
    String model = cpu.at("model").textOr("");
    if (!model.isEmpty() && !ANY_MODEL.contains(model)) {
      names.add(model);
    }
    for (Tree feature : cpu.at("features").items()) {
      if (feature.at("policy").textOr("require").equals("require")) {
        names.add(feature.at("name").textOr(""));
      }
    }
    Tree hyperv = instance.at("domain", "features", "hyperv");
    OF_HOST.stream()
        .filter(hyperv.fields()::contains)
        .filter(feature -> !Boolean.FALSE.equals(hyperv.at(feature, "enabled").truth()))
        .forEach(feature -> names.add(HostNeeds.HYPERV + feature));
    return names;
  }

  private static String toleration(Tree toleration) {
    String key = toleration.at("key").textOr("");
    String effect = toleration.at("effect").textOr("");
    boolean anyValue = toleration.at("operator").textOr("Equal").equals("Exists");
    return key
        + (anyValue ? "" : "=" + toleration.at("value").textOr(""))
        + (effect.isEmpty() ? "" : ":" + effect);
  }

  /**
   * CPUs are overcommitted ten to one by default, so they count only if they are explicitly
   * requested or dedicated.
   */
  static Map<String, Long> amounts(Tree instance) {
    Map<String, Long> amounts = new TreeMap<>();
    Tree domain = instance.at("domain");
    Tree asked = domain.at("resources", "requests");
    Tree memory = domain.at("memory");
    String guest = memory.at("guest").quantity();
    String pages = memory.at("hugepages", "pageSize").text();
    String plain = asked.at("memory").quantity();
    if (pages != null) {
      put(amounts, "hugepages-" + pages, guest == null ? plain : guest, 1);
    } else {
      put(amounts, "memory", plain == null ? guest : plain, 1);
    }
    Tree cpu = domain.at("cpu");
    if (cpu.at("dedicatedCpuPlacement").isTrue()) {
      amounts.put(
          "cpu", 1000 * count(cpu, "sockets") * count(cpu, "cores") * count(cpu, "threads"));
    } else {
      put(amounts, "cpu", asked.at("cpu").quantity(), 1000);
    }
    for (String kind : List.of("gpus", "hostDevices")) {
      for (Tree device : domain.at("devices", kind).items()) {
        String name = device.at("deviceName").textOr("");
        if (!name.isEmpty()) {
          amounts.merge(name, 1L, Long::sum);
        }
      }
    }
    return amounts;
  }

  private static long count(Tree cpu, String part) {
    return cpu.at(part).value() instanceof Number number ? Math.max(1, number.intValue()) : 1;
  }

  /** The CPU capabilities that KubeVirt detected, sorted by name. */
  static @Nullable String cpuCapabilities(@Nullable Map<String, String> labels) {
    Set<String> names = new TreeSet<>();
    if (labels != null) {
      labels.forEach((name, value) -> {
        CAPABILITIES.forEach((prefix, known) -> {
          if (name.startsWith(prefix) && "true".equals(value)) {
            names.add(known + name.substring(prefix.length()));
          }
        });
      });
    }
    return names.isEmpty() ? null : String.join(",", names);
  }

  static @Nullable Map<String, Long> allocatable(Tree node) {
    Map<String, Long> amounts = new TreeMap<>();
    Tree all = node.at("status", "allocatable");
    for (String name : all.fields()) {
      boolean device = name.contains("/") && !name.startsWith("devices.kubevirt.io/");
      if (device || name.equals("memory") || name.startsWith("hugepages-")) {
        put(amounts, name, all.at(name).quantity(), 1);
      } else if (name.equals("cpu")) {
        put(amounts, name, all.at(name).quantity(), 1000);
      }
    }
    return amounts.isEmpty() ? null : amounts;
  }

  private static void put(
      Map<String, Long> amounts, String name, @Nullable String quantity, int factor) {
    if (quantity == null) {
      return;
    }
    try {
      BigDecimal amount =
          Quantity.getAmountInBytes(Quantity.parse(quantity)).multiply(BigDecimal.valueOf(factor));
      amounts.put(name, amount.min(MAX).longValue());
    } catch (ArithmeticException | IllegalArgumentException e) {
      // The API server validates quantities. Without a value, nothing is compared.
    }
  }

  private HostProjection() {}
}
