package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.ReplicaNodes;
import io.siterecovery.failover.core.group.model.ReplicationHealth;
import io.siterecovery.failover.core.group.power.PowerPolicy;
import io.siterecovery.failover.core.group.power.WaitingVms;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.DivergedData;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionGroupStatus.VolumeStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the status of each member VM at one site. */
final class MemberStatuses {

    private final GroupObservation observed;
    private final ReplicationHealth replication;
    private final UnrecoveredVms unmoved;
    private final DivergedVms diverged;

    MemberStatuses(
            GroupObservation observed,
            ReplicationHealth replication,
            UnrecoveredVms unmoved,
            DivergedVms diverged) {
        this.observed = observed;
        this.replication = replication;
        this.unmoved = unmoved;
        this.diverged = diverged;
    }

    /**
     * @param before the stored status of the group's object
     */
    List<MemberStatus> of(Site site, ProtectionGroupStatus before) {
        WaitingVms waiting = PowerPolicy.waiting(observed, site);
        Indexed<MemberStatus> stored = Indexed.by(MemberStatus::name, members(before).toList());
        ReplicaNodes replicas = new ReplicaNodes(observed.replication(), site.cluster());
        LauncherSizes sizes = new LauncherSizes(observed);
        return site.members().stream()
                .map(
                        m ->
                                member(
                                        site.cluster(),
                                        m,
                                        waiting,
                                        replicas,
                                        sizes,
                                        stored.with(m.name())))
                .toList();
    }

    private MemberStatus member(
            ClusterId site,
            Member member,
            WaitingVms waiting,
            ReplicaNodes replicas,
            LauncherSizes sizes,
            List<MemberStatus> before) {
        List<VolumeStatus> old =
                before.stream()
                        .flatMap(m -> m.volumes() == null ? Stream.of() : m.volumes().stream())
                        .toList();
        String state =
                member.vm().isEmpty()
                        ? "Missing"
                        : switch (member.power()) {
                            case UP -> "Running";
                            case DOWN -> waiting.has(member) ? "Waiting" : "Stopped";
                            case BETWEEN -> member.vm().get().halted() ? "Stopping" : "Starting";
                        };
        List<VolumeStatus> volumes = replication.volumes(site, member.name(), old);
        DivergedData oldDivergence =
                before.stream().findFirst().map(MemberStatus::divergence).orElse(null);
        Optional<String> left = unmoved.why(member.name());
        return new MemberStatus(
                member.name(),
                left.isPresent() && member.power() == Power.DOWN ? "LeftBehind" : state,
                left.or(() -> waiting.reason(member)).orElse(reason(member, state, replicas)),
                volumes.isEmpty() ? null : volumes,
                diverged.of(member.name(), oldDivergence).orElse(null),
                sizes.toStore(member.name()).orElse(null));
    }

    private static Stream<MemberStatus> members(ProtectionGroupStatus status) {
        return status.virtualMachines() == null ? Stream.of() : status.virtualMachines().stream();
    }

    private static @Nullable String reason(Member member, String state, ReplicaNodes replicas) {
        return member.takenBy()
                .map(other -> "belongs to protection group " + other)
                .or(
                        () ->
                                member.vm()
                                        .filter(vm -> isUnderWay(member, vm))
                                        .map(VirtualMachineFact::printableStatus)
                                        .filter(p -> !p.equals(state)))
                .or(
                        () ->
                                member.instance()
                                        .filter(VirtualMachineInstanceFact::isRunning)
                                        .map(VirtualMachineInstanceFact::node)
                                        .flatMap(node -> replicas.remoteDisk(member.name(), node)))
                .orElse(null);
    }

    /** Whether the VM is starting or stopping, or is down although it has to run. */
    private static boolean isUnderWay(Member member, VirtualMachineFact vm) {
        return switch (member.power()) {
            case UP -> false;
            case BETWEEN -> true;
            case DOWN -> !vm.halted();
        };
    }

    /** The {@code currentState} of the group at this site. */
    String currentState(Site site) {
        Set<String> left = observed.notRecoveredAt(site.cluster());
        if (site.members().isEmpty()
                || site.members().stream()
                        .anyMatch(m -> m.vm().isEmpty() && !left.contains(m.name()))) {
            return "unknown";
        }
        if (site.members().stream().allMatch(m -> m.power() == Power.UP)) {
            return "running";
        }
        return site.members().stream().allMatch(m -> m.power() == Power.DOWN) ? "stopped" : "mixed";
    }
}
