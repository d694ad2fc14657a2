package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.refusal.ReplicaIssue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The VMs of the group that still run at the source, read directly from its API server after Close.
 * Cached answers do not count.
 *
 * @param instances VMIs that exist and are not final
 * @param pods the VMs' launcher pods, and any other pods that name their PVCs
 * @param attachments VolumeAttachments of the group's volumes
 * @param owners the VM of each pod and attachment, if it is known
 * @param hosts the node of each VMI, pod and attachment, if it is known
 */
public record SourceInspection(
    List<String> instances,
    List<String> pods,
    List<String> attachments,
    Map<String, String> owners,
    Map<String, String> hosts) {

  public SourceInspection {
    instances = List.copyOf(instances);
    pods = List.copyOf(pods);
    attachments = List.copyOf(attachments);
    owners = Map.copyOf(owners);
    hosts = Map.copyOf(hosts);
  }

  public SourceInspection(List<String> instances, List<String> pods, List<String> attachments) {
    this(instances, pods, attachments, Map.of(), Map.of());
  }

  public SourceInspection withoutHosts(Set<String> lost) {
    return new SourceInspection(
        instances.stream().filter(vm -> !guestIsOn(lost, vm)).toList(),
        pods.stream().filter(pod -> !lost.contains(host(pod))).toList(),
        attachments.stream().filter(a -> !lost.contains(host(a))).toList(),
        owners,
        hosts);
  }

  /**
   * KubeVirt names the node of a VMI only when its guest starts. Until then the nodes of its pods
   * decide.
   */
  private boolean guestIsOn(Set<String> lost, String vm) {
    if (!host(vm).isEmpty()) {
      return lost.contains(host(vm));
    }
    List<String> own = pods.stream().filter(pod -> vm.equals(owners.get(pod))).toList();
    return !own.isEmpty() && own.stream().allMatch(pod -> lost.contains(host(pod)));
  }

  private String host(String name) {
    return hosts.getOrDefault(name, "");
  }

  public SourceInspection without(Set<String> vms) {
    return new SourceInspection(
        instances.stream().filter(vm -> !vms.contains(vm)).toList(),
        pods.stream().filter(pod -> !vms.contains(owners.get(pod))).toList(),
        attachments.stream().filter(a -> !vms.contains(owners.get(a))).toList(),
        owners,
        hosts);
  }

  /** The objects that have to disappear before the source counts as stopped. */
  public List<ProofGap> leftovers() {
    return Stream.of(
            instances.stream().map(vm -> left("VMI", vm, Set.of(vm))),
            pods.stream().map(pod -> left("pod", pod, owner(pod))),
            attachments.stream().map(a -> left("VolumeAttachment", a, owner(a))))
        .flatMap(all -> all)
        .toList();
  }

  private Set<String> owner(String name) {
    String vm = owners.get(name);
    return vm == null ? Set.of() : Set.of(vm);
  }

  private static ProofGap left(String kind, String name, Set<String> vms) {
    return new ProofGap(vms, new ReplicaIssue.StillExists(kind, name), true);
  }
}
