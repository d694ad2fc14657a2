package io.siterecovery.failover.core.fit;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Why one VM could not start at a site.
 *
 * @param detail what was observed. It names no pod of another namespace, which may be another
 *     tenant's
 */
public record Obstacle(String namespace, String vm, Cause cause, String detail) {

  private static final int MAX_NAMES = 3;

  public Obstacle {
    detail = UserText.line(detail);
  }

  /** In the order in which a user has to deal with them. */
  public enum Cause {
    LINSTOR_DOWN,
    /** LINSTOR has lost the record of a disk, so the VM could not start again anywhere. */
    UNKNOWN_RESOURCE,
    CSI_CONTROLLER,
    /** Nodes that the VM would start on lack the CSI driver or LINSTOR's satellite. */
    STORAGE_NODE,
    SHARED_DISK,
    /** No node has the labels, devices or CPU, or each has a taint that is not tolerated. */
    REQUIREMENTS,
    /** The node to which the VM's replicas tie it is gone or unsuitable. */
    REPLICA_NODE,
    ANTI_AFFINITY,
    CORDONED,
    CAPACITY,
    QUOTA,
    /** A pod would keep a disk open at the source, so the VM would be stopped in vain. */
    POD_AT_SOURCE,
    /** The nodes, their virt-handlers or their node agents are not ready. */
    NOT_READY,
    /** KubeVirt creates a new VMI only after the previous one is gone. */
    VMI_TERMINATING;

    /** Whether {@link AttachCheck} finds it. */
    public boolean isOfStorage() {
      return stopsGroup() || this == CSI_CONTROLLER || this == STORAGE_NODE || this == SHARED_DISK;
    }

    /** Whether a stopped VM could not even return, so that no override may stop any VM. */
    boolean stopsGroup() {
      return this == LINSTOR_DOWN || this == UNKNOWN_RESOURCE;
    }

    /** Whether it rests on the expected size of pods, which may be wrong. */
    public boolean isEstimate() {
      return this == CAPACITY || this == QUOTA;
    }
  }

  /** Whether it usually clears without a user, so that a request waits for that. */
  public boolean isTemporary() {
    return cause == Cause.NOT_READY || cause == Cause.VMI_TERMINATING;
  }

  public String qualifiedName() {
    return namespace + "/" + vm;
  }

  /** One line for each distinct observation, with the VMs that it affects. */
  public static List<String> describe(List<Obstacle> all, Function<Obstacle, String> name) {
    Map<String, List<String>> vms = new LinkedHashMap<>();
    all.stream()
        .sorted(Comparator.comparing(Obstacle::cause))
        .forEach(
            one -> vms.computeIfAbsent(one.detail(), _ -> new ArrayList<>()).add(name.apply(one)));
    return vms.entrySet().stream()
        .map(same -> some(same.getValue()) + ": " + same.getKey())
        .toList();
  }

  /** The cause to deal with first, of at least one obstacle. */
  public static Cause firstCause(List<Obstacle> all) {
    return all.stream().map(Obstacle::cause).min(Comparator.naturalOrder()).orElseThrow();
  }

  /** The one next step, for at least one obstacle. */
  public static String remedy(List<Obstacle> all) {
    String override =
        ". If the estimate is wrong, annotate the ProtectionGroup with %s=capacity"
            .formatted(ApiGroups.IGNORE_OBSTACLES);
    return switch (firstCause(all)) {
      case LINSTOR_DOWN ->
          "restore the pod of the LINSTOR controller. If the controller has moved, set spec.linstor in the ProtectionZone";
      case UNKNOWN_RESOURCE ->
          "do not stop a VM that still runs on such a disk, and restore LINSTOR's database from a dump that has the resource. To see what it has, run: linstor resource-definition list";
      case CSI_CONTROLLER ->
          "repair the CSI controller, which must reach LINSTOR and support its version. To find its pods, run at that site: kubectl get pods -A -l "
              + CsiDriver.CONTROLLER_PODS;
      case STORAGE_NODE ->
          "repair or cordon these nodes. To find their pods, run at that site: kubectl get pods -A -o wide -l 'app.kubernetes.io/component in (linstor-csi-node,linstor-satellite)'";
      case SHARED_DISK ->
          "remove the disk from all VMs but one, or add %s to the driver's arguments in the CSI controller of both sites. Versions before 1.11 need no flag and reject it; for those, annotate the ProtectionGroup with %s=all"
              .formatted(CsiDriver.SHARING_FLAG, ApiGroups.IGNORE_OBSTACLES);
      case REQUIREMENTS, ANTI_AFFINITY ->
          "change a node there to meet the VM's requirements, or relax them";
      case REPLICA_NODE ->
          "fix the node of the VM's replicas, or protect the VM again to place them elsewhere";
      case CORDONED -> "uncordon a node there";
      case CAPACITY ->
          "add nodes there, or stop other VMs, which a plan does with spec.suspend" + override;
      case QUOTA -> "raise the limit there" + override;
      case POD_AT_SOURCE -> "wait until these pods have finished, or delete them";
      case NOT_READY -> "find out why the nodes there are not ready";
      case VMI_TERMINATING ->
          "wait until the VMI there is gone. If it stays, check its node and its finalizers";
    };
  }

  static String some(List<String> names) {
    String shown = String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())));
    return names.size() <= MAX_NAMES
        ? shown
        : "%s and %d more".formatted(shown, names.size() - MAX_NAMES);
  }
}
