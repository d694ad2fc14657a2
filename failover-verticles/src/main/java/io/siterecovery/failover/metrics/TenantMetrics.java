package io.siterecovery.failover.metrics;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Tenant;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Metrics of one deployment, from the statuses of its groups and failovers. Facts arrive on the
 * deployment's context; metrics are read on the thread that scrapes them.
 */
public final class TenantMetrics {

  /** How many finished failovers are remembered, to avoid counting them twice. */
  private static final int MAX_REMEMBERED = 1_000;

  private static final String GROUP = ResourceKind.PROTECTION_GROUP.qualified();
  private static final String FAILOVER = ResourceKind.FAILOVER.qualified();

  private record Key(String cluster, String namespace, String name) {}

  private final Tenant tenant;
  private final Clock clock;
  private final Meters meters;
  private final InstanceMetrics totals;
  private final Instant startedAt;
  private final Map<Key, GroupMetrics> groups = new ConcurrentHashMap<>();
  private final Set<String> rejecting = ConcurrentHashMap.newKeySet();
  private final Set<String> unreachable = ConcurrentHashMap.newKeySet();
  private final Set<String> waitingRuns = ConcurrentHashMap.newKeySet();
  private final Map<String, String> planObjectives = new ConcurrentHashMap<>();
  private final Map<String, Instant> lastFailures = new ConcurrentHashMap<>();
  private final Set<String> counted = new LinkedHashSet<>();
  private final AtomicLong version = new AtomicLong(1);
  private volatile GroupCounts sums = GroupCounts.NONE;
  private volatile Map<String, Integer> unprotected = Map.of();

  public TenantMetrics(Tenant tenant, Clock clock, Meters meters, InstanceMetrics totals) {
    this.tenant = tenant;
    this.clock = clock;
    this.meters = meters;
    this.totals = totals;
    this.startedAt = clock.instant();
    gaugesByLabel(Metric.GROUPS, Label.STATE, GroupCounts::states);
    gaugesByLabel(Metric.GROUPS_HEALTH, Label.HEALTH, GroupCounts::healths);
    gaugesByLabel(Metric.GROUPS_TESTED, Label.PROOF, GroupCounts::testResults);
    gaugesByLabel(Metric.GROUPS_EMERGENCY, Label.READINESS, GroupCounts::readiness);
    gaugesByLabel(Metric.GROUPS_STANDBY_LOSS, Label.OUTCOME, GroupCounts::standbyLoss);
    meters.gauge(Metric.RUNS_WAITING, Map.of(), waitingRuns::size);
    for (String reason : Label.REASON.words()) {
      meters.gauge(
          Metric.UNPROTECTED_VMS,
          Map.of(Label.REASON, reason),
          () -> unprotected.getOrDefault(reason, 0));
    }
    for (String objective : Label.OBJECTIVE.words()) {
      meters.gauge(
          Metric.PLANS,
          Map.of(Label.OBJECTIVE, objective),
          () -> Collections.frequency(planObjectives.values(), objective));
    }
    meters.gauge(Metric.PROOF_AGE, Map.of(), this::lastTestAge);
    meters.gauge(Metric.GROUPS_RISK_UNKNOWN, Map.of(), () -> sums().riskUnknown());
    meters.gauge(
        Metric.DATA_AT_RISK_BYTES,
        Map.of(),
        () -> GroupCounts.unlessUnknown(sums().bytes(), sums().riskUnknown()));
    meters.gauge(
        Metric.DATA_AT_RISK_SECONDS,
        Map.of(),
        () -> GroupCounts.unlessUnknown(secondsAtRisk(), sums().riskUnknown()));
    Map.of("primary", tenant.primary(), "dr", tenant.dr())
        .forEach((role, cluster) ->
            meters.gauge(
                Metric.CREDENTIAL_REJECTED,
                Map.of(Label.SITE, role),
                () -> rejecting.contains(cluster) ? 1 : 0));
    totals.add(this);
  }

  private void gaugesByLabel(
      Metric metric, Label label, Function<GroupCounts, Map<String, Integer>> counts) {
    for (String value : label.words()) {
      meters.gauge(metric, Map.of(label, value), () -> counts.apply(sums()).getOrDefault(value, 0));
    }
  }

  /** A record of {@code dr-<d>.clusters}. */
  public void fact(ReceivedEvent event) {
    FactKey key = FactKey.parse(event.key());
    if (event.data() instanceof ReachabilityFact site) {
      if (Boolean.TRUE.equals(site.credentialRejected())) {
        rejecting.add(key.cluster());
      } else {
        rejecting.remove(key.cluster());
      }
      if (site.reachable() ? unreachable.remove(key.cluster()) : unreachable.add(key.cluster())) {
        version.incrementAndGet();
      }
    } else if (key.kind().equals(GROUP) && !key.cluster().equals(FactKey.QUORUM)) {
      group(key, (ClusterFact) event.data());
    } else if (key.kind().equals(FAILOVER)
        && key.cluster().equals(FactKey.QUORUM)
        && event.data() instanceof CustomResourceFact failover) {
      failover(failover);
    } else if (key.kind().equals(ResourceKind.RECOVERY_PLAN.qualified())) {
      if (event.data() instanceof CustomResourceFact plan) {
        planObjectives.put(
            key.name(), reasonOrNone(plan.status(), RecoveryPlanStatus.MEETS_OBJECTIVE));
      } else {
        planObjectives.remove(key.name());
      }
    } else if (key.kind().equals(ResourceKind.RECOVERY_RUN.qualified())) {
      if (event.data() instanceof CustomResourceFact run
          && run.status().path("phase").asText().equals("Waiting")) {
        waitingRuns.add(key.name());
      } else {
        waitingRuns.remove(key.name());
      }
    }
  }

