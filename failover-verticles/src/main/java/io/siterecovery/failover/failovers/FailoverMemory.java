package io.siterecovery.failover.failovers;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.taint.Taints.Check;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Query results that one failover obtained during its current step. They are not persisted; after a
 * restart, the queries are repeated.
 */
final class FailoverMemory {

  /** An API server starts enforcing a new policy within a second or two. */
  private static final Duration POLICY_PROPAGATION_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration FENCE_RETRY_INTERVAL = Duration.ofMillis(500);

  final ThrottledStatusWriter statusWriter = new ThrottledStatusWriter();
  final StalledStart stalledStart = new StalledStart();
  private FailoverStep step = FailoverStep.UNKNOWN;
  Fence fence = Fence.UNTRIED;
  Storage storage = Storage.UNREAD;
  @Nullable Map<String, Long> topicEnds;
  @Nullable SourceInspection inspection;
  @Nullable Check affectedGroups;
  boolean desiredStateShown;
  int leaseDeleteAttempts;
  long startMilestones;
  @Nullable String forcingClient;

  /** When this instance last decided on a state with a deadline of its own. */
  @Nullable Instant advancedAt;

  /** Whether this instance has neither stored a step of the failover nor taken it over. */
  boolean isInherited = true;

  CatchUp.@Nullable FactsEnd factsEnd;

  private @Nullable Instant fenceTriedSince;
  private boolean clientLookupStarted;
  private @Nullable Stored stored;

  /**
   * Returns the cached parsed Failover unless its object has changed. Parsing costs more than the
   * reconcile itself.
   */
  @SuppressWarnings("ReferenceEquality") // The same object has the same parsed form.
  Stored read(CustomResourceFact fact, Function<CustomResourceFact, Stored> reader) {
    Stored known = stored;
    if (known == null || known.fact() != fact) {
      known = reader.apply(fact);
      stored = known;
    }
    return known;
  }

  /** Gives up if the policy exists but is still not enforced after the timeout. */
  void fenceTried(Fence found, Instant now) {
    Instant since = Objects.requireNonNullElse(fenceTriedSince, now);
    fenceTriedSince = since;
    boolean late = now.isAfter(since.plus(POLICY_PROPAGATION_TIMEOUT));
    fence = found == Fence.UNTRIED && late ? Fence.NOT_ENFORCED : found;
  }

  /** No event signals that a new policy has become effective, so it is polled. */
  Optional<Instant> nextFenceCheck(Instant now) {
    return fence == Fence.UNTRIED && fenceTriedSince != null
        ? Optional.of(now.plus(FENCE_RETRY_INTERVAL))
        : Optional.empty();
  }

  /** Looks up, once and asynchronously, which client set {@code force}. */
  void lookUpClient(Supplier<Future<Optional<String>>> lookup) {
    if (!clientLookupStarted) {
      clientLookupStarted = true;
      lookup.get().onSuccess(found -> forcingClient = found.orElse(null));
    }
  }

  boolean isIn(FailoverStep which) {
    return step == which;
  }

  /** Enters a step, discarding the query results of the previous one. */
  void enter(FailoverStep next) {
    if (next == step) {
      return;
    }
    // Granting repeats the verification, using the inspection that completed it.
    if (step != FailoverStep.PROVING || next != FailoverStep.GRANTING) {
      inspection = null;
    }
    if (next == FailoverStep.CLOSING) {
      fence = Fence.UNTRIED;
    }
    if (next == FailoverStep.CLOSING || next == FailoverStep.STOPPING_VMS) {
      topicEnds = null;
    }
    desiredStateShown = false;
    affectedGroups = null;
    fenceTriedSince = null;
    step = next;
  }
}
