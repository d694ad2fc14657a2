package io.siterecovery.failover.core.fit;

import java.util.List;
import java.util.Map;

/**
 * What is already in use at a site, and the state of its storage. Whatever was not read counts as
 * free, so that a missing fact never becomes an obstacle.
 *
 * @param requested by node, the requests of its pods
 * @param vms the VMs that have a pod on a node, by {@code <namespace>/<name>}
 * @param suspendable those of them that may be stopped to make room
 * @param quotas by namespace
 * @param unknown what could not be read, and why
 * @param podsAtSource the pods of the other site that would still use a PVC after the VMs have
 *     stopped there, each with that PVC
 */
public record Usage(
    Map<String, Map<String, Long>> requested,
    Map<String, Pod> vms,
    List<String> suspendable,
    Map<String, RemainingQuota> quotas,
    List<String> unknown,
    Storage storage,
    Map<String, String> podsAtSource) {

  public static final Usage UNREAD = new Usage(Map.of(), Map.of(), List.of(), Map.of(), List.of());

  public Usage(
      Map<String, Map<String, Long>> requested,
      Map<String, Pod> vms,
      List<String> suspendable,
      Map<String, RemainingQuota> quotas,
      List<String> unknown) {
    this(requested, vms, suspendable, quotas, unknown, Storage.UNREAD, Map.of());
  }

  /** The launcher pod of a VM. */
  public record Pod(String node, Map<String, Long> requests) {}

  public Usage withQuotas(Map<String, RemainingQuota> read) {
    return new Usage(requested, vms, suspendable, read, unknown, storage, podsAtSource);
  }

  public Usage withStorage(Storage read) {
    return new Usage(requested, vms, suspendable, quotas, unknown, read, podsAtSource);
  }

  public Usage withPodsAtSource(Map<String, String> read) {
    return new Usage(requested, vms, suspendable, quotas, unknown, storage, read);
  }

  public Usage withSuspendable(List<String> offered) {
    return new Usage(requested, vms, offered, quotas, unknown, storage, podsAtSource);
  }

  /** The same without what is known of pods. */
  public Usage withoutPods(String why) {
    return new Usage(Map.of(), Map.of(), List.of(), quotas, List.of(why), storage, podsAtSource);
  }
}
