package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rule P: when the target of a planned failover may start.
 *
 * <p>For all volumes of all VMs, nothing at the source can write any more, and the target has all
 * data. Silence never means "stopped", "empty" or "no": a fact that was not reported after Close is
 * missing.
 */
public final class PlannedProof {

    /**
     * The gaps of the proof; empty if the target may start.
     *
     * @param from per site id, the end of {@code site-<id>.drbd} that was read after Close: earlier
     *     records prove nothing
     */
    public static List<ProofGap> lacks(
            Replication replication,
            ClusterId source,
            ClusterId target,
            Map<String, Long> from,
            Optional<SourceInspection> inspection,
            Instant now) {
        ProofGaps lacks = new ProofGaps();
        lacks.addAll(leftAt(source, inspection));
        lacks.addAll(volumes(replication, source, target, from, now));
        return lacks.toList();
    }

    /** The VMs that still run at the source, according to its API server. */
    static List<ProofGap> leftAt(ClusterId source, Optional<SourceInspection> inspection) {
        return inspection
                .map(SourceInspection::leftovers)
                .orElseGet(
                        () ->
                                List.of(
                                        ProofGap.forNow(
                                                source
                                                        + " was not asked yet what still runs"
                                                        + " there")));
    }

    /** The gaps in the reports of the node agents. */
    static List<ProofGap> volumes(
            Replication replication,
            ClusterId source,
            ClusterId target,
            Map<String, Long> from,
            Instant now) {
        return each(
                replication,
                now,
                proof -> {
                    proof.lasting(source, target);
                    proof.closed(from, source, target);
                });
    }

    /**
     * The part of the proof that does not depend on the stop of the VMs, so it can be checked
     * before Close.
     */
    static List<ProofGap> lasting(
            Replication replication, ClusterId source, ClusterId target, Instant now) {
        return each(replication, now, proof -> proof.lasting(source, target));
    }

    private static List<ProofGap> each(
            Replication replication, Instant now, Consumer<VolumeProof> question) {
        ProofGaps lacks = new ProofGaps();
        for (GroupVolume volume : replication.volumes()) {
            if (volume.resource().isEmpty()) {
                lacks.add(Set.of(volume.vm()), volume.shown() + ": " + volume.fault(), false);
            } else {
                question.accept(
                        new VolumeProof(replication, volume, volume.resource().get(), now, lacks));
            }
        }
        return lacks.toList();
    }

    private static final class VolumeProof {

        private final Replication replication;
        private final GroupVolume volume;
        private final String resource;
        private final Replicas replicas;
        private final ProofGaps lacks;

        VolumeProof(
                Replication replication,
                GroupVolume volume,
                String resource,
                Instant now,
                ProofGaps lacks) {
            this.replication = replication;
            this.volume = volume;
            this.resource = resource;
            this.replicas =
                    new Replicas(replication, resource, volume.number(), now, Freshness.PROOF);
            this.lacks = lacks;
        }

        void lasting(ClusterId source, ClusterId target) {
            Set<String> receivers =
                    replicas.withDisk(target).stream()
                            .map(NodeReport::node)
                            .collect(Collectors.toSet());
            Stream.of(
                            replicas.silentNodes(source),
                            replicas.silentNodes(target),
                            replicas.unreported(source),
                            replicas.missingDisks(target),
                            replicas.incompleteDisks(target),
                            replicas.writeObstacles(target),
                            replicas.connections(source, receivers::contains),
                            replicas.connections(target, _ -> true),
                            replicas.missingConnections(target, source))
                    .flatMap(List::stream)
                    .forEach(fault -> lack(fault.what(), fault.mayPass()));
        }

        void closed(Map<String, Long> from, ClusterId source, ClusterId target) {
            List<NodeReport> sources = replicas.withDisk(source);
            for (NodeReport report :
                    Stream.of(sources, replicas.withDisk(target)).flatMap(List::stream).toList()) {
                requireReportAfterClose(report, from);
                requireNoPrimaryPeer(report);
            }
            // A VM may run on a node without a disk. If that node is silent, the nodes with a disk
            // are enough: all its writes go to them.
            replication.reportsOf(resource, source).stream()
                    .filter(r -> sources.contains(r) || replicas.isHeard(r))
                    .forEach(this::requireNoWrites);
        }

        private void requireReportAfterClose(NodeReport report, Map<String, Long> from) {
            Long start = from.get(report.siteId());
            require(
                    start != null && report.seenThrough() >= start,
                    report.node(),
                    "nothing heard since Close");
        }

        private void requireNoPrimaryPeer(NodeReport report) {
            for (Peer peer : report.state().peers()) {
                require(
                        !peer.connection().is(CONNECTED) || peer.role().is(SECONDARY),
                        report.node(),
                        peer.name() + " is " + peer.role().text());
            }
        }

        private void requireNoWrites(NodeReport report) {
            DrbdResourceState state = report.state();
            String node = report.node();
            require(state.role().is(SECONDARY), node, "is " + state.role().text());
            for (Volume disk : state.volumes()) {
                if (disk.volume() == volume.number()) {
                    require(!Boolean.TRUE.equals(disk.open()), node, "device is open");
                    require(isZero(disk.upperPending()), node, "requests are pending");
                }
            }
            replicas.dataPeers(report).forEach(peer -> requireNothingInFlight(node, peer));
        }

        private void requireNothingInFlight(String node, Peer peer) {
            require(noneLeft(peer.apInFlightBytes()), node, "data in flight to " + peer.name());
            Optional<PeerVolume> at = replicas.volumeAt(peer);
            // These counters include the requests of a verification, which writes nothing.
            require(
                    at.filter(v -> !Replicas.isVerified(v))
                            .map(v -> noneLeft(v.pending()) && noneLeft(v.unacked()))
                            .orElse(true),
                    node,
                    "writes to " + peer.name() + " are not acknowledged");
        }

        private void require(boolean holds, String who, String otherwise) {
            if (!holds) {
                lack(who + ": " + otherwise, true);
            }
        }

        private void lack(String what, boolean mayPass) {
            lacks.add(
                    Set.of(volume.vm()),
                    volume.shown() + ": " + what + " (DRBD " + resource + ")",
                    mayPass);
        }

        /**
         * This counter must be reported, because it decides about the data: absence is not zero.
         */
        private static boolean isZero(@Nullable Long amount) {
            return amount != null && amount == 0;
        }

        /**
         * Old versions of drbd-utils do not print these counters. Their absence counts as zero,
         * because the other checks make up for it.
         */
        private static boolean noneLeft(@Nullable Long amount) {
            return amount == null || amount == 0;
        }
    }

    private PlannedProof() {}
}
