package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import io.siterecovery.failover.core.proof.TargetReplicas.Flaw;
import java.time.Instant;
import java.util.ArrayList;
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
 * Rules R, Q, F and N: when the target of an emergency failover may start.
 *
 * <p>The rules apply to all volumes of all VMs, as every replica of the target reports them.
 * Silence never means "stopped". A user's confirmation replaces only facts that DRBD cannot know.
 */
public final class EmergencyProof {

    /**
     * @param from per site id, the end of {@code site-<id>.drbd} that was read after Close: earlier
     *     records prove nothing. Empty before Close: then any fresh report counts, and no VM has to
     *     be stopped yet
     * @param sourceAnswers the API server of the source answers, so its VMs can be stopped
     * @param confirmed a user has confirmed with {@code force: true} that the source runs nothing
     *     of the group, and that hosts of the target may be passed over
     * @param waited {@code DRBD_WAIT_TIME} is over: a disk that is still Consistent will not become
     *     UpToDate by itself
     */
    public record Situation(
            Replication replication,
            ClusterId source,
            ClusterId target,
            Optional<Map<String, Long>> from,
            boolean sourceAnswers,
            Optional<SourceInspection> inspection,
            boolean confirmed,
            boolean waited,
            Instant now) {

        /**
         * With {@code force: true}, a Consistent disk is no obstacle before Close: it may still
         * become UpToDate, so no user has to act yet.
         */
        public Situation(
                Replication replication,
                ClusterId source,
                ClusterId target,
                Optional<Map<String, Long>> from,
                boolean sourceAnswers,
                Optional<SourceInspection> inspection,
                boolean confirmed,
                Instant now) {
            this(
                    replication,
                    source,
                    target,
                    from,
                    sourceAnswers,
                    inspection,
                    confirmed,
                    from.isEmpty(),
                    now);
        }

        /** The same, as if it had been ordered with {@code force: true}. */
        public Situation asConfirmed() {
            return new Situation(
                    replication,
                    source,
                    target,
                    from,
                    sourceAnswers,
                    inspection,
                    true,
                    waited,
                    now);
        }
    }

    private final Situation at;

    /** Nodes on which KubeVirt has placed the waiting VMs; empty if it has placed none. */
    private final Set<String> hosts;

    private final Map<String, TargetReplicas> resources = new TreeMap<>();
    private final ProofGaps lacks = new ProofGaps();
    private final Set<String> passedOver = new TreeSet<>();

    private EmergencyProof(Situation at) {
        this(at, Set.of());
    }

    private EmergencyProof(Situation at, Set<String> hosts) {
        this.at = at;
        this.hosts = hosts;
        at.replication().volumes().stream()
                .flatMap(v -> v.resource().stream())
                .distinct()
                .forEach(r -> resources.put(r, new TargetReplicas(at, r)));
    }

    /** The rule that applies, and what its proof still lacks. */
    public static Evidence judge(Situation at) {
        return new EmergencyProof(at).judge();
    }

    /**
     * Rule N: faults that forbid a start at the target even with {@code force: true}.
     *
     * <p>A connected Primary at the source is no such fault before the source was inspected, if its
     * API server answers: its VM can still be stopped.
     */
    public static List<ProofGap> never(Situation at) {
        EmergencyProof proof = new EmergencyProof(at);
        proof.resources.forEach(proof::never);
        return proof.lacks.toList();
    }

    /** Whether at least one replica of each resource at the target has a report that counts. */
    public static boolean isHeard(Situation at) {
        return new EmergencyProof(at)
                .resources.values().stream().noneMatch(c -> c.heard().isEmpty());
    }

    /**
     * Commands that a user has to type before VMs can write at the site that holds their group.
     * DRBD there may lack its connection to all hosts of the other site, or only to the last
     * Primary.
     *
     * @param hosts nodes on which KubeVirt has placed the VMs: a command on another node does not
     *     help them
     */
    public static List<DrbdCommand> commandsAt(
            ClusterId holder, Replication replication, Set<String> hosts, Instant now) {
        // The other site may have failed before it reported a new disk, and Kafka may have lost its
        // reports. Its name only selects reports.
        ClusterId other =
                replication.reports().stream()
                        .map(NodeReport::cluster)
                        .filter(site -> !site.equals(holder))
                        .findFirst()
                        .orElseGet(() -> new ClusterId("not-" + holder.name()));
        if (isInUseElsewhere(holder, replication, now)) {
            return List.of();
        }
        boolean otherSiteAnswers =
                replication.reports().stream()
                        .filter(r -> !r.cluster().equals(holder))
                        .anyMatch(r -> r.countsAt(now, Freshness.PROOF));
        Situation situation =
                new Situation(
                        replication,
                        other,
                        holder,
                        Optional.empty(),
                        otherSiteAnswers,
                        Optional.empty(),
                        true,
                        now);
        return new EmergencyProof(situation, hosts).judge().commands();
    }

