package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.group.membership.LeftoverFence;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.view.facts.FactIndex;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the VMs that a group must release, and the objects that were created for them. */
final class MemberRemovalViews {

  /**
   * The VMs of a fence by group, because all groups of a namespace share the fence.
   *
   * @param vms by the owner of their fencing token
   */
  private record Fenced(FenceFact fence, Map<String, Set<String>> vms) {

    static Fenced by(FenceFact fence) {
      Map<String, Set<String>> vms = new HashMap<>();
      fence.claims().entrySet().stream()
          .filter(entry -> FenceEntries.isVm(entry.getKey()))
          .forEach(vm ->
              vms.computeIfAbsent(FactIndex.owner(vm.getValue()), _ -> new TreeSet<>())
                  .add(vm.getKey()));
      return new Fenced(fence, vms);
    }
  }

  private final TenantView view;
  private final GroupRegister register;
  private final MemberViews members;
  private final List<ClusterId> sites;
  private final Map<String, Fenced> fences = new HashMap<>();

  MemberRemovalViews(
      TenantView view, GroupRegister register, MemberViews members, List<ClusterId> sites) {
    this.view = view;
    this.register = register;
    this.members = members;
    this.sites = sites;
  }

  void dropCaches() {
    fences.clear();
  }

  /** The group, and the VMs that it has recorded or marked and no longer lists. */
  MemberRemoval.Observed of(
      GroupObservation observed, Optional<Instant> goneSince, boolean leaving) {
    Optional<ClusterId> active = observed.ownership().flatMap(o -> o.ownership().owner().home());
    Optional<ClusterId> other =
        sites.stream().filter(s -> active.filter(h -> !h.equals(s)).isPresent()).findFirst();
    if (other.isEmpty()) {
      return new MemberRemoval.Observed(
          observed, goneSince, List.of(), Set.of(), leaving, Set.of());
    }
    GroupId group = observed.group();
    Set<String> named =
        observed.definition().map(d -> Set.copyOf(GroupRegister.names(d.spec()))).orElse(Set.of());
    List<String> left = register.marked(group).stream().filter(vm -> !named.contains(vm)).toList();
    ExclusiveCopies leavers = new ExclusiveCopies(view, group);
    return new MemberRemoval.Observed(
        observed,
        goneSince,
        left.stream()
            .map(vm ->
                leavers.of(
                    members.of(active.get(), group, vm, left),
                    members.of(other.get(), group, vm, left),
                    new Direction(active.get(), other.get())))
            .toList(),
        fencedAndGone(observed, other.get(), named),
        leaving,
        neverRecovered(observed, active.get(), named));
  }

  List<LeftoverFence> leftovers(
      String namespace, Function<FenceFact, Set<String>> vms, Predicate<String> isInNoGroup) {
    List<LeftoverFence> found = new ArrayList<>();
    for (ClusterId site : sites) {
      view.fence(site.name(), namespace)
          .ifPresent(fence ->
              vms.apply(fence).stream()
                  .filter(fence.claims()::containsKey)
                  .filter(FenceEntries::isVm)
                  .filter(isInNoGroup)
                  .sorted()
                  .forEach(vm -> leftover(site, namespace, fence, vm).ifPresent(found::add)));
    }
    return found;
  }

  private Optional<LeftoverFence> leftover(
      ClusterId site, String namespace, FenceFact fence, String vm) {
    ClusterId other = sites.getFirst().equals(site) ? sites.getLast() : sites.getFirst();
    return fencer(namespace, fence, vm)
        .map(group ->
            new LeftoverFence(
                group,
                register.ownership(group).map(ObservedOwnership::ownership),
                register.definition(group).isPresent(),
                site,
                fence,
                members.of(site, group, vm, List.of(vm)),
                other,
                members.of(other, group, vm, List.of(vm))));
  }

  /** The group of this deployment that has written an entry. */
  private Optional<GroupId> fencer(String namespace, FenceFact fence, String entry) {
    String token = fence.claims().getOrDefault(entry, "");
    return FencingToken.parse(token)
        .map(parsed -> GroupId.ofOwnership(parsed.group()))
        .filter(group -> group.namespace().equals(namespace))
        .filter(group -> register.owner(group).equals(FactIndex.owner(token)));
  }

  /** The entries of PVCs that no group's VM names, and that lead to no disk of both sites. */
  List<LeftoverClaim> leftoverClaims(String namespace) {
    List<LeftoverClaim> found = new ArrayList<>();
    for (List<ClusterId> both : List.of(sites, sites.reversed())) {
      ClusterId site = both.getFirst();
      FencedDisks disks = new FencedDisks(view, site.name(), both.getLast().name(), namespace);
      for (FenceFact fence : view.fence(site.name(), namespace).stream().toList()) {
        fence.claims().keySet().stream()
            .filter(entry -> !FenceEntries.isVm(entry))
            .filter(entry ->
                members.groupsUsing(namespace, FenceEntries.name(entry)).findAny().isEmpty())
            .filter(entry -> !disks.opensAtBothSites(entry))
            .sorted()
            .forEach(entry ->
                fencer(namespace, fence, entry)
                    .ifPresent(group -> found.add(new LeftoverClaim(group, site, fence, entry))));
      }
    }
    return found;
  }

  private Set<String> neverRecovered(
      GroupObservation observed, ClusterId active, Set<String> named) {
    Set<String> left = observed.notRecoveredAt(active);
    Set<String> gone = left.isEmpty() ? Set.of() : fencedAndGone(observed, active, named);
    return gone.stream().filter(left::contains).collect(Collectors.toSet());
  }

  private Set<String> fencedAndGone(GroupObservation observed, ClusterId at, Set<String> named) {
    Set<String> gone = new TreeSet<>();
    observed
        .site(at)
        .flatMap(Site::fence)
        .map(fence -> fenced(at, observed.group().namespace(), fence))
        .map(all -> all.vms().getOrDefault(register.owner(observed.group()), Set.of()))
        .ifPresent(gone::addAll);
    gone.removeIf(vm -> named.contains(vm) || exists(at, observed.group(), vm));
    return gone;
  }

  @SuppressWarnings(
      "ReferenceEquality") // Compared by identity: the same fact object has the same content.
  private Fenced fenced(ClusterId site, String namespace, FenceFact fence) {
    return fences.compute(
        site.name() + "/" + namespace,
        (_, known) -> known != null && known.fence() == fence ? known : Fenced.by(fence));
  }

  private boolean exists(ClusterId cluster, GroupId group, String vm) {
    return view.get(
            VirtualMachineFact.class,
            cluster.name(),
            ResourceKind.VIRTUAL_MACHINE,
            group.namespace(),
            vm)
        .isPresent();
  }
}
