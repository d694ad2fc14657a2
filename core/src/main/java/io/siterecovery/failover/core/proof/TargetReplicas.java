package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.DiskState.INCONSISTENT;
import static io.siterecovery.events.drbd.DiskState.OUTDATED;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.proof.EmergencyProof.Situation;
import io.siterecovery.failover.core.proof.Replication.Beat;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sorts the replicas of one resource at the target of an emergency into fit ones, from which a VM
 * could run, and others with their flaws. One fit replica is enough to save the VM.
 */
final class TargetReplicas {

    /**
     * @param never rule N forbids the start because of this flaw while no other replica is fit
     */
    record Flaw(String node, String what, boolean mayPass, boolean never) {}

    private final Situation at;
    private final String resource;
    private final Set<Integer> numbers;
    private final List<NodeReport> heard = new ArrayList<>();
    private final List<NodeReport> fit = new ArrayList<>();
    private final List<Flaw> flaws = new ArrayList<>();
    private final DataAge age;
    private final LostPeers lostPeers;

    /** Replicas that lack writes which another host of the target has. */
    private final List<NodeReport> older = new ArrayList<>();

    /** Hosts with a lasting flaw. They are passed over, because another replica may soon be fit. */
    private final Set<String> hostsWithLastingFlaws = new TreeSet<>();

    TargetReplicas(Situation at, String resource) {
        this.at = at;
        this.resource = resource;
        this.numbers = at.replication().numbersOf(resource);
        for (NodeReport report : at.replication().reportsOf(resource, at.target())) {
            if (disks(report).findAny().isPresent()) {
                hear(report);
            }
        }
        this.age = new DataAge(at.replication().reportsOf(resource, at.source()), at.now());
        this.lostPeers = new LostPeers(at, resource, heard);
        heard.forEach(this::assess);
        setOlderOnesAside();
        waitForUncertainReplicas();
    }

    boolean areUnknown() {
        return heard.isEmpty() && flaws.isEmpty();
    }

    /** Reports that count now, of fit replicas and of others. */
    List<NodeReport> heard() {
        return heard;
    }

    LostPeers lostPeers() {
        return lostPeers;
    }

    List<NodeReport> fit() {
        return fit;
    }

    List<Flaw> flaws() {
        return flaws;
    }

    Set<String> hostsWithLastingFlaws() {
        return hostsWithLastingFlaws;
    }

    /** With {@code force: true}, the other hosts are passed over as soon as one replica is fit. */
    boolean mayPassOverOthers() {
        return hasEnoughFit() && !mayNewerHostReturn();
    }

    /** Whether flaws of other hosts can only delay the start, and not prevent it. */
    boolean hasEnoughFit() {
        return at.confirmed() && !fit.isEmpty();
    }

    /**
     * A forced promotion cannot be undone, and an agent runs it at once. So it waits for a host
     * that has only just stopped reporting, as when its agent restarts, and that may have newer
     * data.
     */
    private boolean mayNewerHostReturn() {
        return fit.stream().noneMatch(this::acceptsWrites)
                && at.replication().reportsOf(resource, at.target()).stream()
                        .filter(
                                report ->
                                        report.hasDisk()
                                                && !heard.contains(report)
                                                && mayReportSoon(report))
                        .anyMatch(
                                silent ->
                                        fit.stream()
                                                .noneMatch(
                                                        r ->
                                                                LostPeers.isConnected(
                                                                        r, silent.node())));
    }

    /** An agent may fail to read DRBD for ever, so that is waited for only if its data is newer. */
    private boolean mayReportSoon(NodeReport report) {
        return report.beat() instanceof Beat.Heard beat
                && beat.moduleLoaded()
                && Freshness.REPORT.isAlive(beat.appendedAt(), at.now())
                && (beat.complete() || fit.stream().allMatch(other -> age.isOlder(other, report)));
    }

    /**
     * Whether the flaw may soon be no obstacle: it disappears by itself, or another replica becomes
     * fit and is enough.
     */
    boolean mayPass(Flaw flaw) {
        return flaw.mayPass() || mayOneBecomeFit(_ -> true);
    }

    /** Whether another host has only flaws that may pass, such as a late report. */
    boolean mayAnotherBecomeFit(NodeReport report) {
        return mayOneBecomeFit(
                node -> !node.equals(report.node()) && !hostsWithLastingFlaws.contains(node));
    }

