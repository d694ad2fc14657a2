package io.siterecovery.watchers;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.TenantContext;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes a cluster's API server every 10 s, and every second after a failure. Publishes the result
 * under the cluster's name. The same fact says whether all other facts of the cluster are complete.
 */
final class ReachabilityMonitor {

  private static final Logger LOG = LoggerFactory.getLogger(ReachabilityMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofSeconds(1);
  private static final Duration DEADLINE = Duration.ofMillis(1_500);

  /** Any account may read {@code /version}, so every third probe also checks a permission. */
  private static final int PROBES_PER_PERMISSION_CHECK = 3;

  private final TenantContext tenant;
  private final KubernetesCluster cluster;
  private final LatestStates states;
  private final Runnable whenIdentified;
  private volatile Optional<Boolean> reachable = Optional.empty();
  private Instant since;
  private boolean complete;
  private boolean probed;
  private String failure = "not probed yet";
  private String missing = "";
  private boolean rejected;
  private @Nullable Long clockAheadSeconds;
  private long probes;
  private boolean probing;
  private volatile boolean doubt;
  private long timer = -1;
  private boolean stopped;
  private volatile @Nullable ReachabilityFact published;

  /**
   * Prepares the probes.
   *
   * @param before the fact that an earlier run published for this cluster
   */
  ReachabilityMonitor(
      TenantContext tenant,
      KubernetesCluster cluster,
      LatestStates states,
      @Nullable ReachabilityFact before,
      Runnable whenIdentified) {
    this.tenant = tenant;
    this.cluster = cluster;
    this.states = states;
    this.whenIdentified = whenIdentified;
    this.since = before == null ? tenant.clock().instant() : before.since();
    this.reachable = before == null ? Optional.empty() : Optional.of(before.reachable());
    this.rejected = before != null && Boolean.TRUE.equals(before.credentialRejected());
    this.clockAheadSeconds = before == null ? null : before.clockAheadSeconds();
  }

  /** Withdraws the completeness that an earlier run published, then starts to probe. */
  void start() {
    publish();
    probe();
  }

  void stop() {
    stopped = true;
    tenant.vertx().cancelTimer(timer);
  }

  /** Probes at once, because a watch was interrupted. */
  void suspect() {
    doubt = true;
    if (!probing && !stopped) {
      tenant.vertx().cancelTimer(timer);
      probe();
    }
  }

  /** Whether the last probe failed or a watch was interrupted. Any thread may call it. */
  boolean isInDoubt() {
    return doubt || !reachable.orElse(true);
  }

  /**
   * Publishes whether all kinds are listed.
   *
   * @param missing kinds that the cluster does not serve or that could not be listed
   */
  void completeness(boolean now, String missing) {
    this.missing = missing;
    complete = now;
    compareClocks();
    publish();
  }

  /**
   * The missing facts of the cluster. Empty while the cluster is unreachable, because the tenant
   * must work without it.
   */
  Optional<String> notReady() {
    ReachabilityFact fact = published;
    if (fact == null || (!fact.reachable() && !probed)) {
      return Optional.of(cluster.name() + " not probed yet");
    }
    return fact.reachable() && !fact.complete()
        ? Optional.of(cluster.name() + " not completely listed: " + fact.detail())
        : Optional.empty();
  }

  private void probe() {
    probing = true;
    cluster
        .probe(DEADLINE)
        .compose(alive -> identify())
        .compose(identified -> checkPermission())
        .onComplete(result -> {
          probing = false;
          if (stopped) {
            return;
          }
          doubt = result.failed();
          update(Optional.ofNullable(result.cause()));
          timer =
              tenant
                  .vertx()
                  .setTimer(
                      (doubt ? INTERVAL_AFTER_FAILURE : INTERVAL).toMillis(), fired -> probe());
        });
  }

  /**
   * Checks that the credential leads to the expected cluster. A credential without the right to
   * read the cluster's identity is accepted.
   */
  private Future<Void> identify() {
    return cluster
        .identify()
        .onSuccess(identity -> whenIdentified.run())
        .<Void>mapEmpty()
        .recover(refused ->
            refused instanceof KubernetesFailure failed
                    && failed.reason() == KubernetesFailure.Reason.WRONG_CLUSTER
                ? Future.failedFuture(failed)
                : Future.succeededFuture());
  }

  /**
   * Every deployment lists Nodes. Open watches would not notice a revoked permission for minutes.
   */
  private Future<Void> checkPermission() {
    boolean due = doubt || rejected || ++probes % PROBES_PER_PERMISSION_CHECK == 0;
    if (!due || cluster.name().equals(FactKey.QUORUM)) {
      return Future.succeededFuture();
    }
    return cluster
        .tryToList(ResourceKind.NODE)
        .timeout(DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
        .recover(e ->
            CredentialRejection.of(e).isPresent()
                ? Future.failedFuture(e)
                : Future.succeededFuture());
  }

  private void update(Optional<Throwable> thrown) {
    boolean responds = thrown.isEmpty();
    Optional<String> rejection = thrown.flatMap(CredentialRejection::of);
    String error = rejection.or(() -> thrown.map(ReachabilityMonitor::message)).orElse("");
    // A server that rejected our credential was up, so the outage starts only after that.
    if (reachable.isEmpty() || reachable.get() != responds || rejected != rejection.isPresent()) {
      since = tenant.clock().instant();
      LOG.atInfo()
          .addKeyValue("tenant", tenant.tenant().name())
          .addKeyValue("cluster", cluster.name())
          .addKeyValue("reachable", responds)
          .addKeyValue("reason", error)
          .log("cluster reachability changed");
    }
    reachable = Optional.of(responds);
    rejected = rejection.isPresent();
    probed = true;
    failure = error;
    compareClocks();
    if (!fact().equals(published)) {
      publish();
    }
  }

  /** Publishes the current fact unless it is the last record in the topic. */
  void publish() {
    ReachabilityFact fact = fact();
    published = fact;
    states.put(cluster.name(), fact, "/clusters/" + cluster.name());
  }

  private ReachabilityFact fact() {
    return new ReachabilityFact(
        reachable.orElse(false),
        complete,
        since,
        cluster.siteId().orElse(""),
        failure.isEmpty() ? missing : failure,
        rejected ? true : null,
        clockAheadSeconds);
  }

  /** The client knows the server's time once it has listed. A lost site keeps its last value. */
  private void compareClocks() {
    if (complete) {
      clockAheadSeconds =
          ReachabilityFact.clockAheadSeconds(
              clockAheadSeconds,
              Duration.between(tenant.clock().instant(), cluster.clock().instant()));
    }
  }

  private static String message(Throwable failure) {
    String message = failure.getMessage();
    return message == null ? failure.getClass().getSimpleName() : message;
  }
}
