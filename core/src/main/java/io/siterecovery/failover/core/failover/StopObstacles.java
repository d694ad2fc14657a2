package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.core.proof.DrbdCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reasons for which VMs cannot be seen as stopped at the source, although its API server answers.
 *
 * @param hosts silent hosts that are not connected, each with the VMs that ran there
 * @param attachments VolumeAttachments on nodes where no VM uses them, in words
 * @param locked VMs that must not be stopped until a snapshot, restore or migration of volumes has
 *     ended, in words
 * @param primaries demotions of leftover Primaries that no node agent runs
 * @param hostsStayAway the hosts have been silent for so long that an order does not wait for them
 */
public record StopObstacles(
        Map<String, Set<String>> hosts,
        List<String> attachments,
        List<String> locked,
        List<DrbdCommand> primaries,
        boolean hostsStayAway) {

    public static final StopObstacles NOTHING = new StopObstacles(Map.of(), List.of(), List.of());

    public StopObstacles {
        hosts = new TreeMap<>(hosts);
        attachments = List.copyOf(attachments);
        locked = List.copyOf(locked);
        primaries = List.copyOf(primaries);
    }

    public StopObstacles(
            Map<String, Set<String>> hosts, List<String> attachments, List<String> locked) {
        this(hosts, attachments, locked, List.of(), false);
    }

    /** These end by themselves, so the failover waits for them. */
    Optional<Refusal> locked(GroupId group, ClusterId source) {
        return locked.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Refusal.of(
                                        "SnapshotRunning",
                                        "VMs of %s cannot be stopped while KubeVirt saves, restores"
                                                + " or migrates their disks",
                                        group)
                                .next("wait until it has ended, or cancel it on %s", source)
                                .seen(locked));
    }

    /**
     * An order with {@code force: true} passes over this refusal: a user has confirmed that these
     * hosts are off.
     */
    Optional<Refusal> onLostHosts(GroupId group, ClusterId source, ClusterId target) {
        if (hosts.isEmpty()) {
            return Optional.empty();
        }
        Set<String> vms = new TreeSet<>();
        hosts.values().forEach(vms::addAll);
        String names = String.join(", ", hosts.keySet());
        List<String> seen = new ArrayList<>();
        hosts.forEach(
                (host, on) ->
                        seen.add(
                                "%s ran on %s; its agent is silent, and DRBD on %s is not connected to it"
                                        .formatted(String.join(", ", on), host, target)));
        return Optional.of(
                Refusal.of(
                                "HostLost",
                                "%s cannot be stopped on %s: the host %s does not answer",
                                String.join(", ", vms),
                                source,
                                names)
                        .next(
                                "make sure that %s is off (power it off, or cut its storage"
                                        + " network), then order an emergency with force: true."
                                        + " To do so, %s",
                                names, NextStep.confirmed(group, target))
                        .seen(seen));
    }

    Optional<Refusal> leftoverPrimaries(GroupId group) {
        return primaries.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Refusal.of(
                                        "LeftoverPrimary",
                                        "a node is DRBD Primary for a disk of %s although no VM uses it there, so no other node can open that disk",
                                        group)
                                .next("%s", DrbdCommands.manualAction(primaries)));
    }

    Optional<Refusal> attached(GroupId group, ClusterId source) {
        return attachments.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Refusal.of(
                                        "VolumeAttached",
                                        "disks of %s stay attached on %s where no VM uses them, so"
                                                + " its VMs would never count as stopped",
                                        group,
                                        source)
                                .next(
                                        "see what keeps them there: kubectl describe"
                                                + " volumeattachments on %s; one that is being"
                                                + " deleted waits for its finalizer",
                                        source)
                                .seen(attachments));
    }
}