    /** One host is enough only with {@code force: true}. */
    private boolean mayOneBecomeFit(Predicate<String> hosts) {
        return at.confirmed()
                && flaws.stream()
                        .filter(flaw -> hosts.test(flaw.node()))
                        .collect(Collectors.groupingBy(Flaw::node))
                        .values()
                        .stream()
                        .anyMatch(of -> of.stream().allMatch(Flaw::mayPass));
    }

    /**
     * The node's disks of the group's volumes, including those that have failed while others still
     * work; empty for a node that has none of the data.
     */
    Stream<Volume> disks(NodeReport report) {
        List<Volume> all =
                report.state().volumes().stream()
                        .filter(v -> numbers.contains(v.volume()))
                        .toList();
        return all.stream().allMatch(v -> v.disk().is(DISKLESS)) ? Stream.empty() : all.stream();
    }

    /**
     * A VM must not start from a replica that lost its network before the others did. DRBD does not
     * know there that writes are missing.
     */
    private void setOlderOnesAside() {
        for (NodeReport report : List.copyOf(fit)) {
            heard.stream()
                    .filter(other -> disks(other).allMatch(TargetReplicas::mayBeLatest))
                    .filter(other -> age.isOlder(report, other))
                    .findFirst()
                    .ifPresent(other -> setAside(report, other));
        }
    }

    private void setAside(NodeReport report, NodeReport newer) {
        fit.remove(report);
        older.add(report);
        String what =
                "%s: its data is older than on %s, to which it is not connected"
                        .formatted(report.node(), newer.node());
        flaws.add(new Flaw(report.node(), what, false, true));
    }

    private static boolean mayBeLatest(Volume disk) {
        return disk.disk().is(UP_TO_DATE) || disk.disk().is(CONSISTENT) || disk.disk().is(DISKLESS);
    }

    /**
     * The given replicas, without those that lost the source some seconds before another one to
     * which they are not connected.
     *
     * @param lostAt when each node lost the source. It is the same for all resources, so that all
     *     disks of a VM can be written on one node
     */
    List<NodeReport> latest(List<NodeReport> among, Map<String, Instant> lostAt) {
        return among.stream()
                .filter(
                        report ->
                                among.stream()
                                        .filter(other -> !DataAge.areConnected(report, other))
                                        .filter(other -> !age.hasCaughtUp(report, other))
                                        .noneMatch(
                                                other ->
                                                        lostAt.getOrDefault(
                                                                        other.node(), Instant.MIN)
                                                                .isAfter(
                                                                        lostAt.getOrDefault(
                                                                                report.node(),
                                                                                Instant.MIN))))
                .toList();
    }

    /** Older replicas from which DRBD would let a VM start. */
    List<NodeReport> olderOnesThatStart() {
        return older.stream().filter(this::acceptsWrites).toList();
    }

    /**
     * Whether a fit replica has all data that this one has, and more: what is wrong here then says
     * nothing about the data with which a VM would start.
     */
    boolean isSurpassed(NodeReport report) {
        return fit.stream().anyMatch(other -> age.isOlder(report, other));
    }

    /**
     * Whether the replica copies a fit one that had not lost this peer as it did: both then have
     * the data of the last Primary.
     */
    boolean followsAnother(NodeReport report, String peer) {
        return fit.stream()
                .filter(other -> LostPeers.isConnected(report, other.node()))
                .anyMatch(other -> !isStandAlone(other, peer));
    }

    private static boolean isStandAlone(NodeReport report, String node) {
        return report.state().peers().stream()
                .anyMatch(p -> p.name().equals(node) && p.connection().is(STAND_ALONE));
    }

    /**
     * Whether a disk is Outdated, so newer data exists, and no host of the target is known to have
     * that data. DRBD has marked the disk because another replica was still connected to the
     * Primary: a fit one that lost the source no earlier.
     */
    boolean isBehind(NodeReport report) {
        return disks(report)
                        .filter(disk -> disk.disk().is(OUTDATED))
                        .anyMatch(disk -> !hasCompletePeer(report.state(), disk, this::isAtTarget))
                && fit.stream().noneMatch(other -> age.isAsRecent(other, report));
    }

