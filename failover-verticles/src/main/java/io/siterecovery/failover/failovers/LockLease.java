package io.siterecovery.failover.failovers;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.MicroTime;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.failover.FailoverPlan;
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
     * @param onDeleted called when a Lease is deleted, so that an operation that still holds the
     *     lock recreates it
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
    public void publish(FailoverPlan plan, Optional<ObservedOwnership> ownership) {
        boolean held = ownership.filter(o -> isHeld(o, plan)).isPresent();
        Instant now = Instant.now(ports.clock());
        Published before = published.get(plan.group());
        if (!held || (before != null && isFresh(before, plan, now))) {
            return;
        }
        forget(plan.group());
        Map<String, Object> spec =
                Map.of(
                        "holderIdentity",
                        identity(plan.uid()),
                        "leaseDurationSeconds",
                        LEASE_DURATION.toSeconds(),
                        "acquireTime",
                        MicroTime.of(plan.startedAt()),
                        "renewTime",
                        MicroTime.of(now));
        Published asked = new Published(plan.uid(), now, List.of());
        published.put(plan.group(), asked);
        deferred.run(
                () -> {
                    if (asked.equals(published.get(plan.group()))) {
                        publishIfHeld(plan, asked, spec);
                    }
                });
    }

    private static boolean isFresh(Published before, FailoverPlan plan, Instant now) {
        return before.uid().equals(plan.uid()) && now.isBefore(before.at().plus(RENEW_INTERVAL));
    }

    /**
     * Recreates a deleted Lease only if the operation still holds the lock. A paused instance may
     * observe the deletion before it observes the release.
     */
    private void publishIfHeld(FailoverPlan plan, Published asked, Map<String, Object> spec) {
        Urgency.TELLS
                .during(() -> ownerships.read(plan.group()))
                .onSuccess(
                        now -> {
                            boolean still = asked.equals(published.get(plan.group()));
                            if (still && now.filter(o -> isHeld(o, plan)).isPresent()) {
                                Urgency.TELLS.during(() -> publish(plan, asked.at(), spec));
                            }
                        });
    }

    private static boolean isHeld(ObservedOwnership ownership, FailoverPlan plan) {
        return ownership.ownership().isLockedBy(plan.uid());
    }

    private Published publish(FailoverPlan plan, Instant at, Map<String, Object> spec) {
        List<LeaseRef> places = leaseRefs(plan.group()).stream().filter(this::isReachable).toList();
        writing.put(
                plan.group(), Future.join(places.stream().map(place -> put(place, spec)).toList()));
        List<Watch> watches =
                places.stream()
                        .map(
                                place ->
                                        place.cluster()
                                                .follow(
                                                        ResourceKind.LEASE,
                                                        place.namespace(),
                                                        Selector.named(place.name()),
                                                        new LeaseWatcher(plan.group())))
                        .toList();
        Published now = new Published(plan.uid(), at, watches);
        published.put(plan.group(), now);
        return now;
    }

    /**
     * Deletes the Leases of a finished operation, including those created by another instance.
     * Leases of other operations are kept.
     *
     * @param uid of the operation
     */
    public Future<Void> delete(GroupId group, String uid) {
        Published known = published.get(group);
        if (known != null && known.uid().equals(uid)) {
            forget(group);
        }
        List<LeaseRef> places = leaseRefs(group);
        places.stream()
                .filter(place -> !isReachable(place))
                .forEach(place -> leftovers.put(place, uid));
        // A lease that is being written would otherwise be created after its deletion.
        return writing.getOrDefault(group, Future.succeededFuture())
                .transform(
                        _ ->
                                Future.join(
                                        places.stream()
                                                .filter(this::isReachable)
                                                .map(place -> removeOrKeep(place, uid))
                                                .toList()))
                .mapEmpty();
    }

    /** Deletes Leases that remained on an unreachable site, once it is reachable again. */
    public void deleteLeftovers() {
        for (LeaseRef place : List.copyOf(leftovers.keySet())) {
            String uid = leftovers.get(place);
            if (uid != null && isReachable(place)) {
                leftovers.remove(place);
                Urgency.TELLS.during(() -> removeOrKeep(place, uid));
            }
        }
    }

    private Future<Void> removeOrKeep(LeaseRef place, String uid) {
        return remove(place, uid).onFailure(_ -> leftovers.put(place, uid));
    }

    private Future<Void> remove(LeaseRef place, String uid) {
        return place.cluster()
                .get(ResourceKind.LEASE, place.namespace(), place.name())
                .compose(
                        found ->
                                found.filter(lease -> holder(lease).equals(identity(uid)))
                                        .map(lease -> remove(place, lease))
                                        .orElseGet(Future::succeededFuture));
    }

    private Future<Void> remove(LeaseRef place, GenericKubernetesResource lease) {
        return new Deletions(ports)
                .delete(
                        place.cluster(),
                        ResourceKind.LEASE,
                        place.namespace(),
                        place.name(),
                        lease.getMetadata().getUid(),
                        DeletionReason.LOCK_RELEASED)
                .recover(
                        e ->
                                e instanceof KubernetesFailure f
                                                && (f.reason() == Reason.NOT_FOUND
                                                        || f.reason() == Reason.CONFLICT)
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
        List<LeaseRef> places = new ArrayList<>();
        places.add(
                new LeaseRef(
                        ports.quorum(),
                        ports.tenant().namespace(),
                        "failover-lock-" + group.ownershipName()));
        for (KubernetesApi site : List.of(ports.primary(), ports.dr())) {
            places.add(new LeaseRef(site, group.namespace(), name));
        }
        return places;
    }

    /**
     * An unreachable cluster gets no Lease: users could not read it, and each call ties up a
     * connection.
     */
    private boolean isReachable(LeaseRef place) {
        return place.cluster().name().equals(FactKey.QUORUM)
                || isReachable.test(place.cluster().name());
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

    private static Future<Void> put(LeaseRef place, Map<String, Object> spec) {
        return place.cluster()
                .create(
                        ResourceKind.LEASE,
                        ResponseFacts.object(
                                ResourceKind.LEASE,
                                place.namespace(),
                                place.name(),
                                Map.of(),
                                Map.of("spec", spec)))
                .<Void>mapEmpty()
                .recover(
                        e ->
                                e instanceof KubernetesFailure f
                                                && f.reason() == Reason.ALREADY_EXISTS
                                        ? replace(place, spec)
                                        : Future.succeededFuture());
    }

    private static Future<Void> replace(LeaseRef place, Map<String, Object> spec) {
        return place.cluster()
                .mergePatch(
                        ResourceKind.LEASE,
                        place.namespace(),
                        place.name(),
                        ResourceJson.mapper()
                                .createObjectNode()
                                .set("spec", ResourceJson.mapper().valueToTree(spec)))
                .mapEmpty();
    }
}
