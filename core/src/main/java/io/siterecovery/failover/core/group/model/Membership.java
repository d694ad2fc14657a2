package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.group.model.PendingMembers.Wait;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which of the VMs that a group lists are its members, and when the others join.
 *
 * <p>Users and their tools recreate VMs, strip their annotations and edit groups at any moment. So
 * none of their objects says who is a member. The GroupOwnership does, and a VM joins in one order:
 *
 * <ol>
 *   <li>The start guards of both sites list it.
 *   <li>The standby site's fence lists the VM and its PVCs.
 *   <li>Once the VM is down there, the GroupOwnership records it.
 *   <li>Only then are its copies created, and is a fence at the active site lifted.
 * </ol>
 *
 * <p><b>A member is therefore fenced at each site that does not own it, unless that site was lost,
 * and then its start guard holds the VM.</b> A failover needs to know nothing else about a VM's
 * past. A VM that cannot join now is {@linkplain PendingMembers pending}, and the group leaves it
 * alone.
 *
 * @param active the site that owns the group, or owned it until the failover began
 * @param token any fencing token of the group
 */
public record Membership(Ownership ownership, Site active, Site standby, FencingToken token) {

  /** Empty for a group that has no active site yet. */
  public static Optional<Membership> of(List<Site> sites, Ownership ownership, FencingToken token) {
    return ownership
        .owner()
        .home()
        .map(home -> sites.getFirst().cluster().equals(home) ? sites : sites.reversed())
        .map(both -> new Membership(ownership, both.getFirst(), both.getLast(), token));
  }

  public boolean isMember(String vm) {
    return ownership.hasMember(vm) || (ownership.members().isEmpty() && looksLikeMember(vm));
  }

  /** Stands in for the record until it is first written, which a failover can delay. */
  private boolean looksLikeMember(String vm) {
    boolean hasToken =
        Stream.of(active, standby)
            .flatMap(site -> site.member(vm).flatMap(Member::fencingToken).stream())
            .anyMatch(token::sameGroup);
    return !wasLastAtLostSite(vm) && (hasToken || standby.fences(vm));
  }

  /**
   * Whether the fence here shows that the other site had the VM last, and its guest cannot be seen
   * to have ended there. That site is unreachable, or shows a fenced guest, as on a dead node.
   */
  private boolean wasLastAtLostSite(String vm) {
    return isAtRest()
        && active.fences(vm)
        && (!standby.known() || (standby.fences(vm) && at(standby, vm).power() != Power.DOWN));
  }

  private boolean isAtRest() {
    return ownership.lock().isEmpty() && ownership.owner() instanceof Owner.At;
  }

  /**
   * Whether a VM that is being added was left at the other site when the group came here. Its data
   * there may be newer, or on other disks.
   */
  private boolean wasLeftAtStandby(String vm) {
    return wasLastAtLostSite(vm)
        || (isAtRest()
            && ownership.members().isPresent()
            && active.fences(vm)
            && at(standby, vm).vm().isPresent());
  }

  /**
   * VMs that were added after the group had left the site that had them last. They join through a
   * failover that verifies them.
   */
  public Set<String> unverified() {
    return active.members().stream()
        .filter(member -> member.vm().isPresent() && member.takenBy().isEmpty())
        .map(Member::name)
        .filter(vm -> wasLeftAtStandby(vm) && !isMember(vm))
        .collect(Collectors.toSet());
  }

  /** The VMs that have not joined, but are about to. */
  public Stream<String> joining() {
    return candidates().filter(vm -> !ownership.hasMember(vm));
  }

  private Stream<String> candidates() {
    return active.members().stream()
        .map(Member::name)
        .filter(vm -> !isTaken(vm))
        .filter(vm -> at(active, vm).vm().isPresent() || at(standby, vm).vm().isPresent());
  }

  /** The record with the VMs that may join now, and with the current PVCs of all members. */
  public Ownership updated() {
    // A group that is created as stopped also stops its running VMs, so they join together.
    boolean awaitsOthers =
        ownership.members().isEmpty() && standby.known() && !candidates().allMatch(standby::fences);
    if (!isAtRest() || awaitsOthers) {
      return ownership;
    }
    Map<String, Set<String>> members = ownership.recorded();
    candidates()
        .filter(vm -> isMember(vm) || mayJoin(vm))
        .forEach(vm -> members.put(vm, claims(vm)));
    // An empty first record would keep the first VMs from joining if the active site is lost.
    return members.isEmpty() && ownership.members().isEmpty()
        ? ownership
        : ownership.withMembers(members);
  }

  private boolean mayJoin(String vm) {
    Member copy = at(standby, vm);
    return standby.fencesAll(copy) && copy.power() == Power.DOWN && !wasLeftAtStandby(vm);
  }

  private Set<String> claims(String vm) {
    return Stream.concat(at(active, vm).fencedClaims(), at(standby, vm).fencedClaims())
        .collect(Collectors.toSet());
  }

  /** Whether every VM is fenced at the standby site and recorded, so that it may be copied. */
  public boolean isSettled() {
    return updated().equals(ownership)
        && candidates().allMatch(vm -> standby.fencesAll(at(standby, vm)));
  }

