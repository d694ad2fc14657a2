package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership.Meant;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.LostHosts;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.taint.Taints;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All facts on which the decision about a running failover may depend, read at one moment, with the
 * time.
 *
 * @param instanceId the control-plane instance that decides
 * @param fence result of the dry-run start at the source since Close
 * @param topicEnds end offsets of the agents' topics, read after Close
 * @param inspection the source's direct answer to what still runs there, asked after the stop
 * @param desiredStateShown this step has already written the group's {@code desiredState}
 * @param cancelled a user has cancelled or deleted the Failover
 * @param taints DRBD's taints that keep VMs from the target's nodes, if they are to be removed
 * @param frozen what shows that the GroupOwnership is outdated; empty if nothing does
 */
public record Observation(
        Instant now,
        String instanceId,
        Optional<OwnershipSeen> ownership,
        Side source,
        Side target,
        Replication replication,
        Fence fence,
        Optional<Map<String, Long>> topicEnds,
        Optional<SourceInspection> inspection,
        boolean desiredStateShown,
        boolean cancelled,
        Taints taints,
        Optional<String> frozen) {

    /**
     * The VMs of the group at one site.
     *
     * @param meant the {@code desiredState} of the group's object there
     * @param lost neither the API server nor anything else at the site answers, for certain
     * @param unproven VMs that the Grant does not cover, and that may run at the silent other site.
     *     They are not started, and {@code vms} does not contain them
     * @param closedNodes nodes that take no new pods until their disks are released
     */
    public record Side(
            boolean reachable,
            List<Vm> vms,
            Meant meant,
            boolean lost,
            List<String> unproven,
            Set<String> closedNodes) {

        public Side {
            vms = List.copyOf(vms);
            unproven = List.copyOf(unproven);
            closedNodes = Set.copyOf(closedNodes);
        }

        public Side(
                boolean reachable, List<Vm> vms, Meant meant, boolean lost, List<String> unproven) {
            this(reachable, vms, meant, lost, unproven, Set.of());
        }

        public Side(boolean reachable, List<Vm> vms, Meant meant, boolean lost) {
            this(reachable, vms, meant, lost, List.of());
        }

        public Side(boolean reachable, List<Vm> vms) {
            this(reachable, vms, Meant.RUNNING, false);
        }

        Side without(Set<String> names) {
            return names.isEmpty()
                    ? this
                    : new Side(
                            reachable,
                            vms.stream().filter(vm -> !names.contains(vm.name())).toList(),
                            meant,
                            lost,
                            unproven.stream().filter(vm -> !names.contains(vm)).toList(),
                            closedNodes);
        }

        Side withoutHosts(Set<String> hosts) {
            return new Side(
                    reachable,
                    vms.stream().map(vm -> vm.without(hosts)).toList(),
                    meant,
                    lost,
                    unproven,
                    closedNodes);
        }

        /** VMs that have no definition at this site, as far as is known. */
        Set<String> missing() {
            return vms.stream()
                    .filter(vm -> !vm.exists())
                    .map(Vm::name)
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        /** The same site, marked as lost, so that no step waits for it. */
        public Side asLost() {
            return new Side(reachable, vms, meant, true, unproven, closedNodes);
        }

        /**
         * Whether every VM of the group runs here, except VMs that their owners keep off. An
         * unreachable site is not known to run anything.
         */
        public boolean allRunning() {
            return reachable && !vms.isEmpty() && vms.stream().allMatch(Vm::isAsMeant);
        }

        /** Whether all VMs are down, and none is still stopping. */
        public boolean allStopped() {
            return reachable && vms.stream().allMatch(v -> v.power() == Power.DOWN);
        }

        /** Whether every existing VM has this claim, and the fence lists every VM with it. */
        public boolean heldUnder(Claim claim) {
            return reachable && vms.stream().allMatch(v -> v.heldUnder(claim));
        }

        /** Whether all VMs run except those that cannot start before one of these hosts is back. */
        boolean waitsOnlyFor(Set<String> hosts) {
            return reachable
                    && vms.stream()
                            .allMatch(v -> v.power() == Power.UP || v.remains().areOn(hosts));
        }

        boolean anyIs(Power power) {
            return vms.stream().anyMatch(vm -> vm.power() == power);
        }

        boolean allAre(Power power) {
            return vms.stream().allMatch(vm -> vm.power() == power);
        }

        String stillUp(GroupId group) {
            return reachable
                    ? shown(group, v -> v.power() == Power.DOWN)
                    : "its API does not answer";
        }

        String notUp(GroupId group) {
            return reachable ? shown(group, Vm::isAsMeant) : "its API does not answer";
        }

        private String shown(GroupId group, Predicate<Vm> not) {
            return String.join(
                    ", ", vms.stream().filter(not.negate()).map(vm -> vm.shown(group)).toList());
        }

        /**
         * How long this step of the boot order may take: the longest start timeout of the VMs whose
         * turn has come.
         *
         * @param usual for VMs that have no timeout of their own
         */
        Duration startTakes(Duration usual) {
            return vms.stream()
                    .filter(v -> !v.isAsMeant() && v.waitsFor().isEmpty())
                    .map(v -> v.startTimeout().orElse(usual))
                    .max(Duration::compareTo)
                    .orElse(usual);
        }

        /**
         * Whether a new step of the boot order begins, which has its own deadline. It begins only
         * when fewer VMs wait than before, so the number of steps is limited.
         */
        boolean movesOn(Optional<List<String>> before) {
            int now = waiting().size();
            return reachable && before.map(b -> now < b.size()).orElse(now > 0);
        }

        /** VMs whose turn in the boot order has not come. */
        public List<String> waiting() {
            return vms.stream().filter(v -> !v.waitsFor().isEmpty()).map(Vm::name).toList();
        }
    }

    /**
     * A VM on one site.
     *
     * @param exists its definition exists there
     * @param fencedBy the claim with which the fence lists the VM
     * @param waitsFor VMs that come first in the boot order, in words; empty if it is the VM's turn
     * @param startTimeout the VM's own timeout; empty: the deployment's
     * @param remains its VMI, pods and attachments, which could still write
     * @param rests the owner keeps the VM off
     * @param missingPvcs PVCs that its definition names, and that the site does not have
     */
    public record Vm(
            String name,
            boolean exists,
            Power power,
            Optional<Claim> claim,
            Optional<Claim> fencedBy,
            String waitsFor,
            Optional<Duration> startTimeout,
            Remains remains,
            boolean rests,
            List<String> missingPvcs) {

        public Vm {
            missingPvcs = List.copyOf(missingPvcs);
        }

        public Vm(
                String name,
                boolean exists,
                Power power,
                Optional<Claim> claim,
                Optional<Claim> fencedBy,
                String waitsFor,
                Optional<Duration> startTimeout,
                Remains remains) {
            this(
                    name,
                    exists,
                    power,
                    claim,
                    fencedBy,
                    waitsFor,
                    startTimeout,
                    remains,
                    false,
                    List.of());
        }

        public Vm(
                String name,
                boolean exists,
                Power power,
                Optional<Claim> claim,
                Optional<Claim> fencedBy,
                String waitsFor) {
            this(name, exists, power, claim, fencedBy, waitsFor, Optional.empty(), Remains.NONE);
        }

        public Vm(
                String name,
                boolean exists,
                Power power,
                Optional<Claim> claim,
                Optional<Claim> fencedBy) {
            this(name, exists, power, claim, fencedBy, "");
        }

        /**
         * Counts the VM as stopped if it was told to stop and everything left of it is on these
         * hosts, which are off.
         */
        Vm without(Set<String> hosts) {
            return power == Power.BETWEEN && remains.toldToStop() && remains.areOn(hosts)
                    ? new Vm(
                            name,
                            exists,
                            Power.DOWN,
                            claim,
                            fencedBy,
                            waitsFor,
                            startTimeout,
                            Remains.NONE,
                            rests,
                            missingPvcs)
                    : this;
        }

        /** Whether the VM is in the state that it should have where the group runs. */
        boolean isAsMeant() {
            return power == Power.UP || rests;
        }

        private String shown(GroupId group) {
            if (!waitsFor.isEmpty()) {
                return name + " (waits for " + waitsFor + ")";
            }
            return remains.problem().isEmpty()
                    ? name
                    : "%s (KubeVirt: %s; see kubectl describe vmi %s -n %s)"
                            .formatted(name, remains.problem(), name, group.namespace());
        }

        boolean heldUnder(Claim expected) {
            return fencedBy.filter(expected::equals).isPresent()
                    && (!exists || claim.filter(expected::equals).isPresent());
        }
    }

    /**
     * The VMI, launcher pods and attachments of a running or stopping VM.
     *
     * @param hosts their nodes; an empty name stands for a node that is not known
     * @param toldToStop the cluster does not start the VM again
     * @param problem KubeVirt's word for what keeps the VM from running; may be empty
     */
    public record Remains(Set<String> hosts, boolean toldToStop, String problem) {

        public Remains(Set<String> hosts, boolean toldToStop) {
            this(hosts, toldToStop, "");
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
        BETWEEN
    }

    /** The state of the fence at the source. */
    public enum Fence {
        UNTRIED,
        /** The API server refused a dry-run start: the VMs cannot be started there. */
        HOLDS,
        /**
         * The cluster has no admission policy for the fence: a VM that is started there is stopped
         * again.
         */
        REACTIVE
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
                        desiredStateShown,
                        cancelled,
                        taints,
                        frozen);
    }

    /**
     * Ignores what is left of stopping VMs on hosts of the source that are silent and not
     * connected: a user has confirmed that these hosts are off.
     */
    Observation withoutLostHosts(ClusterId from, ClusterId to) {
        Set<String> lost = lostHosts(from, to);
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
                        desiredStateShown,
                        cancelled,
                        taints,
                        frozen);
    }

    Set<String> lostHosts(ClusterId at, ClusterId from) {
        return LostHosts.of(replication, at, from, now);
    }

    /** Names of the group's VMs at both sites. */
    Set<String> members() {
        return Stream.of(source, target)
                .flatMap(side -> side.vms().stream())
                .map(Vm::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** VMs that do not start at the target, because their owners keep them off. */
    Set<String> resting() {
        return target.vms().stream()
                .filter(Vm::rests)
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

    /** The deadline for VMs that begin to start now. */
    Instant stepEnds(Side side, Limits limits) {
        return now.plus(side.startTakes(limits.start()));
    }
}
