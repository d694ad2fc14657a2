package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.request.Requester;
import io.siterecovery.failover.core.request.Requester.Trust;
import io.siterecovery.failover.core.request.RunAttribution;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.OrdererPolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines who requested a failover or test. A username in the annotation is trusted only if an
 * admission policy enforces it. No failover waits for this lookup.
 */
public final class RequesterLookup {

  /** How long a result is cached, since the policy may be deleted. */
  private static final Duration CACHE_TTL = Duration.ofMinutes(1);

  private record Lookup(Instant at, Future<Optional<Trust>> result) {}

  private final Ports ports;
  private final TenantView view;
  private final ResourceKind kind;
  private final Map<String, Lookup> lookups = new HashMap<>();

  /**
   * @param kind of the requests
   */
  public RequesterLookup(Ports ports, TenantView view, ResourceKind kind) {
    this.ports = ports;
    this.view = view;
    this.kind = kind;
  }

  /** Starts the lookup on the API servers that can verify the name in this request. */
  public void lookUp(ObjectRef ref, CustomResourceFact request) {
    clusters(ref, request).forEach(this::lookUp);
  }

  /** The requester; empty if no API server verifies the name, or the lookup is still pending. */
  public Optional<String> of(ObjectRef ref, CustomResourceFact request) {
    return isOfRun(ref, request)
        ? new RunAttribution(object -> runOf(ref, object)).of(request)
        : creator(ref, request);
  }

  private boolean isOfRun(ObjectRef ref, CustomResourceFact object) {
    Optional<String> creator = creator(ref, object);
    return object.meta().annotations().containsKey(ApiGroups.RUN_UID)
        && ref.cluster().equals(FactKey.QUORUM)
        && creator.isPresent()
        && creator.equals(verification(FactKey.QUORUM).map(Trust::account));
  }

  private Optional<CustomResourceFact> runOf(ObjectRef ref, CustomResourceFact object) {
    String uid = object.meta().annotations().get(ApiGroups.RUN_UID);
    return view.list(FactKey.QUORUM, ResourceKind.RECOVERY_RUN, ref.namespace()).values().stream()
        .flatMap(fact ->
            fact instanceof CustomResourceFact run && run.meta().uid().equals(uid)
                ? Stream.of(run)
                : Stream.empty())
        .findFirst()
        .filter(_ -> isOfRun(ref, object));
  }

  private Optional<String> creator(ObjectRef ref, CustomResourceFact request) {
    return Requester.of(
        ref,
        request,
        this::verification,
        at ->
            view.get(CustomResourceFact.class, at.cluster(), at.kind(), at.namespace(), at.name()));
  }

  /**
   * Like {@link #of}, but waits for the lookup, for a status that cannot be completed later.
   * Unreachable sites are skipped so that they do not delay the result.
   */
  public Optional<String> awaitOf(ObjectRef ref, CustomResourceFact request) {
    await(
        Future.join(
            clusters(ref, request)
                .filter(cluster -> !isUnreachable(cluster))
                .map(this::lookUp)
                .map(result -> result.otherwise(Optional.empty()))
                .toList()));
    return of(ref, request);
  }

  /** The request is on the quorum cluster, which a new instance first reports as unreachable. */
  private boolean isUnreachable(String cluster) {
    return !cluster.equals(FactKey.QUORUM)
        && view.reachability(cluster).filter(site -> !site.reachable()).isPresent();
  }

  private Stream<String> clusters(ObjectRef ref, CustomResourceFact request) {
    Map<String, String> marks = request.meta().annotations();
    if (!marks.containsKey(ApiGroups.ORDERED_BY)) {
      return Stream.empty();
    }
    String origin = marks.getOrDefault(ApiGroups.ORIGIN, "").split("/", 2)[0];
    return Stream.of(FactKey.QUORUM, ports.tenant().primary(), ports.tenant().dr())
        .filter(name -> name.equals(ref.cluster()) || name.equals(origin));
  }

  private Optional<Trust> verification(String cluster) {
    Lookup asked = lookups.get(cluster);
    return asked != null && asked.result().succeeded() ? asked.result().result() : Optional.empty();
  }

  private Future<Optional<Trust>> lookUp(String cluster) {
    Instant now = ports.clock().instant();
    Lookup asked = lookups.get(cluster);
    if (asked != null && !asked.result().failed() && asked.at().plus(CACHE_TTL).isAfter(now)) {
      return asked.result();
    }
    String policy =
        cluster.equals(FactKey.QUORUM)
            ? OrdererPolicy.CENTRAL
            : OrdererPolicy.name(ports.tenant().name());
    Future<Optional<Trust>> result =
        Urgency.TELLS.during(() -> RequesterPolicyCheck.read(ports.cluster(cluster), policy, kind));
    lookups.put(cluster, new Lookup(now, result));
    return result;
  }
}
