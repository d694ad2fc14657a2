package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.DiskState.DUNKNOWN;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_S;
import static io.siterecovery.events.drbd.ReplicationState.VERIFY_T;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Replication.Beat;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads what the replicas of one volume report, and finds the reasons for which a site does not
 * have all of its data.
 *
 * <p>Health checks this while the group runs, and the proof after Close, so that users see a fault
 * before a move fails because of it. A replica without a disk (a tie-breaker, or a client that a VM
 * uses) has no data, so its disk, its connections and its agent are not checked.
 */
public final class Replicas {

    /**
     * @param known false if the fact was not reported, or not recently
     * @param mayPass false if the fault stays until a user acts
     */
    public record Fault(boolean known, boolean mayPass, String what) {}

    private final Replication replication;

    /** Reports of all nodes about the resource. */
    private final List<NodeReport> reports = new ArrayList<>();

    private final Map<ClusterId, List<NodeReport>> bySite = new HashMap<>();
    private final Map<ClusterId, List<NodeReport>> withDisk = new HashMap<>();
    private final Map<ClusterId, List<NodeReport>> heardWithDisk = new HashMap<>();
    private final int number;
    private final Instant now;
    private final Freshness freshness;

    public Replicas(
            Replication replication,
            String resource,
            int number,
            Instant now,
            Freshness freshness) {
        this.replication = replication;
        for (NodeReport report : replication.reportsOf(resource)) {
            reports.add(report);
            bySite.computeIfAbsent(report.cluster(), _ -> new ArrayList<>()).add(report);
        }
        this.number = number;
        this.now = now;
        this.freshness = freshness;
    }

    private List<NodeReport> at(ClusterId site) {
        return bySite.getOrDefault(site, List.of());
    }

    /** Reports of the site's nodes that have a disk of the volume. */
    List<NodeReport> withDisk(ClusterId site) {
        return withDisk.computeIfAbsent(
                site, _ -> at(site).stream().filter(r -> r.disk(number).isPresent()).toList());
    }

    /**
     * The disk state that the site reports now for its own replica. A node without a disk is asked
     * only if no node with a disk is heard.
     */
    public Optional<String> diskAt(ClusterId site) {
        return reporter(site).flatMap(r -> r.volume(number)).map(v -> v.disk().raw());
    }

    /** The replica of the other site, as the node that answers {@link #diskAt} reports it. */
    public Optional<PeerVolume> seenFrom(ClusterId site) {
        Optional<NodeReport> reporter = reporter(site);
        if (reporter.isEmpty()) {
            return Optional.empty();
        }
        List<Peer> peers = dataPeers(reporter.get());
        peers.addAll(reporter.get().state().peers());
        Optional<PeerVolume> atOwnSite = Optional.empty();
        for (Peer peer : peers) {
            Optional<PeerVolume> volume = volumeAt(peer);
            if (volume.isPresent() && reportOf(peer.name(), at(site)).isEmpty()) {
                return volume;
            }
            atOwnSite = atOwnSite.isPresent() ? atOwnSite : volume;
        }
        return atOwnSite;
    }

    private Optional<NodeReport> reporter(ClusterId site) {
        List<NodeReport> heard = heardWithDisk(site);
        return heard.isEmpty()
                ? at(site).stream().filter(this::isHeard).findFirst()
                : Optional.of(heard.getFirst());
    }

    /** Nodes with a disk of the volume whose reports do not count now. */
    public List<Fault> silentNodes(ClusterId site) {
        if (at(site).isEmpty()) {
            return List.of(notReported("no node of " + site + " has reported it"));
        }
        return withDisk(site).stream().filter(r -> !isHeard(r)).map(this::silent).toList();
    }

    private Fault silent(NodeReport report) {
        String what = report.silence(now, freshness);
        boolean moduleLoaded = !(report.beat() instanceof Beat.Heard h) || h.moduleLoaded();
        return moduleLoaded ? notReported(what) : lasting(what);
    }

    /** A site without a replica of its own loses the data together with the other site. */
    public List<Fault> missingDisks(ClusterId site) {
        if (!withDisk(site).isEmpty() || at(site).isEmpty()) {
            return List.of();
        }
        List<Fault> failed = failedDisks(site);
        return failed.isEmpty()
                ? List.of(lasting("no node of " + site + " has a disk of it"))
                : failed;
    }

