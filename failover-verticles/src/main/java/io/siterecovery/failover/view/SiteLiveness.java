package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.messages.OutageMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.HealthChecks;
import io.siterecovery.failover.core.status.HealthChecks.Api;
import io.siterecovery.failover.core.status.HealthChecks.Links;
import io.siterecovery.failover.core.status.HealthChecks.Modules;
import io.siterecovery.failover.core.status.Outage;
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

/** Evaluates the health checks of both sites from the facts of a deployment. */
public final class SiteLiveness {

  private final TenantView view;
  private final List<ClusterId> sites;
  private final List<String> acceptedVersions;
  private final Map<ClusterId, Summary> summaries = new HashMap<>();

  private final Map<ClusterId, CachedReports> cachedReports = new HashMap<>();

  /**
   * @param acceptedVersions the DRBD versions whose faults the user has accepted, and is not warned
   *     of again
   */
  public SiteLiveness(TenantView view, List<ClusterId> sites, List<String> acceptedVersions) {
    this.acceptedVersions = List.copyOf(acceptedVersions);
    this.view = view;
    this.sites = List.copyOf(sites);
  }

  /**
   * The diagnosis of each site; empty until its API server was called. While the view is behind, it
   * describes the last moment that the view knows, so that unread heartbeats are not missed ones.
   */
  public Map<ClusterId, Optional<Diagnosis>> diagnoses(Instant now) {
    Map<ClusterId, Optional<Diagnosis>> all = diagnosesAt(view.lag().knownAt(now));
    if (view.lag().isOverloaded(now)) {
      all.replaceAll((_, site) -> site.map(d -> d.withWarning(OutageMessages.BEHIND)));
    }
    return all;
  }

  private Map<ClusterId, Optional<Diagnosis>> diagnosesAt(Instant now) {
    Map<ClusterId, Optional<Diagnosis>> all = new LinkedHashMap<>();
    for (ClusterId site : sites) {
      ClusterId other = other(site);
      all.put(
          site,
          of(site, now).flatMap(checks -> of(other, now).map(o -> Diagnosis.of(checks, o, now))));
    }
    return all;
  }

  /** When a diagnosis may change without a new fact. */
  public Optional<Instant> nextCheck(Instant now) {
    return sites.stream()
        .flatMap(site -> of(site, now).stream())
        .flatMap(checks -> Diagnosis.requeueAt(checks, now).stream())
        .min(Instant::compareTo);
  }

  /**
   * A node agent whose reports on disks count now.
   *
   * @param incarnation the run of its stream; reports from earlier runs do not count
   */
  public record ReportingAgent(ClusterId site, String node, String incarnation) {}

  public Set<ReportingAgent> reportingAgents(Instant now) {
    return reporting(view.lag().knownAt(now)).map(ValidReport::who).collect(Collectors.toSet());
  }

  /** When the set of these agents may change without a new fact. */
  public Instant nextAgentCheck(Instant now) {
    return reporting(now)
        .map(latest -> latest.until().plusMillis(1))
        .min(Instant::compareTo)
        .orElse(Freshness.REPORT.until(now));
  }

  private record ValidReport(ReportingAgent who, Instant until) {}

  private Stream<ValidReport> reporting(Instant now) {
    return sites.stream()
        .flatMap(site ->
            view.agents().heartbeats(site.name()).stream()
                .flatMap(b -> b.beats().entrySet().stream())
                .filter(b -> b.getValue().complete())
                .map(b -> reporting(site, b.getKey(), b.getValue())))
        .filter(latest -> !latest.until().isBefore(now));
  }

  private static ValidReport reporting(ClusterId site, String node, RoutedBeat heartbeat) {
    return new ValidReport(
        new ReportingAgent(site, node, heartbeat.incarnation()),
        Freshness.REPORT.until(heartbeat.appendedAt()));
  }

  private ClusterId other(ClusterId site) {
    return sites.stream().filter(s -> !s.equals(site)).findFirst().orElse(site);
  }

  /**
   * A diagnosis needs the reports on both sites, and each idle deployment asks every few seconds.
   */
  private Optional<HealthChecks> of(ClusterId site, Instant now) {
    CachedReports last = cachedReports.get(site);
    if (last == null || last.version() != view.version() || !last.at().equals(now)) {
      last = new CachedReports(view.version(), now, reports(site, now));
      cachedReports.put(site, last);
    }
    return last.reports();
  }

  private record CachedReports(long version, Instant at, Optional<HealthChecks> reports) {}

  private Optional<HealthChecks> reports(ClusterId site, Instant now) {
    return view.reachability(site.name())
        .map(r ->
            new HealthChecks(
                site,
                new Api(r.reachable(), r.since(), unread(r)),
                lastHeartbeat(site),
                links(site, other(site), now),
                modules(site, now),
                rejection(site, r).or(view::kafkaOutage)));
  }

  private static Optional<Outage> rejection(ClusterId site, ReachabilityFact fact) {
    return Boolean.TRUE.equals(fact.credentialRejected())
        ? Optional.of(new Outage.Credential(site, fact.detail()))
        : Optional.empty();
  }

  /** Why a reachable site's objects are not all known; empty if they are. */
  private static String unread(ReachabilityFact site) {
    if (Boolean.TRUE.equals(site.credentialRejected())) {
      return site.detail();
    }
    return !site.reachable() || site.complete()
        ? ""
        : site.detail().isEmpty() ? "they are being listed" : site.detail();
  }

