package io.siterecovery.failover.definitions;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.definition.StandbyEdits;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.definition.SyncRetry;
import io.siterecovery.failover.core.definition.WriteStreak;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the comparison results for a group's resources, in one sync direction. A result is valid
 * until either object changes. Rejected writes are retried, because their cause, such as a missing
 * permission or a webhook, is external to both objects.
 */
final class SyncCache {

  /** The epoch of a group that has never failed over. */
  private static final long FIRST_EPOCH = 1;

  /**
   * The result of a comparison, with the digests of both objects.
   *
   * @param problem empty if the objects are in sync
   * @param retry when to compare again even if neither has changed
   */
  private record CachedResult(
      Stamp here, Stamp there, Optional<SyncProblem> problem, Optional<SyncRetry> retry) {

    boolean isStillOf(DefinitionPair pair) {
      return here.equals(pair.here()) && there.equals(pair.there());
    }
  }

  /**
   * The last write of a copy.
   *
   * @param digest of the object as the cluster stored it
   * @param before digest of the object before the write
   * @param wasExact whether the cluster is known to have stored the object as it was wanted
   */
  private record Written(
      Stamp here, String digest, Stamp before, WriteStreak streak, boolean wasExact) {}

  final Direction direction;
  final boolean repairsDrift;

  /** The ownership epoch. Results are discarded after any failover, even if it is failed back. */
  final long epoch;

  /** Seals that were written but are not in the view yet. */
  final Map<ObjectRef, String> seals = new HashMap<>();

  /** The latest last-sync record that needed a separate write. */
  final Map<ObjectRef, String> records = new HashMap<>();

  /** The problems of {@link SharedNetworks} for the current pass. */
  List<SyncProblem> missingNetworks = List.of();

  /** The quota at the standby site for the current pass. */
  RemainingQuota quota = RemainingQuota.UNLIMITED;

  /** VMs whose update waits for other objects or for a node. Each pass compares them again. */
  private final Set<ObjectRef> deferred = new HashSet<>();

  /** The standby object when it was last in sync with its source. */
  private final Map<ObjectRef, Stamp> lastInSync = new HashMap<>();

  /** Facts about these VMs may predate the failover, so they do not show that they are in sync. */
  private Set<String> notHalted = Set.of();

  private final Map<ObjectRef, CachedResult> comparisons = new HashMap<>();
  private final Map<ObjectRef, Written> written = new HashMap<>();

  /** The last change of each VM during a pass; null between passes. */
  private @Nullable Map<FactKey, Change.Rewritten> duringPass;

  SyncCache(Direction direction, boolean repairsDrift, long epoch) {
    this.epoch = epoch;
    this.direction = direction;
    this.repairsDrift = repairsDrift;
  }

  /** The pairs whose objects must be read, because there is no valid result. */
  List<DefinitionPair> open(List<DefinitionPair> pairs, Instant now) {
    List<DefinitionPair> open = new ArrayList<>();
    for (DefinitionPair pair : pairs) {
      if (pair.hasEqualDigests()) {
        markInSync(pair, pair.there());
      }
      if (deferred.remove(pair.id())) {
        comparisons.remove(pair.id());
      }
      CachedResult last = comparisons.get(pair.id());
      boolean known =
          last != null
              && last.isStillOf(pair)
              && last.retry().filter(retry -> retry.isDue(now)).isEmpty();
      if (!known && !pair.hasEqualDigests()) {
        open.add(pair);
      } else if (pair.hasEqualDigests() && isAsCreated(pair)) {
        forget(pair);
      } else if (!known) {
        comparisons.remove(pair.id());
      }
    }
    return open;
  }

  /**
   * Whether our last write created the copy and there are no problems. That is the common case, and
   * needs no cache entry because the digests are equal.
   */
  private boolean isAsCreated(DefinitionPair pair) {
    Written last = written.get(pair.id());
    CachedResult result = comparisons.get(pair.id());
    return last != null
        && last.before().isAbsent()
        && last.streak().count() == 1
        && (result == null || result.problem().isEmpty());
  }

  void defer(DefinitionPair pair, SyncProblem problem) {
    recordFinding(pair, Optional.of(problem));
    deferred.add(pair.id());
  }

