package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Preflight.Parts;
import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the VMs of a group that can fail over now. Each VM is evaluated separately, so that one
 * faulty VM does not keep the others down.
 */
final class PartialFailover {

  sealed interface Result {
    /** Adds VMs that are not recovered in any case. */
    default Result and(List<NotRecovered> more) {
      return this instanceof Ready(var left)
          ? new Ready(Stream.concat(left.stream(), more.stream()).toList())
          : this;
    }
  }

  /** All VMs except these can fail over. */
  record Ready(List<NotRecovered> left) implements Result {}

  record Blocked(FailoverCheck why) implements Result {}

  private final Parts parts;
  private final Function<ObservedGroup, FailoverCheck> evaluator;
  private final ClusterId target;

  /**
   * @param evaluator evaluates whether a part of the group can fail over
   */
  PartialFailover(Parts parts, Function<ObservedGroup, FailoverCheck> evaluator, ClusterId target) {
    this.parts = parts;
    this.evaluator = evaluator;
    this.target = target;
  }

  /** Fails over all VMs or none. */
  Result whole(Set<String> vms) {
    FailoverCheck check = evaluator.apply(parts.of(vms));
    return check instanceof FailoverCheck.Passed ? new Ready(List.of()) : new Blocked(check);
  }

  /**
   * Finds the VMs that can fail over.
   *
   * @param over the deadline has passed, so missing facts are no longer awaited
   */
  Result each(Set<String> vms, boolean over) {
    FailoverCheck whole = evaluator.apply(parts.of(vms));
    if (whole instanceof FailoverCheck.Passed) {
      return new Ready(List.of());
    }
    Set<String> going = new TreeSet<>();
    List<NotRecovered> left = new ArrayList<>();
    List<Refusal> refusals = new ArrayList<>();
    boolean mayChange = false;
    boolean anyDisks = !parts.of(vms).replication().volumes().isEmpty();
    for (String vm : vms) {
      ObservedGroup alone = parts.of(Set.of(vm));
      if (anyDisks && hasNothingToVerify(alone)) {
        continue;
      }
      FailoverCheck check = evaluator.apply(alone);
      if (check instanceof FailoverCheck.Passed) {
        going.add(vm);
      } else {
        mayChange |= check instanceof FailoverCheck.NotYet;
        left.add(leave(vm, alone, check.refusal()));
        refusals.add(check.refusal());
      }
    }
    if (mayChange && !over) {
      return new Blocked(new FailoverCheck.NotYet(whole.refusal()));
    }
    return going.isEmpty() ? new Blocked(together(whole, refusals)) : new Ready(left);
  }

  /** Combines the faults of all VMs, so that the fault of one VM does not hide the others. */
  private static FailoverCheck together(FailoverCheck whole, List<Refusal> each) {
    if (each.isEmpty()) {
      return whole;
    }
    Refusal all = Refusal.combine(each);
    return whole instanceof FailoverCheck.NotYet
        ? new FailoverCheck.NotYet(all)
        : new FailoverCheck.Refused(all);
  }

  /** Whether the VM has no disks to verify, and nothing keeps it from starting at the target. */
  private static boolean hasNothingToVerify(ObservedGroup alone) {
    return alone.replication().volumes().isEmpty()
        && alone.missingAtTarget().isEmpty()
        && alone.obstacles().isEmpty();
  }

  private NotRecovered leave(String vm, ObservedGroup alone, Refusal why) {
    if (!alone.missingAtTarget().isEmpty()) {
      return new NotRecovered(vm, MissingPrerequisite.remedy(alone.missingAtTarget(), target));
    }
    return new NotRecovered(
        vm,
        why.cause() instanceof ReadinessCause.CannotStart
            ? VmMessages.cannotStart(target, alone.obstacles())
            : why.message());
  }
}