    /**
     * Disks that DRBD has given up after an I/O error. A VM on such a node uses the disks of other
     * nodes.
     */
    public List<Fault> failedDisks(ClusterId site) {
        return at(site).stream()
                .filter(this::isHeard)
                .filter(report -> report.hasFailedDisk(number))
                .map(report -> lasting("the disk on " + report.node() + " has failed"))
                .toList();
    }

    /** Disks of the site that are not UpToDate. */
    public List<Fault> incompleteDisks(ClusterId site) {
        List<Fault> faults = new ArrayList<>();
        for (NodeReport report : heardWithDisk(site)) {
            report.disk(number)
                    .flatMap(disk -> incomplete(report.node(), disk))
                    .ifPresent(faults::add);
        }
        return faults;
    }

    private static Optional<Fault> incomplete(String node, Volume disk) {
        return disk.disk().is(UP_TO_DATE)
                ? Optional.empty()
                : Optional.of(fault("disk on " + node + " is " + disk.disk().text()));
    }

    /**
     * Roles and pending requests that node agents did not report. The control plane needs both to
     * see that a VM has stopped writing.
     */
    public List<Fault> unreported(ClusterId site) {
        List<Fault> faults = new ArrayList<>();
        heardWithDisk(site)
                .forEach(
                        r -> {
                            if (!r.state().role().is(PRIMARY) && !r.state().role().is(SECONDARY)) {
                                faults.add(
                                        notReported(
                                                "the role of " + r.node() + " was not reported"));
                            }
                            if (r.disk(number).map(Volume::upperPending).isEmpty()) {
                                faults.add(
                                        notReported(
                                                "pending requests on "
                                                        + r.node()
                                                        + " were not reported"));
                            }
                        });
        return faults;
    }

    /** Nodes where a VM cannot stop when it is told to, because its I/O is suspended. */
    public List<Fault> suspendedPrimaries(ClusterId site) {
        return at(site).stream()
                .filter(this::isHeard)
                .filter(r -> r.state().role().is(PRIMARY))
                .flatMap(r -> suspended(r).stream())
                .toList();
    }

    private static Optional<Fault> suspended(NodeReport report) {
        List<String> why = report.state().suspended();
        return why.isEmpty() || why.equals(List.of("no"))
                ? Optional.empty()
                : Optional.of(
                        fault(
                                "I/O on %s is suspended (%s)"
                                        .formatted(report.node(), String.join(",", why))));
    }

    /** Reasons for which DRBD would not let a VM write on the nodes of the site. */
    public List<Fault> writeObstacles(ClusterId site) {
        List<Fault> faults = new ArrayList<>();
        for (NodeReport report : heardWithDisk(site)) {
            DrbdResourceState state = report.state();
            suspended(report).ifPresent(faults::add);
            if (Boolean.TRUE.equals(state.forceIoFailures())) {
                faults.add(lasting("I/O failures are forced on " + report.node()));
            }
            if (report.disk(number).map(Volume::quorum).filter(q -> !q).isPresent()) {
                faults.add(fault("disk on " + report.node() + " has no quorum"));
            }
        }
        return faults;
    }

    /**
     * Faults of the connections from the site's nodes to other nodes that have the data.
     *
     * @param to selects the peers to check, by name
     */
    public List<Fault> connections(ClusterId site, Predicate<String> to) {
        List<Fault> faults = new ArrayList<>();
        for (NodeReport report : heardWithDisk(site)) {
            for (Peer peer : dataPeers(report)) {
                if (to.test(peer.name())) {
                    link(report, peer).ifPresent(faults::add);
                }
            }
        }
        return faults;
    }

    /**
     * Replicas of the site that have no replica of the other site as a peer, and peers whose own
     * agent has not reported the disk.
     */
    public List<Fault> missingConnections(ClusterId site, ClusterId other) {
        List<NodeReport> others = withDisk(other);
        List<Fault> faults = new ArrayList<>();
        for (NodeReport report : heardWithDisk(site)) {
            List<Peer> peers = dataPeers(report);
            if (!others.isEmpty()
                    && peers.stream().allMatch(p -> reportOf(p.name(), others).isEmpty())) {
                faults.add(lasting(report.node() + " has no connection to " + other));
            }
            for (Peer peer : peers) {
                if (!at(other).isEmpty() && reportOf(peer.name(), reports).isEmpty()) {
                    faults.add(
                            notReported(
                                    peer.name() + " holds the disk too and has not reported it"));
                }
            }
        }
        return faults;
    }

