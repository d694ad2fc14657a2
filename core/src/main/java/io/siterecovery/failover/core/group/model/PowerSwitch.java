package io.siterecovery.failover.core.group.model;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.Restores;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.group.model.GroupEffect.Means;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.RunStrategy;
import java.util.Objects;

/**
 * Starts and stops a VM according to its KubeVirt run strategy, and restores that strategy
 * afterwards.
 *
 * <p>Safety: a start is a write guarded by the VM's resourceVersion. KubeVirt's {@code start}
 * subresource has no such guard, and only the fence keeps a delayed call from starting a VM at a
 * site that is no longer active. It is used for {@code Manual} VMs. A {@code RerunOnFailure} VM is
 * started with {@code Always}, and its strategy is restored once it runs.
 */
public final class PowerSwitch {

  /** The status that KubeVirt shows for a VM that it does not start. */
  private static final String STOPPED = "Stopped";

  /** Whether the VM is stopped and KubeVirt will not start it automatically. */
  public static boolean isOff(Member member) {
    return member
        .vm()
        .filter(vm -> vm.halted() || (isLeftOff(vm) && member.leavesDisksAlone()))
        .isPresent();
  }

  /**
   * Whether KubeVirt does not start a VM that is not running. With {@code RerunOnFailure}, KubeVirt
   * starts VMs that are new or have failed.
   */
  public static boolean isLeftOff(VirtualMachineFact vm) {
    return RunStrategy.leavesOff(vm.runStrategy())
        && !vm.hasPendingStart()
        && (RunStrategy.MANUAL.equals(vm.runStrategy()) || STOPPED.equals(vm.printableStatus()));
  }

  /** Whether {@code pgctl restore} has stopped the VM, and no failover has begun since. */
  public static boolean isHeldForRestore(Member member) {
    return member.halted()
        && member
            .vm()
            .map(vm -> vm.meta().annotations().get(Restores.HOLD))
            .filter(epoch ->
                member
                    .fencingToken()
                    .filter(t -> epoch.equals(Long.toString(t.epoch())))
                    .isPresent())
            .isPresent();
  }

  /** Whether the guest failed, for example with its node, and nobody has switched the VM off. */
  public static boolean hasCrashed(Member member) {
    return !member.halted()
        && member
            .instance()
            .filter(i -> i.phase().equals("Failed") && !i.meta().deleting())
            .isPresent();
  }

  /**
   * Whether only its pending start request shows that the VM should run. Without the request it
   * would look as if its owner had switched it off.
   */
  public static boolean runsByRequestOnly(VirtualMachineFact vm) {
    return RunStrategy.leavesOff(vm.runStrategy()) && !isRecordedOn(vm);
  }

  static boolean isRecordedOn(VirtualMachineFact vm) {
    return "on".equals(vm.meta().annotations().get(ApiGroups.POWER));
  }

  /**
   * Whether a VM with the run strategy {@code Once} has finished its work. A VM that failed, for
   * example with its host, has not finished.
   */
  public static boolean isFinished(Member member) {
    return member.vm().filter(vm -> RunStrategy.ONCE.equals(vm.runStrategy())).isPresent()
        && member
            .instance()
            .filter(i -> i.phase().equals("Succeeded") && !i.meta().deleting())
            .isPresent();
  }

  /**
   * The same as {@link #isFinished}, from the VM object alone. A VM that failed is not told apart
   * and counts as finished.
   */
  public static boolean hasRunOnce(VirtualMachineFact vm) {
    return RunStrategy.ONCE.equals(vm.runStrategy()) && STOPPED.equals(vm.printableStatus());
  }

  /** Whether the VM runs, but still has the run strategy that was only set to start it. */
  public static boolean isStarted(Member member) {
    return member.power() == Observation.Power.UP
        && member
            .vm()
            .filter(vm -> RunStrategy.startsManual(vm.runStrategy(), recordedStrategy(vm)))
            .isPresent();
  }

  public static Means toStart(VirtualMachineFact vm) {
    return isManual(vm) ? Means.START_REQUEST : Means.SPEC;
  }

  public static boolean isManual(VirtualMachineFact vm) {
    return RunStrategy.MANUAL.equals(own(vm));
  }

