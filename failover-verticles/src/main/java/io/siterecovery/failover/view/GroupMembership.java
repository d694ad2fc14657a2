package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the groups of a VM, and the VMs of a group. */
final class GroupMembership {

  /**
   * The members of the groups in one namespace.
   *
   * @param groups by VM
   * @param unnamed groups without a spec, whose members are the VMs that carry their fencing token
   */
  private record Roster(
      Map<String, Set<GroupId>> groups, Map<GroupId, List<String>> named, Set<GroupId> unnamed) {

    static Roster empty() {
      return new Roster(new HashMap<>(), new HashMap<>(), new TreeSet<>(BY_NAME));
    }

    Stream<GroupId> naming(String vm) {
      return groups.getOrDefault(vm, Set.of()).stream();
    }

    Set<GroupId> with(Set<String> vms) {
      Set<GroupId> found = new LinkedHashSet<>(unnamed);
      vms.forEach(vm -> found.addAll(groups.getOrDefault(vm, Set.of())));
      return found;
    }

    /**
     * @param vms empty: no definition names them
     */
    void add(GroupId group, Optional<List<String>> vms) {
      if (vms.isEmpty()) {
        unnamed.add(group);
        return;
      }
      named.put(group, vms.get());
      for (String vm : vms.get()) {
        groups.computeIfAbsent(vm, _ -> new TreeSet<>(BY_NAME)).add(group);
      }
    }

    void remove(GroupId group) {
      unnamed.remove(group);
      List<String> vms = named.remove(group);
      for (String vm : vms == null ? List.<String>of() : vms) {
        groups.computeIfPresent(vm, (_, by) -> by.remove(group) && by.isEmpty() ? null : by);
      }
    }
  }

  private static final Comparator<GroupId> BY_NAME = Comparator.comparing(GroupId::name);

  private final TenantView view;
  private final Tenant tenant;
  private final GroupRegister register;
  private final Map<String, Roster> byNamespace = new HashMap<>();

  /** Groups whose members are reloaded on the next lookup. */
  private final Set<GroupId> rewritten = new HashSet<>();

  GroupMembership(TenantView view, Tenant tenant, GroupRegister register) {
    this.view = view;
    this.tenant = tenant;
    this.register = register;
  }

  private void forget() {
    byNamespace.clear();
    rewritten.clear();
  }

  /** Updates the members. Called before any reader, because a change may concern them. */
  void changed(Change change) {
    switch (change) {
      case Change.Everything() -> forget();
      case Change.Namespace(var name) -> byNamespace.remove(name);
      case Change.GroupSpec(var group, _) -> rewritten.add(group);
      case Change.Group(var group) -> rewritten.add(group);
      case Change.Machines _,
          Change.Running _,
          Change.Written _,
          Change.Rewritten _,
          Change.GroupStatus _,
          Change.Operation _,
          Change.Overtaken _,
          Change.HeartbeatsReceived _,
          Change.Resource _ -> {}
    }
  }

  /** Groups that depend on a change. */
  Collection<GroupId> affected(Change change) {
    return switch (change) {
      case Change.Everything() -> register.groups();
      case Change.Namespace(var name) -> groupsIn(name).toList();
      case Change.Machines(var namespace, var vms) -> observing(namespace, vms);
      case Change.Running(var namespace, var vms) -> observing(namespace, vms);
      case Change.Written(var namespace, var vms) ->
          with(namespace, vms).stream().filter(this::isBeingVerified).toList();
      case Change.Group(var group) -> List.of(group);
      case Change.GroupSpec(var group, var vms) -> {
        Set<GroupId> concerned = new LinkedHashSet<>(List.of(group));
        concerned.addAll(of(group.namespace()).with(vms));
        yield concerned;
      }
      case Change.Operation(_, var group) -> group.map(List::of).orElse(List.of());
      case Change.Rewritten _,
          Change.GroupStatus _,
          Change.Overtaken _,
          Change.HeartbeatsReceived _,
          Change.Resource _ ->
          List.of();
    };
  }

