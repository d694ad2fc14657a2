package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Reads what the controller needs to know of Kubernetes objects. */
final class ObjectFields {

  static boolean isOf(Volume volume, HasMetadata object) {
    return volume.uid().equals(object.getMetadata().getAnnotations().get(Placement.VOLUME_UID));
  }

  static boolean isBound(PersistentVolumeClaim claim) {
    return !Objects.requireNonNullElse(claim.getSpec().getVolumeName(), "").isEmpty();
  }

  static boolean uses(Pod pod, String claim) {
    return pod.getSpec().getVolumes().stream()
        .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
        .anyMatch(source -> source.getClaimName().equals(claim));
  }

  static boolean isRunning(Pod pod) {
    return phase(pod).equals("Running") && !pod.isMarkedForDeletion();
  }

  static boolean hasEnded(Pod pod) {
    return Set.of("Succeeded", "Failed").contains(phase(pod));
  }

  private static String phase(Pod pod) {
    return pod.getStatus() == null
        ? ""
        : Objects.requireNonNullElse(pod.getStatus().getPhase(), "");
  }

  static boolean isCordoned(Node node) {
    return node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable());
  }

  static boolean holdsData(Pod holder) {
    return holder.getSpec().getVolumes().stream()
        .anyMatch(volume -> volume.getName().equals(HolderPod.DATA_VOLUME));
  }

  static boolean cannotPull(Pod pod) {
    return phase(pod).equals("Pending")
        && pod.getStatus().getContainerStatuses().stream()
            .flatMap(container -> Stream.ofNullable(container.getState()))
            .flatMap(state -> Stream.ofNullable(state.getWaiting()))
            .flatMap(waiting -> Stream.ofNullable(waiting.getReason()))
            .anyMatch(Set.of("ErrImagePull", "ImagePullBackOff")::contains);
  }

  /** Whether a holder pod has to make way for a new one. */
  static boolean isSpent(Pod holder, Volume volume, HolderSettings settings) {
    if (holder.isMarkedForDeletion()) {
      return false;
    }
    String source = holder.getMetadata().getAnnotations().get(HolderPod.IMAGE_SOURCE);
    // One that runs has already relabeled the files, and DRBD may still need them.
    boolean hasWrongDisks =
        volume.leavesDataToVm() ? holdsData(holder) && !isRunning(holder) : !holdsData(holder);
    return hasEnded(holder)
        || hasWrongDisks
        || (cannotPull(holder) && !settings.source().equals(source));
  }

  static String notRunning(Pod pod) {
    if (cannotPull(pod)) {
      return "pod %s cannot pull its image; set holder.image or holder.imagePullSecrets in the drbd-operator chart"
          .formatted(name(pod));
    }
    return "waiting for pod %s, which attaches the disks; for details, run: kubectl describe pod %1$s -n %2$s"
        .formatted(name(pod), pod.getMetadata().getNamespace());
  }

  static String nameTaken(HasMetadata object) {
    return "%s %s was not created for this DRBDVolume; delete it if nothing needs it"
        .formatted(object.getKind(), name(object));
  }

  static String name(HasMetadata object) {
    return object.getMetadata().getName();
  }

  private ObjectFields() {}
}
