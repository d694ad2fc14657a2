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
import io.siterecovery.model.ApiGroups;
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
      fence
          .claims()
          .forEach((vm, claim) ->
              vms.computeIfAbsent(FactIndex.owner(claim), _ -> new TreeSet<>()).add(vm));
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

  /** The group, and the VMs that carry its fencing token but are no longer in its spec. */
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
    List<String> left =
        register.withFencingToken(group).stream().filter(vm -> !named.contains(vm)).toList();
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
      view.get(FenceFact.class, site.name(), ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE)
          .ifPresent(fence ->
              vms.apply(fence).stream()
                  .filter(fence.claims()::containsKey)
                  .filter(isInNoGroup)
                  .sorted()
                  .forEach(vm -> leftover(site, namespace, fence, vm).ifPresent(found::add)));
    }
    return found;
  }

  private Optional<LeftoverFence> leftover(
      ClusterId site, String namespace, FenceFact fence, String vm) {
    ClusterId other = sites.getFirst().equals(site) ? sites.getLast() : sites.getFirst();
    String token = fence.claims().getOrDefault(vm, "");
    return FencingToken.parse(token)
        .map(parsed -> GroupId.ofOwnership(parsed.group()))
        .filter(group -> group.namespace().equals(namespace))
        .filter(group -> register.owner(group).equals(FactIndex.owner(token)))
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