    /**
     * While one replica may soon be fit, lasting flaws of other hosts must not end the wait for it.
     */
    private void waitForUncertainReplicas() {
        List<String> heardHosts = heard.stream().map(NodeReport::node).toList();
        if (fit.isEmpty() && mayOneBecomeFit(heardHosts::contains)) {
            flaws.stream()
                    .filter(flaw -> !flaw.mayPass())
                    .map(Flaw::node)
                    .forEach(hostsWithLastingFlaws::add);
            flaws.replaceAll(flaw -> new Flaw(flaw.node(), flaw.what(), true, flaw.never()));
        }
    }

    private void hear(NodeReport report) {
        if (!report.countsAt(at.now(), Freshness.PROOF)) {
            String silence = report.silence(at.now(), Freshness.PROOF);
            flaws.add(new Flaw(report.node(), silence, mayComeBack(report), false));
        } else {
            heard.add(report);
        }
    }

    private void assess(NodeReport report) {
        List<Flaw> own = flaws(report);
        if (own.isEmpty()) {
            fit.add(report);
        }
        flaws.addAll(own);
    }

    /**
     * A host that has been silent for longer is not waited for, unless all hosts of the target are
     * silent: then their records are late, and say nothing about a single host.
     */
    private boolean mayComeBack(NodeReport report) {
        return switch (report.beat()) {
            case Beat.Silent _ -> true;
            case Beat.Heard heard ->
                    heard.moduleLoaded()
                            && (Freshness.REPORT.isAlive(heard.appendedAt(), at.now())
                                    || allAreSilent());
        };
    }

    private boolean allAreSilent() {
        return at.replication().reports().stream()
                .filter(r -> r.cluster().equals(at.target()))
                .noneMatch(r -> r.countsAt(at.now(), Freshness.REPORT));
    }

    private List<Flaw> flaws(NodeReport report) {
        DrbdResourceState state = report.state();
        String node = report.node();
        List<Flaw> own = new ArrayList<>();
        if (!mayBeForced(report)) {
            disks(report)
                    .filter(disk -> !disk.disk().is(UP_TO_DATE))
                    // A live UpToDate peer would end the state Consistent, so that link is dead.
                    .filter(
                            disk ->
                                    disk.disk().is(CONSISTENT)
                                            || !hasCompletePeer(state, disk, this::servesAtTarget))
                    .map(disk -> incomplete(report, disk))
                    .forEach(own::add);
        }
        if (state.suspended().stream().anyMatch(s -> !s.equals("no") && !s.equals("quorum"))) {
            own.add(suspended(node, state.suspended()));
        }
        if (Boolean.TRUE.equals(state.forceIoFailures())) {
            own.add(new Flaw(node, node + ": I/O failures are forced", false, true));
        }
        return own;
    }

    /** LINSTOR suspends writes for each snapshot, for some seconds at most. */
    private Flaw suspended(String node, List<String> why) {
        String what = "%s: I/O is suspended (%s)".formatted(node, String.join(",", why));
        return why.contains("user")
                ? new Flaw(
                        node,
                        "%s; if no snapshot is being made, type there: %s"
                                .formatted(what, DrbdCommands.resume(resource)),
                        true,
                        true)
                : new Flaw(node, what, false, true);
    }

    private Flaw incomplete(NodeReport report, Volume disk) {
        String node = report.node();
        boolean isElsewhere = hasCompletePeer(report.state(), disk, _ -> true);
        if (disk.disk().is(DISKLESS)) {
            String what = "%s: its disk of volume %d has failed".formatted(node, disk.volume());
            return isElsewhere
                    ? new Flaw(node, what, true, false)
                    : new Flaw(node, what + " and no connected peer has the data", true, true);
        }
        return disk.disk().is(INCONSISTENT) && !isElsewhere
                ? new Flaw(
                        node,
                        node + ": disk is Inconsistent and no connected peer has the data",
                        false,
                        true)
                : new Flaw(node, node + ": has no disk that is UpToDate", true, false);
    }

