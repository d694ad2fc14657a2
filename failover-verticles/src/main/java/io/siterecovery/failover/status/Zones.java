package io.siterecovery.failover.status;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.status.AutomaticResponse;
import io.siterecovery.failover.core.status.AutomaticResponse.Result;
import io.siterecovery.failover.core.status.DeploymentFindings;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.FindingLists;
import io.siterecovery.failover.core.status.Outage;
import io.siterecovery.failover.core.status.PoolReading;
import io.siterecovery.failover.core.status.RiskRecord;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.failover.core.status.ZoneReport;
import io.siterecovery.failover.runtime.Debouncer;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.tenants.NamespaceAllocation;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the sites of a deployment. Reports their status, the findings and the usage of limits,
 * and fails over from a lost site if the ProtectionZone enables automatic failover.
 */
public final class Zones implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(Zones.class);
  private static final Duration MIN_DELAY = Duration.ofMinutes(1);

  /** How long a new instance leaves the stored status alone while it lists the sites. */
  private static final Duration INITIAL_LIST_TIMEOUT = Duration.ofSeconds(10);

  /** Interval of the checks while a group is due, and has not failed over. */
  private static final Duration RECHECK = Duration.ofSeconds(5);

  /**
   * Findings read every group, so changes are collected for a time that grows with their number.
   */
  private static final Duration MIN_WINDOW = Duration.ofMillis(100);

  private static final Duration WINDOW_PER_GROUP = Duration.ofMillis(10);

  private final TenantRuntime runtime;
  private final Tenant tenant;
  private final TenantView view;
  private final GroupViews views;
  private final FencePolicies policies;
  private final ZoneEffects effects;
  private final ResourceStore<ProtectionZoneSpec, ProtectionZoneStatus> zones;
  private final ResourceStore<FailoverSpec, FailoverStatus> failovers;
  private final EventWriter kafka;
  private final Decisions decisions;
  private final ReconcileLoop sites;
  private final Debouncer findingsUpdate;
  private final LimitUsage usage;
  private final ReconcileQueue<GroupId> responses;
  private final AutomaticRuns plans;
  private final Map<ClusterId, Instant> unknownSince = new HashMap<>();
  private final Map<String, Instant> credentialExpiry = new HashMap<>();
  private Map<ClusterId, Optional<Diagnosis>> last = Map.of();
  private Optional<List<PoolReading>> pools = Optional.empty();
  private final Instant startedAt;
  private boolean dirty;
  private boolean awaitsView;
  private Instant reportDue = Instant.EPOCH;
  private Consumer<ProtectionZoneStatus> listener = _ -> {};

  /** The findings that events have announced; null until this instance has written a status. */
  private @Nullable List<Finding> announced;

  public Zones(DeploymentServices services) {
    this.runtime = services.runtime();
    this.startedAt = runtime.now();
    this.tenant = services.tenant();
    this.view = services.view();
    this.views = services.views();
    this.policies = services.policies();
    this.effects = new ZoneEffects(services.ports(), view);
    this.zones = services.store(TypedKind.PROTECTION_ZONE);
    this.failovers = services.store(TypedKind.FAILOVER);
    this.kafka = services.ports().writer();
    this.decisions = services.decisions();
    for (String site : List.of(tenant.primary(), tenant.dr())) {
      services
          .ports()
          .cluster(site)
          .credentialExpiry()
          .ifPresent(at -> credentialExpiry.put(site, at));
    }

    this.sites = runtime.loop("sites", this::diagnose);
    this.findingsUpdate = runtime.debouncer(this::reportNow);
    this.usage =
        new LimitUsage(
            runtime,
            tenant,
            views,
            services.ports().writer(),
            this::enqueueSites,
            services.everythingChanged());
    this.responses = runtime.queue(views::urgency, this::respond);
    this.plans =
        new AutomaticRuns(
            services, () -> delay(tenant.zone()), this::evaluate, this::startFailover);
  }

  /** The listener gets each status, even if it cannot be stored. */
  public void onStatus(Consumer<ProtectionZoneStatus> next) {
    listener = next;
  }

  public void poolsRead(List<PoolReading> readings) {
    pools = Optional.of(readings);
    reportNow();
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (!findingsUpdate.isScheduled()
        && batch.changes().stream().anyMatch(Zones::mayChangeFindings)
        && !zones.cached().isEmpty()) {
      findingsUpdate.schedule(
          MIN_WINDOW.plus(WINDOW_PER_GROUP.multipliedBy(views.groups().size())));
    }
    if (awaitsView && batch.changes().contains(new Change.HeartbeatsReceived())) {
      sites.enqueue();
    }
    if (batch.everything()) {
      enqueueSites();
      usage.enqueue();
    } else if (!batch.groups().isEmpty()) {
      usage.enqueue();
      if (tenant.isAutomatic()) {
        batch.groups().forEach(responses::enqueue);
      }
    }
  }

  /** The state of VMs and disks reaches the findings through the statuses of their groups. */
  private static boolean mayChangeFindings(Change change) {
    return switch (change) {
      case Change.HeartbeatsReceived _, Change.Running _, Change.Written _ -> false;
      case Change.Machines(_, var vms) -> !vms.isEmpty();
      default -> true;
    };
  }

  private void reportNow() {
    reportDue = Instant.EPOCH;
    sites.enqueue();
  }

  private void enqueueSites() {
    dirty = true;
    sites.enqueue();
  }

  /**
   * Checks both sites every few seconds. Writes the status when it has changed, and to renew it.
   */
  private Optional<Instant> diagnose() {
    Instant now = runtime.now();
    view.kafkaOutage(kafka.outage().map(o -> new Outage.Kafka(o.reason(), o.ended())));
    awaitsView = view.lag().isBehind(now);
    if (view.lag().isBrieflyBehind(now) || isTakingOver(now)) {
      return Optional.of(Freshness.PROOF.until(now));
    }
    Map<ClusterId, Optional<Diagnosis>> diagnoses = new LinkedHashMap<>(views.diagnoses(now));
    for (ClusterId site : views.sites()) {
      view.siteWarnings(site)
          .forEach(warning ->
              diagnoses.computeIfPresent(
                  site, (_, known) -> known.map(one -> one.withWarning(warning))));
    }
    Optional<Instant> later = deferUnconfirmed(diagnoses, now);
    boolean due = dirty || !diagnoses.equals(last);
    if (due || !now.isBefore(reportDue)) {
      dirty = false;
      last = diagnoses;
      reportDue = now.plus(ProtectionZoneStatus.REPORT_INTERVAL);
      try {
        zones.cached().forEach(zone -> report(zone, diagnoses, now));
      } catch (RuntimeException e) {
        dirty = true;
        throw e;
      }
    }
    if (due && tenant.isAutomatic() && !views.isQuorumUnreachable()) {
      views.groups().forEach(responses::enqueue);
    }
    // Heartbeats do not trigger a reconcile, so only polling notices agents that resume
    // reporting.
    return Stream.of(views.nextSiteCheck(now), later)
        .flatMap(Optional::stream)
        .min(Instant::compareTo)
        .or(() -> Optional.of(Freshness.PROOF.until(now)));
  }

  /** Every upgrade of the control plane would otherwise report that the groups are not known. */
  private boolean isTakingOver(Instant now) {
    return now.isBefore(startedAt.plus(INITIAL_LIST_TIMEOUT))
        && views.isBeingListed()
        && zones.cached().stream().anyMatch(zone -> zone.status().reportedAt() != null);
  }

  /** Keeps the previous site status until the new one is confirmed. Returns when it will be. */
  private Optional<Instant> deferUnconfirmed(
      Map<ClusterId, Optional<Diagnosis>> diagnoses, Instant now) {
    Optional<Instant> later = Optional.empty();
    for (var entry : diagnoses.entrySet()) {
      Optional<Instant> from =
          entry.getValue().map(next -> reportFrom(next, now)).filter(now::isBefore);
      if (from.isPresent()) {
        entry.setValue(last.getOrDefault(entry.getKey(), Optional.empty()));
        later = later.filter(from.get()::isAfter).or(() -> from);
      }
    }
    return later;
  }

  /**
   * A lost site appears {@code Unknown} whenever the other site's heartbeats are late. On a busy
   * instance, reporting that each time would delay the next heartbeats too.
   */
  private Instant reportFrom(Diagnosis next, Instant now) {
    boolean wasDown =
        last.getOrDefault(next.site(), Optional.empty())
            .filter(before -> before.health() == SiteHealth.SITE_DOWN)
            .isPresent();
    if (wasDown && next.health() == SiteHealth.UNKNOWN) {
      return unknownSince.computeIfAbsent(next.site(), _ -> now).plus(Diagnosis.TO_CONFIRM);
    }
    unknownSince.remove(next.site());
    return next.reportedFrom();
  }

  private void report(
      TypedResource<ProtectionZoneSpec, ProtectionZoneStatus> zone,
      Map<ClusterId, Optional<Diagnosis>> diagnoses,
      Instant now) {
    ProtectionZoneStatus before = zone.status();
    ProtectionZoneStatus next =
        ZoneReport.of(before, diagnoses, zone.meta().generation(), now)
            .with(usage.counted().isEmpty() ? before.limits() : usage.counted())
            .having(namespaces(before))
            .risking(
                usage
                    .atRisk()
                    .map(risk ->
                        RiskRecord.with(
                            before.dataAtRisk(), risk.bytes(), usage.isRiskUnknown(), now))
                    .orElse(before.dataAtRisk()));
    next =
        ZoneReport.withNamespaceRelease(
            next, views.namespaceBlockers(), zone.meta().generation(), now);
    next =
        ZoneReport.withOutages(
            next, List.copyOf(diagnoses.values()), tenant.name(), zone.meta().generation(), now);
    List<Finding> findings =
        DeploymentFindings.of(
            new DeploymentObserver(tenant, view, views, pools, credentialExpiry)
                .observe(zone.fact(), next.withFindings(before.findings(), null), now));
    next = next.withFindings(findings, before.reportedAt());
    listener.accept(next);
    Instant renewal =
        before.reportedAt() == null
            ? now
            : before.reportedAt().plus(ProtectionZoneStatus.REPORT_INTERVAL);
    if (next.equals(before) && now.isBefore(renewal)) {
      reportDue = Collections.min(List.of(reportDue, renewal));
      return;
    }
    // The status is written when the quorum cluster is reachable again.
    if (views.isQuorumUnreachable()) {
      return;
    }
    zones.writeStatus(zone, next.withFindings(findings, now));
    FindingLists.changes(announced == null ? before.findings() : announced, findings)
        .forEach(change -> effects.announce(change, now));
    announced = findings;
    for (SiteStatus site : ZoneReport.changedSites(before, next)) {
      LOG.atInfo()
          .addKeyValue("tenant", runtime.tenant())
          .addKeyValue("site", site.name())
          .addKeyValue("status", site.verdict())
          .addKeyValue("checks", site.witnesses())
          .log("site status changed");
      effects.report(zone, site, now);
    }
  }

  /**
   * The namespaces that the deployment owns at the sites, and that other deployments cannot use. A
   * released namespace stays listed until none of our policies covers it. Otherwise the next
   * deployment could not fence VMs there.
   */
  private @Nullable List<String> namespaces(ProtectionZoneStatus before) {
    List<String> kept = views.namespaces();
    Optional<List<String>> narrow = Optional.of(Objects.requireNonNullElse(kept, List.of()));
    boolean free = views.sites().stream().map(policies::installedFor).allMatch(narrow::equals);
    List<String> inUse =
        NamespaceAllocation.inUse(
            free ? tenant.zone().with(kept) : tenant.zone(),
            site -> view.reachability(site).map(ReachabilityFact::siteId).orElse(""));
    return inUse.isEmpty() ? before.namespaces() : inUse;
  }

  private Optional<Instant> respond(GroupId group) {
    return switch (evaluate(group)) {
      case Result.Nothing() -> Optional.empty();
      case Result.Requeue(Instant at) -> Optional.of(at);
      case Result.StartFailover request ->
          plans.takes(group)
              ? Optional.of(runtime.now().plus(RECHECK))
              : startFailover(group, request);
    };
  }

  private Result evaluate(GroupId group) {
    Instant now = runtime.now();
    GroupObservation observed = views.observe(group, runtime.instanceId(), now);
    Optional<ObservedOwnership> current = observed.ownership();
    if (current.isEmpty()
        || !(current.get().ownership().owner() instanceof Owner.At(ClusterId source))
        || observed.frozenBy().isPresent()
        || !runtime.mayActFor(group, current)) {
      return new Result.Nothing();
    }
    ClusterId other =
        views.sites().stream().filter(s -> !s.equals(source)).findFirst().orElseThrow();
    Map<ClusterId, Optional<Diagnosis>> diagnoses = views.diagnoses(now);
    return decisions.respond(
        new AutomaticResponse.Observed(
            group,
            current.get().ownership(),
            other,
            diagnoses.getOrDefault(source, Optional.empty()),
            diagnoses.getOrDefault(other, Optional.empty()),
            observed.replication(),
            delay(tenant.zone()),
            now));
  }

  private Optional<Instant> startFailover(GroupId group, Result.StartFailover request) {
    var earlier = failovers.cached(request.name());
    if (earlier.isPresent()) {
      boolean refused = "Failed".equals(earlier.get().status().state());
      if (refused) {
        await(effects.deleteFailover(request.name(), earlier.get().meta().uid()));
      }
      return Optional.of(runtime.now().plus(RECHECK));
    }
    LOG.atWarn()
        .addKeyValue("tenant", runtime.tenant())
        .addKeyValue("group", group)
        .addKeyValue("failover", request.name())
        .addKeyValue("reason", request.reason())
        .log("starting automatic failover");
    await(effects.createFailover(group, request));
    return Optional.empty();
  }

  private static Duration delay(ProtectionZoneSpec zone) {
    Duration configured =
        Duration.ofSeconds(Objects.requireNonNullElse(zone.automaticDelaySeconds(), 0));
    return configured.compareTo(MIN_DELAY) < 0 ? MIN_DELAY : configured;
  }
}
