package io.siterecovery.failover.adapter;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes the fence ConfigMaps. All groups in a namespace share one ConfigMap, so groups that fail
 * over together would conflict. Each ConfigMap therefore has at most one write in flight, and the
 * next write batches all changes queued in the meantime.
 *
 * <p>A change is only valid for the fencing tokens that it was decided on, and is dropped if they
 * have changed. The same event enqueues the group, which then decides again.
 */
public final class FenceWrites {

  private record FenceRef(ClusterId cluster, String namespace) {}

  /**
   * @param observed the fencing tokens that were observed
   * @param desired the desired fencing tokens; an entry without one is unfenced
   */
  private record PendingChange(
      Set<String> entries,
      Map<String, String> observed,
      Map<String, String> desired,
      Promise<Void> done) {

    boolean isStillValid(Map<String, String> tokens) {
      return entries.stream()
          .allMatch(entry -> Objects.equals(observed.get(entry), tokens.get(entry)));
    }
  }

  private final Ports ports;
  private final TenantView view;
  private final Map<FenceRef, List<PendingChange>> waiting = new HashMap<>();

  public FenceWrites(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
  }

  /** Fences VMs and PVCs with a fencing token. */
  public Future<?> fence(
      ClusterId cluster,
      String namespace,
      Optional<FenceFact> observed,
      Set<String> entries,
      String token) {
    Map<String, String> wanted = new TreeMap<>();
    entries.forEach(entry -> wanted.put(entry, token));
    return write(
        new FenceRef(cluster, namespace),
        new PendingChange(
            entries, observed.map(FenceFact::claims).orElse(Map.of()), wanted, Promise.promise()));
  }

  /** Unfences VMs and PVCs, provided that their fencing tokens are still the observed ones. */
  public Future<?> unfence(
      ClusterId cluster, String namespace, FenceFact observed, Set<String> entries) {
    return write(
        new FenceRef(cluster, namespace),
        new PendingChange(entries, observed.claims(), Map.of(), Promise.promise()));
  }

  private Future<?> write(FenceRef ref, PendingChange change) {
    List<PendingChange> others = waiting.get(ref);
    if (others != null) {
      others.add(change);
    } else {
      waiting.put(ref, new ArrayList<>());
      write(ref, List.of(change));
    }
    return change.done().future();
  }

  private void write(FenceRef ref, List<PendingChange> changes) {
    Optional<FenceFact> fence = view.fence(ref.cluster().name(), ref.namespace());
    Map<String, String> tokens = fence.map(FenceFact::claims).orElse(Map.of());
    Set<String> taken = new HashSet<>();
    List<PendingChange> now = new ArrayList<>();
    for (PendingChange change : changes) {
      if (change.isStillValid(tokens) && change.entries().stream().noneMatch(taken::contains)) {
        taken.addAll(change.entries());
        now.add(change);
      } else {
        change.done().complete();
      }
    }
    Future<?> written =
        now.isEmpty()
            ? Future.succeededFuture()
            : fence.isPresent() ? patch(ref, fence.get(), now) : create(ref, now);
    written.onComplete(result -> {
      for (PendingChange change : now) {
        if (result.succeeded()) {
          change.done().complete();
        } else {
          change.done().fail(result.cause());
        }
      }
      next(ref);
    });
  }

  private void next(FenceRef ref) {
    List<PendingChange> changes = Objects.requireNonNull(waiting.remove(ref));
    if (!changes.isEmpty()) {
      waiting.put(ref, new ArrayList<>());
      write(ref, changes);
    }
  }

  private Future<?> create(FenceRef ref, List<PendingChange> changes) {
    Map<String, String> tokens = new TreeMap<>();
    changes.forEach(change -> tokens.putAll(change.desired()));
    return ports
        .cluster(ref.cluster().name())
        .create(
            ResourceKind.CONFIG_MAP,
            ResponseFacts.object(
                ResourceKind.CONFIG_MAP,
                ref.namespace(),
                ApiGroups.FENCE,
                Map.of(),
                Map.of("data", tokens)))
        .onSuccess(response -> updateView(ref, response));
  }

  /**
   * Writes the batched changes. A key is removed only if it still has the observed fencing token.
   */
  private Future<?> patch(FenceRef ref, FenceFact fence, List<PendingChange> changes) {
    JsonPatch patch = JsonPatch.create().testVersion(fence.meta().resourceVersion());
    Map<String, String> added = new TreeMap<>();
    for (PendingChange change : changes) {
      added.putAll(change.desired());
      for (String entry : change.entries()) {
        String token = fence.claims().get(entry);
        if (!change.desired().containsKey(entry) && token != null) {
          String path = "/data/" + JsonPatch.escape(entry);
          patch.test(path, token).remove(path);
        }
      }
    }
    if (fence.claims().isEmpty() && !added.isEmpty()) {
      patch.add("/data", added);
    } else {
      added.forEach((entry, token) -> patch.add("/data/" + JsonPatch.escape(entry), token));
    }
    return ResponseFacts.evictIfNotFound(
            view,
            key(ref),
            ports
                .cluster(ref.cluster().name())
                .patch(ResourceKind.CONFIG_MAP, ref.namespace(), ApiGroups.FENCE, patch))
        .onSuccess(response -> updateView(ref, response));
  }

  private void updateView(FenceRef ref, GenericKubernetesResource response) {
    view.applyResponse(key(ref), ResponseFacts.fence(response));
  }

  private static FactKey key(FenceRef ref) {
    return new FactKey(
        ref.cluster().name(),
        ResourceKind.CONFIG_MAP.qualified(),
        ref.namespace(),
        ApiGroups.FENCE);
  }
}
