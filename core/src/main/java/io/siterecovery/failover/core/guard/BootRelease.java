package io.siterecovery.failover.core.guard;

import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.power.ActiveSiteSelection;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.proof.RemoteWriters;
import io.siterecovery.model.FenceEntries;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which of a group's VMs the start guard may release after a node of their site has booted.
 * {@code StartGuards}, in failover-verticles, explains the guard and gives an example.
 *
 * <p>A released VM starts as soon as its cluster wants it to, and a site that returns from a power
 * cut still wants to run the VMs that have failed over. Holding all VMs until the site is cleaned
 * up would let one stuck VM keep the others down, so each VM is decided separately.
 *
 * <p><b>A VM is released only if it may run at the site, or if it is off there and the fence keeps
 * it off.</b> It may run if the site owns its group, the group is not frozen, and the VM is not one
 * that a failover left unrecovered. Being halted is not enough to be off, because a VMI or a
 * launcher pod from before the outage can still boot the guest. Its PVCs are held with it, until
 * the fence has them.
 *
 * <p>A VM also waits while its old guest at the other site still uses a disk. The node agent would
 * keep it from booting, but after a boot that agent may not be running yet.
 *
 * <p>A group that has never had an active site cannot have failed over, so its VM may run if it is
 * known to be off at the other site. A VM that is still waiting to join the group where it runs, or
 * that belongs to another group, is not held on this group's account.
 *
 * @param held VMs that must not start at the site yet, and PVCs that no pod may open
 * @param mustBeOff VMs that are released because they are off. The observation may predate the loss
 *     of the site, so its API server has to confirm this
 */
public record BootRelease(Set<String> held, Set<String> mustBeOff) {

  /**
   * @param observed with an ownership that was read after the boot
   * @param entries the {@link FenceEntries} of members and former members that are in doubt
   * @param isNewGuard whether the namespace has had no guard so far. Setting one up then holds only
   *     the VMs that are about to run at the wrong site
   */
  public static BootRelease of(
      GroupObservation observed, ClusterId cluster, Set<String> entries, boolean isNewGuard) {
    Site site = observed.site(cluster).orElseThrow();
    Site other = observed.site(observed.otherThan(cluster)).orElseThrow();
    Owner owner =
        observed.ownership().map(o -> o.ownership().owner()).orElse(new Owner.Unclaimed());
    boolean isActive = owner.isAt(cluster) && observed.frozenBy().isEmpty();
    boolean neverOwned =
        owner instanceof Owner.Unclaimed && !ActiveSiteSelection.wasOwned(observed);
    Set<String> notRecovered = observed.notRecoveredAt(cluster);
    Set<String> inUseThere =
        RemoteWriters.seenFrom(cluster, observed.replication(), observed.now()).keySet();
    BootRelease release = new BootRelease(new TreeSet<>(), new TreeSet<>());
    Map<String, String> users = usersOfClaims(observed, site);
    for (String entry : entries) {
      String vm = FenceEntries.isVm(entry) ? entry : users.get(entry);
      if (vm == null) {
        continue;
      }
      boolean mayRun =
          neverOwned
              ? isNewGuard || (other.known() && isIdle(other, vm))
              : isActive && !notRecovered.contains(vm) && !inUseThere.contains(vm);
      boolean isPending = other.known() && observed.restrictions().pending().runsAt(cluster, vm);
      // The group to which the VM belongs decides about it.
      if (mayRun || isPending || site.member(vm).flatMap(Member::takenBy).isPresent()) {
        continue;
      }
      boolean isFenced = isNewGuard || site.fences(entry);
      if (FenceEntries.isVm(entry)) {
        (isFenced && isOff(site, vm) ? release.mustBeOff : release.held).add(vm);
      } else if (!isFenced) {
        release.held.add(entry);
      }
    }
    return release;
  }

  /** The VM of each PVC that will be fenced at this site, unless the site owns that VM. */
  private static Map<String, String> usersOfClaims(GroupObservation observed, Site site) {
    Map<String, String> users = new HashMap<>();
    observed
        .ownership()
        .map(o -> o.ownership().recorded())
        .orElse(Map.of())
        .forEach((vm, claims) ->
            site.member(vm)
                .map(Member::fencedClaims)
                .orElseGet(claims::stream)
                .forEach(claim -> users.put(FenceEntries.ofClaim(claim), vm)));
    return users;
  }

  private static boolean isIdle(Site site, String vm) {
    return isOff(site, vm) && site.member(vm).stream().allMatch(m -> m.power() == Power.DOWN);
  }

  private static boolean isOff(Site site, String vm) {
    return site.member(vm).stream()
        .allMatch(member ->
            (member.vm().isEmpty() || member.halted())
                && member.launchers().isEmpty()
                && member.instance().map(VirtualMachineInstanceFact::isFinal).orElse(true));
  }
}
