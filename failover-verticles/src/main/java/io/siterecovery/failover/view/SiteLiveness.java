package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.diagnosis.Outage;
import io.siterecovery.failover.core.diagnosis.WitnessReports;
import io.siterecovery.failover.core.diagnosis.WitnessReports.Api;
import io.siterecovery.failover.core.diagnosis.WitnessReports.Links;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Freshness;
import io.siterecovery.failover.view.facts.TenantView;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the signs of life of both sites from the facts of a deployment. */
public final class SiteLiveness {

    private final TenantView view;
    private final List<ClusterId> sites;
    private final Map<ClusterId, Summary> summaries = new HashMap<>();

    private final Map<ClusterId, Witnessed> witnessed = new HashMap<>();

    public SiteLiveness(TenantView view, List<ClusterId> sites) {
        this.view = view;
        this.sites = List.copyOf(sites);
    }

    /** The diagnosis of each site; empty until its API server was called. */
    public Map<ClusterId, Optional<Diagnosis>> diagnoses(Instant now) {
        Map<ClusterId, Optional<Diagnosis>> all = new LinkedHashMap<>();
        for (ClusterId site : sites) {
            ClusterId other = other(site);
            all.put(
                    site,
                    of(site, now)
                            .flatMap(
                                    signs -> of(other, now).map(o -> Diagnosis.of(signs, o, now))));
        }
        return all;
    }

    /** When a diagnosis may change without a new fact. */
    public Optional<Instant> lookAgain(Instant now) {
        return sites.stream()
                .flatMap(site -> of(site, now).stream())
                .flatMap(signs -> Diagnosis.lookAgain(signs, now).stream())
                .min(Instant::compareTo);
    }

    /**
     * A node agent whose reports on disks count now.
     *
     * @param incarnation the run of its stream; reports from earlier runs do not count
     */
    public record Speaker(ClusterId site, String node, String incarnation) {}

    public Set<Speaker> speaking(Instant now) {
        return heard(now).map(Heard::who).collect(Collectors.toSet());
    }

    /** When the set of these agents may change without a new fact. */
    public Instant listenAgain(Instant now) {
        return heard(now)
                .map(heard -> heard.until().plusMillis(1))
                .min(Instant::compareTo)
                .orElse(Freshness.REPORT.until(now));
    }

    private record Heard(Speaker who, Instant until) {}

    private Stream<Heard> heard(Instant now) {
        return sites.stream()
                .flatMap(
                        site ->
                                view.beats(site.name()).stream()
                                        .flatMap(b -> b.beats().entrySet().stream())
                                        .filter(b -> b.getValue().complete())
                                        .map(b -> heard(site, b.getKey(), b.getValue())))
                .filter(heard -> !heard.until().isBefore(now));
    }

    private static Heard heard(ClusterId site, String node, RoutedBeat beat) {
        return new Heard(
                new Speaker(site, node, beat.incarnation()),
                Freshness.REPORT.until(beat.appendedAt()));
    }

    private ClusterId other(ClusterId site) {
        return sites.stream().filter(s -> !s.equals(site)).findFirst().orElse(site);
    }

    /**
     * A diagnosis needs the reports on both sites, and each idle deployment asks every few seconds.
     */
    private Optional<WitnessReports> of(ClusterId site, Instant now) {
        Witnessed last = witnessed.get(site);
        if (last == null || last.version() != view.version() || !last.at().equals(now)) {
            last = new Witnessed(view.version(), now, reports(site, now));
            witnessed.put(site, last);
        }
        return last.reports();
    }

    private record Witnessed(long version, Instant at, Optional<WitnessReports> reports) {}

    private Optional<WitnessReports> reports(ClusterId site, Instant now) {
        return view.reachability(site.name())
                .map(
                        r ->
                                new WitnessReports(
                                        site,
                                        new Api(r.reachable(), r.since(), unread(r)),
                                        lastBeat(site),
                                        links(site, other(site), now),
                                        withoutDrbd(site, now),
                                        rejection(site, r).or(view::kafkaOutage)));
    }

    private static Optional<Outage> rejection(ClusterId site, ReachabilityFact fact) {
        return Boolean.TRUE.equals(fact.credentialRejected())
                ? Optional.of(new Outage.Credential(site, fact.detail()))
                : Optional.empty();
    }

    /** Why the objects of a site that answers are not all known; empty if they are. */
    private static String unread(ReachabilityFact site) {
        if (Boolean.TRUE.equals(site.credentialRejected())) {
            return site.detail();
        }
        return !site.reachable() || site.complete()
                ? ""
                : site.detail().isEmpty() ? "they are being listed" : site.detail();
    }