  /** A group also reports on the VMs that it selects and that run at both sites. */
  private Collection<GroupId> observing(String namespace, Set<String> vms) {
    Set<GroupId> groups = new LinkedHashSet<>(with(namespace, vms));
    groups.addAll(view.network().refusing(namespace, vms));
    return groups;
  }

  /** Counters decide something only until a failover has transferred the group. */
  private boolean isBeingVerified(GroupId group) {
    return register
        .ownership(group)
        .filter(observed -> observed.ownership().owner() instanceof Owner.Moving)
        .isPresent();
  }

  Collection<GroupId> with(String namespace, Set<String> vms) {
    return vms.isEmpty() ? List.of() : of(namespace).with(vms);
  }

  /** The group of a VM. */
  Optional<GroupId> memberOf(String namespace, String vm) {
    Roster roster = of(namespace);
    return Stream.concat(
            roster.naming(vm),
            roster.unnamed().stream().filter(group -> register.marked(group).contains(vm)))
        .findFirst();
  }

  /**
   * The other group that a VM belongs to, if any. A VM belongs to the group whose fencing token it
   * carries, otherwise to the group that has recorded it, or else to the first that listed it.
   */
  Optional<String> takenBy(ClusterId cluster, GroupId group, String vm) {
    Optional<FencingToken> mark =
        view.get(
                VirtualMachineFact.class,
                cluster.name(),
                ResourceKind.VIRTUAL_MACHINE,
                group.namespace(),
                vm)
            .map(f -> f.meta().annotations().get(ApiGroups.CLAIM))
            .flatMap(FencingToken::parse);
    if (mark.isPresent()) {
      return takenBy(mark.get(), group);
    }
    List<GroupId> others =
        of(group.namespace()).naming(vm).filter(other -> !other.equals(group)).toList();
    if (others.isEmpty() || register.hasRecorded(group, vm)) {
      return Optional.empty();
    }
    Optional<Instant> since = register.definition(group).map(d -> d.meta().createdAt());
    return others.stream()
        .filter(other ->
            register
                .definition(other)
                .filter(d ->
                    register.hasRecorded(other, vm)
                        || since.map(d.meta().createdAt()::isBefore).orElse(true))
                .filter(d -> GroupRegister.names(d.spec()).contains(vm))
                .isPresent())
        .map(GroupId::toString)
        .findFirst();
  }

  Set<String> recordedClaims(GroupId group, String vm) {
    return register
        .ownership(group)
        .flatMap(observed -> observed.ownership().members())
        .map(members -> members.getOrDefault(vm, Set.of()))
        .orElse(Set.of());
  }

  private Optional<String> takenBy(FencingToken token, GroupId group) {
    if (!token.deployment().equals(tenant.name())) {
      return Optional.of("of another deployment");
    }
    return token.group().equals(group.ownershipName())
        ? Optional.empty()
        : Optional.of(token.group().replaceFirst("\\.", "/"));
  }

  private Stream<GroupId> groupsIn(String namespace) {
    return register.groups().stream().filter(g -> g.namespace().equals(namespace));
  }

  private Roster of(String namespace) {
    Roster known = byNamespace.get(namespace);
    if (known == null) {
      Roster roster = Roster.empty();
      groupsIn(namespace).forEach(group -> roster.add(group, named(group)));
      byNamespace.put(namespace, roster);
      rewritten.removeIf(group -> group.namespace().equals(namespace));
      return roster;
    }
    for (GroupId group : List.copyOf(rewritten)) {
      if (group.namespace().equals(namespace)) {
        rewritten.remove(group);
        known.remove(group);
        if (register.has(group)) {
          known.add(group, named(group));
        }
      }
    }
    return known;
  }

  private Optional<List<String>> named(GroupId group) {
    return register.named(group, register.definition(group));
  }
}
