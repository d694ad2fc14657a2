package io.siterecovery.failover.zones;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.diagnosis.AutomaticResponse;
import io.siterecovery.failover.core.diagnosis.AutomaticResponse.Answer;
import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.diagnosis.Outage;
import io.siterecovery.failover.core.diagnosis.RiskRecord;
import io.siterecovery.failover.core.diagnosis.Verdict;
import io.siterecovery.failover.core.diagnosis.ZoneReport;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.GroupPolicy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.Freshness;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.tenants.NamespaceAllocation;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the sites of a deployment. Reports their verdicts and the use of the limits, and orders
 * failovers from a lost site if the ProtectionZone wants that.
 */
public final class Zones implements Capability {

    private static final Logger LOG = LoggerFactory.getLogger(Zones.class);
    private static final Duration LEAST_DELAY = Duration.ofMinutes(1);

    private final TenantRuntime runtime;
    private final Tenant tenant;
    private final TenantView view;
    private final GroupViews views;
    private final FencePolicies policies;
    private final ZoneEffects effects;
    private final EventWriter kafka;
    private final Decisions decisions;
    private final BooleanSupplier isAdmitted;
    private final ReconcileLoop sites;
    private final LimitUsage usage;
    private final ReconcileQueue<GroupId> responses;
    private final Map<ClusterId, Instant> doubted = new HashMap<>();
    private Map<ClusterId, Optional<Diagnosis>> last = Map.of();
    private boolean stirred;

    public Zones(DeploymentServices services) {
        this.runtime = services.runtime();
        this.tenant = services.tenant();
        this.view = services.view();
        this.views = services.views();
        this.policies = services.policies();
        this.effects = new ZoneEffects(services.ports(), view);
        this.kafka = services.ports().writer();
        this.decisions = services.decisions();
        this.isAdmitted = services.isAdmitted();
        this.sites = runtime.loop("sites", this::diagnose);
        this.usage =
                new LimitUsage(
                        runtime,
                        tenant,
                        views,
                        services.ports().writer(),
                        this::wakeSites,
                        services.everythingChanged());
        this.responses = runtime.queue(_ -> Urgency.NORMAL, this::respondWithAPlace);
    }

    @Override
    public void changed(ChangeBatch batch) {
        if (batch.everything()) {
            wakeSites();
            usage.wake();
        } else if (!batch.groups().isEmpty()) {
            usage.wake();
            if (tenant.isAutomatic()) {
                batch.groups().forEach(responses::wake);
            }
        }
    }

    private void wakeSites() {
        stirred = true;
        sites.wake();
    }

    @Override
    public void close() {
        sites.close();
        usage.close();
        responses.close();
    }

    /** Diagnoses both sites every few seconds. Writes only if a verdict has changed. */
    private Optional<Instant> diagnose() {
        Instant now = runtime.now();
        view.kafkaOutage(kafka.outage().map(o -> new Outage.Kafka(o.reason(), o.ended())));
        Map<ClusterId, Optional<Diagnosis>> diagnoses = new LinkedHashMap<>(views.diagnoses(now));
        Optional<Instant> later = putOff(diagnoses, now);
        boolean due = stirred || !diagnoses.equals(last);
        // Retries of a write to a silent cluster would keep the facts uncompressed.
        if (due && !views.isHubSilent() && isAdmitted.getAsBoolean()) {
            stirred = false;
            last = diagnoses;
            try {
                tell(diagnoses, now);
            } catch (RuntimeException e) {
                stirred = true;
                throw e;
            }
        }
        // Heartbeats wake no loop. While all agents are silent, only this one notices their return.
        return Stream.of(views.lookAtSitesAgain(now), later)
                .flatMap(Optional::stream)
                .min(Instant::compareTo)
                .or(() -> Optional.of(Freshness.PROOF.until(now)));
    }

    /** Keeps the previous verdicts while new ones are not confirmed. Returns when they will be. */
    private Optional<Instant> putOff(Map<ClusterId, Optional<Diagnosis>> diagnoses, Instant now) {
        Optional<Instant> later = Optional.empty();
        for (var entry : diagnoses.entrySet()) {
            Optional<Instant> from =
                    entry.getValue().map(next -> toldFrom(next, now)).filter(now::isBefore);
            if (from.isPresent()) {
                entry.setValue(last.getOrDefault(entry.getKey(), Optional.empty()));
                later = later.filter(from.get()::isAfter).or(() -> from);
            }
        }
        return later;
    }

    /**
     * A lost site is {@code Unknown} whenever heartbeats of the other one are late. On a busy
     * instance, each report of that would make the next heartbeats late.
     */
    private Instant toldFrom(Diagnosis next, Instant now) {
        boolean wasDown =
                last.getOrDefault(next.site(), Optional.empty())
                        .filter(before -> before.verdict() == Verdict.SITE_DOWN)
                        .isPresent();
        if (wasDown && next.verdict() == Verdict.UNKNOWN) {
            return doubted.computeIfAbsent(next.site(), _ -> now).plus(Diagnosis.TO_CONFIRM);
        }
        doubted.remove(next.site());
        return next.toldFrom();
    }