    /** Whether a report that counts shows a node of another site as Primary. */
    private static boolean isInUseElsewhere(
            ClusterId holder, Replication replication, Instant now) {
        Set<String> own = new TreeSet<>();
        for (NodeReport report : replication.reports()) {
            if (report.cluster().equals(holder)) {
                own.add(report.node());
            }
        }
        return replication.reports().stream()
                .filter(report -> report.countsAt(now, Freshness.PROOF))
                .anyMatch(
                        report ->
                                (!own.contains(report.node()) && report.state().role().is(PRIMARY))
                                        || report.state().peers().stream()
                                                .anyMatch(
                                                        peer ->
                                                                peer.connection().is(CONNECTED)
                                                                        && peer.role().is(PRIMARY)
                                                                        && !own.contains(
                                                                                peer.name())));
    }

    private Evidence judge() {
        unknown();
        resources.forEach(this::never);
        resources.forEach(this::flaws);
        if (at.sourceAnswers()) {
            stopped();
            boolean needsConfirmation =
                    resources.values().stream()
                            .map(TargetReplicas::lostPeers)
                            .anyMatch(LostPeers::lostAPrimary);
            List<DrbdCommand> commands =
                    lacks.isEmpty() ? commands(TargetReplicas::needConfirmation) : List.of();
            return evidence(needsConfirmation ? Rule.F : Rule.R, commands);
        }
        ProofGaps quorum = new ProofGaps();
        resources.forEach((resource, replicas) -> quorum(resource, replicas, quorum));
        if (at.replication().volumes().isEmpty() && !at.confirmed()) {
            quorum.add(
                    Set.of(),
                    "its VMs have no disks, so DRBD cannot tell whether %s runs them"
                            .formatted(at.source()),
                    false);
        }
        if (quorum.isEmpty() || !at.confirmed()) {
            lacks.addAll(quorum.toList());
            return evidence(Rule.Q, List.of());
        }
        addDisksInUseAtSource();
        return evidence(Rule.F, lacks.isEmpty() ? commands(_ -> true) : List.of());
    }

    private Evidence evidence(Rule rule, List<DrbdCommand> commands) {
        return new Evidence(rule, lacks.toList(), commands, List.copyOf(passedOver));
    }

    /** A disk without a known DRBD resource proves nothing. */
    private void unknown() {
        for (GroupVolume volume : at.replication().volumes()) {
            if (volume.resource().isEmpty()) {
                String what = volume.shown() + ": " + volume.fault();
                lacks.add(Set.of(volume.vm()), what, false);
            }
        }
    }

    private void never(String resource, TargetReplicas replicas) {
        for (NodeReport report : replicas.heard()) {
            report.state().peers().forEach(peer -> writer(resource, replicas, report, peer));
            if (replicas.isBehind(report)) {
                String what = report.node() + ": disk is Outdated: newer data exists elsewhere";
                lacks.add(lack(resource, what, replicas.mayAnotherBecomeFit(report)));
            }
        }
        if (replicas.fit().isEmpty()) {
            replicas.flaws().stream()
                    .filter(Flaw::never)
                    .forEach(
                            flaw -> lacks.add(lack(resource, flaw.what(), replicas.mayPass(flaw))));
        }
    }

    private void writer(String resource, TargetReplicas replicas, NodeReport report, Peer peer) {
        boolean mayStillStop = at.sourceAnswers() && at.inspection().isEmpty();
        if (peer.connection().is(CONNECTED)
                && peer.role().is(PRIMARY)
                && !replicas.isAtTarget(peer.name())
                && !mayStillStop) {
            String what = ": " + peer.name() + " is connected and Primary: it is writing";
            lacks.add(lack(resource, report.node() + what, true));
        }
        if (peer.connection().is(STAND_ALONE)
                && wasPrimary(resource, peer.name())
                && !replicas.isSurpassed(report)
                && !replicas.followsAnother(report, peer.name())) {
            String what =
                    ": is StandAlone towards %s, which was Primary: split brain suspected"
                            .formatted(peer.name());
            lacks.add(lack(resource, report.node() + what, false));
        }
    }

    /** Adds the flaws of single hosts of the target, unless these hosts may be passed over. */
    private void flaws(String resource, TargetReplicas replicas) {
        if (replicas.areUnknown()) {
            String failed = failedDisks(resource);
            String what =
                    failed.isEmpty()
                            ? "no node of " + at.target() + " has reported a disk of it"
                            : failed;
            lacks.add(lack(resource, what, true));
        }
        for (NodeReport report : replicas.heard()) {
            if (!isHeardSinceClose(report)) {
                lacks.add(lack(resource, report.node() + ": nothing heard since Close", true));
            }
        }
        for (Flaw flaw : replicas.flaws()) {
            if (replicas.mayPassOverOthers()) {
                passedOver.add(flaw.what());
            } else {
                lacks.add(lack(resource, flaw.what(), replicas.mayPass(flaw)));
            }
        }
    }

