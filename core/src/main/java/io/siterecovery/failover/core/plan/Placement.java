package io.siterecovery.failover.core.plan;

import io.siterecovery.failover.core.plan.Room.Vm;
import io.siterecovery.model.RecoveryRunStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Predicts whether all VMs of a run fit at its target. Like the scheduler, it gives each VM the
 * node with the most free memory. Nothing is reserved.
 */
final class Placement {

    private static final Comparator<Vm> LARGEST_FIRST =
            Comparator.comparingLong(Vm::memory)
                    .reversed()
                    .thenComparing(vm -> vm.name().toString());

    /**
     * @param suspend the VMs to stop, which are only as many as make room for another VM
     * @param shortfalls what does not fit even then; never names a pod
     */
    record Result(List<String> suspend, List<String> shortfalls) {}

    private final Room room;
    private final Map<String, Map<String, Long>> free = new HashMap<>();
    private final List<Vm> suspendable;
    private final List<String> suspend = new ArrayList<>();

    private Placement(Room room) {
        this.room = room;
        room.free().forEach((node, amounts) -> free.put(node, new HashMap<>(amounts)));
        suspendable = new ArrayList<>(room.suspendable());
        suspendable.sort(LARGEST_FIRST);
    }

    static Result of(Room room) {
        return new Placement(room).place();
    }

    private Result place() {
        List<String> waiting = new ArrayList<>();
        for (List<Vm> stage : room.stages()) {
            for (Vm vm : stage.stream().sorted(LARGEST_FIRST).toList()) {
                if (!place(vm)) {
                    waiting.add(vm.name().toString());
                }
            }
        }
        List<String> shortfalls = new ArrayList<>();
        if (!waiting.isEmpty()) {
            shortfalls.add("no node has room for " + Lists.first(waiting, ", "));
        }
        new TreeMap<>(room.quotas())
                .forEach(
                        (namespace, quota) ->
                                shortfalls.addAll(
                                        quota.exceededBy("the run's VMs", sizes(namespace))));
        return new Result(List.copyOf(suspend), shortfalls);
    }

    private Map<String, Map<String, Long>> sizes(String namespace) {
        return room.stages().stream()
                .flatMap(List::stream)
                .filter(vm -> vm.name().namespace().equals(namespace))
                .collect(
                        Collectors.toMap(
                                vm -> vm.name().name(),
                                Vm::amounts,
                                (first, _) -> first,
                                TreeMap::new));
    }

    /** A node and the VMs that have to leave it. */
    private record Option(String node, List<Vm> stopped, long freeMemory) {}

    private boolean place(Vm vm) {
        if (free.isEmpty() || !free.keySet().containsAll(vm.nodes())) {
            return true;
        }
        Optional<Option> best =
                vm.nodes().stream()
                        .flatMap(node -> option(vm, node).stream())
                        .min(
                                Comparator.comparingInt((Option option) -> option.stopped().size())
                                        .thenComparing(
                                                Option::freeMemory, Comparator.reverseOrder())
                                        .thenComparing(Option::node));
        best.ifPresent(
                option -> {
                    Map<String, Long> left = freeOn(option.node());
                    for (Vm stopped : option.stopped()) {
                        add(left, stopped, 1);
                        suspendable.remove(stopped);
                        suspend.add(stopped.name().toString());
                    }
                    add(left, vm, -1);
                });
        return best.isPresent();
    }

    private Optional<Option> option(Vm vm, String node) {
        Map<String, Long> left = new HashMap<>(freeOn(node));
        List<Vm> stopped = new ArrayList<>();
        for (Vm other : suspendable) {
            if (other.nodes().contains(node)
                    && suspend.size() + stopped.size() < RecoveryRunStatus.MAX_SUSPENDED
                    && lacking(vm, left).stream()
                            .anyMatch(name -> other.amounts().getOrDefault(name, 0L) > 0)) {
                add(left, other, 1);
                stopped.add(other);
            }
        }
        return lacking(vm, left).isEmpty()
                ? Optional.of(new Option(node, stopped, left.getOrDefault("memory", 0L)))
                : Optional.empty();
    }

    private Map<String, Long> freeOn(String node) {
        return free.getOrDefault(node, Map.of());
    }

    private static List<String> lacking(Vm vm, Map<String, Long> left) {
        return vm.amounts().entrySet().stream()
                .filter(need -> need.getValue() > Math.max(0, left.getOrDefault(need.getKey(), 0L)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void add(Map<String, Long> left, Vm vm, int sign) {
        vm.amounts().forEach((name, amount) -> left.merge(name, sign * amount, Long::sum));
    }
}
