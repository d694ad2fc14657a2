package io.siterecovery.failover.failovers;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.MicroTime;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.runtime.DeferredWork;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.Watch;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Publishes the lock of a running failover as a {@code failover-lock-…} Lease. The Lease is
 * informational: deleting it does not release the lock, and it is recreated.
 */
public final class LockLease {

  private static final Duration LEASE_DURATION = Duration.ofMinutes(5);

  /** Renewal interval. Readers treat the operation as dead once its Lease has expired. */
  private static final Duration RENEW_INTERVAL = Duration.ofSeconds(100);

  /** The time for which a read of the ownership justifies writing the Lease. */
  private static final Duration READ_VALID_FOR = Duration.ofSeconds(20);

  private record Published(String uid, Instant at, List<Watch> watches) {}

  private record LeaseRef(KubernetesApi cluster, String namespace, String name) {}

  private final Ports ports;
  private final OwnershipStore ownerships;
  private final Predicate<String> isReachable;
  private final Runnable onDeleted;
  private final DeferredWork deferred;
  private final Map<GroupId, Published> published = new HashMap<>();
  private final Map<GroupId, Future<?>> writing = new HashMap<>();

  /** Leases of finished operations that may still exist because their cluster was unreachable. */
  private final Map<LeaseRef, String> leftovers = new HashMap<>();

  /**
   * @param isReachable whether the named site is known to be reachable
   * @param onDeleted called when a Lease is deleted, so that an operation that still holds the lock
   *     recreates it
   */
  public LockLease(
      Ports ports,
      OwnershipStore ownerships,
      Predicate<String> isReachable,
      Runnable onDeleted,
      DeferredWork deferred) {
    this.ports = ports;
    this.ownerships = ownerships;
    this.isReachable = isReachable;
    this.onDeleted = onDeleted;
    this.deferred = deferred;
  }

  /** Creates and renews the Leases of a running operation, asynchronously. */
  public void publish(AcceptedFailover accepted, Optional<ObservedOwnership> ownership) {
    boolean held = ownership.filter(o -> isHeld(o, accepted)).isPresent();
    Instant now = Instant.now(ports.clock());
    Published before = published.get(accepted.group());
    if (!held || (before != null && isFresh(before, accepted, now))) {
      return;
    }
    forget(accepted.group());
    Map<String, Object> spec =
        Map.of(
            "holderIdentity",
            identity(accepted.uid()),
            "leaseDurationSeconds",
            LEASE_DURATION.toSeconds(),
            "acquireTime",
            MicroTime.of(accepted.startedAt()),
            "renewTime",
            MicroTime.of(now));
    Published asked = new Published(accepted.uid(), now, List.of());
    published.put(accepted.group(), asked);
    deferred.run(() -> {
      if (asked.equals(published.get(accepted.group()))) {
        publishIfHeld(accepted, asked, spec);
      }
    });
  }

  private static boolean isFresh(Published before, AcceptedFailover accepted, Instant now) {
    return before.uid().equals(accepted.uid()) && now.isBefore(before.at().plus(RENEW_INTERVAL));
  }

  /**
   * Recreates a deleted Lease only if the operation still holds the lock. A paused instance may
   * observe the deletion before it observes the release.
   *
   * <p>It may also be paused during the read, while another instance ends the operation. A create
   * has no precondition that could refuse the write, so an old answer is ignored. A request that
   * was already on its way still arrives, and leaves a Lease that expires.
   */
  private void publishIfHeld(AcceptedFailover accepted, Published asked, Map<String, Object> spec) {
    Instant expiry = Instant.now(ports.clock()).plus(READ_VALID_FOR);
    Urgency.TELLS
        .during(() -> ownerships.read(accepted.group()))
        .onSuccess(now -> {
          boolean still =
              asked.equals(published.get(accepted.group()))
                  && Instant.now(ports.clock()).isBefore(expiry);
          if (still && now.filter(o -> isHeld(o, accepted)).isPresent()) {
            Urgency.TELLS.during(() -> publish(accepted, asked.at(), spec));
          }
        });
  }

  private static boolean isHeld(ObservedOwnership ownership, AcceptedFailover accepted) {
    return ownership.ownership().isLockedBy(accepted.uid());
  }

  private Published publish(AcceptedFailover accepted, Instant at, Map<String, Object> spec) {
    List<LeaseRef> refs = leaseRefs(accepted.group()).stream().filter(this::isReachable).toList();
    writing.put(accepted.group(), Future.join(refs.stream().map(ref -> put(ref, spec)).toList()));
    List<Watch> watches =
        refs.stream()
            .map(ref ->
                ref.cluster()
                    .follow(
                        ResourceKind.LEASE,
                        ref.namespace(),
                        Selector.named(ref.name()),
                        new LeaseWatcher(accepted.group())))
            .toList();
    Published now = new Published(accepted.uid(), at, watches);
    published.put(accepted.group(), now);
    return now;
  }

