package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.util.Objects;

/**
 * Dead hosts whose Nodes still exist. The end of their pods is not confirmed, so pods and
 * attachments stay until a user deletes the Node or sets the taint {@code
 * node.kubernetes.io/out-of-service}.
 */
final class DeadHosts {

  private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

  private final ClusterView view;
  private final DrbdHosts drbd;

  DeadHosts(ClusterView view, DrbdHosts drbd) {
    this.view = view;
    this.drbd = drbd;
  }

  boolean areUnreachable(String node) {
    return !drbd.isPowered(node)
        && view.nodes.get(null, node).filter(n -> !isGivenUp(n)).isPresent();
  }

  /** A kubelet reports its node's boot before it starts a pod or reports one as lost. */
  boolean isBooting(String node) {
    return view.nodes
        .get(null, node)
        .filter(n -> NodePlayer.hasUnreportedBoot(n, drbd))
        .isPresent();
  }

  boolean keep(Pod pod) {
    return areUnreachable(Objects.requireNonNullElse(pod.getSpec().getNodeName(), ""));
  }

  boolean keep(VolumeAttachment attachment) {
    return areUnreachable(attachment.getSpec().getNodeName());
  }

  private static boolean isGivenUp(Node node) {
    return node.getSpec() != null
        && node.getSpec().getTaints().stream()
            .anyMatch(taint -> taint.getKey().equals(OUT_OF_SERVICE));
  }
}
