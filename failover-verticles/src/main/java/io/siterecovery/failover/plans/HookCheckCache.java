package io.siterecovery.failover.plans;

import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the hooks and namespaces of plans at intervals, because CronJobs, Secrets and Namespaces
 * are not watched.
 */
final class HookCheckCache {

  private static final Duration TTL = Duration.ofMinutes(5);

  /** Replaces {@link #TTL} while a hook cannot run, so that a fix is noticed quickly. */
  private static final Duration TTL_WITH_OBJECTIONS = Duration.ofSeconds(15);

  private record Entry(HookChecks checks, List<String> warnings, Instant until) {}

  private final DeploymentServices services;
  private final HookJobs hooks;
  private final Map<String, Entry> entries = new HashMap<>();

  HookCheckCache(DeploymentServices services) {
    this.services = services;
    this.hooks = new HookJobs(services);
  }

  HookChecks of(TypedResource<RecoveryPlanSpec, RecoveryPlanStatus> plan, Instant now) {
    entries.values().removeIf(entry -> !now.isBefore(entry.until()));
    RecoveryPlanSpec spec = plan.spec();
    if (Hook.of(spec).isEmpty() && !PlanNamespaces.needCheck(services, spec)) {
      return hooks.unread();
    }
    Entry entry = entries.get(key(plan));
    if (entry == null) {
      HookChecks checks = hooks.check(plan.name(), spec);
      List<String> warnings = hooks.blocked(spec);
      entry =
          new Entry(
              checks,
              warnings,
              now.plus(checks.havePassed() && warnings.isEmpty() ? TTL : TTL_WITH_OBJECTIONS));
      entries.put(key(plan), entry);
    }
    return entry.checks();
  }

  /** The warnings of the plan's last check. */
  List<String> warnings(TypedResource<?, ?> plan) {
    return Optional.ofNullable(entries.get(key(plan))).map(Entry::warnings).orElse(List.of());
  }

  /** When the plan's hooks must be checked again; empty if it has none. */
  Optional<Instant> expiry(TypedResource<?, ?> plan) {
    return Optional.ofNullable(entries.get(key(plan))).map(Entry::until);
  }

  private static String key(TypedResource<?, ?> plan) {
    return plan.meta().uid() + "/" + plan.meta().generation();
  }
}
