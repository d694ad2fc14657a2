package io.siterecovery.failover.history;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.ResourceHandle;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.request.HistoryPolicy;
import io.siterecovery.failover.core.request.HistoryPolicy.Entry;
import io.siterecovery.failover.core.request.HistoryPolicy.Stored;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.CustomKind.Trait;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes finished operations beyond the zone's {@code historyLimit}, as selected by {@link
 * HistoryPolicy}.
 */
public final class History implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(History.class);

  /** A failover writes its status many times, and one pass after these writes is enough. */
  private static final Duration DELAY = Duration.ofSeconds(10);

  private static final int MAX_ENTRIES_PER_PASS = 50;

  private final DeploymentServices services;
  private final TenantView view;
  private final ReconcileQueue<Integer> queue;

  /** Uids of entries that have to stay, so that each is read only once. */
  private final Set<String> kept = new HashSet<>();

  public History(DeploymentServices services) {
    this.services = services;
    this.view = services.view();
    this.queue = services.runtime().queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    Integer limit = services.tenant().zone().historyLimit();
    if (limit != null
        && (batch.everything() || batch.changes().stream().anyMatch(History::addsHistory))) {
      queue.enqueueAfter(limit, DELAY);
    }
  }

  private static boolean addsHistory(Change change) {
    return change instanceof Change.Operation
        || (change instanceof Change.Resource resource && resource.has(Trait.REQUEST));
  }

  private Optional<Instant> reconcile(int limit) {
    if (!isListed(FactKey.QUORUM)) {
      return Optional.empty();
    }
    List<Entry> surplus = HistoryPolicy.surplus(stored(), limit, locks());
    kept.retainAll(surplus.stream().map(Entry::originalUid).collect(Collectors.toSet()));
    int handled = 0;
    for (Entry entry : surplus) {
      Instant now = services.runtime().now();
      if (entry.deletableAt().isAfter(now)) {
        return Optional.of(entry.deletableAt());
      }
      if (isListed(entry.cluster()) && !kept.contains(entry.originalUid())) {
        if (++handled > MAX_ENTRIES_PER_PASS) {
          return Optional.of(now.plus(DELAY));
        }
        prune(entry);
      }
    }
    return Optional.empty();
  }

  private void prune(Entry entry) {
    try {
      if (!deleteIfDisposable(entry)) {
        kept.add(entry.originalUid());
      }
    } catch (KubernetesFailure failure) {
      if (failure.reason() != KubernetesFailure.Reason.FORBIDDEN) {
        throw failure;
      }
      kept.add(entry.originalUid());
      LOG.atWarn()
          .addKeyValue("tenant", services.tenant().name())
          .addKeyValue("cluster", entry.original().cluster())
          .addKeyValue("reason", failure.message())
          .log("not permitted to delete history beyond historyLimit; apply the current RBAC roles");
    }
  }

  /** Facts lack the labels and field managers that show who manages an object, so it is read. */
  private boolean deleteIfDisposable(Entry entry) {
    ObjectRef at = entry.original();
    KubernetesApi cluster = services.ports().cluster(at.cluster());
    JsonNode metadata =
        await(cluster.get(at.kind(), at.namespace(), at.name()))
            .map(object -> KubernetesJson.tree(object).path("metadata"))
            .filter(found -> found.path("uid").asText().equals(entry.originalUid()))
            .orElse(null);
    if (metadata == null || !HistoryPolicy.isDisposable(entry, metadata, remembered())) {
      return false;
    }
    // Delete the copy first: without its request, nothing would show that it is disposable.
    entry
        .copy()
        .ifPresent(copy -> delete(copy.ref(), copy.uid(), copy.fact().meta().resourceVersion()));
    delete(at, entry.originalUid(), metadata.path("resourceVersion").asText());
    return true;
  }

  private void delete(ObjectRef at, String uid, String version) {
    ResourceHandle object = new ResourceHandle(services.ports(), view, at);
    await(object.unlessGone(object.deleteUnchanged(uid, version, DeletionReason.HISTORY_LIMIT)));
    object.evict();
  }

  private List<Stored> stored() {
    return Stream.of(TypedKind.FAILOVER, TypedKind.TEST_FAILOVER)
        .<TypedResource<?, ?>>flatMap(type -> services.store(type).cachedEverywhere().stream())
        .map(object -> new Stored(object.ref(), object.fact()))
        .toList();
  }

  private Stream<Ownership> ownerships() {
    return services.views().groups().stream()
        .flatMap(group -> services.views().ownership(group).stream())
        .map(ObservedOwnership::ownership);
  }

  private Set<String> remembered() {
    return ownerships()
        .flatMap(ownership -> ownership.history().stream())
        .map(Ownership.HistoryEntry::uid)
        .collect(Collectors.toSet());
  }

  private Set<String> locks() {
    return ownerships()
        .flatMap(ownership -> ownership.lock().stream())
        .map(Ownership.Lock::uid)
        .collect(Collectors.toSet());
  }

  private boolean isListed(String cluster) {
    return view.reachability(cluster).filter(r -> r.complete() && r.reachable()).isPresent();
  }
}
