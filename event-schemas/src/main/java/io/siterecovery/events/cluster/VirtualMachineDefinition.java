package io.siterecovery.events.cluster;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a VM, independent of whether it is powered on.
 *
 * @param digest hash of the definition without cluster-specific fields; equal hashes mean equal
 *     definitions
 * @param needs objects that the VM refers to besides its disks
 * @param openInterfaces names of network interfaces without a MAC address, for which the cluster
 *     chooses one
 * @param keepsState whether the VM has a backend volume for persistent TPM or firmware state
 * @param openFirmware true if the definition has no firmware UUID or serial number, so that the
 *     cluster chooses one
 * @param nodes label selectors, at least one of which a node must match; absent if any node is
 *     acceptable
 * @param host other node requirements; absent if there are none
 * @param discs PVCs attached as read-only CD-ROMs; absent if there are none
 * @param replicaAffinity weights of the nodes that Site Recovery has made the VM prefer at this
 *     site, which the digest ignores; absent if there are none
 * @param ownPreferences true if the user has given the VM scheduling preferences
 * @param managedBy kind and name of the object that creates and deletes the VM, such as a pool;
 *     absent if there is none
 */
public record VirtualMachineDefinition(
    String digest,
    List<Need> needs,
    List<String> openInterfaces,
    boolean keepsState,
    @Nullable Boolean openFirmware,
    @Nullable List<String> nodes,
    @Nullable HostNeeds host,
    @Nullable List<String> discs,
    @Nullable Map<String, Integer> replicaAffinity,
    @Nullable Boolean ownPreferences,
    @Nullable String managedBy) {

  public VirtualMachineDefinition {
    needs = List.copyOf(needs);
    openInterfaces = List.copyOf(openInterfaces);
    nodes = nodes == null ? null : List.copyOf(nodes);
    discs = discs == null || discs.isEmpty() ? null : List.copyOf(discs);
    replicaAffinity =
        replicaAffinity == null || replicaAffinity.isEmpty()
            ? null
            : Collections.unmodifiableMap(new TreeMap<>(replicaAffinity));
  }

  /**
   * An object that a VM refers to.
   *
   * @param kind kind and API group as in {@link FactKey}
   * @param namespace empty for cluster-scoped objects
   * @param optional true if the VM also starts without it
   */
  public record Need(String kind, String namespace, String name, @Nullable Boolean optional) {

    /** Whether the object is in another namespace than the VM. Only a network can be. */
    public boolean isOutside(String vmNamespace) {
      return !namespace.isEmpty() && !namespace.equals(vmNamespace);
    }
  }
}