  /**
   * Whether the active site may open the VM's disks. Outside a failover, they are fenced at the
   * other site first.
   */
  public boolean mayOpen(Member member) {
    String vm = member.name();
    if (member.fenceEntries().stream().anyMatch(active::fences)) {
      return isMember(vm)
          && (!isAtRest() || !standby.known() || standby.fencesAll(at(standby, vm)));
    }
    return isMember(vm) || at(standby, vm).power() == Power.DOWN;
  }

  /**
   * @param isDead whether a node has that verdict
   */
  public PendingMembers pending(String namespace, Predicate<String> isDead) {
    Map<String, Wait> waits = new TreeMap<>();
    for (Member member : active.members()) {
      if (!isMember(member.name())) {
        waitOf(member.name(), namespace, isDead).ifPresent(wait -> waits.put(member.name(), wait));
      }
    }
    return new PendingMembers(waits);
  }

  private Optional<Wait> waitOf(String vm, String namespace, Predicate<String> isDead) {
    Member here = at(active, vm);
    Member there = at(standby, vm);
    if (wasLastAtLostSite(vm) || wasLastOnDeadNode(there, isDead)) {
      return Optional.empty();
    }
    if (!standby.fences(vm) && runs(there, here)) {
      return fault(
          standby,
          "VM %s "
              + (there.power() == Power.UP ? "runs" : "is set to run")
              + " on the standby site %s, so it has not joined the group and is not protected."
              + " It joins when the group fails over to %2$s, or when you "
              + Commands.runOn(standby.cluster(), Commands.stopVm(vm, namespace)),
          vm);
    }
    if (isTaken(vm)) {
      return Optional.empty();
    }
    if (ownership.owner() instanceof Owner.Moving || (!isAtRest() && active.fences(vm))) {
      return Optional.of(
          new Wait(
              here.vm().isPresent() && !active.fences(vm) ? active.cluster() : standby.cluster(),
              "VM %s was added during a failover, so it has not joined the group yet".formatted(vm),
              false));
    }
    if (isStopped() && !active.fences(vm) && runs(here, there) && !mayBeStopped(vm)) {
      return fault(
          active,
          "VM %s is running and the group's desiredState is stopped, so it has not joined the group and is not protected."
              + " It joins when you start the group, or when you stop the VM",
          vm);
    }
    if (existsOnlyAtStandby(here, there)) {
      return fault(
          standby,
          "VM %s exists only on %s, but the active site is %s, so the VM is not managed or"
              + " protected. Remove it from the group, or migrate it to %3$s first",
          vm);
    }
    // That site's start guard may not list the VM. It does list the group's first VMs, because the
    // group got no active site before that.
    return active.known() || standby.fences(vm) || ownership.members().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Wait(
                active.cluster(),
                "VM %s joins the group when %s is reachable".formatted(vm, active.cluster()),
                false));
  }

  /**
   * Such a guest can neither be stopped nor end, so the VM would never join. Once the standby site
   * has fenced it, it is {@linkplain #unverified unverified} like the VM of a lost site.
   */
  private boolean wasLastOnDeadNode(Member there, Predicate<String> isDead) {
    Set<String> nodes = there.guestHosts();
    return isAtRest()
        && active.fences(there.name())
        && !nodes.isEmpty()
        && nodes.stream().allMatch(isDead);
  }

  private Optional<Wait> fault(Site site, String message, String vm) {
    return Optional.of(
        new Wait(site.cluster(), message.formatted(vm, site.cluster(), active.cluster()), true));
  }

  /** Fencing such a VM would leave it unable to run anywhere. */
  private boolean existsOnlyAtStandby(Member here, Member there) {
    return there.vm().isPresent()
        && !standby.fences(there.name())
        && there.disks().stream().noneMatch(Disk::isElsewhere)
        && here.vm().isEmpty()
        && here.power() == Power.DOWN;
  }

  /** A failover overwrites {@code desiredState}, and keeps the user's value in the ownership. */
  private boolean isStopped() {
    return ownership.pendingState().isPresent()
        ? ownership.hasPendingState(Ownership.DesiredPower.STOPPED)
        : active.object().filter(o -> "stopped".equals(o.spec().desiredState())).isPresent();
  }

  private boolean mayBeStopped(String name) {
    return ownership.members().isEmpty()
        || active.object().stream()
            .flatMap(object -> object.spec().virtualMachines().stream())
            .anyMatch(vm -> vm.name().equals(name) && Boolean.TRUE.equals(vm.stopOnJoin()));
  }

  /**
   * A VM that is restarting counts as running. One that waits for the disks of its namesake, as
   * after a GitOps tool has applied it at both sites, does not.
   */
  private static boolean runs(Member vm, Member namesake) {
    return isOn(vm) && (vm.power() == Power.UP || !isOn(namesake));
  }

  private static boolean isOn(Member member) {
    return member.vm().isPresent() && !PowerSwitch.isOff(member);
  }

  private boolean isTaken(String vm) {
    return at(active, vm).takenBy().isPresent() || at(standby, vm).takenBy().isPresent();
  }

  private static Member at(Site site, String vm) {
    return site.member(vm)
        .orElseGet(() ->
            new Member(
                vm, Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.empty()));
  }
}
