package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The scheduler: which node may run a VMI. */
final class NodePicker {

  private final ClusterView view;
  private final DrbdHosts drbd;
  private final Set<String> machines;

  NodePicker(ClusterView view, DrbdHosts drbd, List<String> machines) {
    this.view = view;
    this.drbd = drbd;
    this.machines = Set.copyOf(machines);
  }

  /**
   * A node that takes the VMI and has each DRBD resource, with or without a disk. The scheduler
   * does not know where the replicas are, so among the nodes that the VMI prefers most, a diskless
   * one comes first, then the least used. A node that needs a new diskless replica comes last. A
   * VMI that runs already gets another node, to migrate to.
   *
   * @param local those of the resources that cannot get a diskless replica on demand
   */
  Optional<String> pick(GenericKubernetesResource vmi, List<String> resources, List<String> local) {
    NodeAffinities affinity = NodeAffinities.of(vmi);
    return view.nodes.all().stream()
        .filter(n -> machines.contains(name(n)))
        .filter(NodePicker::isReady)
        .filter(n -> !KubeVirt.isRunning(vmi) || !name(n).equals(KubeVirt.nodeName(vmi)))
        .filter(n -> selected(n, Map.of("kubevirt.io/schedulable", "true")))
        .filter(n -> selected(n, KubeVirt.nodeSelector(vmi)))
        .filter(affinity::allows)
        .filter(n -> tolerated(n, KubeVirt.tolerations(vmi)))
        .filter(n -> drbd.isPowered(name(n)))
        .filter(n -> hasAll(name(n), local))
        .filter(n -> hasAll(name(n), resources) || canAttach(name(n)))
        .min(
            Comparator.comparingInt((Node n) -> -affinity.score(n))
                .thenComparing(n -> !hasAll(name(n), resources))
                .thenComparing(n -> resources.stream().noneMatch(r -> isClient(name(n), r)))
                .thenComparingLong(n -> load(name(n)))
                .thenComparing(NodePicker::name))
        .map(NodePicker::name);
  }

  /** Whether a node that is on has all these resources. */
  boolean isOnAnyNode(List<String> resources) {
    return machines.stream().anyMatch(node -> drbd.isPowered(node) && hasAll(node, resources));
  }

  private static String name(Node node) {
    return node.getMetadata().getName();
  }

  private boolean hasAll(String node, List<String> resources) {
    return resources.stream().allMatch(r -> drbd.hasDisk(node, r) || isClient(node, r));
  }

  private boolean canAttach(String node) {
    return drbd.disklessAccess().filter(access -> access.isPossibleOn(node)).isPresent();
  }

  private boolean isClient(String node, String resource) {
    return drbd.hasClient(node, resource);
  }

  private long load(String node) {
    return view.launcherPodsOn(node).size();
  }

  private static boolean isReady(Node node) {
    return node.getStatus() != null
        && node.getStatus().getConditions().stream()
            .anyMatch(c -> c.getType().equals("Ready") && c.getStatus().equals("True"));
  }

  private static boolean selected(Node node, Map<String, String> selector) {
    Map<String, String> labels = node.getMetadata().getLabels();
    return selector.isEmpty()
        || (labels != null && labels.entrySet().containsAll(selector.entrySet()));
  }

  private static boolean tolerated(Node node, List<Map<String, Object>> tolerations) {
    if (node.getSpec() == null) {
      return true;
    }
    if (Boolean.TRUE.equals(node.getSpec().getUnschedulable())) {
      return false;
    }
    Predicate<Taint> keepsOut =
        t -> t.getEffect().equals("NoSchedule") || t.getEffect().equals("NoExecute");
    return node.getSpec().getTaints().stream()
        .filter(keepsOut)
        .allMatch(t -> tolerations.stream().anyMatch(o -> tolerates(o, t)));
  }

  private static boolean tolerates(Map<String, Object> toleration, Taint taint) {
    Object effect = toleration.get("effect");
    Object key = toleration.get("key");
    if (effect != null && !effect.equals(taint.getEffect())) {
      return false;
    }
    if ("Exists".equals(toleration.get("operator"))) {
      return key == null || key.equals(taint.getKey());
    }
    Object value = toleration.get("value");
    return taint.getKey().equals(key)
        && String.valueOf(value == null ? "" : value)
            .equals(taint.getValue() == null ? "" : taint.getValue());
  }
}