  private Modules modules(ClusterId site, Instant now) {
    Map<String, RoutedBeat> agents =
        view.agents().heartbeats(site.name()).map(RoutedBeats::beats).orElse(Map.of());
    Set<String> missing = inState(agents, AgentBeat.NO_KERNEL_MODULE, now);
    Set<String> old = inState(agents, AgentBeat.OLD_KERNEL_MODULE, now);
    return new Modules(
        missing,
        old,
        !agents.isEmpty() && missing.size() + old.size() == agents.size(),
        agents.values().stream()
            .flatMap(agent -> Stream.ofNullable(agent.drbdVersion()))
            .filter(version -> !acceptedVersions.contains(version))
            .collect(Collectors.toSet()),
        agents.entrySet().stream()
            .filter(
                agent -> Word.of(ActionSupport.OTHER_NETWORK).equals(agent.getValue().actions()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet()));
  }

  private static Set<String> inState(Map<String, RoutedBeat> agents, String stream, Instant now) {
    return agents.entrySet().stream()
        .filter(b -> stream.equals(b.getValue().stream()))
        .filter(b -> Freshness.PROOF.isAlive(b.getValue().appendedAt(), now))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private Optional<Instant> lastHeartbeat(ClusterId site) {
    return view.agents()
        .heartbeats(site.name())
        .map(RoutedBeats::beats)
        .flatMap(heartbeats ->
            heartbeats.values().stream().map(RoutedBeat::appendedAt).max(Instant::compareTo));
  }

  /** The connections to a site, as the agents of the other site report them now. */
  private Links links(ClusterId site, ClusterId other, Instant now) {
    Map<Run, LinkReport> reported = linkReports(site, other);
    List<LinkReport> latest =
        reported.entrySet().stream()
            .filter(report -> counts(other, report.getKey(), now))
            .map(Map.Entry::getValue)
            .toList();
    if (latest.stream().anyMatch(LinkReport::connected)) {
      return new Links.Connected(latest.stream().anyMatch(LinkReport::toPrimary));
    }
    return latest.stream()
        .flatMap(one -> one.cut().stream())
        .max(Instant::compareTo)
        .<Links>map(Links.Cut::new)
        .orElseGet(() -> new Links.Unknown(lastReport(other, reported.keySet())));
  }

  private Optional<Instant> lastReport(ClusterId site, Set<Run> runs) {
    return runs.stream()
        .flatMap(run -> view.agents().heartbeat(site.name(), run.node()).stream())
        .map(RoutedBeat::appendedAt)
        .max(Instant::compareTo);
  }

  private boolean counts(ClusterId site, Run run, Instant now) {
    return view.agents()
        .heartbeat(site.name(), run.node())
        .map(Replications::toHeartbeat)
        .filter(heartbeat -> Freshness.PROOF.isCurrent(heartbeat, run.incarnation(), now))
        .isPresent();
  }

  /**
   * The other site's reports by node. They are cached, because every reconcile of a group needs
   * them and few disks change.
   */
  private Map<Run, LinkReport> linkReports(ClusterId site, ClusterId other) {
    Summary last = summaries.get(site);
    if (last == null || last.version() != view.disksVersion()) {
      last = new Summary(view.disksVersion(), summed(site, other));
      summaries.put(site, last);
    }
    return last.byRun();
  }

  private Map<Run, LinkReport> summed(ClusterId site, ClusterId other) {
    Set<String> nodes = view.agents().nodes(site.name());
    Set<String> others = view.agents().nodes(other.name());
    Map<Run, LinkReport> byRun = new HashMap<>();
    for (RoutedDrbdState report : view.agents().drbdOf(other.name())) {
      for (Peer peer : report.state().peers()) {
        if (nodes.isEmpty() ? mayBeOfSite(peer, others) : nodes.contains(peer.name())) {
          LinkReport reported =
              view.agents()
                  .cutSince(report, peer)
                  .map(since -> new LinkReport(false, false, Optional.of(since)))
                  .orElseGet(
                      () -> new LinkReport(true, peer.role().is(Role.PRIMARY), Optional.empty()));
          byRun.merge(Run.of(report), reported, LinkReport::and);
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
                    v -> Boolean.TRUE.equals(v.client()) || v.peerDisk().is(DiskState.DISKLESS));
    return !tieBreaker && !nodesOfOtherSite.contains(peer.name());
  }

  private record Summary(long version, Map<Run, LinkReport> byRun) {}

  /** A node and one run of its agent's stream. Reports from earlier runs do not count. */
  private record Run(String node, String incarnation) {

    static Run of(RoutedDrbdState report) {
      return new Run(report.state().node(), report.state().incarnation());
    }
  }

  /**
   * A node's report on its connections to the other site.
   *
   * @param connected whether any of them is connected
   * @param cut when the last of the others was interrupted
   */
  private record LinkReport(boolean connected, boolean toPrimary, Optional<Instant> cut) {

    LinkReport and(LinkReport other) {
      return new LinkReport(
          connected || other.connected,
          toPrimary || other.toPrimary,
          Stream.concat(cut.stream(), other.cut.stream()).max(Instant::compareTo));
    }
  }
}
