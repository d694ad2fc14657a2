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
 * @param detail what was observed. It never names a pod, which may be another tenant's
 */
public record Obstacle(String namespace, String vm, Cause cause, String detail) {

  private static final int MAX_NAMES = 3;

  public Obstacle {
    detail = UserText.line(detail);
  }

  /** In the order in which a user has to deal with them. */
  public enum Cause {
    /** No node has the labels, devices or CPU, or each has a taint that is not tolerated. */
    REQUIREMENTS,
    /** The node to which the VM's replicas tie it is gone or unsuitable. */
    REPLICA_NODE,
    ANTI_AFFINITY,
    CORDONED,
    CAPACITY,
    QUOTA,
    /** The nodes, their virt-handlers or their node agents are not ready. */
    NOT_READY,
    /** KubeVirt creates a new VMI only after the previous one is gone. */
    VMI_TERMINATING;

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
      case REQUIREMENTS, ANTI_AFFINITY ->
          "change a node there to meet the VM's requirements, or relax them";
      case REPLICA_NODE ->
          "fix the node of the VM's replicas, or protect the VM again to place them elsewhere";
      case CORDONED -> "uncordon a node there";
      case CAPACITY ->
          "add nodes there, or stop other VMs, which a plan does with spec.suspend" + override;
      case QUOTA -> "raise the limit there" + override;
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