    private Set<String> withoutDrbd(ClusterId site, Instant now) {
        return view.beats(site.name()).stream()
                .flatMap(heard -> heard.beats().entrySet().stream())
                .filter(b -> !Replications.heard(b.getValue()).moduleLoaded())
                .filter(b -> Freshness.PROOF.isAlive(b.getValue().appendedAt(), now))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private Optional<Instant> lastBeat(ClusterId site) {
        return view.beats(site.name())
                .map(RoutedBeats::beats)
                .flatMap(
                        beats ->
                                beats.values().stream()
                                        .map(RoutedBeat::appendedAt)
                                        .max(Instant::compareTo));
    }

    /** The connections to a site, as the agents of the other site report them now. */
    private Links links(ClusterId site, ClusterId other, Instant now) {
        Map<Run, Told> told = told(site, other);
        List<Told> heard =
                told.entrySet().stream()
                        .filter(said -> counts(other, said.getKey(), now))
                        .map(Map.Entry::getValue)
                        .toList();
        if (heard.stream().anyMatch(Told::connected)) {
            return new Links.Connected(heard.stream().anyMatch(Told::toPrimary));
        }
        return heard.stream()
                .flatMap(one -> one.cut().stream())
                .max(Instant::compareTo)
                .<Links>map(Links.Cut::new)
                .orElseGet(() -> new Links.Unknown(lastHeard(other, told.keySet())));
    }

    private Optional<Instant> lastHeard(ClusterId site, Set<Run> runs) {
        return runs.stream()
                .flatMap(run -> view.beat(site.name(), run.node()).stream())
                .map(RoutedBeat::appendedAt)
                .max(Instant::compareTo);
    }

    private boolean counts(ClusterId site, Run run, Instant now) {
        return view.beat(site.name(), run.node())
                .map(Replications::heard)
                .filter(beat -> Freshness.PROOF.counts(beat, run.incarnation(), now))
                .isPresent();
    }

    /**
     * The reports by node of the other site. They are cached, because each look at a group needs
     * them and few disks change.
     */
    private Map<Run, Told> told(ClusterId site, ClusterId other) {
        Summary last = summaries.get(site);
        if (last == null || last.version() != view.disksVersion()) {
            last = new Summary(view.disksVersion(), summed(site, other));
            summaries.put(site, last);
        }
        return last.byRun();
    }

    private Map<Run, Told> summed(ClusterId site, ClusterId other) {
        Set<String> nodes = view.nodes(site.name());
        Set<String> others = view.nodes(other.name());
        Map<Run, Told> byRun = new HashMap<>();
        for (RoutedDrbdState said : view.drbdOf(other.name())) {
            for (Peer peer : said.state().peers()) {
                if (nodes.isEmpty() ? mayBeOfSite(peer, others) : nodes.contains(peer.name())) {
                    Told told =
                            view.cutSince(said, peer)
                                    .map(since -> new Told(false, false, Optional.of(since)))
                                    .orElseGet(
                                            () ->
                                                    new Told(
                                                            true,
                                                            peer.role().is(Role.PRIMARY),
                                                            Optional.empty()));
                    byRun.merge(Run.of(said), told, Told::and);
                }
            }
        }
        return byRun;
    }

    /**
     * After Kafka has lost its data, the nodes of a lost site are known only as peers. A connected
     * diskless Secondary may be a tie-breaker at a third site, and is no sign of life.
     */
    private static boolean mayBeOfSite(Peer peer, Set<String> nodesOfOtherSite) {
        boolean tieBreaker =
                !peer.role().is(Role.PRIMARY)
                        && !peer.volumes().isEmpty()
                        && peer.volumes().stream()
                                .allMatch(
                                        v ->
                                                Boolean.TRUE.equals(v.client())
                                                        || v.peerDisk().is(DiskState.DISKLESS));
        return !tieBreaker && !nodesOfOtherSite.contains(peer.name());
    }

    private record Summary(long version, Map<Run, Told> byRun) {}

    /** A node and one run of its agent's stream. Reports from earlier runs do not count. */
    private record Run(String node, String incarnation) {

        static Run of(RoutedDrbdState said) {
            return new Run(said.state().node(), said.state().incarnation());
        }
    }

    /**
     * A node's report on its connections to the other site.
     *
     * @param connected whether any of them is connected
     * @param cut when the last of the others was interrupted
     */
    private record Told(boolean connected, boolean toPrimary, Optional<Instant> cut) {

        Told and(Told other) {
            return new Told(
                    connected || other.connected,
                    toPrimary || other.toPrimary,
                    Stream.concat(cut.stream(), other.cut.stream()).max(Instant::compareTo));
        }
    }
}
