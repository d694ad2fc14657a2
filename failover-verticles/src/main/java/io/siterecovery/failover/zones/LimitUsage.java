package io.siterecovery.failover.zones;

import io.siterecovery.failover.core.diagnosis.EventRate;
import io.siterecovery.failover.core.diagnosis.RiskRecord.Peak;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.HeldGroups;
import io.siterecovery.model.ProtectionZoneStatus.LimitStatus;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.Tenant;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Counts how much of its limits a deployment uses. The numbers change with every order, so they are
 * counted at intervals.
 */
final class LimitUsage {

    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final TenantRuntime runtime;
    private final Tenant tenant;
    private final GroupViews views;
    private final EventWriter events;
    private final Runnable changed;
    private final Runnable freed;
    private final ReconcileLoop loop;
    private List<LimitStatus> counted = List.of();
    private HeldGroups heldBefore = HeldGroups.NONE;
    private @Nullable Instant countedAt;
    private boolean waits;
    private long written;
    private long eventRate;
    private @Nullable Peak atRisk;

    /**
     * @param changed called when the numbers have changed
     * @param freed called when there may be room for groups or VMs that were refused. No fact about
     *     them tells that.
     */
    LimitUsage(
            TenantRuntime runtime,
            Tenant tenant,
            GroupViews views,
            EventWriter events,
            Runnable changed,
            Runnable freed) {
        this.runtime = runtime;
        this.tenant = tenant;
        this.views = views;
        this.events = events;
        this.changed = changed;
        this.freed = freed;
        this.loop = runtime.loop("usage", this::count);
    }

    void wake() {
        if (!waits) {
            loop.wake();
        }
    }

    void close() {
        loop.close();
    }

    /** The usage; empty before the first count. */
    List<LimitStatus> counted() {
        return counted;
    }

    /** Bytes that would be lost if the sites failed now; empty before the first count. */
    Optional<Peak> atRisk() {
        return Optional.ofNullable(atRisk);
    }

    /** Whether {@link #atRisk} is no upper bound. */
    boolean isRiskUnknown() {
        return heldBefore.riskUnknown();
    }

    private Optional<Instant> count() {
        Instant now = runtime.now();
        Instant next = countedAt == null ? now : countedAt.plus(PAUSE);
        waits = now.isBefore(next);
        if (waits) {
            return Optional.of(next);
        }
        if (!views.hubComplete()) {
            return Optional.empty();
        }
        if (runtime.executor().isCrowded()
                && views.isAtRest()) { // Numbers are no reason to take memory that others wait for.
            return Optional.of(now.plus(PAUSE));
        }
        long all = events.written(tenant.name());
        if (countedAt != null) {
            long seconds = Duration.between(countedAt, now).toSeconds();
            eventRate = EventRate.shown(eventRate, (all - written) / seconds);
        }
        written = all;
        countedAt = now;
        HeldGroups held = views.held();
        List<LimitStatus> figures = figures(held);
        Peak before = Objects.requireNonNullElse(atRisk, new Peak(0, Instant.EPOCH));
        Peak peak = before.next(held.atRisk(), now);
        atRisk = peak;
        HeldGroups last = heldBefore;
        heldBefore = held;
        if (!figures.equals(counted)
                || peak.bytes() != before.bytes()
                || held.riskUnknown() != last.riskUnknown()) {
            counted = figures;
            changed.run();
        }
        boolean isLess = held.groups() < last.groups() || held.machines() < last.machines();
        if (isLess && tenant.granted().limited()) {
            freed.run();
        }
        // Without another count, the status would keep old numbers.
        boolean falls = peak.next(held.atRisk(), peak.ends()).bytes() < peak.bytes();
        return eventRate > 0
                ? Optional.of(now.plus(PAUSE))
                : falls ? Optional.of(peak.ends()) : Optional.empty();
    }

    private List<LimitStatus> figures(HeldGroups held) {
        Granted granted = tenant.granted();
        return List.of(
                figure("groups", held.groups(), granted.groups()),
                figure("virtualMachines", held.machines(), granted.virtualMachines()),
                figure("failoversAtOnce", held.inOperation(), granted.failoversAtOnce()),
                figure("eventBytesPerSecond", eventRate, granted.eventBytesPerSecond()));
    }

    private static LimitStatus figure(String name, long used, OptionalInt limit) {
        return new LimitStatus(
                name, used, limit.isPresent() ? Long.valueOf(limit.getAsInt()) : null);
    }
}
