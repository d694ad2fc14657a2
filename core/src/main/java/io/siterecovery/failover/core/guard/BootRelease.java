package io.siterecovery.failover.core.guard;

import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.group.power.ActiveSiteSelection;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Owner;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which of a group's VMs the start guard may release after a node of their site has booted.
 *
 * <p>Safety: a released VM starts as soon as its cluster wants it to. So either the site owns the
 * VM, or the VM is off there and the fence keeps it off.
 *
 * @param held VMs that must not start at the site yet
 * @param mustBeOff VMs that are released because they are off. The observation may predate the loss
 *     of the site, so its API server has to confirm this
 */
public record BootRelease(Set<String> held, Set<String> mustBeOff) {

  /**
   * @param observed with an ownership that was read after the boot
   * @param vms members, and former members that still carry the group's fencing token
   * @param isNewGuard whether the namespace has had no guard so far. Setting one up then holds only
   *     the VMs that are about to run at the wrong site
   */
  public static BootRelease of(
      GroupObservation observed, ClusterId cluster, Set<String> vms, boolean isNewGuard) {
    Site site = observed.site(cluster).orElseThrow();
    Site other = observed.site(observed.otherThan(cluster)).orElseThrow();
    Owner owner =
        observed.ownership().map(o -> o.ownership().owner()).orElse(new Owner.Unclaimed());
    boolean isActive = owner.isAt(cluster) && observed.frozenBy().isEmpty();
    boolean neverOwned =
        owner instanceof Owner.Unclaimed && !ActiveSiteSelection.wasOwned(observed);
    Set<String> notRecovered = observed.notRecoveredAt(cluster);
    BootRelease release = new BootRelease(new TreeSet<>(), new TreeSet<>());
    for (String vm : vms) {
      boolean mayRun =
          neverOwned
              ? isNewGuard || (other.known() && isIdle(other, vm))
              : isActive && !notRecovered.contains(vm);
      boolean isPending = other.known() && observed.restrictions().pending().runsAt(cluster, vm);
      // The group to which the VM belongs decides about it.
      if (mayRun || isPending || site.member(vm).flatMap(Member::takenBy).isPresent()) {
        continue;
      }
      boolean staysOff = isOff(site, vm) && (isNewGuard || site.fencedBy(vm).isPresent());
      (staysOff ? release.mustBeOff : release.held).add(vm);
    }
    return release;
  }

  private static boolean isIdle(Site site, String vm) {
    return isOff(site, vm) && site.member(vm).stream().allMatch(m -> m.power() == Power.DOWN);
  }

  private static boolean isOff(Site site, String vm) {
    return site.member(vm).stream()
        .allMatch(
            member ->
                (member.vm().isEmpty() || member.halted())
                    && !PowerSwitch.mayStartByRequest(site, member)
                    && member.launchers().isEmpty()
                    && member.instance().map(VirtualMachineInstanceFact::isFinal).orElse(true));
  }
}
