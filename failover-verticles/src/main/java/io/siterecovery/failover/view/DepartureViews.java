package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.group.Departure;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.FactIndex;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the VMs that a group must release, and the objects that were created for them. */
final class DepartureViews {

    /**
     * The VMs of a fence by group, because all groups of a namespace share the fence.
     *
     * @param vms by the owner of the claim that fences them
     */
    private record Fenced(FenceFact fence, Map<String, Set<String>> vms) {

        static Fenced by(FenceFact fence) {
            Map<String, Set<String>> vms = new HashMap<>();
            fence.claims()
                    .forEach(
                            (vm, claim) ->
                                    vms.computeIfAbsent(
                                                    FactIndex.owner(claim), _ -> new TreeSet<>())
                                            .add(vm));
            return new Fenced(fence, vms);
        }
    }

    private final TenantView view;
    private final GroupRegister register;
    private final MemberViews members;
    private final List<ClusterId> sites;
    private final Map<String, Fenced> fences = new HashMap<>();

    DepartureViews(
            TenantView view, GroupRegister register, MemberViews members, List<ClusterId> sites) {
        this.view = view;
        this.register = register;
        this.members = members;
        this.sites = sites;
    }

    void rest() {
        fences.clear();
    }

    /** The group, and VMs that carry its claim although its definition does not list them. */
    Departure.Seen of(GroupObservation seen, Optional<Instant> goneSince, boolean leaving) {
        Optional<ClusterId> holder = seen.ownership().flatMap(o -> o.ownership().holder().home());
        Optional<ClusterId> other =
                sites.stream()
                        .filter(s -> holder.filter(h -> !h.equals(s)).isPresent())
                        .findFirst();
        if (other.isEmpty()) {
            return new Departure.Seen(seen, goneSince, List.of(), Set.of(), leaving);
        }
        GroupId group = seen.group();
        Set<String> named =
                seen.definition()
                        .map(d -> Set.copyOf(GroupRegister.names(d.spec())))
                        .orElse(Set.of());
        List<String> left =
                register.claimed(group).stream().filter(vm -> !named.contains(vm)).toList();
        ExclusiveCopies leavers = new ExclusiveCopies(view, group.namespace());
        return new Departure.Seen(
                seen,
                goneSince,
                left.stream()
                        .map(
                                vm ->
                                        leavers.of(
                                                members.of(holder.get(), group, vm, left),
                                                members.of(other.get(), group, vm, left),
                                                new Way(holder.get(), other.get())))
                        .toList(),
                fencedAndGone(seen, other.get(), named),
                leaving,
                neverCame(seen, holder.get(), named));
    }

    private Set<String> neverCame(GroupObservation seen, ClusterId holder, Set<String> named) {
        Set<String> left = seen.leftBehindAt(holder);
        Set<String> gone = left.isEmpty() ? Set.of() : fencedAndGone(seen, holder, named);
        return gone.stream().filter(left::contains).collect(Collectors.toSet());
    }

    private Set<String> fencedAndGone(GroupObservation seen, ClusterId at, Set<String> named) {
        Set<String> gone = new TreeSet<>();
        seen.site(at)
                .flatMap(Site::fence)
                .map(fence -> fenced(at, seen.group().namespace(), fence))
                .map(all -> all.vms().getOrDefault(register.owner(seen.group()), Set.of()))
                .ifPresent(gone::addAll);
        gone.removeIf(vm -> named.contains(vm) || stands(at, seen.group(), vm));
        return gone;
    }

    @SuppressWarnings(
            "ReferenceEquality") // Compared by identity: the same fact object has the same content.
    private Fenced fenced(ClusterId site, String namespace, FenceFact fence) {
        return fences.compute(
                site.name() + "/" + namespace,
                (_, known) -> known != null && known.fence() == fence ? known : Fenced.by(fence));
    }

    private boolean stands(ClusterId cluster, GroupId group, String vm) {
        return view.get(
                        VirtualMachineFact.class,
                        cluster.name(),
                        ResourceKind.VIRTUAL_MACHINE,
                        group.namespace(),
                        vm)
                .isPresent();
    }
}
