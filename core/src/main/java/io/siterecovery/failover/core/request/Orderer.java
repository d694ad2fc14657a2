package io.siterecovery.failover.core.request;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.request.RequestPolicy.Place;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the user who ordered a failover. A name counts only if the API server that admitted the
 * object refuses false names. If the control plane created the object as a copy, the name is taken
 * from the original.
 */
public final class Orderer {

    /** Time that an API server needs to apply a new admission policy. */
    private static final Duration UNTIL_APPLIED = Duration.ofSeconds(5);

    /**
     * A chain has at most three objects: an alias, its canonical Failover, and the operation in
     * {@code dr-<d>}.
     */
    private static final int MOST_COPIES = 3;

    private static final int LONGEST_NAME = 1024;

    /**
     * The reason why names of users on a cluster are reliable.
     *
     * @param since when the admission policy that refuses false names was last written
     * @param account the control plane's own user on that cluster
     */
    public record Vouch(Instant since, String account) {}

    /**
     * Finds the user; empty if no reliable name is known.
     *
     * @param vouches returns, for the name of a cluster, why names there are reliable; empty if no
     *     policy refuses false names
     * @param seen returns objects as they were last observed
     */
    public static Optional<String> of(
            Place place,
            CustomResourceFact failover,
            Function<String, Optional<Vouch>> vouches,
            Function<Place, Optional<CustomResourceFact>> seen) {
        Place at = place;
        CustomResourceFact order = failover;
        for (int copy = 0; copy < MOST_COPIES; copy++) {
            Optional<Vouch> vouch = vouches.apply(at.cluster());
            CustomResourceFact admitted = order;
            Optional<String> named = vouch.flatMap(by -> named(admitted, by.since()));
            Optional<Place> original = original(at, order);
            if (named.isEmpty()
                    || original.isEmpty()
                    || !named.get().equals(vouch.get().account())) {
                return named;
            }
            Optional<CustomResourceFact> next =
                    seen.apply(original.get()).filter(found -> isOriginal(found, admitted));
            if (next.isEmpty()) {
                return Optional.empty();
            }
            at = original.get();
            order = next.get();
        }
        return Optional.empty();
    }

    private static Optional<String> named(CustomResourceFact order, Instant vouchedSince) {
        return Optional.ofNullable(order.meta().annotations().get(ApiGroups.ORDERED_BY))
                .filter(name -> !name.isEmpty() && name.length() <= LONGEST_NAME)
                .filter(_ -> order.meta().createdAt().isAfter(vouchedSince.plus(UNTIL_APPLIED)))
                .filter(_ -> !RequestPolicy.isRestored(order));
    }

    private static Optional<Place> original(Place copy, CustomResourceFact order) {
        Map<String, String> marks = order.meta().annotations();
        String[] request = marks.getOrDefault(ApiGroups.ORIGIN, "").split("/", 3);
        if (request.length == 3) {
            return Optional.of(
                    new Place(request[0], ResourceKind.FAILOVER, request[1], request[2]));
        }
        return marks.containsKey(ApiGroups.ALIAS_OF)
                ? Optional.of(
                        new Place(
                                copy.cluster(),
                                ResourceKind.ALIAS_FAILOVER,
                                copy.namespace(),
                                copy.name()))
                : Optional.empty();
    }

    private static boolean isOriginal(CustomResourceFact found, CustomResourceFact copy) {
        Map<String, String> marks = copy.meta().annotations();
        String uid = found.meta().uid();
        return uid.equals(marks.get(ApiGroups.ORIGIN_UID))
                || uid.equals(marks.get(ApiGroups.ALIAS_OF));
    }

    private Orderer() {}
}