    /**
     * Replicas between the two halves of a forced promotion. If a VM opened the disk now, the node
     * could not be demoted, and would stay Primary after that VM has stopped.
     */
    List<NodeReport> stillPromoted() {
        return heard.stream()
                .filter(report -> at.from().isPresent() && report.state().role().is(PRIMARY))
                .filter(
                        report ->
                                report.state().volumes().stream()
                                        .noneMatch(v -> Boolean.TRUE.equals(v.open())))
                .toList();
    }

    /** Whether DRBD accepts writes on this node without a command from a user. */
    boolean acceptsWrites(NodeReport report) {
        return report.state().role().is(PRIMARY)
                || (Boolean.TRUE.equals(report.state().mayPromote())
                        && disks(report).noneMatch(disk -> disk.disk().is(CONSISTENT)));
    }

    /**
     * Whether a user's confirmation is enough to use a disk that is Consistent.
     *
     * <p>DRBD reports Consistent if it does not know whether the data is the latest: for a moment
     * after the last Primary has vanished, and permanently without a quorum. A user who has made
     * sure that the source is off knows that it is, and has to tell DRBD by a command on the node.
     */
    boolean mayBeForced(NodeReport report) {
        return at.confirmed()
                && (!at.sourceAnswers() || lostPeers.areMissing() || isConnectedToSource(report))
                && disks(report)
                        .allMatch(
                                v ->
                                        v.disk().is(UP_TO_DATE)
                                                || (v.disk().is(CONSISTENT)
                                                        && (at.waited()
                                                                || Boolean.FALSE.equals(
                                                                        v.quorum()))));
    }

    private static boolean hasCompletePeer(
            DrbdResourceState state, Volume volume, Predicate<String> which) {
        return state.peers().stream()
                .filter(p -> p.connection().is(CONNECTED) && which.test(p.name()))
                .flatMap(p -> p.volumes().stream())
                .anyMatch(v -> v.volume() == volume.volume() && v.peerDisk().is(UP_TO_DATE));
    }

    /**
     * Whether a connected peer is a node of the target that can be relied on for reads. DRBD calls
     * the link to a failed node Connected until its timeout, but that node's agent is missed
     * sooner.
     */
    private boolean servesAtTarget(String node) {
        return at.replication().reportsOf(resource, at.target()).stream()
                .anyMatch(r -> r.node().equals(node) && !mayHaveJustFailed(r));
    }

    private boolean mayHaveJustFailed(NodeReport report) {
        return report.beat() instanceof Beat.Heard beat
                && (!beat.moduleLoaded()
                        || (!Freshness.PROOF.isAlive(beat.appendedAt(), at.now())
                                && beat.appendedAt()
                                        .plus(SiteLink.NOTICED_WITHIN)
                                        .isAfter(at.now())));
    }

    boolean isAtTarget(String node) {
        return at.replication().reportsOf(resource, at.target()).stream()
                .anyMatch(r -> r.node().equals(node));
    }

    /**
     * Whether no fit replica is certain to have the latest data. Then a user has to confirm it to
     * DRBD on the node.
     */
    boolean needConfirmation() {
        return !fit.isEmpty() && fit.stream().allMatch(this::isUncertain);
    }

    private boolean isUncertain(NodeReport report) {
        return disks(report)
                .filter(disk -> !disk.disk().is(DISKLESS))
                .anyMatch(
                        disk -> !disk.disk().is(UP_TO_DATE) || Boolean.FALSE.equals(disk.quorum()));
    }

    /**
     * A quorum excludes only hosts that are not connected. A connected host of the source may open
     * the disk for a VM at any moment, and its API server, which could forbid that, is silent.
     */
    Optional<ProofGap> sharesItsQuorum(NodeReport here) {
        return at.replication().reportsOf(resource, at.source()).stream()
                .map(NodeReport::node)
                .filter(node -> LostPeers.isConnected(here, node))
                .findFirst()
                .map(
                        node ->
                                ProofGap.forNow(
                                        "is connected to %s, which may start VMs at any moment"
                                                .formatted(node)));
    }

    boolean areConnectedToSource() {
        return heard.stream().anyMatch(this::isConnectedToSource);
    }

    private boolean isConnectedToSource(NodeReport here) {
        return at.replication().reportsOf(resource, at.source()).stream()
                .filter(s -> disks(s).findAny().isPresent())
                .anyMatch(s -> LostPeers.isConnected(here, s.node()));
    }
}
