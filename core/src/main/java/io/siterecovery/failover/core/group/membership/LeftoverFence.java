package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.membership.MemberRemoval.Step;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import java.util.Optional;
import java.util.Set;

/**
 * The entry in a site's fence of a VM that is in no group.
 *
 * <p>{@link MemberRemoval} leaves such an entry while a user's VM exists at both sites. The user
 * may delete one of them months later, when the group has failed over or is long gone. The entry
 * would then refuse the last VM, or a new one of that name, and users cannot edit the fence.
 *
 * @param group the group whose fencing token the entry has
 * @param ownership that group's ownership, if it still has one
 * @param isDefined whether that group's ProtectionGroup exists
 * @param here the VM at the site of the fence
 * @param elsewhere the VM at the other site
 */
public record LeftoverFence(
    GroupId group,
    Optional<Ownership> ownership,
    boolean isDefined,
    ClusterId site,
    FenceFact fence,
    Member here,
    ClusterId otherSite,
    Member elsewhere) {

  /** Removes the entry once the VM cannot run at both sites, and no group has a use for it. */
  public Optional<Step.UnfenceLast> removal() {
    if (awaitsItsGroup() || isBeingReleased()) {
      return Optional.empty();
    }
    if (here.vm().isEmpty()) {
      return unfence(site);
    }
    return elsewhere.vm().isEmpty() && elsewhere.power() == Power.DOWN
        ? unfence(otherSite)
        : Optional.empty();
  }

  /** Whether the group is failing over, or has been deleted and may still be recreated. */
  public boolean awaitsItsGroup() {
    return ownership
        .filter(o -> o.lock().isPresent() || (!isDefined && o.owner().home().isPresent()))
        .isPresent();
  }

  /** {@link MemberRemoval} handles these cases, with its grace periods and its order of steps. */
  private boolean isBeingReleased() {
    return here.fencingToken().isPresent()
        || elsewhere.fencingToken().isPresent()
        || ownership.filter(o -> o.notRecovered().contains(here.name())).isPresent()
        || (here.vm().isEmpty() && ownership.filter(o -> o.owner().isAt(otherSite)).isPresent());
  }

  private Optional<Step.UnfenceLast> unfence(ClusterId goneFrom) {
    return Optional.of(new Step.UnfenceLast(site, fence, Set.of(here.name()), goneFrom));
  }
}
