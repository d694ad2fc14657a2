package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.NodeSelectors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Whether any node of a site can run a VM, following the scheduler's rules. Only persistent reasons
 * count, because a node may become ready or free up capacity before a failover.
 */
final class NodeFit {

    /** Taints that depend on the current state of a node. */
    private static final List<String> PASSING =
            List.of("node.kubernetes.io/", "drbd.linbit.com/", ApiGroups.PREFIX);

    private final List<String> selectors;
    private final HostNeeds needs;
    private final Map<String, Long> amounts;
    private final Set<String> passed;
    private final Set<String> replicas;

    NodeFit(
            VirtualMachineDefinition vm,
            Map<String, Long> bySize,
            List<String> networks,
            Set<String> passed) {
        this(vm, bySize, networks, passed, Set.of());
    }

    /**
     * @param bySize the size by the VM's instance type, as its node reported it
     * @param networks names of the devices that its networks need, one each
     * @param passed keys of taints that a failover removes or that the VM will tolerate
     * @param replicas nodes to which the DRBD Operator's replicas tie the VM; empty if there are
     *     none
     */
    NodeFit(
            VirtualMachineDefinition vm,
            Map<String, Long> bySize,
            List<String> networks,
            Set<String> passed,
            Set<String> replicas) {
        List<String> accepted = vm.nodes();
        HostNeeds host = vm.host();
        this.selectors = accepted == null ? List.of() : accepted;
        this.needs = host == null ? HostNeeds.NONE : host;
        Map<String, Long> own = needs.amounts();
        this.amounts = new TreeMap<>(bySize.isEmpty() && own != null ? own : bySize);
        networks.forEach(device -> amounts.merge(device, 1L, Long::sum));
        this.passed = passed;
        this.replicas = new TreeSet<>(replicas);
    }

    /**
     * What the best-fitting node lacks; empty if a node can run the VM, or no node is known.
     *
     * @param nodes by name
     */
    Optional<String> lackingOn(Map<String, ClusterFact> nodes) {
        if (replicas.isEmpty() || nodes.isEmpty()) {
            return lackingOnBest(nodes);
        }
        String where = String.join(" and ", replicas);
        ClusterFact node = nodes.get(where);
        if (node == null) {
            return Optional.of(
                    replicas.size() > 1
                            ? "the replicas of all its disks, which are on " + where
                            : "its replicas, whose node %s is gone".formatted(where));
        }
        return lackingOnBest(Map.of(where, node))
                .map(lacking -> "%s; its replicas tie it to %s".formatted(lacking, where));
    }

    private Optional<String> lackingOnBest(Map<String, ClusterFact> nodes) {
        List<String> fewest = null;
        for (Map.Entry<String, ClusterFact> fact : nodes.entrySet()) {
            List<String> lacking =
                    fact.getValue() instanceof NodeFact node
                            ? lackingOn(fact.getKey(), node)
                            : List.of();
            if (lacking.isEmpty()) {
                return Optional.empty();
            }
            if (fewest == null || lacking.size() < fewest.size()) {
                fewest = lacking;
            }
        }
        return Optional.ofNullable(fewest).map(all -> String.join(" and ", all));
    }

    Map<String, Long> amounts() {
        return Map.copyOf(amounts);
    }