  /**
   * Whether a VM has the annotation that says that a start request is due. The request is repeated
   * until the VM runs, because it may get lost, and KubeVirt does not repeat a start that fails.
   */
  public static boolean isRequested(VirtualMachineFact vm) {
    return RunStrategy.MANUAL.equals(vm.runStrategy()) && isRecordedOn(vm);
  }

  public static boolean awaitsStart(Member member) {
    return member.vm().filter(PowerSwitch::isRequested).isPresent()
        && member.power() != Observation.Power.UP;
  }

  /** Adds the changes that precede a start request to a merge patch of a VM. */
  public static void prepareRequest(ObjectNode patch) {
    patch.withObject("/spec").put("runStrategy", RunStrategy.MANUAL);
    patch
        .withObject("/metadata/annotations")
        .put(ApiGroups.POWER, "on")
        .putNull(ApiGroups.RUN_STRATEGY);
  }

  /** Adds the changes for a power state to a merge patch of a VM. */
  public static void write(ObjectNode patch, VirtualMachineFact observed, Power power) {
    ObjectNode annotations = patch.withObject("/metadata/annotations");
    if ((power == Power.START || power == Power.AS_BEFORE)
        && observed.meta().annotations().containsKey(Restores.HOLD)) {
      annotations.putNull(Restores.HOLD);
    }
    switch (power) {
      case AS_IT_IS -> {}
      case STOP -> stop(patch.withObject("/spec"), annotations, observed, "on");
      case LOCK_OFF -> stop(patch.withObject("/spec"), annotations, observed, "off");
      case LOCK_FINISHED -> stop(patch.withObject("/spec"), annotations, observed, "finished");
      case START -> start(patch.withObject("/spec"), annotations, observed);
      case AS_BEFORE -> {
        if (RunStrategy.startsManual(observed.runStrategy(), recordedStrategy(observed))) {
          patch.withObject("/spec").put("runStrategy", recordedStrategy(observed));
          annotations.putNull(ApiGroups.RUN_STRATEGY);
        }
        annotations.putNull(ApiGroups.POWER);
        if (observed.meta().annotations().containsKey(ApiGroups.MIGRATED_BY)) {
          annotations.putNull(ApiGroups.MIGRATED_BY);
        }
      }
      case KEPT_OFF -> annotations.put(ApiGroups.POWER, "off");
      case KEPT_FINISHED -> annotations.put(ApiGroups.POWER, "finished");
      case KEPT_ON -> annotations.put(ApiGroups.POWER, "on");
    }
  }

  /**
   * Stops the VM through the field that it uses, because KubeVirt allows only one of running and
   * runStrategy.
   */
  private static void stop(
      ObjectNode spec, ObjectNode annotations, VirtualMachineFact observed, String was) {
    annotations.put(ApiGroups.POWER, was);
    if (observed.runStrategy() == null) {
      spec.put("running", false);
      return;
    }
    annotations.put(
        ApiGroups.RUN_STRATEGY,
        RunStrategy.own(observed.runStrategy(), recordedStrategy(observed)));
    spec.put("runStrategy", RunStrategy.HALTED);
  }

  private static void start(ObjectNode spec, ObjectNode annotations, VirtualMachineFact observed) {
    annotations.putNull(ApiGroups.POWER);
    if (observed.runStrategy() == null) {
      spec.put("running", true);
      return;
    }
    String own = own(observed);
    if (RunStrategy.leavesOff(own)) {
      spec.put("runStrategy", RunStrategy.ALWAYS);
      annotations.put(ApiGroups.RUN_STRATEGY, own);
      return;
    }
    spec.put("runStrategy", RunStrategy.starts(own) ? own : RunStrategy.ALWAYS);
    annotations.putNull(ApiGroups.RUN_STRATEGY);
  }

  /** The strategy that the owner gave a VM that is off; empty if there is none. */
  private static String own(VirtualMachineFact vm) {
    String strategy = Objects.requireNonNullElse(vm.runStrategy(), "");
    return strategy.equals(RunStrategy.HALTED) ? recordedStrategy(vm) : strategy;
  }

  private static String recordedStrategy(VirtualMachineFact vm) {
    return vm.meta().annotations().getOrDefault(ApiGroups.RUN_STRATEGY, "");
  }

  private PowerSwitch() {}
}
