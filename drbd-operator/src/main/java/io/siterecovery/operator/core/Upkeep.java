package io.siterecovery.operator.core;

import static io.siterecovery.operator.core.ObjectFields.isOf;
import static io.siterecovery.operator.core.ObjectFields.isRunning;
import static io.siterecovery.operator.core.ObjectFields.isSpent;
import static io.siterecovery.operator.core.ObjectFields.name;
import static io.siterecovery.operator.core.ObjectFields.nameTaken;
import static io.siterecovery.operator.core.ObjectFields.notRunning;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.siterecovery.operator.core.ClusterStep.Create;
import io.siterecovery.operator.core.ClusterStep.Delete;
import io.siterecovery.operator.core.ClusterStep.Done;
import io.siterecovery.operator.core.ClusterStep.Update;
import io.siterecovery.operator.core.ClusterStep.Wait;
import java.util.Map;
import java.util.Optional;

/**
 * Decides the steps of a DRBDVolume that has a node.
 *
 * <p>A PodDisruptionBudget keeps the holder pod from being evicted. It is absent only while the
 * node is cordoned and no VM has the disk, so a controller that is down blocks a drain instead of
 * letting it take the disk.
 */
record Upkeep(HolderSettings settings, Volume volume, PersistentVolume pv, ClusterObjects cluster) {

  /** An annotation of the frontend PV: the boot of the node to which the status belongs. */
  static final String BOOT = "drbd.io/boot-id";

  private static final String UNREACHABLE = "unreachable";

  ClusterStep next() {
    Placement placement = Placement.of(pv);
    Optional<Node> node = cluster.node(placement.node());
    Optional<ClusterStep> withdrawal = node.flatMap(this::followBoot);
    if (withdrawal.isPresent()) {
      return withdrawal.get();
    }
    boolean isCordoned = node.filter(ObjectFields::isCordoned).isPresent();
    boolean mayDrain = isCordoned && cluster.nodeOfVm(volume.frontendClaim()).isEmpty();
    Optional<Pod> holder = cluster.pod(volume.holderPod());
    Optional<Pod> spent = holder.filter(pod -> isOf(volume, pod) && isSpent(pod, volume, settings));
    Optional<Pod> holding =
        holder
            .filter(pod -> isOf(volume, pod) && isRunning(pod) && spent.isEmpty())
            .filter(pod -> placement.node().equals(pod.getSpec().getNodeName()));
    Placement now =
        holding
            .map(pod -> placement.with(pod.getMetadata().getUid(), ""))
            .orElseGet(() -> placement.with(placement.holderUid(), obstacle(holder, mayDrain)));
    if (!now.equals(placement)) {
      return new Update(annotated(now.annotations()));
    }
    // Some tools drain until a node has no pods left.
    if (holder.isEmpty() && !mayDrain) {
      return new Create(
          new HolderPod(settings, volume, placement.backingClaim()).on(placement.node()));
    }
    // Launcher pods are not watched, so their end causes no event.
    ClusterStep idle = holding.isPresent() && !isCordoned ? new Done() : new Wait();
    return spent
        .<ClusterStep>map(Delete::new)
        .or(this::keepFrontend)
        .or(() -> keepBudget(mayDrain))
        .or(() ->
            cluster
                .claim(placement.backingClaim())
                .flatMap(pvc -> BackingOwners.keep(pvc, cluster)))
        .orElse(idle);
  }

  /**
   * Only the node's own pod reports on a replica, and after a reboot it can take minutes to start.
   * A pod that does run replaces the withdrawn status at once.
   */
  private Optional<ClusterStep> followBoot(Node node) {
    String boot = bootOf(node);
    String known = pv.getMetadata().getAnnotations().getOrDefault(BOOT, "");
    if (boot.isEmpty() || boot.equals(known)) {
      return Optional.empty();
    }
    PersistentVolume recorded = annotated(Map.of(BOOT, boot));
    if (boot.equals(UNREACHABLE)) {
      return Optional.of(
          new ClusterStep.Withdraw(
              "node %s is unreachable, so the replica's state is unknown; check the node"
                  .formatted(name(node)),
              recorded));
    }
    return Optional.of(
        known.isEmpty()
            ? new Update(recorded)
            : new ClusterStep.Withdraw(
                "node %s has restarted or reconnected since the last report; waiting for its drbd-operator-node pod"
                    .formatted(name(node)),
                recorded));
  }

  private static String bootOf(Node node) {
    NodeStatus status = node.getStatus();
    if (status == null) {
      return "";
    }
    if (status.getConditions().stream()
        .anyMatch(c -> c.getType().equals("Ready") && c.getStatus().equals("Unknown"))) {
      return UNREACHABLE;
    }
    return Optional.ofNullable(status.getNodeInfo()).map(NodeSystemInfo::getBootID).orElse("");
  }

  /** Everything about a Node that {@link #next} depends on. */
  static String relevant(Node node) {
    return bootOf(node) + " " + ObjectFields.isCordoned(node);
  }

  private Optional<ClusterStep> keepFrontend() {
    Optional<PersistentVolumeClaim> frontend = cluster.claim(volume.frontendClaim());
    if (frontend.isEmpty()) {
      return Optional.of(new Create(ReplicaManifests.frontend(volume)));
    }
    String boundTo = pv.getSpec().getClaimRef().getUid();
    if (boundTo != null
        && isOf(volume, frontend.get())
        && !boundTo.equals(frontend.get().getMetadata().getUid())) {
      // The frontend PVC was deleted and created again.
      return Optional.of(
          new Update(pv.edit().editSpec().editClaimRef().withUid(null).and().and().build()));
    }
    return Optional.empty();
  }

  private Optional<ClusterStep> keepBudget(boolean mayDrain) {
    Optional<PodDisruptionBudget> budget = cluster.budget(volume.holderPod());
    if (mayDrain) {
      return budget
          .filter(found -> isOf(volume, found) && !found.isMarkedForDeletion())
          .map(Delete::new);
    }
    return budget.isEmpty() ? Optional.of(new Create(HolderPod.budget(volume))) : Optional.empty();
  }

  private String obstacle(Optional<Pod> holder, boolean mayDrain) {
    if (mayDrain && holder.filter(pod -> !pod.isMarkedForDeletion()).isEmpty()) {
      return "node %s is drained; replication resumes when you uncordon it"
          .formatted(Placement.of(pv).node());
    }
    return holder
        .map(pod -> isOf(volume, pod) ? notRunning(pod) : nameTaken(pod))
        .orElse(
            "pod %s is missing; if it does not return, read the log of the drbd-operator Deployment"
                .formatted(volume.holderPod()));
  }

  private PersistentVolume annotated(Map<String, String> annotations) {
    return pv.edit().editMetadata().addToAnnotations(annotations).and().build();
  }
}
