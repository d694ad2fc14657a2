package io.siterecovery.operator.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.definition.NodeSelectors;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the nodes on which a new replica can be placed. */
final class NodeCandidates {

  /** The nodes that the spec accepts and the backing PVC's storage reaches, best first. */
  static List<String> of(Volume volume, PersistentVolumeClaim backing, ClusterObjects cluster) {
    List<String> accepted = volume.spec().nodes();
    Comparator<Node> order =
        accepted == null
            ? Comparator.comparing(node -> !"true".equals(labels(node).get(HolderPod.RUNS_VMS)))
            : Comparator.comparingInt(node -> accepted.indexOf(ObjectFields.name(node)));
    return cluster.nodes().stream()
        .filter(node -> accepted == null || accepted.contains(ObjectFields.name(node)))
        .filter(node -> !ObjectFields.isCordoned(node))
        .filter(reach(backing, cluster))
        .sorted(order)
        .limit(DrbdVolumeSpec.MAX_NODES)
        .map(ObjectFields::name)
        .toList();
  }

  private static Predicate<Node> reach(PersistentVolumeClaim claim, ClusterObjects cluster) {
    Optional<PersistentVolume> pv = cluster.volumeOf(claim);
    if (pv.isPresent()) {
      List<String> selectors = selectors(pv.get());
      return node ->
          selectors.isEmpty()
              || selectors.stream()
                  .anyMatch(s -> NodeSelectors.matches(s, ObjectFields.name(node), labels(node)));
    }
    List<TopologySelectorTerm> allowed =
        cluster.classOf(claim).map(StorageClass::getAllowedTopologies).orElse(List.of());
    return node -> allowed.isEmpty() || allowed.stream().anyMatch(term -> matches(term, node));
  }

  /** A volume's affinity has the same terms as that of a VM. */
  private static List<String> selectors(PersistentVolume pv) {
    VolumeNodeAffinity affinity = pv.getSpec().getNodeAffinity();
    if (affinity == null) {
      return List.of();
    }
    ObjectNode spec = ResourceJson.mapper().createObjectNode();
    spec.withObject("/affinity/nodeAffinity")
        .set(
            "requiredDuringSchedulingIgnoredDuringExecution",
            ResourceJson.mapper().valueToTree(affinity.getRequired()));
    return NodeSelectors.of(spec);
  }

  private static boolean matches(TopologySelectorTerm term, Node node) {
    return term.getMatchLabelExpressions().stream()
        .allMatch(
            e -> e.getValues().stream().anyMatch(v -> v.equals(labels(node).get(e.getKey()))));
  }

  private static Map<String, String> labels(Node node) {
    return node.getMetadata().getLabels();
  }

  private NodeCandidates() {}
}
