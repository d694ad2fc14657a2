package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.UnprotectedVm;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Running VMs that were added to a group that would stop them, because they run at its standby site
 * or because the group is stopped. They are left out of the group until they stop or the group runs
 * at their site. VMs that are still being provisioned are left out too. The other members fail over
 * without them.
 *
 * <p>Safety: the group neither unfences nor starts a pending VM, and it starts no VM without giving
 * it a fencing token. A VM that has that token at either site is pending only while its namesake
 * cannot run.
 *
 * @param vms the site at which each VM runs
 * @param atActiveSite those that wait because the group is stopped
 * @param provisioning those that wait for their disks or their first boot
 */
public record PendingMembers(
    Map<String, ClusterId> vms, Set<String> atActiveSite, Map<String, Wait> provisioning) {
  public static final PendingMembers NONE = new PendingMembers(Map.of(), Set.of());

  /**
   * Why a new VM has not joined yet.
   *
   * @param hasFailed whether a user has to act
   */
  public record Wait(ClusterId site, String why, boolean hasFailed) {}

  public PendingMembers(Map<String, ClusterId> vms, Set<String> atActiveSite) {
    this(vms, atActiveSite, Map.of());
  }

  /**
   * @param sites with all VMs that the group lists
   * @param token any fencing token of the group
   */
  public static PendingMembers of(List<Site> sites, Ownership ownership, FencingToken token) {
    Optional<ClusterId> home = ownership.owner().home();
    if (home.isEmpty()) {
      return NONE;
    }
    boolean isFirst = sites.getFirst().cluster().equals(home.get());
    Site active = isFirst ? sites.getFirst() : sites.getLast();
    Site standby = isFirst ? sites.getLast() : sites.getFirst();
    // A VM of a lost site must be a member, so that a failover can recover it.
    boolean isMoving = ownership.owner() instanceof Owner.Moving;
    boolean sparesStandby = standby.known() || isMoving;
    boolean sparesActive = (active.known() || !isMoving) && isStopped(active, ownership);

    Map<String, ClusterId> vms = new TreeMap<>();
    Set<String> atActiveSite = new TreeSet<>();
    for (Member member : standby.members()) {
      String vm = member.name();
      if (ownership.notRecovered().contains(vm)) {
        continue;
      }
      if (sparesStandby && new Candidate(vm, standby, active, token).waitsAtStandby()) {
        vms.put(vm, standby.cluster());
      } else if (sparesActive && new Candidate(vm, active, standby, token).waitsAtActive()) {
        vms.put(vm, active.cluster());
        atActiveSite.add(vm);
      }
    }
    return new PendingMembers(vms, atActiveSite);
  }

  /** A failover overwrites {@code desiredState}, and keeps the user's value in the ownership. */
  private static boolean isStopped(Site active, Ownership ownership) {
    return ownership.pendingState().isPresent()
        ? ownership.hasPendingState(Ownership.DesiredPower.STOPPED)
        : active.object().filter(o -> "stopped".equals(o.spec().desiredState())).isPresent();
  }

  /** A listed VM at a site where the group would stop it. */
  private record Candidate(String name, Site site, Site other, FencingToken token) {

    boolean waitsAtStandby() {
      if (isFencedAt(site)) {
        return false;
      }
      if (hasToken()) {
        // The group starts a former member as soon as it joins, so its guest must be gone.
        return (isOn(vm()) || !vm().leavesDisksAlone()) && isNamesakeHeld() && isNew();
      }
      return runs(vm(), namesake()) && (vm().takenBy().isEmpty() || isNew());
    }

    boolean waitsAtActive() {
      if (isFencedAt(site) || !runs(vm(), namesake()) || !isNew() || mayBeStopped()) {
        return false;
      }
      // The status also lacks a VM that joined just before the group was asked to stop.
      boolean wasStopped = status().filter(s -> "stopped".equals(s.currentState())).isPresent();
      return !hasToken() || (wasStopped && isNamesakeHeld());
    }

    /**
     * Whether the VM was added to a group that already had an active site. Tokens cannot show that,
     * because they outlast a membership. The status lists only members, so a VM stays new while it
     * is pending.
     */
    private boolean isNew() {
      return status()
          .filter(s -> Objects.requireNonNullElse(s.ownershipEpoch(), 0L) > 0)
          .filter(s ->
              s.virtualMachines() == null
                  || s.virtualMachines().stream().noneMatch(m -> m.name().equals(name)))
          .isPresent();
    }

    private boolean mayBeStopped() {
      return site.object().stream()
          .flatMap(object -> object.spec().virtualMachines().stream())
          .anyMatch(vm -> vm.name().equals(name) && Boolean.TRUE.equals(vm.stopOnJoin()));
    }

    private boolean hasToken() {
      return vm().fencingToken().filter(token::sameGroup).isPresent()
          || namesake().fencingToken().filter(token::sameGroup).isPresent();
    }

    private boolean isNamesakeHeld() {
      return namesake().power() == Power.DOWN
          && (namesake().vm().isEmpty() || (namesake().halted() && isFencedAt(other)));
    }

    private boolean isFencedAt(Site at) {
      return at.fencedBy(name).isPresent();
    }

    private Optional<ProtectionGroupStatus> status() {
      return site.object().map(Copy::status);
    }

    private Member vm() {
      return site.member(name).orElseThrow();
    }

    private Member namesake() {
      return other.member(name).orElseThrow();
    }
  }

  /**
   * A VM that is restarting counts as running. One that waits for the disks of its namesake, as
   * after a GitOps tool has applied it at both sites, does not.
   */
  private static boolean runs(Member there, Member here) {
    return isOn(there) && (there.power() == Power.UP || !isOn(here));
  }

  private static boolean isOn(Member member) {
    return member.vm().isPresent() && !PowerSwitch.isOff(member);
  }

  /**
   * Adds the VMs that are being provisioned. One that could not join afterwards keeps its reason.
   */
  public PendingMembers and(Map<String, Wait> newVms) {
    if (newVms.isEmpty()) {
      return this;
    }
    Map<String, Wait> waits = new TreeMap<>(newVms);
    waits.keySet().removeAll(vms.keySet());
    Map<String, ClusterId> all = new TreeMap<>(vms);
    waits.forEach((vm, wait) -> all.put(vm, wait.site()));
    return new PendingMembers(all, atActiveSite, waits);
  }

  /** The reasons of the VMs that join without a user's help. */
  public List<String> waits() {
    return vms.keySet().stream().filter(this::joinsAutomatically).map(this::reason).toList();
  }

  /** The reasons of the other VMs. */
  public List<String> faults() {
    return unprotected().stream()
        .filter(vm -> !joinsAutomatically(vm.name()))
        .map(UnprotectedVm::message)
        .toList();
  }

  private boolean joinsAutomatically(String vm) {
    Wait wait = provisioning.get(vm);
    return wait != null && !wait.hasFailed();
  }

  public boolean runsAt(ClusterId site, String vm) {
    return site.equals(vms.get(vm));
  }

  /** The pending VMs of the other site. */
  public List<String> outside(ClusterId site) {
    return vms.keySet().stream().filter(vm -> !runsAt(site, vm)).toList();
  }

  public Site without(Site site) {
    return vms.isEmpty() ? site : site.with(member -> !vms.containsKey(member.name()));
  }

  public List<UnprotectedVm> unprotected() {
    return vms.keySet().stream()
        .map(vm -> new UnprotectedVm(vm, UnprotectedVm.NO_GROUP, reason(vm)))
        .toList();
  }

  private String reason(String vm) {
    Wait wait = provisioning.get(vm);
    if (wait != null) {
      return wait.why();
    }
    return atActiveSite.contains(vm)
        ? ("VM %s is running and the group's desiredState is stopped, so it has not joined the group and is not protected."
                + " It joins when you start the group, or when you stop the VM")
            .formatted(vm)
        : ("VM %s runs on the standby site %s, so it has not joined the group and is not protected."
                + " It joins when the group fails over to %2$s, or when you stop it there")
            .formatted(vm, vms.get(vm));
  }
}