    private String failedDisks(String resource) {
        Replication all = at.replication();
        return all.numbersOf(resource).stream()
                .map(n -> new Replicas(all, resource, n, at.now(), Freshness.PROOF))
                .flatMap(replicas -> replicas.failedDisks(at.target()).stream())
                .map(Replicas.Fault::what)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /**
     * Rule R: the API server of the source shows that the VMs have stopped. Where DRBD at the
     * target is still connected to the source, rule P has to hold, too.
     */
    private void stopped() {
        if (at.from().isPresent()) {
            lacks.addAll(PlannedProof.leftAt(at.source(), at.inspection()));
        }
        resources.forEach(this::stopped);
    }

    private void stopped(String resource, TargetReplicas replicas) {
        replicas.lostPeers()
                .cutOff()
                .map(r -> r.silence(at.now(), Freshness.PROOF))
                .forEach(passedOver::add);
        replicas.lostPeers().peersWithoutReport().stream()
                .map(node -> node + " is disconnected and never reported the disk")
                .forEach(passedOver::add);
        if (replicas.areConnectedToSource()) {
            Replication remaining =
                    new RemainingReplication(at.replication(), replicas).of(resource);
            lacks.addAll(
                    at.from()
                            .map(
                                    from ->
                                            PlannedProof.volumes(
                                                    remaining,
                                                    at.source(),
                                                    at.target(),
                                                    from,
                                                    at.now()))
                            .orElseGet(
                                    () ->
                                            PlannedProof.lasting(
                                                    remaining,
                                                    at.source(),
                                                    at.target(),
                                                    at.now())));
        }
    }

    /**
     * Rule Q: a replica with a quorum proves that no other node can write. With {@code force: true}
     * one such replica is enough. Without it, each replica needs a quorum, so that a VM can run on
     * any of them.
     */
    private void quorum(String resource, TargetReplicas replicas, ProofGaps quorum) {
        List<NodeReport> asked = replicas.fit().isEmpty() ? replicas.heard() : replicas.fit();
        ProofGaps all = new ProofGaps();
        boolean proven = false;
        for (NodeReport report : asked) {
            List<ProofGap> own =
                    Stream.concat(
                                    QuorumEvidence.lacks(report, replicas.disks(report).toList())
                                            .stream(),
                                    replicas.sharesItsQuorum(report).stream())
                            .map(l -> lack(resource, report.node() + ": " + l.what(), l.mayPass()))
                            .toList();
            proven |= own.isEmpty();
            all.addAll(own);
        }
        if (!proven || !at.confirmed()) {
            quorum.addAll(all.toList());
        }
    }

    /**
     * Rule F accepts the user's confirmation that the source is off, unless a node of the source
     * reports now that a disk is in use.
     */
    private void addDisksInUseAtSource() {
        for (String resource : resources.keySet()) {
            for (NodeReport report : at.replication().reportsOf(resource, at.source())) {
                boolean inUse =
                        report.state().role().is(PRIMARY)
                                || report.state().volumes().stream()
                                        .anyMatch(v -> Boolean.TRUE.equals(v.open()));
                if (inUse && report.countsAt(at.now(), Freshness.PROOF)) {
                    String what = report.node() + ": its agent says that it is in use";
                    lacks.add(lack(resource, what, true));
                }
            }
        }
    }

    private List<DrbdCommand> commands(Predicate<TargetReplicas> which) {
        List<DrbdCommand> commands = new ArrayList<>();
        PromotionPlacement placement = new PromotionPlacement(at, resources, hosts);
        resources.forEach(
                (resource, replicas) -> {
                    placement
                            .bestFor(resource)
                            .filter(best -> !replicas.acceptsWrites(best) && which.test(replicas))
                            .ifPresent(
                                    best ->
                                            commands.add(
                                                    DrbdCommand.regainQuorum(
                                                            best, replicas::isAtTarget)));
                    replicas.olderOnesThatStart()
                            .forEach(r -> commands.add(DrbdCommand.disable(r)));
                    replicas.stillPromoted().forEach(r -> commands.add(DrbdCommand.demote(r)));
                });
        return commands;
    }

    private boolean isHeardSinceClose(NodeReport report) {
        if (at.from().isEmpty()) {
            return true;
        }
        Long start = at.from().get().get(report.siteId());
        return start != null && report.seenThrough() >= start;
    }

    /**
     * Uses the node's last report, however old. A node whose role is unknown may have been Primary.
     */
    private boolean wasPrimary(String resource, String node) {
        return at.replication().reportsOf(resource, at.source()).stream()
                .anyMatch(r -> r.node().equals(node) && !r.state().role().is(SECONDARY));
    }

    private ProofGap lack(String resource, String what, boolean mayPass) {
        return new ProofGap(
                at.replication().vmsOf(resource),
                "%s: %s (DRBD %s)".formatted(at.replication().disksOf(resource), what, resource),
                mayPass);
    }
}
