package io.siterecovery.events.cluster;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The requirements of a VM for the node that runs it, besides labels.
 *
 * @param processor CPU model and features, the machine type prefixed with {@link #MACHINE_TYPE},
 *     and features for Windows guests prefixed with {@link #HYPERV}
 * @param tolerations as {@code key=value:Effect}; an omitted part matches anything
 * @param amounts {@code memory} in bytes, {@code cpu} in millicores, devices as a count
 * @param apart required anti-affinity rules, as topology key and VM labels: {@code
 *     kubernetes.io/hostname app=db}
 * @param beside required pod affinity rules, as namespace and labels: {@code shop app=cache}
 * @param launcher the size that KubeVirt gives the VM's pod with its default settings; absent if
 *     the VM states no memory
 * @param vcpus the guest's CPUs; absent if the VM states no memory
 */
public record HostNeeds(
    @Nullable List<String> processor,
    @Nullable List<String> tolerations,
    @Nullable Map<String, Long> amounts,
    @Nullable List<String> apart,
    @Nullable List<String> beside,
    @Nullable PodSize launcher,
    @Nullable Integer vcpus) {

  /** Older versions of KubeVirt do not list the machine types of a node. */
  public static final String MACHINE_TYPE = "machine-type/";

  /** A node that lists none of these features may still have them. */
  public static final String HYPERV = "hyperv/";

  public static final HostNeeds NONE = new HostNeeds(null, null, null);

  public HostNeeds(
      @Nullable List<String> processor,
      @Nullable List<String> tolerations,
      @Nullable Map<String, Long> amounts) {
    this(processor, tolerations, amounts, null, null);
  }

  public HostNeeds(
      @Nullable List<String> processor,
      @Nullable List<String> tolerations,
      @Nullable Map<String, Long> amounts,
      @Nullable List<String> apart,
      @Nullable List<String> beside) {
    this(processor, tolerations, amounts, apart, beside, null, null);
  }

  public HostNeeds {
    processor = processor == null || processor.isEmpty() ? null : List.copyOf(processor);
    tolerations = tolerations == null || tolerations.isEmpty() ? null : List.copyOf(tolerations);
    amounts = amounts == null || amounts.isEmpty() ? null : Map.copyOf(amounts);
    apart = apart == null || apart.isEmpty() ? null : List.copyOf(apart);
    beside = beside == null || beside.isEmpty() ? null : List.copyOf(beside);
  }
}
