package io.siterecovery.simulator.mutant;

import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Bugs in how decisions are executed. */
final class EffectMutants {

  static List<Mutant> all() {
    return List.of(
        Mutant.acting(
            "effects-without-guard",
            "writes do not check the resourceVersion that was read",
            p -> bare(p, _ -> true, Future::succeededFuture)),
        Mutant.acting(
            "ownership-not-compared",
            "the last of two concurrent writes to a GroupOwnership wins",
            p -> bare(p, k -> k.equals(ResourceKind.GROUP_OWNERSHIP), Future::succeededFuture)),
        Mutant.acting(
            "states-not-compared",
            "the last of two concurrent writes to a Failover's status wins",
            p -> bare(p, k -> k.equals(ResourceKind.FAILOVER), Future::succeededFuture)),
        Mutant.acting(
            "lease-instead-of-epoch",
            "an instance with a recent lease writes unconditionally",
            p -> bare(p, _ -> true, new LeaseElection(p)::check)),
        Mutant.waiting(
            "no-backoff", "a failed call is retried without backoff", EffectMutants::atOnce));
  }

  private static Ports bare(Ports p, Predicate<ResourceKind> which, Supplier<Future<Void>> before) {
    return AlteredApi.everywhere(p, api -> new UnguardedApi(api, which, before));
  }

  private static TenantExecutor atOnce(TenantExecutor original) {
    return new TenantExecutor() {
      @Override
      public void execute(Runnable work) {
        original.execute(work);
      }

      @Override
      public Timer after(Duration delay, Runnable work) {
        boolean retry = delay.compareTo(Duration.ofSeconds(5)) <= 0;
        return original.after(retry ? Duration.ofMillis(1) : delay, work);
      }
    };
  }

  private EffectMutants() {}
}