    /** The nodes that could take the VM now, if they were empty. */
    Set<String> readyNodes(Map<String, ClusterFact> nodes) {
        return nodes.entrySet().stream()
                .filter(
                        fact ->
                                fact.getValue() instanceof NodeFact node
                                        && node.ready()
                                        && !node.unschedulable()
                                        && lackingOn(fact.getKey(), node).isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Whether another VM has the same needs, and so accepts the same nodes. */
    boolean isLike(NodeFit other) {
        return selectors.equals(other.selectors)
                && needs.equals(other.needs)
                && amounts.equals(other.amounts)
                && passed.equals(other.passed)
                && replicas.equals(other.replicas);
    }

    /** Labels of the nodes that can run the VM; empty for a node whose labels are unknown. */
    List<Map<String, String>> labelsOfFit(Map<String, ClusterFact> nodes) {
        return nodes.entrySet().stream()
                .filter(fact -> fact.getValue() instanceof NodeFact)
                .filter(fact -> lackingOn(fact.getKey(), (NodeFact) fact.getValue()).isEmpty())
                .map(fact -> ((NodeFact) fact.getValue()).labels())
                .map(labels -> labels == null ? Map.<String, String>of() : labels)
                .toList();
    }

    /** What a node lacks. Unknown properties do not count. */
    private List<String> lackingOn(String nodeName, NodeFact node) {
        List<String> lacking = new ArrayList<>();
        if (!replicas.stream().allMatch(nodeName::equals)) {
            lacking.add("its replicas");
        }
        Map<String, String> labels = node.labels();
        if (labels != null
                && !selectors.isEmpty()
                && selectors.stream().noneMatch(s -> NodeSelectors.matches(s, nodeName, labels))) {
            lacking.add("labels " + String.join(", or ", selectors));
        }
        for (String taint : node.taints()) {
            if (keepsOut(taint)) {
                lacking.add("no taint " + taint + " (or add a toleration)");
            }
        }
        processor(node, lacking);
        Map<String, Long> offered = node.allocatable();
        if (offered != null) {
            amounts.forEach(
                    (name, amount) -> {
                        if (offered.getOrDefault(name, 0L) < amount) {
                            lacking.add(shown(name, amount));
                        }
                    });
        }
        return lacking;
    }

    private void processor(NodeFact node, List<String> lacking) {
        String offered = node.processor();
        List<String> wanted = needs.processor();
        if (offered == null || wanted == null) {
            return;
        }
        Set<String> names = Set.copyOf(Arrays.asList(offered.split(",")));
        for (String name : wanted) {
            // A node that lists no capability in this category may still have them.
            String sort = name.substring(0, name.indexOf('/') + 1);
            if (!names.contains(name) && offered.contains(sort)) {
                lacking.add(ability(name));
            }
        }
    }

    private static String ability(String name) {
        String shown = name.substring(name.indexOf('/') + 1);
        return name.startsWith(HostNeeds.MACHINE_TYPE)
                ? "machine type " + shown
                : "a CPU that supports " + (shown.equals(name) ? name : "Hyper-V " + shown);
    }

    private static String shown(String name, long amount) {
        return switch (name) {
            case "memory" -> "%d MiB of memory".formatted(amount >> 20);
            case "cpu" -> "%d CPUs".formatted((amount + 999) / 1000);
            default ->
                    name.startsWith("hugepages-")
                            ? "%d MiB of %s".formatted(amount >> 20, name)
                            : "%d of device %s".formatted(amount, name);
        };
    }

    private boolean keepsOut(String taint) {
        int colon = taint.lastIndexOf(':');
        String effect = taint.substring(colon + 1);
        String pair = taint.substring(0, Math.max(colon, 0));
        String key = pair.split("=", 2)[0];
        if (effect.equals("PreferNoSchedule")
                || passed.contains(key)
                || PASSING.stream().anyMatch(key::startsWith)) {
            return false;
        }
        List<String> tolerations = needs.tolerations();
        return tolerations == null
                || tolerations.stream().noneMatch(t -> tolerates(t, key, pair, effect));
    }

    /**
     * @param pair key and value of the taint; the key alone if it has no value
     */
    private static boolean tolerates(String toleration, String key, String pair, String effect) {
        int colon = toleration.lastIndexOf(':');
        boolean forEffect = colon < 0 || toleration.substring(colon + 1).equals(effect);
        String which = colon < 0 ? toleration : toleration.substring(0, colon);
        String whole = pair.contains("=") ? pair : pair + "=";
        return forEffect && (which.isEmpty() || which.equals(key) || which.equals(whole));
    }
}
