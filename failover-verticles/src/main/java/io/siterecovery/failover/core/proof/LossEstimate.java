package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Replication.Beat;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Estimates the data that a failover lost.
 *
 * @param bytes upper limit; empty if it is unknown
 * @param inSyncAt the last moment when all volumes were in sync
 * @param volumes for each volume, the last reported state of every replica and the report's age
 */
public record LossEstimate(
        Verdict verdict, Optional<Long> bytes, Optional<Instant> inSyncAt, List<String> volumes) {

    public enum Verdict {
        NO_LOSS("NoLoss"),
        LOSSY("Lossy"),
        UNKNOWN("Unknown");

        private final String word;

        Verdict(String word) {
            this.word = word;
        }

        /** The word in the status of a Failover. */
        public String word() {
            return word;
        }
    }

    public LossEstimate {
        volumes = List.copyOf(volumes);
    }

    /** No loss: nothing could write any more, and the target had all data. */
    public static LossEstimate none(Replication replication, Instant now) {
        return new LossEstimate(
                Verdict.NO_LOSS, Optional.of(0L), Optional.of(now), lastReports(replication, now));
    }

    /**
     * Estimates the loss of an emergency from the last reports of the source.
     *
     * <p>The target cannot see which writes it lacks: after a disconnection only the Primary counts
     * them. With a quorum, no node could write after the target had been disconnected, and with
     * protocol C all earlier writes are at both sites. Without a quorum, later writes are unknown.
     */
    public static LossEstimate of(
            Rule rule, Replication replication, ClusterId source, ClusterId target, Instant now) {
        List<LossEstimate> each =
                replication.volumes().stream()
                        .flatMap(v -> v.resource().stream())
                        .distinct()
                        .map(
                                r ->
                                        of(
                                                rule,
                                                replication.reportsOf(r, source),
                                                replication.reportsOf(r, target),
                                                now))
                        .toList();
        LossEstimate worst = each.stream().reduce(none(replication, now), LossEstimate::worse);
        return new LossEstimate(
                worst.verdict(), worst.bytes(), worst.inSyncAt(), lastReports(replication, now));
    }

    private static LossEstimate of(
            Rule rule, List<NodeReport> from, List<NodeReport> to, Instant now) {
        // The last report of a dead host would still say that it is connected and in sync.
        List<NodeReport> targets = heard(to, now);
        List<NodeReport> sources = rule == Rule.R ? heard(from, now) : from;
        List<NodeReport> disks = sources.stream().filter(NodeReport::hasDisk).toList();
        boolean connected = links(targets, disks).anyMatch(p -> p.connection().is(CONNECTED));
        boolean acknowledgedByBoth =
                !targets.isEmpty()
                        && links(targets, sources).allMatch(p -> "C".equals(p.protocol()));
        Optional<Instant> inSyncAt =
                sources.stream()
                        .flatMap(
                                s ->
                                        links(List.of(s), targets)
                                                .flatMap(p -> DataAge.lastInSync(s, p)))
                        .max(Instant::compareTo);
        // With protocol A, a host that has died may have had writes that no other host got,
        // even if it was no longer Primary.
        boolean lostWithItsHost =
                rule == Rule.R
                        && !acknowledgedByBoth
                        && from.stream()
                                .filter(report -> !sources.contains(report))
                                .anyMatch(NodeReport::hasDisk);
        boolean unseen = lostWithItsHost || (rule == Rule.Q && anyInconsistent(sources, targets));
        boolean nothingLost =
                switch (rule) {
                    case P -> true;
                    case R -> connected && !lostWithItsHost;
                    case Q -> acknowledgedByBoth && !unseen;
                    case F -> false;
                };
        if (nothingLost) {
            return new LossEstimate(Verdict.NO_LOSS, Optional.of(0L), Optional.of(now), List.of());
        }
        Optional<Long> lacking = lacking(links(sources, targets).toList());
        boolean counted = rule != Rule.F && !unseen && lacking.isPresent();
        return new LossEstimate(
                counted ? Verdict.LOSSY : Verdict.UNKNOWN,
                counted ? lacking : Optional.empty(),
                inSyncAt.filter(_ -> !lostWithItsHost),
                List.of());
    }

    /**
     * An Inconsistent replica counts for DRBD's quorum. The source may have gone on writing with it
     * alone, while the complete replica at the target was off.
     */
    private static boolean anyInconsistent(List<NodeReport> sources, List<NodeReport> targets) {
        return Stream.concat(
                        targets.stream()
                                .flatMap(r -> r.state().volumes().stream())
                                .map(Volume::disk),
                        links(sources, targets)
                                .flatMap(p -> p.volumes().stream())
                                .map(PeerVolume::peerDisk))
                .anyMatch(disk -> disk.is(DiskState.INCONSISTENT));
    }

    private static List<NodeReport> heard(List<NodeReport> reports, Instant now) {
        return reports.stream().filter(r -> r.countsAt(now, Freshness.PROOF)).toList();
    }

    /**
     * The connections of the nodes {@code from} to the nodes {@code to}, as the former report them.
     */
    private static Stream<Peer> links(List<NodeReport> from, List<NodeReport> to) {
        return from.stream()
                .flatMap(r -> r.state().peers().stream())
                .filter(p -> to.stream().anyMatch(t -> t.node().equals(p.name())));
    }

    /** The most that one of the receivers lacks; empty if any figure was not reported. */
    private static Optional<Long> lacking(List<Peer> receivers) {
        long most = 0;
        for (Peer peer : receivers) {
            long behind = 0;
            for (PeerVolume volume : peer.volumes()) {
                if (volume.outOfSyncBytes() == null || peer.apInFlightBytes() == null) {
                    return Optional.empty();
                }
                behind += volume.outOfSyncBytes();
            }
            most = Math.max(most, behind + Objects.requireNonNullElse(peer.apInFlightBytes(), 0L));
        }
        return receivers.isEmpty() ? Optional.empty() : Optional.of(most);
    }

    private LossEstimate worse(LossEstimate other) {
        Verdict worst = verdict.compareTo(other.verdict) > 0 ? verdict : other.verdict;
        return new LossEstimate(
                worst,
                worst == Verdict.UNKNOWN
                        ? Optional.empty()
                        : Optional.of(bytes.orElse(0L) + other.bytes.orElse(0L)),
                inSyncAt.flatMap(mine -> other.inSyncAt.map(o -> mine.compareTo(o) < 0 ? mine : o)),
                List.of());
    }

    private static List<String> lastReports(Replication replication, Instant now) {
        return replication.volumes().stream().map(v -> lastReports(v, replication, now)).toList();
    }

    private static String lastReports(GroupVolume volume, Replication replication, Instant now) {
        String resource = volume.resource().orElse("");
        return volume.claim()
                + " ("
                + resource
                + "): "
                + replication.reports().stream()
                        .filter(r -> r.state().resource().equals(resource))
                        .map(r -> lastReport(r, volume.number(), now))
                        .collect(Collectors.joining(", "));
    }

    private static String lastReport(NodeReport report, int number, Instant now) {
        String disk =
                report.state().volumes().stream()
                        .filter(v -> v.volume() == number)
                        .map((Volume v) -> v.disk().raw())
                        .findFirst()
                        .orElse("no disk");
        String age =
                switch (report.beat()) {
                    case Beat.Heard(_, var at, _, _) ->
                            Math.max(0, Duration.between(at, now).toSeconds()) + " s ago";
                    case Beat.Silent _ -> "silent";
                };
        return "%s %s %s (%s)".formatted(report.node(), report.state().role().raw(), disk, age);
    }
}
