package io.siterecovery.failover.core.request;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the user who requested a failover. A name is trusted only if the API server that admitted
 * the object rejects false names. If the control plane created the object as a copy, the name is
 * taken from the original.
 */
public final class Requester {

  /** Time that an API server needs to apply a new admission policy. */
  private static final Duration UNTIL_APPLIED = Duration.ofSeconds(5);

  /**
   * A chain has at most three objects: an alias, its canonical Failover, and the operation in
   * {@code dr-<d>}.
   */
  private static final int MAX_COPIES = 3;

  private static final int MAX_NAME = 1024;

  /**
   * Why user names on a cluster can be trusted.
   *
   * @param since when the admission policy that rejects false names was last written
   * @param account the control plane's own user on that cluster
   */
  public record Trust(Instant since, String account) {}

  /**
   * Finds the user; empty if no trusted name is known.
   *
   * @param vouches returns, for the name of a cluster, why names there can be trusted; empty if no
   *     policy rejects false names
   * @param observed returns objects as they were last observed
   */
  public static Optional<String> of(
      ObjectRef ref,
      CustomResourceFact failover,
      Function<String, Optional<Trust>> vouches,
      Function<ObjectRef, Optional<CustomResourceFact>> observed) {
    ObjectRef at = ref;
    CustomResourceFact object = failover;
    for (int copy = 0; copy < MAX_COPIES; copy++) {
      Optional<Trust> vouch = vouches.apply(at.cluster());
      CustomResourceFact admitted = object;
      Optional<String> named = vouch.flatMap(by -> named(admitted, by.since()));
      Optional<ObjectRef> original = original(at, object);
      if (named.isEmpty() || original.isEmpty() || !named.get().equals(vouch.get().account())) {
        return named;
      }
      Optional<CustomResourceFact> next =
          observed.apply(original.get()).filter(found -> isOriginal(found, admitted));
      if (next.isEmpty()) {
        return Optional.empty();
      }
      at = original.get();
      object = next.get();
    }
    return Optional.empty();
  }

  private static Optional<String> named(CustomResourceFact object, Instant vouchedSince) {
    return Optional.ofNullable(object.meta().annotations().get(ApiGroups.ORDERED_BY))
        .filter(name -> !name.isEmpty() && name.length() <= MAX_NAME)
        .filter(_ -> object.meta().createdAt().isAfter(vouchedSince.plus(UNTIL_APPLIED)))
        .filter(_ -> !RequestPolicy.isRestored(object));
  }

  private static Optional<ObjectRef> original(ObjectRef copy, CustomResourceFact object) {
    Map<String, String> marks = object.meta().annotations();
    String[] request = marks.getOrDefault(ApiGroups.ORIGIN, "").split("/", 3);
    if (request.length == 3) {
      return Optional.of(new ObjectRef(request[0], ResourceKind.FAILOVER, request[1], request[2]));
    }
    return marks.containsKey(ApiGroups.ALIAS_OF)
        ? Optional.of(
            new ObjectRef(
                copy.cluster(), ResourceKind.ALIAS_FAILOVER, copy.namespace(), copy.name()))
        : Optional.empty();
  }

  private static boolean isOriginal(CustomResourceFact found, CustomResourceFact copy) {
    Map<String, String> marks = copy.meta().annotations();
    String uid = found.meta().uid();
    return uid.equals(marks.get(ApiGroups.ORIGIN_UID)) || uid.equals(marks.get(ApiGroups.ALIAS_OF));
  }

  private Requester() {}
}
