package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether a site has enough nodes for VMs with required anti-affinity. Running VMs are counted:
 * those of the group, which will run at the site together, and others that already run there.
 *
 * <p>A failover is rejected if a VM cannot be scheduled, so only VMs that definitely compete for a
 * node count. VMs with anti-affinity often accept different nodes, for example one per zone.
 *
 * @param members all VMs of the group, in the order in which they take nodes
 * @param fits the needs of a VM, by its name and definition
 */
record SeparateNodes(
        TenantView view,
        List<ClusterId> sites,
        ClusterId site,
        String namespace,
        Collection<String> members,
        BiFunction<String, VirtualMachineDefinition, NodeFit> fits) {

    /** The properties that a node would need, if other VMs take all nodes that the VM accepts. */
    Optional<String> lackingFor(String vm, VirtualMachineDefinition definition) {
        List<String> rules = rules(definition);
        if (rules.isEmpty() || !runsAnywhere(vm)) {
            return Optional.empty();
        }
        NodeFit fit = fits.apply(vm, definition);
        return rules.stream()
                .filter(rule -> isFull(rule, vm, fit))
                .findFirst()
                .map(SeparateNodes::shown);
    }

    private boolean isFull(String rule, String vm, NodeFit fit) {
        Set<String> accepted = accepted(rule, fit);
        if (accepted.isEmpty()) {
            return false;
        }
        Set<String> free = new HashSet<>(accepted);
        Set<String> before =
                members.stream()
                        .takeWhile(other -> members.contains(vm) && !other.equals(vm))
                        .collect(Collectors.toSet());
        List<NodeFit> earlier = new ArrayList<>();
        view.list(site.name(), ResourceKind.VIRTUAL_MACHINE, namespace)
                .forEach(
                        (other, fact) -> {
                            VirtualMachineDefinition definition =
                                    fact instanceof VirtualMachineFact machine
                                            ? machine.definition()
                                            : null;
                            if (definition == null || !rules(definition).contains(rule)) {
                                return;
                            }
                            if (!members.contains(other)) {
                                placeOf(other, rule).ifPresent(free::remove);
                            } else if (before.contains(other) && runsAnywhere(other)) {
                                earlier.add(fits.apply(other, definition));
                            }
                        });
        return free.size() <= earlier.size()
                && free.size()
                        <= earlier.stream()
                                .filter(one -> one.isLike(fit) || isWithin(accepted, rule, one))
                                .count();
    }

    private boolean isWithin(Set<String> places, String rule, NodeFit fit) {
        Set<String> accepted = accepted(rule, fit);
        return !accepted.isEmpty() && places.containsAll(accepted);
    }

    /**
     * The topology domains that can run a VM. Empty if unlimited: nodes without the label are in no
     * domain, so they accept any number of VMs.
     */
    private Set<String> accepted(String rule, NodeFit fit) {
        String topology = topology(rule);
        List<Map<String, String>> nodes =
                fit.labelsOfFit(view.list(site.name(), ResourceKind.NODE, ""));
        return nodes.stream().allMatch(labels -> labels.containsKey(topology))
                ? nodes.stream()
                        .flatMap(labels -> Stream.ofNullable(labels.get(topology)))
                        .collect(Collectors.toSet())
                : Set.of();
    }

    /** The topology domain in which a VM runs at this site. */
    private Optional<String> placeOf(String vm, String rule) {
        return instance(site, vm)
                .map(VirtualMachineInstanceFact::node)
                .flatMap(node -> view.get(NodeFact.class, site.name(), ResourceKind.NODE, "", node))
                .map(NodeFact::labels)
                .map(labels -> labels.get(topology(rule)));
    }

    private boolean runsAnywhere(String vm) {
        return sites.stream().anyMatch(any -> instance(any, vm).isPresent());
    }

    private Optional<VirtualMachineInstanceFact> instance(ClusterId cluster, String vm) {
        return view.get(
                        VirtualMachineInstanceFact.class,
                        cluster.name(),
                        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                        namespace,
                        vm)
                .filter(guest -> !guest.isFinal());
    }

    private static List<String> rules(VirtualMachineDefinition vm) {
        HostNeeds needs = vm.host();
        List<String> rules = needs == null ? null : needs.apart();
        return rules == null ? List.of() : rules;
    }

    private static String topology(String rule) {
        return rule.split(" ", 2)[0];
    }

    private static String shown(String rule) {
        String[] parts = rule.split(" ", 2);
        return "no other VM%s in the same %s (required podAntiAffinity)"
                .formatted(parts.length < 2 ? "" : " matching " + parts[1], parts[0]);
    }
}