    private void tell(Map<ClusterId, Optional<Diagnosis>> diagnoses, Instant now) {
        for (var entry :
                view.shelf(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE, tenant.namespace())
                        .entrySet()) {
            if (entry.getValue() instanceof CustomResourceFact zone) {
                report(entry.getKey(), zone, diagnoses, now);
            }
        }
        if (tenant.isAutomatic()) {
            views.groups().forEach(responses::wake);
        }
    }

    private void report(
            String name,
            CustomResourceFact zone,
            Map<ClusterId, Optional<Diagnosis>> diagnoses,
            Instant now) {
        ProtectionZoneStatus before =
                ResourceJson.read("status", zone.status(), ProtectionZoneStatus.class);
        ProtectionZoneStatus next =
                ZoneReport.of(before, diagnoses, zone.meta().generation(), now)
                        .with(usage.counted().isEmpty() ? before.limits() : usage.counted())
                        .having(namespaces(before))
                        .risking(
                                usage.atRisk()
                                        .map(
                                                risk ->
                                                        RiskRecord.with(
                                                                before.dataAtRisk(),
                                                                risk.bytes(),
                                                                usage.isRiskUnknown(),
                                                                now))
                                        .orElse(before.dataAtRisk()));
        next =
                ZoneReport.givingBack(
                        next, views.namespaceBlockers(), zone.meta().generation(), now);
        next =
                ZoneReport.withOutages(
                        next,
                        List.copyOf(diagnoses.values()),
                        tenant.name(),
                        zone.meta().generation(),
                        now);
        if (next.equals(before)) {
            return;
        }
        await(effects.writeStatus(zone, name, next));
        for (SiteStatus site : ZoneReport.changedSites(before, next)) {
            LOG.atInfo()
                    .addKeyValue("tenant", runtime.tenant())
                    .addKeyValue("site", site.name())
                    .addKeyValue("verdict", site.verdict())
                    .addKeyValue("witnesses", site.witnesses())
                    .log("site diagnosed");
            effects.say(zone, name, site, now);
        }
    }

    /**
     * The namespaces that the deployment has on the sites. Other deployments are refused them. A
     * namespace that is given back stays in the list until no policy of ours covers it. Otherwise
     * the next deployment could not fence VMs there.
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

    /** The delays of all deployments of a lost site end together. */
    private Optional<Instant> respondWithAPlace(GroupId group) throws Exception {
        return isAdmitted.getAsBoolean()
                ? views.urgency(group).during(() -> respond(group))
                : Optional.empty();
    }

    private Optional<Instant> respond(GroupId group) {
        Instant now = runtime.now();
        GroupObservation seen = views.observe(group, runtime.instanceId(), now);
        Optional<OwnershipSeen> current = seen.ownership();
        if (current.isEmpty()
                || !(current.get().ownership().holder() instanceof Holder.At(ClusterId source))
                || GroupPolicy.frozenBy(seen).isPresent()
                || !runtime.mayActFor(group, current)) {
            return Optional.empty();
        }
        ClusterId other =
                views.sites().stream().filter(s -> !s.equals(source)).findFirst().orElseThrow();
        Map<ClusterId, Optional<Diagnosis>> diagnoses = views.diagnoses(now);
        Answer answer =
                decisions.respond(
                        new AutomaticResponse.Seen(
                                group,
                                current.get().ownership(),
                                other,
                                diagnoses.getOrDefault(source, Optional.empty()),
                                diagnoses.getOrDefault(other, Optional.empty()),
                                seen.replication(),
                                delay(tenant.zone()),
                                now));
        return switch (answer) {
            case Answer.Nothing() -> Optional.empty();
            case Answer.LookAgain(Instant at) -> Optional.of(at);
            case Answer.Order order -> order(group, order);
        };
    }

    private Optional<Instant> order(GroupId group, Answer.Order order) {
        Optional<CustomResourceFact> earlier =
                view.get(
                        CustomResourceFact.class,
                        FactKey.QUORUM,
                        ResourceKind.FAILOVER,
                        tenant.namespace(),
                        order.name());
        if (earlier.isPresent()) {
            boolean refused = "Failed".equals(earlier.get().status().path("state").asText());
            if (refused) {
                await(effects.withdraw(order.name(), earlier.get().meta().uid()));
            }
            return Optional.of(runtime.now().plusSeconds(5));
        }
        LOG.atWarn()
                .addKeyValue("tenant", runtime.tenant())
                .addKeyValue("group", group)
                .addKeyValue("failover", order.name())
                .addKeyValue("reason", order.reason())
                .log("automatic failover ordered");
        await(effects.order(group, order));
        return Optional.empty();
    }

    private static Duration delay(ProtectionZoneSpec zone) {
        Duration wished =
                Duration.ofSeconds(Objects.requireNonNullElse(zone.automaticDelaySeconds(), 0));
        return wished.compareTo(LEAST_DELAY) < 0 ? LEAST_DELAY : wished;
    }
}
