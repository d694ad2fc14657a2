package io.siterecovery.watchers.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.PodSize;
import io.siterecovery.model.definition.PodResources;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The size of a VM's launcher pod: read from the pod, or estimated as KubeVirt computes it with its
 * default settings (pkg/hypervisor/kvm/hypervisorbackend.go, and renderresources.go in
 * pkg/virt-controller/services).
 */
final class LauncherSize {

  private static final long MIB = 1L << 20;

  /** The launcher's processes and the I/O thread. */
  private static final long FIXED = 248 * MIB;

  private static final long PER_VCPU = 8 * MIB;
  private static final long VIDEO = 32 * MIB;
  private static final long TPM = 53 * MIB;
  private static final long DEDICATED_CPUS = 100 * MIB;
  private static final long VFIO = 1024 * MIB;
  private static final int BYTES_PER_PAGE_TABLE_BYTE = 512;
  private static final int CPU_ALLOCATION_RATIO = 10;

  /** Null if the pod requests no memory. */
  static @Nullable PodSize of(JsonNode podSpec) {
    Map<String, Long> requests = PodResources.requests(podSpec);
    Map<String, Long> limits = PodResources.limits(podSpec);
    Long memory = requests.get("memory");
    return memory == null
        ? null
        : new PodSize(
            memory, requests.getOrDefault("cpu", 0L), limits.get("memory"), limits.get("cpu"));
  }

  /** Null if the VM states no memory, as with an instance type. */
  static @Nullable PodSize estimate(Tree domain) {
    Long limit = stated(domain, "limits", "memory");
    Long guest = amount("memory", domain.at("memory", "guest"));
    Long request = first(stated(domain, "requests", "memory"), first(limit, guest));
    if (request == null) {
      return null;
    }
    long overhead = overhead(domain, request);
    boolean hugePages = domain.at("memory", "hugepages", "pageSize").text() != null;
    long paged = hugePages ? Math.min(request, Objects.requireNonNullElse(guest, request)) : 0;
    boolean overcommitted =
        !hugePages && domain.at("resources", "overcommitGuestOverhead").isTrue();
    long memory = request - paged + (overcommitted ? 0 : overhead);
    long cpus = 1000L * vcpus(domain);
    if (domain.at("cpu", "dedicatedCpuPlacement").isTrue()) {
      return new PodSize(memory, cpus, memory, cpus);
    }
    Long cpuLimit = stated(domain, "limits", "cpu");
    return new PodSize(
        memory,
        Objects.requireNonNullElse(
            first(stated(domain, "requests", "cpu"), cpuLimit), cpus / CPU_ALLOCATION_RATIO),
        limit == null ? null : limit - paged + overhead,
        cpuLimit);
  }

  /** Without a topology, KubeVirt gives the guest as many CPUs as its limit or request. */
  static int vcpus(Tree domain) {
    long count = 0;
    for (String part : new String[] {"sockets", "cores", "threads"}) {
      if (domain.at("cpu", part).value() instanceof Number number && number.intValue() > 0) {
        count = Math.min(Math.max(count, 1) * number.intValue(), Integer.MAX_VALUE);
      }
    }
    Long stated = first(stated(domain, "limits", "cpu"), stated(domain, "requests", "cpu"));
    return Math.clamp(
        count > 0 || stated == null ? count : Math.ceilDiv(stated, 1000L), 1, Integer.MAX_VALUE);
  }

  private static long overhead(Tree domain, long memory) {
    Tree devices = domain.at("devices");
    boolean vfio =
        !devices.at("gpus").items().isEmpty()
            || !devices.at("hostDevices").items().isEmpty()
            || devices.at("interfaces").items().stream()
                .anyMatch(nic -> nic.fields().contains("sriov"));
    boolean tpm = devices.fields().contains("tpm") && !isOff(devices.at("tpm", "enabled"));
    return FIXED
        + memory / BYTES_PER_PAGE_TABLE_BYTE
        + PER_VCPU * vcpus(domain)
        + (isOff(devices.at("autoattachGraphicsDevice")) ? 0 : VIDEO)
        + (vfio ? VFIO : 0)
        + (tpm ? TPM : 0)
        + (domain.at("cpu", "dedicatedCpuPlacement").isTrue() ? DEDICATED_CPUS : 0);
  }

  private static boolean isOff(Tree flag) {
    return Boolean.FALSE.equals(flag.truth());
  }

  private static @Nullable Long stated(Tree domain, String field, String resource) {
    return amount(resource, domain.at("resources", field, resource));
  }

  private static @Nullable Long amount(String resource, Tree quantity) {
    long amount =
        PodResources.amount(resource, Objects.requireNonNullElse(quantity.quantity(), ""));
    return amount > 0 ? amount : null;
  }

  private static @Nullable Long first(@Nullable Long one, @Nullable Long other) {
    return one != null ? one : other;
  }

  private LauncherSize() {}
}