  public void unprotected(Map<String, Integer> byReason) {
    unprotected = Map.copyOf(byReason);
  }

  public void close() {
    totals.remove(this);
    meters.close();
  }

  /** The counts, computed at the first read after a change. */
  GroupCounts sums() {
    GroupCounts present = sums;
    long wanted = version.get();
    if (present.version() != wanted) {
      present = GroupCounts.of(wanted, groups.values(), unreachable);
      sums = present;
    }
    return present;
  }

  long secondsAtRisk() {
    return secondsSince(sums().since());
  }

  long lastTestAge() {
    return secondsSince(sums().lastTestedAt());
  }

  private long secondsSince(@Nullable Instant since) {
    return since == null ? 0 : Math.max(0, Duration.between(since, clock.instant()).toSeconds());
  }

  private void group(FactKey key, @Nullable ClusterFact fact) {
    Key nodeKey = new Key(key.cluster(), key.namespace(), key.name());
    if (fact instanceof CustomResourceFact group) {
      groups.put(nodeKey, groupMetrics(key, group.status()));
    } else {
      groups.remove(nodeKey);
    }
    version.incrementAndGet();
  }

  /**
   * The metrics from one copy of a group. The copy at the active site ranks highest, then the one
   * at the primary site.
   */
  private GroupMetrics groupMetrics(FactKey key, JsonNode status) {
    String active = status.path("activeCluster").asText();
    int rank = key.cluster().equals(active) ? 2 : key.cluster().equals(tenant.primary()) ? 1 : 0;
    JsonNode atRisk = status.path("dataAtRisk");
    return new GroupMetrics(
        key.namespace() + "/" + key.name(),
        key.cluster(),
        rank,
        status.path("state").asText("unknown"),
        status.path("replicationHealth").asText("Unknown"),
        reason(status, "ReadyForEmergency"),
        reason(status, "ToleratesStandbyLoss"),
        atRisk.path("unknown").asBoolean(),
        atRisk.path("bytes").asLong(),
        instant(atRisk.path("since")),
        reasonOrNone(status, "Tested"),
        instant(status.at("/lastTest/provenAt")));
  }

  private static String reason(JsonNode status, String type) {
    return status
        .path("conditions")
        .valueStream()
        .filter(condition -> condition.path("type").asText().equals(type))
        .filter(condition -> !condition.path("status").asText().equals("Unknown"))
        .map(condition -> condition.path("reason").asText())
        .findFirst()
        .orElse("Unknown");
  }

  private static String reasonOrNone(JsonNode status, String type) {
    return status
        .path("conditions")
        .valueStream()
        .filter(condition -> condition.path("type").asText().equals(type))
        .map(condition -> condition.path("reason").asText())
        .findFirst()
        .orElse("none");
  }

  private void failover(CustomResourceFact failover) {
    JsonNode status = failover.status();
    Instant finished = instant(status.path("finishedAt"));
    JsonNode spec = failover.spec();
    boolean dryRun = spec.path("dryRun").asBoolean();
    String type = dryRun ? "dry-run" : spec.path("failoverType").asText("planned");
    String result = status.path("state").asText();
    if (finished != null && !dryRun && result.equals("Failed")) {
      recordFailure(type, finished);
    }
    // Failovers that finished before startup were counted by an earlier instance, and
    // completion may be reported more than once.
    if (finished == null || finished.isBefore(startedAt) || !counted.add(failover.meta().uid())) {
      return;
    }
    if (counted.size() > MAX_REMEMBERED) {
      counted.remove(counted.iterator().next());
    }
    Map<Label, String> labels = Map.of(Label.TYPE, type, Label.RESULT, result);
    meters.count(Metric.FAILOVERS, labels);
    totals.count(Metric.ALL_FAILOVERS, labels);
    status
        .path("durations")
        .properties()
        .forEach(step -> {
          Map<Label, String> label = Map.of(Label.STEP, step.getKey());
          double seconds = step.getValue().asDouble();
          meters.record(Metric.STEP_SECONDS, label, seconds);
          totals.record(Metric.ALL_STEP_SECONDS, label, seconds);
        });
  }

  private void recordFailure(String type, Instant at) {
    boolean first = !lastFailures.containsKey(type);
    lastFailures.merge(type, at, (one, other) -> one.isAfter(other) ? one : other);
    if (first) {
      meters.gauge(
          Metric.LAST_FAILED_FAILOVER,
          Map.of(Label.TYPE, type),
          () -> lastFailures.getOrDefault(type, at).getEpochSecond());
    }
  }

  private static @Nullable Instant instant(JsonNode text) {
    try {
      return text.isTextual() ? Instant.parse(text.asText()) : null;
    } catch (DateTimeParseException e) {
      return null;
    }
  }
}
