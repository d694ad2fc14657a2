package io.siterecovery.model;

import io.siterecovery.model.ProtectionGroupSpec.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the VMs of a group start: boot groups 1 to 5, and within a boot group each VM
 * after the VMs in its {@code dependsOn}. VMs stop in the reverse order.
 *
 * <p>Some VM is always next: a dependency that validation refuses is ignored, even if it was
 * stored, so the order has no cycle.
 */
public final class BootOrder {

  private static final int DEFAULT_GROUP = 3;

  private static final BootOrder NONE = new BootOrder(List.of());

  public static BootOrder of(List<Member> members) {
    for (Member member : members) {
      boolean usual = bootGroup(member) == bootGroup(members.getFirst());
      if (!usual || !dependencies(member).isEmpty()) {
        return new BootOrder(members);
      }
    }
    return NONE;
  }

  private final Map<String, Integer> bootGroups = new LinkedHashMap<>();

  /** For each VM, the VMs of the same boot group that start before it. There are no cycles. */
  private final Map<String, Set<String>> after = new LinkedHashMap<>();

  private final Map<String, List<String>> faults = new HashMap<>();
  private final Set<String> unsound = new HashSet<>();
  private final Set<String> readyByAgent = new HashSet<>();

  private BootOrder(List<Member> members) {
    members.forEach(m -> bootGroups.put(m.name(), bootGroup(m)));
    members.forEach(m -> after.put(m.name(), new LinkedHashSet<>()));
    for (int i = 0; i < members.size(); i++) {
      for (String other : dependencies(members.get(i))) {
        depend(members.get(i).name(), other, path(i));
      }
    }
    cutCycles(members);
    members.stream()
        .filter(m -> "GuestAgent".equals(m.readiness()))
        .forEach(m -> readyByAgent.add(m.name()));
  }

  private static int bootGroup(Member member) {
    return member.bootGroup() == null ? DEFAULT_GROUP : member.bootGroup();
  }

  private static List<String> dependencies(Member member) {
    return member.dependsOn() == null ? List.of() : member.dependsOn();
  }

  private static String path(int index) {
    return "virtualMachines[" + index + "].dependsOn: ";
  }

  /** Whether no VM has to wait for another one. */
  public boolean isFlat() {
    return bootGroups.values().stream().distinct().count() < 2
        && after.values().stream().allMatch(Set::isEmpty);
  }

  /** Whether the VM's readiness is determined by its guest agent instead of its probes. */
  public boolean asksGuestAgent(String vm) {
    return readyByAgent.contains(vm);
  }

  /** The faults in the VM's {@code dependsOn}, each with its path in the spec. */
  public List<String> faultsOf(String vm) {
    return faults.getOrDefault(vm, List.of());
  }

  /** Whether the VM is not part of any fault. */
  public boolean isSound(String vm) {
    return !unsound.contains(vm);
  }

  /**
   * Finds the VMs that may not be started yet.
   *
   * @return for each VM that waits, the VMs that have to become ready next
   */
  public Map<String, Set<String>> waitingToStart(Predicate<String> ready) {
    return waiting(ready, after, group -> group);
  }

  /**
   * Finds the VMs that may not be stopped yet.
   *
   * @return for each VM that waits, the VMs that have to be down next
   */
  public Map<String, Set<String>> waitingToStop(Predicate<String> down) {
    Map<String, Set<String>> before = new HashMap<>();
    after.forEach((vm, others) ->
        others.forEach(o -> before.computeIfAbsent(o, _ -> new HashSet<>()).add(vm)));
    return waiting(down, before, group -> -group);
  }

  private Map<String, Set<String>> waiting(
      Predicate<String> done, Map<String, Set<String>> after, IntUnaryOperator rank) {
    Set<String> open = new LinkedHashSet<>(bootGroups.keySet());
    open.removeIf(done);
    OptionalInt turn = open.stream().mapToInt(vm -> rank(vm, rank)).min();
    Map<String, Set<String>> waiting = new LinkedHashMap<>();
    if (turn.isEmpty()) {
      return waiting;
    }
    Map<String, Set<String>> next = new HashMap<>();
    Set<String> all = new TreeSet<>();
    open.stream()
        .filter(vm -> rank(vm, rank) == turn.getAsInt())
        .forEach(vm -> all.addAll(next(vm, open, after, next)));
    for (String vm : open) {
      if (rank(vm, rank) > turn.getAsInt()) {
        waiting.put(vm, all);
      } else if (!next(vm, open, after, next).contains(vm)) {
        waiting.put(vm, next(vm, open, after, next));
      }
    }
    return waiting;
  }

