package io.siterecovery.failover.core.group.power;

import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.power.SiteActions.PowerAction;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.model.ProtectionGroupSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Decides whether a group's VMs run, stop or are fenced at a site. It is part of GroupPolicy. */
public final class PowerPolicy {

  private final GroupObservation observed;
  private final SiteActions siteActions;

  public PowerPolicy(GroupObservation observed) {
    this.observed = observed;
    this.siteActions = new SiteActions(observed);
  }

  public List<GroupEffect> actions(Site site, Ownership ownership) {
    return onSite(site, desiredPower(site, ownership), ownership);
  }

  private PowerAction desiredPower(Site site, Ownership ownership) {
    FailoverStep step = observed.operation().map(Operation::step).orElse(FailoverStep.UNKNOWN);
    return switch (ownership.owner()) {
      case Owner.Unclaimed() -> PowerAction.LEAVE;
      case Owner.At(var activeSite) when !activeSite.equals(site.cluster()) -> PowerAction.HOLD;
      case Owner.At _ when ownership.lock().isPresent() && taintsFirst(site, step) ->
          PowerAction.LEAVE;
      // The failover that still holds the lock has transferred the group to this site, or
      // rolled it back.
      case Owner.At _ when ownership.lock().isPresent() ->
          ownership.hasPendingState(DesiredPower.STOPPED) ? PowerAction.STOP : PowerAction.RUN;
      case Owner.At _
          when ownership.hasPendingState(DesiredPower.RUNNING) && !isStoppedOnQuorumCluster() ->
          PowerAction.RUN;
      case Owner.At _ -> asDesired(site);
      case Owner.Moving(_, var to) when to.equals(site.cluster()) -> PowerAction.HOLD;
      case Owner.Moving _ when step.stopsSourceVms() -> PowerAction.STOP;
      case Owner.Moving _ -> PowerAction.CLOSE;
    };
  }

  /**
   * Whether taints are removed before VMs are started. A VM that is started while its node is
   * tainted would only wait, and would keep other groups from removing their taints.
   */
  private boolean taintsFirst(Site site, FailoverStep step) {
    // Earlier releases transferred ownership while the stored step was still Proving.
    boolean granting = step == FailoverStep.GRANTING || step == FailoverStep.PROVING;
    return step == FailoverStep.REMOVING_TAINTS
        || (granting && !observed.taints().toRemoveAt(site.cluster()).isEmpty());
  }

  private PowerAction asDesired(Site site) {
    if (observed.definition().filter(Definition::paused).isPresent()) {
      return PowerAction.LEAVE;
    }
    return observed
        .specAt(site)
        .map(ProtectionGroupSpec::desiredState)
        .map(d -> d.equals("stopped") ? PowerAction.STOP : PowerAction.RUN)
        .orElse(PowerAction.LEAVE);
  }

  private List<GroupEffect> onSite(Site site, PowerAction desired, Ownership ownership) {
    Set<String> left = ownership.notRecovered();
    PowerAction theirs =
        left.isEmpty() ? desired : desiredPowerOfNotRecovered(site, desired, ownership);
    if (theirs == desired) {
      return siteActions.of(site, desired, ownership);
    }
    List<GroupEffect> effects = new ArrayList<>();
    effects.addAll(siteActions.of(site.with(m -> !left.contains(m.name())), desired, ownership));
    effects.addAll(siteActions.of(site.with(m -> left.contains(m.name())), theirs, ownership));
    return effects;
  }

  /** VMs that were not recovered stay stopped at both sites until a failover recovers them. */
  private static PowerAction desiredPowerOfNotRecovered(
      Site site, PowerAction others, Ownership ownership) {
    return switch (ownership.owner()) {
      case Owner.At(var activeSite) when activeSite.equals(site.cluster()) -> PowerAction.HOLD;
      case Owner.At _ when ownership.lock().isPresent() -> PowerAction.YIELD;
      case Owner.At _, Owner.Moving _, Owner.Unclaimed _ -> others;
    };
  }

  /**
   * Whether a paused group needs no action. Pausing suspends {@code desiredState}, but the standby
   * site stays fenced and stopped.
   */
  public boolean settledElsewhere(Ownership ownership) {
    return observed.sites().stream()
        .filter(Site::known)
        .allMatch(s ->
            onSite(
                    s,
                    ownership.owner().isAt(s.cluster()) ? PowerAction.LEAVE : PowerAction.HOLD,
                    ownership)
                .isEmpty());
  }

  /** The VMs at a site that are waiting to start or stop. */
  public static WaitingVms waiting(GroupObservation observed, Site site) {
    if (observed.frozenBy().isPresent()) {
      return WaitingVms.NONE;
    }
    PowerPolicy policy = new PowerPolicy(observed);
    return observed
        .ownership()
        .map(o -> policy.siteActions.waiting(site, policy.desiredPower(site, o.ownership())))
        .orElse(WaitingVms.NONE);
  }

  public boolean isDefinedOnQuorumCluster() {
    return observed.definition().filter(d -> d.at().isEmpty()).isPresent();
  }

  public boolean isStoppedOnQuorumCluster() {
    return isDefinedOnQuorumCluster()
        && observed.definition().filter(Definition::desiresStopped).isPresent();
  }
}