  /**
   * Deletes the Leases of a finished operation, including those created by another instance. Leases
   * of other operations are kept.
   *
   * @param uid of the operation
   */
  public Future<Void> delete(GroupId group, String uid) {
    Published known = published.get(group);
    if (known != null && known.uid().equals(uid)) {
      forget(group);
    }
    List<LeaseRef> refs = leaseRefs(group);
    refs.stream().filter(ref -> !isReachable(ref)).forEach(ref -> leftovers.put(ref, uid));
    // A lease that is being written would otherwise be created after its deletion.
    return writing
        .getOrDefault(group, Future.succeededFuture())
        .transform(_ ->
            Future.join(
                refs.stream()
                    .filter(this::isReachable)
                    .map(ref -> removeOrKeep(ref, uid))
                    .toList()))
        .mapEmpty();
  }

  /** Deletes Leases that remained on an unreachable site, once it is reachable again. */
  public void deleteLeftovers() {
    for (LeaseRef ref : List.copyOf(leftovers.keySet())) {
      String uid = leftovers.get(ref);
      if (uid != null && isReachable(ref)) {
        leftovers.remove(ref);
        Urgency.TELLS.during(() -> removeOrKeep(ref, uid));
      }
    }
  }

  private Future<Void> removeOrKeep(LeaseRef ref, String uid) {
    return remove(ref, uid).onFailure(_ -> leftovers.put(ref, uid));
  }

  private Future<Void> remove(LeaseRef ref, String uid) {
    return ref.cluster()
        .get(ResourceKind.LEASE, ref.namespace(), ref.name())
        .compose(found ->
            found
                .filter(lease -> holder(lease).equals(identity(uid)))
                .map(lease -> remove(ref, lease))
                .orElseGet(Future::succeededFuture));
  }

  private Future<Void> remove(LeaseRef ref, GenericKubernetesResource lease) {
    return new Deletions(ports)
        .delete(
            ref.cluster(),
            ResourceKind.LEASE,
            ref.namespace(),
            ref.name(),
            lease.getMetadata().getUid(),
            DeletionReason.LOCK_RELEASED)
        .recover(e ->
            e instanceof KubernetesFailure f
                    && (f.reason() == Reason.NOT_FOUND || f.reason() == Reason.CONFLICT)
                ? Future.succeededFuture()
                : Future.failedFuture(e));
  }

  private static String holder(GenericKubernetesResource lease) {
    return KubernetesJson.tree(lease).at("/spec/holderIdentity").asText();
  }

  private static String identity(String uid) {
    return "failover-controller-" + uid;
  }

  public void close() {
    List.copyOf(published.keySet()).forEach(this::forget);
  }

  private void forget(GroupId group) {
    Published before = published.remove(group);
    if (before != null) {
      before.watches().forEach(Watch::close);
    }
  }

  private List<LeaseRef> leaseRefs(GroupId group) {
    String name = "failover-lock-" + group.name();
    List<LeaseRef> refs = new ArrayList<>();
    refs.add(
        new LeaseRef(
            ports.quorum(), ports.tenant().namespace(), "failover-lock-" + group.ownershipName()));
    for (KubernetesApi site : List.of(ports.primary(), ports.dr())) {
      refs.add(new LeaseRef(site, group.namespace(), name));
    }
    return refs;
  }

  /**
   * An unreachable cluster gets no Lease: users could not read it, and each call ties up a
   * connection.
   */
  private boolean isReachable(LeaseRef ref) {
    return ref.cluster().name().equals(FactKey.QUORUM) || isReachable.test(ref.cluster().name());
  }

  /** Watches one Lease of a running operation. */
  private final class LeaseWatcher implements Follower {

    private final GroupId group;

    LeaseWatcher(GroupId group) {
      this.group = group;
    }

    @Override
    public void observed(GenericKubernetesResource lease) {}

    @Override
    public void vanished(String namespace, String name) {
      forget(group);
      onDeleted.run();
    }

    @Override
    public void listed() {}

    @Override
    public void lost(KubernetesFailure failure) {}
  }

  private static Future<Void> put(LeaseRef ref, Map<String, Object> spec) {
    return ref.cluster()
        .create(
            ResourceKind.LEASE,
            ResponseFacts.object(
                ResourceKind.LEASE, ref.namespace(), ref.name(), Map.of(), Map.of("spec", spec)))
        .<Void>mapEmpty()
        .recover(e ->
            e instanceof KubernetesFailure f && f.reason() == Reason.ALREADY_EXISTS
                ? replace(ref, spec)
                : Future.succeededFuture());
  }

  private static Future<Void> replace(LeaseRef ref, Map<String, Object> spec) {
    return ref.cluster()
        .mergePatch(
            ResourceKind.LEASE,
            ref.namespace(),
            ref.name(),
            ResourceJson.mapper()
                .createObjectNode()
                .set("spec", ResourceJson.mapper().valueToTree(spec)))
        .mapEmpty();
  }
}
