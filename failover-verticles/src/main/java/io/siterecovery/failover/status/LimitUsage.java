package io.siterecovery.failover.status;

import io.siterecovery.failover.core.status.EventRate;
import io.siterecovery.failover.core.status.RiskRecord.Peak;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.ActiveGroups;
import io.siterecovery.failover.view.GroupViews;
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
 * Measures a deployment's usage of its limits. Usage changes with every request, so it is sampled
 * at intervals.
 */
final class LimitUsage {

  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final TenantRuntime runtime;
  private final Tenant tenant;
  private final GroupViews views;
  private final EventWriter events;
  private final Runnable changed;
  private final Runnable freed;
  private final ReconcileLoop loop;
  private List<LimitStatus> counted = List.of();
  private ActiveGroups heldBefore = ActiveGroups.NONE;
  private @Nullable Instant countedAt;
  private boolean waits;
  private long written;
  private long eventRate;
  private @Nullable Peak atRisk;

  /**
   * @param changed called when the numbers have changed
   * @param freed called when capacity may have freed up for rejected groups or VMs, since no fact
   *     about them signals that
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

  void enqueue() {
    if (!waits) {
      loop.enqueue();
    }
  }

  /** The usage; empty before the first count. */
  List<LimitStatus> counted() {
    return counted;
  }

  /** Bytes that would be lost if the sites failed now; empty before the first count. */
  Optional<Peak> atRisk() {
    return Optional.ofNullable(atRisk);
  }

  /** Whether the true amount may exceed {@link #atRisk}. */
  boolean isRiskUnknown() {
    return heldBefore.riskUnknown();
  }

  private Optional<Instant> count() {
    Instant now = runtime.now();
    Instant next = countedAt == null ? now : countedAt.plus(INTERVAL);
    waits = now.isBefore(next);
    if (waits) {
      return Optional.of(next);
    }
    if (!views.isQuorumListed()) {
      return Optional.empty();
    }
    long all = events.written(tenant.name());
    if (countedAt != null) {
      long seconds = Duration.between(countedAt, now).toSeconds();
      eventRate = EventRate.shown(eventRate, (all - written) / seconds);
    }
    written = all;
    countedAt = now;
    ActiveGroups held = views.activeGroups();
    List<LimitStatus> figures = figures(held);
    Peak before = Objects.requireNonNullElse(atRisk, new Peak(0, Instant.EPOCH));
    Peak peak = before.next(held.atRisk(), now);
    atRisk = peak;
    ActiveGroups last = heldBefore;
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
        ? Optional.of(now.plus(INTERVAL))
        : falls ? Optional.of(peak.ends()) : Optional.empty();
  }

  private List<LimitStatus> figures(ActiveGroups held) {
    Granted granted = tenant.granted();
    return List.of(
        figure("groups", held.groups(), granted.groups()),
        figure("virtualMachines", held.machines(), granted.virtualMachines()),
        figure("failoversAtOnce", held.inOperation(), granted.failoversAtOnce()),
        figure("eventBytesPerSecond", eventRate, granted.eventBytesPerSecond()));
  }

  private static LimitStatus figure(String name, long used, OptionalInt limit) {
    return new LimitStatus(name, used, limit.isPresent() ? Long.valueOf(limit.getAsInt()) : null);
  }
}