    private Optional<Fault> link(NodeReport report, Peer peer) {
        String between = " from " + report.node() + " to " + peer.name();
        if (!peer.connection().is(CONNECTED)) {
            String what = "connection" + between + " is " + peer.connection().text();
            return Optional.of(peer.connection().is(STAND_ALONE) ? lasting(what) : fault(what));
        }
        Optional<PeerVolume> at = volumeAt(peer);
        if (at.isEmpty()) {
            return Optional.of(notReported("replication" + between + " was not reported"));
        }
        if (!isReplicating(at.get())) {
            return Optional.of(
                    fault("replication" + between + " is " + at.get().replication().text()));
        }
        Long outOfSync = at.get().outOfSyncBytes();
        if (outOfSync == null) {
            return Optional.of(notReported("the out-of-sync data" + between + " was not reported"));
        }
        return outOfSync == 0
                ? Optional.empty()
                : Optional.of(
                        fault("data is out of sync" + between + staleLinkRemedy(report, peer)));
    }

    private static String staleLinkRemedy(NodeReport report, Peer peer) {
        if (!StuckReplicas.keepsMarkedBlocks(report, peer)) {
            return "";
        }
        DrbdCommand reconnect = DrbdCommand.reconnect(report, peer);
        if (!StuckReplicas.isStale(report, peer)) {
            // Agents never drop a link over which a VM writes.
            return " (to clear this, run %s; the VM writes without this replica until it reconnects)"
                    .formatted(reconnect.text());
        }
        return reconnect.agentCanRun() && !reconnect.hasFailed()
                ? " (a reconnect by the node agent clears this)"
                : " (to clear this, run " + reconnect.text() + ")";
    }

    /**
     * Whether all writes go to both replicas. A verification does not change that: it only reads.
     */
    private static boolean isReplicating(PeerVolume at) {
        return at.replication().is(ESTABLISHED) || isVerified(at);
    }

    static boolean isVerified(PeerVolume at) {
        return at.replication().is(VERIFY_S) || at.replication().is(VERIFY_T);
    }

    /** Peers that exist and have a disk of the volume, as far as is known. */
    List<Peer> dataPeers(NodeReport report) {
        List<Peer> peers = new ArrayList<>();
        for (Peer peer : report.state().peers()) {
            if (!replication.removed().contains(peer.name()) && carriesData(peer)) {
                peers.add(peer);
            }
        }
        return peers;
    }

    private boolean carriesData(Peer peer) {
        Optional<PeerVolume> at = volumeAt(peer);
        // After a forced promotion DRBD marks every unreachable peer Outdated, even one without a
        // disk. So the disk state of a peer counts only while it is connected.
        if (at.filter(v -> Boolean.TRUE.equals(v.client()) || v.peerDisk().is(DISKLESS))
                .isPresent()) {
            return false;
        }
        return (peer.connection().is(CONNECTED)
                        && at.filter(v -> !v.peerDisk().is(DUNKNOWN)).isPresent())
                || reportOf(peer.name(), reports).map(r -> r.disk(number).isPresent()).orElse(true);
    }

    Optional<PeerVolume> volumeAt(Peer peer) {
        for (PeerVolume volume : peer.volumes()) {
            if (volume.volume() == number) {
                return Optional.of(volume);
            }
        }
        return Optional.empty();
    }

    private static Optional<NodeReport> reportOf(String node, List<NodeReport> among) {
        for (NodeReport report : among) {
            if (report.node().equals(node)) {
                return Optional.of(report);
            }
        }
        return Optional.empty();
    }

    private List<NodeReport> heardWithDisk(ClusterId site) {
        return heardWithDisk.computeIfAbsent(
                site, _ -> withDisk(site).stream().filter(this::isHeard).toList());
    }

    boolean isHeard(NodeReport report) {
        return report.countsAt(now, freshness);
    }

    private static Fault fault(String what) {
        return new Fault(true, true, what);
    }

    private static Fault lasting(String what) {
        return new Fault(true, false, what);
    }

    private static Fault notReported(String what) {
        return new Fault(false, true, what);
    }
}