  boolean wasWritten(ObjectRef id) {
    return written.containsKey(id);
  }

  void recordFinding(DefinitionPair pair, Optional<SyncProblem> problem) {
    recordResult(pair, pair.there(), problem);
  }

  /** Skips disks: users do not edit them, and they would take two thirds of the memory. */
  private void markInSync(DefinitionPair pair, Stamp there) {
    ResourceKind kind = pair.id().kind();
    if (!there.isAbsent()
        && !notHalted.contains(pair.vm())
        && (kind.equals(ResourceKind.VIRTUAL_MACHINE) || kind.isConfiguration())) {
      lastInSync.put(pair.id(), there);
    }
  }

  /** Whether both objects are known to be in sync in their current versions. */
  boolean isInSync(DefinitionPair pair) {
    CachedResult last = comparisons.get(pair.id());
    return pair.hasEqualDigests()
        || (last != null && last.isStillOf(pair) && last.problem().isEmpty());
  }

  /**
   * @param found the state of the standby object that was read, which may be newer than its fact
   */
  StandbyEdits standbyEdits(ObjectRef id, Stamp found) {
    if (mayHaveUnsyncedEdit(id)) {
      return StandbyEdits.UNKNOWN;
    }
    return found.equals(lastInSync.get(id)) ? StandbyEdits.NONE : StandbyEdits.WHILE_STANDBY;
  }

  /** Records a problem whose cause is external to both objects, and schedules a retry. */
  void postpone(DefinitionPair pair, SyncProblem problem, SyncRetry.Cause cause, Instant now) {
    Optional<SyncRetry> previous =
        Optional.ofNullable(comparisons.get(pair.id()))
            .filter(last -> last.isStillOf(pair))
            .flatMap(CachedResult::retry);
    SyncRetry retry = SyncRetry.after(cause, previous, now);
    comparisons.put(
        pair.id(),
        new CachedResult(pair.here(), pair.there(), Optional.of(problem), Optional.of(retry)));
  }

  /**
   * Records a rejected write. It blocks a failover only if the standby site has no such object,
   * because a VM can start with an outdated one.
   */
  void recordRejection(DefinitionPair pair, KubernetesFailure why, Instant now) {
    boolean prevents = pair.there().isAbsent() && !pair.optional();
    postpone(
        pair,
        new SyncProblem.Refused(pair.id(), describe(pair, why), prevents),
        why.reason() == Reason.OTHER ? SyncRetry.Cause.TRANSIENT : SyncRetry.Cause.REJECTED,
        now);
  }

  /**
   * NotFound on create means that the namespace or kind is missing. On update, the object itself
   * may have been deleted in the meantime.
   */
  private static String describe(DefinitionPair pair, KubernetesFailure why) {
    if (why.reason() != Reason.NOT_FOUND) {
      return why.message();
    }
    if (why.message().startsWith("namespaces ")) {
      return why.message()
          + "; create it on that cluster: kubectl create namespace "
          + pair.id().namespace();
    }
    return pair.there().isAbsent()
        ? why.message() + "; kind " + pair.id().kind().kind() + " is not installed on that cluster"
        : why.message();
  }

  /** When to compare next. */
  Optional<Instant> requeueAt(Instant now) {
    return comparisons.values().stream()
        .flatMap(last -> last.retry().stream())
        .map(retry -> retry.requeueAt(now))
        .min(Comparator.naturalOrder());
  }

  void recordWrite(DefinitionPair pair, String digest, Instant now) {
    comparisons.remove(pair.id());
    WriteStreak streak = streak(pair).withWrite(now);
    written.put(pair.id(), new Written(pair.here(), digest, pair.there(), streak, false));
  }

  /** The cluster has stored our last write as it was wanted. */
  void recordExactWrite(DefinitionPair pair, Stamp there) {
    recordResult(pair, there, Optional.empty());
    written.computeIfPresent(
        pair.id(),
        (_, last) -> new Written(last.here(), last.digest(), last.before(), last.streak(), true));
  }

  /** Whether another tool keeps reverting the object. */
  boolean isReverted(DefinitionPair pair, Instant now) {
    return streak(pair).pausesWrites(now);
  }

  private WriteStreak streak(DefinitionPair pair) {
    return lastWrite(pair).map(Written::streak).orElse(WriteStreak.NONE);
  }

