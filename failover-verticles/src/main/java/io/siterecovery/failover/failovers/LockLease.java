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
import io.siterecovery.failover.core.ownership.OwnershipSeen;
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
 * Shows the lock of a running failover as a Lease {@code failover-lock-…}. The Lease only informs
 * users: if it is deleted, the lock remains, and the Lease is written again.
 */
public final class LockLease {

    private static final Duration LASTS = Duration.ofMinutes(5);

    /**
     * When the lease is renewed. Readers consider the operation dead when its lease has expired.
     */
    private static final Duration RENEWED_AFTER = Duration.ofSeconds(100);

    private record Shown(String uid, Instant at, List<Watch> watches) {}

    private record Place(KubernetesApi cluster, String namespace, String name) {}

    private final Ports tenant;
    private final OwnershipStore ownerships;
    private final Predicate<String> answers;
    private final Runnable gone;
    private final DeferredWork afterwards;
    private final Map<GroupId, Shown> shown = new HashMap<>();
    private final Map<GroupId, Future<?>> writing = new HashMap<>();

    /**
     * Places where the lease of an ended operation may still exist, because the API server did not
     * answer.
     */
    private final Map<Place, String> left = new HashMap<>();

    /**
     * @param answers whether a site, by its name, is known to answer
     * @param gone called when a lease was deleted, so that an operation that still holds the lock
     *     writes it again
     */
    public LockLease(
            Ports tenant,
            OwnershipStore ownerships,
            Predicate<String> answers,
            Runnable gone,
            DeferredWork afterwards) {
        this.tenant = tenant;
        this.ownerships = ownerships;
        this.answers = answers;
        this.gone = gone;
        this.afterwards = afterwards;
    }

    /**
     * Creates the leases of a running operation, and renews them. Nothing waits for these writes.
     */
    public void show(FailoverPlan plan, Optional<OwnershipSeen> ownership) {
        boolean held = ownership.filter(o -> isHeld(o, plan)).isPresent();
        Instant now = Instant.now(tenant.clock());
        Shown before = shown.get(plan.group());
        if (!held || (before != null && isFresh(before, plan, now))) {
            return;
        }
        forget(plan.group());
        Map<String, Object> spec =
                Map.of(
                        "holderIdentity",
                        identity(plan.uid()),
                        "leaseDurationSeconds",
                        LASTS.toSeconds(),
                        "acquireTime",
                        MicroTime.of(plan.startedAt()),
                        "renewTime",
                        MicroTime.of(now));
        Shown asked = new Shown(plan.uid(), now, List.of());
        shown.put(plan.group(), asked);
        afterwards.run(
                () -> {
                    if (asked.equals(shown.get(plan.group()))) {
                        showIfHeld(plan, asked, spec);
                    }
                });
    }

    private static boolean isFresh(Shown before, FailoverPlan plan, Instant now) {
        return before.uid().equals(plan.uid()) && now.isBefore(before.at().plus(RENEWED_AFTER));
    }

    /**
     * Writes a deleted lease again if the operation still holds the lock. An instance that was
     * paused may hear of the deletion before it hears of the reason.
     */
    private void showIfHeld(FailoverPlan plan, Shown asked, Map<String, Object> spec) {
        Urgency.TELLS
                .during(() -> ownerships.read(plan.group()))
                .onSuccess(
                        now -> {
                            boolean still = asked.equals(shown.get(plan.group()));
                            if (still && now.filter(o -> isHeld(o, plan)).isPresent()) {
                                Urgency.TELLS.during(() -> show(plan, asked.at(), spec));
                            }
                        });
    }

    private static boolean isHeld(OwnershipSeen ownership, FailoverPlan plan) {
        return ownership.ownership().isLockedBy(plan.uid());
    }

    private Shown show(FailoverPlan plan, Instant at, Map<String, Object> spec) {
        List<Place> places = places(plan.group()).stream().filter(this::answers).toList();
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
                                                        new Kept(plan.group())))
                        .toList();
        Shown now = new Shown(plan.uid(), at, watches);
        shown.put(plan.group(), now);
        return now;
    }

    /**
     * Deletes the leases of an operation that has ended, also those of another instance. Leases of
     * other operations stay.
     *
     * @param uid of the operation
     */
    public Future<Void> hide(GroupId group, String uid) {
        Shown known = shown.get(group);
        if (known != null && known.uid().equals(uid)) {
            forget(group);
        }
        List<Place> places = places(group);
        places.stream().filter(place -> !answers(place)).forEach(place -> left.put(place, uid));
        // A lease that is being written would otherwise be created after its deletion.
        return writing.getOrDefault(group, Future.succeededFuture())
                .transform(
                        _ ->
                                Future.join(
                                        places.stream()
                                                .filter(this::answers)
                                                .map(place -> removeOrKeep(place, uid))
                                                .toList()))
                .mapEmpty();
    }

    /** Deletes leases that remained on a silent site, once that site answers. */
    public void clearUp() {
        for (Place place : List.copyOf(left.keySet())) {
            String uid = left.get(place);
            if (uid != null && answers(place)) {
                left.remove(place);
                Urgency.TELLS.during(() -> removeOrKeep(place, uid));
            }
        }
    }

    private Future<Void> removeOrKeep(Place place, String uid) {
        return remove(place, uid).onFailure(_ -> left.put(place, uid));
    }

    private Future<Void> remove(Place place, String uid) {
        return place.cluster()
                .get(ResourceKind.LEASE, place.namespace(), place.name())
                .compose(
                        found ->
                                found.filter(lease -> holder(lease).equals(identity(uid)))
                                        .map(lease -> remove(place, lease))
                                        .orElseGet(Future::succeededFuture));
    }

    private Future<Void> remove(Place place, GenericKubernetesResource lease) {
        return new Deletions(tenant)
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
        List.copyOf(shown.keySet()).forEach(this::forget);
    }

    private void forget(GroupId group) {
        Shown before = shown.remove(group);
        if (before != null) {
            before.watches().forEach(Watch::close);
        }
    }

    private List<Place> places(GroupId group) {
        String name = "failover-lock-" + group.name();
        List<Place> places = new ArrayList<>();
        places.add(
                new Place(
                        tenant.quorum(),
                        tenant.tenant().namespace(),
                        "failover-lock-" + group.ownershipName()));
        for (KubernetesApi site : List.of(tenant.primary(), tenant.dr())) {
            places.add(new Place(site, group.namespace(), name));
        }
        return places;
    }

    /**
     * A cluster that is silent gets no lease: users cannot read it there, and each call costs a
     * connection.
     */
    private boolean answers(Place place) {
        return place.cluster().name().equals(FactKey.QUORUM)
                || answers.test(place.cluster().name());
    }

    /** One lease of a running operation. */
    private final class Kept implements Follower {

        private final GroupId group;

        Kept(GroupId group) {
            this.group = group;
        }

        @Override
        public void observed(GenericKubernetesResource lease) {}

        @Override
        public void vanished(String namespace, String name) {
            forget(group);
            gone.run();
        }

        @Override
        public void listed() {}

        @Override
        public void lost(KubernetesFailure failure) {}
    }

    private static Future<Void> put(Place place, Map<String, Object> spec) {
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

    private static Future<Void> replace(Place place, Map<String, Object> spec) {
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
