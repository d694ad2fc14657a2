package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.refusal.PendingVms;
import io.siterecovery.failover.core.replication.NodeVerdicts;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.UnprotectedVm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of all facts that a decision about a running failover may depend on, including the
 * time.
 *
 * @param instanceId the control-plane instance that decides
 * @param fence result of the test of the fence at the source since Close
 * @param topicEnds end offsets of the agents' topics, read after Close
 * @param inspection what is still running at the source, read from its API server after the stop
 * @param desiredStateWritten this step has already written the group's {@code desiredState}
 * @param cancelled a user has cancelled or deleted the Failover
 * @param taints DRBD's taints that keep VMs off the target's nodes, if they are to be removed
 * @param frozen evidence that the GroupOwnership is outdated; empty if there is none
 * @param obstacles what would keep VMs from starting at the target; known until they are stopped
 */
public record Observation(
    Instant now,
    String instanceId,
    Optional<ObservedOwnership> ownership,
    Side source,
    Side target,
    Replication replication,
    Fence fence,
    Optional<Map<String, Long>> topicEnds,
    Optional<SourceInspection> inspection,
    boolean desiredStateWritten,
    boolean cancelled,
    Taints taints,
    Optional<String> frozen,
    Hold hold,
    List<Obstacle> obstacles) {

  /** The Failover's {@code spec.hold}. */
  public enum Hold {
    NONE,
    SET,
    /** The Failover has to give way to an emergency failover; see {@link Preemption}. */
    PREEMPTED
  }

  /**
   * The VMs of the group at one site. Each VM that the group lists or selects is in exactly one of
   * {@code vms}, {@code unjoined} and {@code notRecovered}, so that each gets an outcome.
   *
   * @param desired the {@code desiredState} of the group's object there
   * @param lost the whole site is confirmed to be down, not only its API server
   * @param closedNodes nodes that take no new pods because of the start-up taint
   * @param missingPolicies network policies that the VMs have at the other site, and would lack
   *     here
   * @param unjoined VMs that the group lists or selects, and that have not joined it
   * @param notRecovered listed VMs that the GroupOwnership keeps from starting here
   */
  public record Side(
      boolean reachable,
      List<Vm> vms,
      DesiredPower desired,
      boolean lost,
      Set<String> closedNodes,
      List<String> missingPolicies,
      List<UnprotectedVm> unjoined,
      List<String> notRecovered) {
    public Side {
      vms = List.copyOf(vms);

      closedNodes = Set.copyOf(closedNodes);
      missingPolicies = List.copyOf(missingPolicies);
      unjoined = List.copyOf(unjoined);
      notRecovered = List.copyOf(notRecovered);
    }

    public Side(
        boolean reachable,
        List<Vm> vms,
        DesiredPower desired,
        boolean lost,
        Set<String> closedNodes) {
      this(reachable, vms, desired, lost, closedNodes, List.of(), List.of(), List.of());
    }

    public Side(boolean reachable, List<Vm> vms) {
      this(reachable, vms, DesiredPower.RUNNING, false, Set.of());
    }

    Side without(Set<String> names) {
      return names.isEmpty()
          ? this
          : new Side(
              reachable,
              vms.stream().filter(vm -> !names.contains(vm.name())).toList(),
              desired,
              lost,
              closedNodes,
              missingPolicies,
              unjoined,
              notRecovered);
    }

    Side withoutHosts(Set<String> hosts) {
      return new Side(
          reachable,
          vms.stream().map(vm -> vm.without(hosts)).toList(),
          desired,
          lost,
          closedNodes,
          missingPolicies,
          unjoined,
          notRecovered);
    }

    /** VMs that are not known to exist at this site. */
    Set<String> missing() {
      return vms.stream()
          .filter(vm -> !vm.exists())
          .map(Vm::name)
          .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The same site, marked as lost, so that no step waits for it. */
    public Side asLost() {
      return new Side(
          reachable, vms, desired, true, closedNodes, missingPolicies, unjoined, notRecovered);
    }

    /**
     * Whether every VM of the group runs here, except VMs that their owners keep off. An
     * unreachable site is not known to run anything.
     */
    public boolean allRunning() {
      return reachable && !vms.isEmpty() && vms.stream().allMatch(Vm::isAsDesired);
    }

    /** Whether all VMs are down, and none is still stopping. */
    public boolean allStopped() {
      return reachable && vms.stream().allMatch(v -> v.power() == Power.DOWN);
    }

    /** Whether every existing VM has this fencing token, and the fence lists every VM with it. */
    public boolean isFencedWith(FencingToken token) {
      return reachable && vms.stream().allMatch(v -> v.isFencedWith(token));
    }

    /** Whether a running VM has a fencing token of an earlier epoch. */
    boolean hasTokenBefore(long epoch) {
      return vms.stream()
          .filter(vm -> !vm.keptOff())
          .flatMap(vm -> vm.token().stream())
          .anyMatch(token -> token.epoch() < epoch);
    }

    /** Whether all VMs run except those that cannot start before one of these hosts is back. */
    boolean waitsOnlyFor(Set<String> hosts) {
      return reachable && vms.stream().allMatch(v -> v.isAsDesired() || v.remains().areOn(hosts));
    }

    /** The VMs of which something is left on a node with such a verdict, by node. */
    Map<String, Set<String>> vmsOn(Predicate<NodeVerdict> which) {
      Map<String, Set<String>> byNode = new TreeMap<>();
      for (Vm vm : vms) {
        vm.remains()
            .down()
            .forEach((node, verdict) -> {
              if (vm.power() != Power.DOWN && which.test(verdict)) {
                byNode.computeIfAbsent(node, _ -> new TreeSet<>()).add(vm.name());
              }
            });
      }
      return byNode;
    }

    boolean anyIs(Power power) {
      return vms.stream().anyMatch(vm -> vm.power() == power);
    }

    boolean allAre(Power power) {
      return vms.stream().allMatch(vm -> vm.power() == power);
    }

    PendingVms stillUp(GroupId group) {
      return pending(group, vm -> vm.power() != Power.DOWN);
    }

    PendingVms notUp(GroupId group) {
      return pending(group, vm -> !vm.isAsDesired());
    }

    private PendingVms pending(GroupId group, Predicate<Vm> which) {
      return new PendingVms(
          reachable,
          group.namespace(),
          vms.stream()
              .filter(which)
              .map(vm ->
                  new PendingVms.Vm(
                      vm.name(), vm.waitsFor(), vm.remains().problem(), vm.remains().down()))
              .toList());
    }

    /**
     * How long this step of the boot order may take: the longest start timeout of the VMs that are
     * starting.
     *
     * @param usual for VMs that have no timeout of their own
     */
    Duration startTimeout(Duration usual) {
      return vms.stream()
          .filter(v -> !v.isAsDesired() && v.waitsFor().isEmpty())
          .map(v -> v.startTimeout().orElse(usual))
          .max(Duration::compareTo)
          .orElse(usual);
    }

    /**
     * Whether a new step of the boot order begins, which has its own deadline. It begins only when
     * fewer VMs wait than before, so the number of steps is limited.
     */
    boolean beginsNextBootStep(Optional<List<String>> before) {
      int now = waiting().size();
      return reachable && before.map(b -> now < b.size()).orElse(now > 0);
    }

    /** VMs that are waiting for others in the boot order. */
    public List<String> waiting() {
      return vms.stream().filter(v -> !v.waitsFor().isEmpty()).map(Vm::name).toList();
    }
  }

  /**
   * A VM on one site.
   *
   * @param exists the VirtualMachine exists there
   * @param fencedBy the fencing token with which the fence lists the VM
   * @param waitsFor VMs that come earlier in the boot order, as text; empty if the VM may start
   * @param startTimeout the VM's own timeout; empty: the deployment's
   * @param remains its VMI, pods and attachments, which could still write
   * @param keptOff the owner keeps the VM off
   * @param missingPvcs PVCs that the VM references and the site does not have
   */
  public record Vm(
      String name,
      boolean exists,
      Power power,
      Optional<FencingToken> token,
      Optional<FencingToken> fencedBy,
      String waitsFor,
      Optional<Duration> startTimeout,
      Remains remains,
      boolean keptOff,
      List<String> missingPvcs) {

    public Vm {
      missingPvcs = List.copyOf(missingPvcs);
    }

    public Vm(
        String name,
        boolean exists,
        Power power,
        Optional<FencingToken> token,
        Optional<FencingToken> fencedBy,
        String waitsFor,
        Optional<Duration> startTimeout,
        Remains remains) {
      this(name, exists, power, token, fencedBy, waitsFor, startTimeout, remains, false, List.of());
    }

    public Vm(
        String name,
        boolean exists,
        Power power,
        Optional<FencingToken> token,
        Optional<FencingToken> fencedBy) {
      this(name, exists, power, token, fencedBy, "", Optional.empty(), Remains.NONE);
    }

    /**
     * Counts the VM as stopped if its stop was requested and all that remains of it is on these
     * hosts, which are off.
     */
    Vm without(Set<String> hosts) {
      return power == Power.BETWEEN && remains.stopRequested() && remains.areOn(hosts)
          ? new Vm(
              name,
              exists,
              Power.DOWN,
              token,
              fencedBy,
              waitsFor,
              startTimeout,
              Remains.NONE,
              keptOff,
              missingPvcs)
          : this;
    }

    /** Whether the VM is in its desired state for the active site. */
    boolean isAsDesired() {
      return power == Power.UP || keptOff;
    }

    boolean isFencedWith(FencingToken expected) {
      return fencedBy.filter(expected::equals).isPresent()
          && (!exists || token.filter(expected::equals).isPresent());
    }
  }

  /**
   * The VMI, launcher pods and attachments of a running or stopping VM.
   *
   * @param hosts their nodes; an empty name stands for an unknown node
   * @param stopRequested the stop was requested, so the cluster does not restart the VM
   * @param problem KubeVirt's status for what keeps the VM from running; may be empty
   * @param down those of the nodes that are dead, or suspected to be
   */
  public record Remains(
      Set<String> hosts, boolean stopRequested, String problem, Map<String, NodeVerdict> down) {

    public Remains(Set<String> hosts, boolean stopRequested) {
      this(hosts, stopRequested, "", Map.of());
    }

    public static final Remains NONE = new Remains(Set.of(), false);

    public Remains {
      hosts = Set.copyOf(hosts);
    }

    boolean areOn(Set<String> these) {
      return !hosts.isEmpty() && these.containsAll(hosts);
    }
  }

  /** UP: its VMI runs. DOWN: neither VMI nor launcher pod nor attachment is left. */
  public enum Power {
    UP,
    DOWN,
    BETWEEN,
    /** Its VMI shows that it runs, but DRBD does not confirm that. */
    UNKNOWN
  }

  /** The state of the fence at the source. */
  public enum Fence {
    UNTRIED,
    /** The API server enforces it: nothing can start the VMs or open their disks there. */
    HOLDS,
    /** The API server does not. Only an emergency failover goes on. */
    NOT_ENFORCED
  }

  Observation without(Set<String> vms) {
    return vms.isEmpty()
        ? this
        : new Observation(
            now,
            instanceId,
            ownership,
            source.without(vms),
            target.without(vms),
            replication.without(vms),
            fence,
            topicEnds,
            inspection.map(i -> i.without(vms)),
            desiredStateWritten,
            cancelled,
            taints,
            frozen,
            hold,
            obstacles.stream().filter(one -> !vms.contains(one.vm())).toList());
  }

  /** Ignores what remains of stopping VMs on source hosts that are confirmed to be off. */
  Observation withoutHosts(Set<String> lost) {
    return lost.isEmpty()
        ? this
        : new Observation(
            now,
            instanceId,
            ownership,
            source.withoutHosts(lost),
            target,
            replication,
            fence,
            topicEnds,
            inspection.map(i -> i.withoutHosts(lost)),
            desiredStateWritten,
            cancelled,
            taints,
            frozen,
            hold,
            obstacles);
  }

  NodeVerdicts nodes() {
    return replication.verdicts(now);
  }

  /** Names of the group's VMs at both sites. */
  Set<String> members() {
    return Stream.of(source, target)
        .flatMap(side -> side.vms().stream())
        .map(Vm::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** VMs that do not start at the target, because their owners keep them off. */
  Set<String> keptOff() {
    return target.vms().stream()
        .filter(Vm::keptOff)
        .map(Vm::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The same with these VMs only. */
  Observation of(Set<String> vms) {
    Set<String> others = members();
    others.removeAll(vms);
    return without(others);
  }

  boolean isPast(Instant deadline) {
    return now.isAfter(deadline);
  }
}