  private int rank(String vm, IntUnaryOperator rank) {
    return rank.applyAsInt(bootGroups.getOrDefault(vm, DEFAULT_GROUP));
  }

  /** The VMs whose turn it is now, among {@code vm} and all VMs that it waits for. */
  private static Set<String> next(
      String vm, Set<String> open, Map<String, Set<String>> after, Map<String, Set<String>> known) {
    Set<String> found = known.get(vm);
    if (found == null) {
      found = new TreeSet<>();
      for (String other : after.getOrDefault(vm, Set.of())) {
        if (open.contains(other)) {
          found.addAll(next(other, open, after, known));
        }
      }
      if (found.isEmpty()) {
        found.add(vm);
      }
      known.put(vm, found);
    }
    return found;
  }

  private void depend(String vm, String other, String path) {
    Integer theirs = bootGroups.get(other);
    int ours = bootGroups.getOrDefault(vm, DEFAULT_GROUP);
    if (theirs == null) {
      fault(vm, path + other + " is not a VM of this group");
    } else if (vm.equals(other)) {
      fault(vm, path + vm + " depends on itself");
    } else if (theirs > ours) {
      fault(
          vm,
          path
              + "%s starts later, in boot group %d; %s is in boot group %d"
                  .formatted(other, theirs, vm, ours));
    } else if (theirs == ours) {
      after.getOrDefault(vm, new HashSet<>()).add(other);
    }
  }

  private void fault(String vm, String what) {
    faults.computeIfAbsent(vm, _ -> new ArrayList<>()).add(what);
    unsound.add(vm);
  }

  /** Removes the dependencies that form a cycle. VMs outside the cycle keep their order. */
  private void cutCycles(List<Member> members) {
    Map<String, Set<String>> unordered = unordered();
    if (unordered.isEmpty()) {
      return;
    }
    Set<String> reported = new HashSet<>();
    for (int i = 0; i < members.size(); i++) {
      String vm = members.get(i).name();
      List<String> cycle = reported.contains(vm) ? List.of() : chain(vm, vm, unordered);
      if (!cycle.isEmpty()) {
        fault(vm, path(i) + "cycle " + String.join(" -> ", cycle));
        reported.addAll(cycle);
      }
    }
    unsound.addAll(reported);
    unordered.forEach((vm, others) ->
        after
            .getOrDefault(vm, new HashSet<>())
            .removeIf(o -> others.contains(o) && !chain(o, vm, unordered).isEmpty()));
  }

  /**
   * The dependencies that cannot be put in order: those of VMs in a cycle, and of VMs that depend
   * on such a VM.
   */
  private Map<String, Set<String>> unordered() {
    Map<String, Set<String>> left = new LinkedHashMap<>();
    after.forEach((vm, others) -> left.put(vm, new LinkedHashSet<>(others)));
    boolean changed = true;
    while (changed) {
      changed = left.values().removeIf(Set::isEmpty);
      left.values().forEach(others -> others.retainAll(left.keySet()));
    }
    return left;
  }

  /** The shortest chain of dependencies from one VM to another; empty if there is none. */
  private static List<String> chain(String from, String to, Map<String, Set<String>> unordered) {
    Map<String, String> cameFrom = new HashMap<>();
    Deque<String> open = new ArrayDeque<>(List.of(from));
    while (!open.isEmpty()) {
      String vm = open.remove();
      for (String other : unordered.getOrDefault(vm, Set.of())) {
        if (cameFrom.putIfAbsent(other, vm) == null) {
          if (other.equals(to)) {
            return path(from, to, cameFrom);
          }
          open.add(other);
        }
      }
    }
    return List.of();
  }

  private static List<String> path(String from, String to, Map<String, String> cameFrom) {
    List<String> chain = new ArrayList<>(List.of(to));
    @Nullable String vm = cameFrom.get(to);
    while (vm != null && !vm.equals(from)) {
      chain.addFirst(vm);
      vm = cameFrom.get(vm);
    }
    chain.addFirst(from);
    return chain;
  }
}
