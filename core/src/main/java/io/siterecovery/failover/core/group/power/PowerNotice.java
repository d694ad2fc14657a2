package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;

/**
 * The reason why a VM is started or stopped for its group. It is reported on the VM itself, because
 * the VM's owner may not know the group.
 *
 * @param reason the Event reason
 */
public record PowerNotice(String reason, String message) {

  private static final String STARTED = "StartedByProtectionGroup";
  private static final String STOPPED = "StoppedByProtectionGroup";

  public static boolean isDue(PatchVm patch) {
    return (patch.power() == Power.START && !PowerSwitch.isRequested(patch.observed()))
        || (patch.power() == Power.STOP && !patch.observed().halted());
  }

  public static PowerNotice of(GroupObservation observed, PatchVm patch) {
    boolean started = patch.power() == Power.START;
    Ownership ownership =
        observed.ownership().map(ObservedOwnership::ownership).orElseGet(Ownership::unclaimed);
    return new PowerNotice(
        started ? STARTED : STOPPED,
        (started ? "started: " : "stopped: ")
            + why(observed, ownership, patch.cluster(), patch.name(), started));
  }

  private static String why(
      GroupObservation observed, Ownership at, ClusterId cluster, String vm, boolean started) {
    String group = "ProtectionGroup " + observed.group();
    String failover = at.locking().map(past -> "Failover " + past.displayName()).orElse("");
    return switch (at.owner()) {
      case Owner.Moving(var from, var to) ->
          "%s is failing over %s from %s to %s"
              .formatted(failover.isEmpty() ? "a Failover" : failover, group, from, to);
      case Owner.At(var activeSite) when !activeSite.equals(cluster) ->
          "%s is active on %s and can run at only one site. To run it here, request a failover"
              .formatted(group, activeSite);
      case Owner.At _ when at.notRecoveredAt(cluster).contains(vm) ->
          ("this VM was not recovered when %s failed over, and stays stopped until another"
                  + " failover recovers it")
              .formatted(group);
      case Owner.At _ when !failover.isEmpty() ->
          "%s transferred ownership of %s to %s".formatted(failover, group, cluster);
      case Owner.At _, Owner.Unclaimed _ ->
          "%s has desiredState: %s. To %s this VM, change the group's desiredState"
              .formatted(group, started ? "running" : "stopped", started ? "stop" : "start");
    };
  }
}
