package io.siterecovery.events.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Node: whether it is ready, and its taints as {@code key=value:Effect} or {@code key:Effect}.
 *
 * @param labels except KubeVirt's CPU feature labels; absent in records of older versions
 * @param processor CPU models, features and machine types that KubeVirt detected, separated by
 *     commas
 * @param allocatable {@code memory} in bytes, {@code cpu} in millicores, devices as a count
 * @param bootId empty until the kubelet reports one; absent in records of older versions
 */
public record NodeFact(
    ObjectMeta meta,
    boolean ready,
    boolean unschedulable,
    List<String> taints,
    @Nullable Map<String, String> labels,
    @Nullable String processor,
    @Nullable Map<String, Long> allocatable,
    @Nullable String bootId)
    implements ClusterFact {

  public NodeFact {
    taints = List.copyOf(taints);
    labels = labels == null ? null : Map.copyOf(labels);
    // Several thousand characters, and identical on nodes with the same hardware.
    processor = processor == null ? null : processor.intern();
    allocatable = allocatable == null ? null : Map.copyOf(allocatable);
  }

  public NodeFact(
      ObjectMeta meta,
      boolean ready,
      boolean unschedulable,
      List<String> taints,
      @Nullable Map<String, String> labels,
      @Nullable String processor,
      @Nullable Map<String, Long> allocatable) {
    this(meta, ready, unschedulable, taints, labels, processor, allocatable, null);
  }

  public NodeFact(ObjectMeta meta, boolean ready, boolean unschedulable, List<String> taints) {
    this(meta, ready, unschedulable, taints, null, null, null, null);
  }

  /** Keys of its taints, without value and effect. */
  public List<String> taintKeys() {
    return taints.stream().map(NodeFact::key).distinct().toList();
  }

  /** The same node without any taint of these keys. */
  public NodeFact without(Set<String> keys) {
    return new NodeFact(
        meta,
        ready,
        unschedulable,
        taints.stream().filter(t -> !keys.contains(key(t))).toList(),
        labels,
        processor,
        allocatable,
        bootId);
  }

  private static String key(String taint) {
    return taint.split("[=:]", 2)[0];
  }
}
