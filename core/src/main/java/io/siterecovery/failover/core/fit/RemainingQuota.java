package io.siterecovery.failover.core.fit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The quota that a namespace has left for VMs. Kubernetes refuses the pod of a VM that exceeds it,
 * so the VM would not start there.
 *
 * @param unknown why the namespace may have further limits
 */
public record RemainingQuota(List<Bound> bounds, Optional<String> unknown) {

  public static final RemainingQuota UNLIMITED = new RemainingQuota(List.of(), Optional.empty());

  /** The quota resource that limits the number of VMs. */
  public static final String VMS = "pods";

  private static final String LIMITS = "limits.";

  /**
   * @param from for users, such as {@code ResourceQuota compute in namespace shop}
   * @param resource as in {@link Demand#requests}, the same after {@code limits.}, or {@link #VMS}
   * @param left 0 also if more is used than a quota allows since it was changed
   * @param each whether the limit applies to each VM rather than to their sum
   */
  public record Bound(String from, String resource, long left, boolean each) {

    public Bound {
      left = Math.max(0, left);
    }

    private long takenBy(Demand vm) {
      if (resource.equals(VMS)) {
        return 1;
      }
      if (resource.startsWith(LIMITS)) {
        return vm.requiredLimit(resource.substring(LIMITS.length()));
      }
      long request = vm.requests().getOrDefault(resource, 0L);
      return each ? Math.max(request, vm.limit(resource).orElse(0L)) : request;
    }

    private String shown(long amount) {
      if (resource.equals(VMS)) {
        return amount + (amount == 1 ? " pod" : " pods");
      }
      return resource.startsWith(LIMITS)
          ? "limits of " + Demand.shown(resource.substring(LIMITS.length()), amount)
          : Demand.shown(resource, amount);
    }

    private String exceeded(long needed) {
      return (each ? "needs %s, but %s allows only %s" : "the VMs need %s, but %s has only %s left")
          .formatted(shown(needed), from, shown(left).replace("limits of ", ""));
    }
  }

  public RemainingQuota {
    bounds = List.copyOf(bounds);
  }

  /** The VMs that come too late for the quota, if they start in this order. */
  public List<Obstacle> exceededBy(List<Demand> vms) {
    List<Obstacle> exceeded = new ArrayList<>();
    for (Bound bound : bounds) {
      long all = vms.stream().mapToLong(bound::takenBy).sum();
      long left = bound.left();
      for (Demand vm : vms) {
        long needed = bound.takenBy(vm);
        if (needed > left) {
          exceeded.add(
              vm.obstacle(Obstacle.Cause.QUOTA, bound.exceeded(bound.each() ? needed : all)));
        } else if (!bound.each()) {
          left -= needed;
        }
      }
    }
    return exceeded;
  }
}
