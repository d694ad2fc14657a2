package io.siterecovery.failover.status;

import static io.vertx.core.Future.await;

import io.siterecovery.events.Topics;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.ViewLag;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks Kafka whether agents whose heartbeats have expired are really silent. The answers also
 * measure Kafka's clock. After that, it asks nothing while heartbeats arrive, and nothing about a
 * site whose silence is established.
 */
public final class SilenceCheck implements Capability {
  private static final Logger LOG = LoggerFactory.getLogger(SilenceCheck.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The clock's measurement is as exact as the requests are frequent. */
  private static final Duration MEASURING_INTERVAL = Duration.ofMillis(300);

  /** A single request may time out because of the overload that it is meant to detect. */
  private static final int MAX_FAILURES = 3;

  /**
   * The requests for one site since its heartbeats expired.
   *
   * @param answered Kafka has answered one, so it is available whatever a late probe says
   */
  private record Attempts(boolean answered, int failures) {
    static final Attempts NONE = new Attempts(false, 0);
  }

  private final TenantRuntime runtime;
  private final ViewLag lag;
  private final EventWriter kafka;
  private final ReconcileLoop loop;
  private final ReconcileQueue<String> requests;
  private final Map<String, Attempts> attempts = new HashMap<>();
  private boolean overloaded;

  public SilenceCheck(TenantRuntime runtime, ViewLag lag, EventWriter kafka) {
    this.runtime = runtime;
    this.lag = lag;
    this.kafka = kafka;
    this.loop = runtime.loop("silent agents", this::reconcile);
    this.requests = runtime.queue(_ -> Urgency.NORMAL, this::readEnd);
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (batch.everything()) {
      lag.start(runtime.now());
      loop.enqueue();
    }
  }

  private Optional<Instant> reconcile() {
    Instant now = runtime.now();
    lag.tick(now);
    log(lag.isOverloaded(now));
    attempts.keySet().retainAll(lag.sitesInDoubt(now));
    for (String site : lag.sitesInDoubt(now)) {
      Attempts past = attempts.getOrDefault(site, Attempts.NONE);
      if (past.failures() >= MAX_FAILURES
          || (!past.answered() && kafka.outage().filter(o -> !o.ended()).isPresent())) {
        lag.unavailable(site, now);
      } else if (!requests.isRunning(site)) {
        requests.enqueue(site);
      }
    }
    return lag.nextExpiry()
        .filter(at -> !at.isBefore(now))
        .map(at -> at.plusMillis(1))
        .or(() ->
            Optional.of(
                now.plus(lag.isMeasuring() && !overloaded ? MEASURING_INTERVAL : INTERVAL)));
  }

  private Optional<Instant> readEnd(String site) {
    Instant askedAt = runtime.now();
    Future<Optional<Long>> request =
        kafka.endOffset(Topics.siteDrbd(site)).map(Optional::of).otherwise(Optional.empty());
    Optional<Long> end = await(request);
    int failures = attempts.getOrDefault(site, Attempts.NONE).failures();
    attempts.put(site, new Attempts(end.isPresent(), end.isPresent() ? 0 : failures + 1));
    end.ifPresent(offset -> lag.endsAt(site, offset, askedAt, runtime.now()));
    return Optional.empty();
  }

  private void log(boolean now) {
    if (now && !overloaded) {
      LOG.atWarn()
          .addKeyValue("tenant", runtime.tenant())
          .log("the control plane is behind in reading the reports of node agents");
    } else if (overloaded && !now) {
      LOG.atInfo()
          .addKeyValue("tenant", runtime.tenant())
          .log("the control plane has caught up with the reports of node agents");
    }
    overloaded = now;
  }
}