  /** Our last write, if the source has not changed since. */
  private Optional<Written> lastWrite(DefinitionPair pair) {
    return Optional.ofNullable(written.get(pair.id()))
        .filter(last -> last.here().equals(pair.here()));
  }

  /** Records the object returned by our write. The watch will report the same digest. */
  void recordResult(DefinitionPair pair, Stamp there, Optional<SyncProblem> problem) {
    comparisons.put(pair.id(), new CachedResult(pair.here(), there, problem, Optional.empty()));
    if (problem.isEmpty()) {
      markInSync(pair, there);
    }
  }

  /** The object is missing at the target, so digests of earlier writes no longer count. */
  void markMissing(DefinitionPair pair) {
    forget(pair);
  }

  private void forget(DefinitionPair pair) {
    comparisons.remove(pair.id());
    written.remove(pair.id());
  }

  /** Records the VMs that the standby site has not reported as halted yet. */
  void notHalted(Set<String> vms) {
    notHalted = vms;
  }

  /** Whether the standby object may have an edit from the time when its site was active. */
  boolean mayHaveUnsyncedEdit(ObjectRef id) {
    return epoch > FIRST_EPOCH && !lastInSync.containsKey(id);
  }

  void beginPass() {
    duringPass = new HashMap<>();
  }

  /**
   * Whether a VM change needs a pass now. During a pass this is deferred to {@link #endPass},
   * because the watch event for a write often arrives before its response.
   */
  boolean needsPass(Change.Rewritten vm) {
    if (duringPass != null) {
      duringPass.put(vm.vm(), vm);
      return false;
    }
    return !isAsWritten(vm);
  }

  /** Returns whether a change during the pass needs another one. */
  boolean endPass() {
    Map<FactKey, Change.Rewritten> changes = duringPass;
    duringPass = null;
    return changes != null && !changes.values().stream().allMatch(this::isAsWritten);
  }

  /** Whether the standby VM matches what we wrote, and has no problem. */
  private boolean isAsWritten(Change.Rewritten vm) {
    FactKey key = vm.vm();
    CachedResult last =
        comparisons.get(new ObjectRef(ResourceKind.VIRTUAL_MACHINE, key.namespace(), key.name()));
    return last != null
        && key.cluster().equals(direction.to().name())
        && last.there().text().equals(vm.digest())
        && last.problem().isEmpty();
  }

  /** The digest that the standby site stored for our last write, if the source is unchanged. */
  Optional<String> accepted(DefinitionPair pair) {
    return lastWrite(pair).map(Written::digest);
  }

  /**
   * The same if the cluster may have modified that write. A copy that was exact can come to differ
   * although neither digest changes, as when its source is recreated. Another write helps then.
   */
  Optional<String> modified(DefinitionPair pair) {
    return lastWrite(pair).filter(last -> !last.wasExact()).map(Written::digest);
  }

  /** Digest of the object before our last write, if another tool has restored that object. */
  Optional<String> revertedDigest(DefinitionPair pair) {
    return lastWrite(pair)
        .map(Written::before)
        .filter(before -> !before.isAbsent() && before.equals(pair.there()))
        .map(Stamp::text);
  }

  SyncResult problems(List<List<DefinitionPair>> phases) {
    List<DefinitionPair> pairs = phases.stream().flatMap(List::stream).toList();
    Set<ObjectRef> present = pairs.stream().map(DefinitionPair::id).collect(Collectors.toSet());
    comparisons.keySet().retainAll(present);
    deferred.retainAll(present);
    Stream.of(written, seals, records, lastInSync)
        .forEach(byName -> byName.keySet().retainAll(present));
    List<SyncProblem> found = new ArrayList<>();
    boolean all = true;
    for (DefinitionPair pair : pairs) {
      CachedResult last = comparisons.get(pair.id());
      if (last != null && last.isStillOf(pair)) {
        last.problem().ifPresent(found::add);
      } else if (!pair.hasEqualDigests()) {
        // The watch reports our last write. The object is compared then.
        all &= accepted(pair).isPresent();
      }
    }
    return new SyncResult(Optional.of(direction.to()), all, pairs.size(), found);
  }
}
