package io.siterecovery.platform.tenants;

import io.siterecovery.platform.Tenant;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles one tenant to its desired state: running, restarted after its zone changes, or
 * stopped. Starts and stops never overlap. A failed start is retried with exponential backoff and
 * affects no other tenant.
 */
public final class TenantSupervisor {

  private static final Logger LOG = LoggerFactory.getLogger(TenantSupervisor.class);
  private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(30);

  /** Without a limit, a start that neither succeeds nor fails would block the tenant forever. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  public interface Factory {
    TenantSupervisor create(String name, TenantStartQueue queue, Runnable whenGone);
  }

  public interface Starter {
    Future<? extends Running> start(Tenant tenant);
  }

  /** A running tenant. */
  public interface Running {
    Future<Void> stop();

    Optional<String> notReady();

    /** Whether a Secret contains a working kubeconfig that differs from the one in use. */
    Future<Boolean> isReplaced(String secret);
  }

  private final Vertx vertx;
  private final Context context;
  private final String name;
  private final TenantStartQueue queue;
  private final Starter starter;
  private final Runnable whenGone;
  private final Promise<Void> gone = Promise.promise();
  private final Set<String> written = new HashSet<>();
  private @Nullable Tenant desired;
  private @Nullable Tenant started;
  private volatile @Nullable Running running;
  private volatile String problem = "waiting to start";
  private boolean busy;
  private boolean waiting;
  private Duration wait = MIN_RETRY_DELAY;

  /**
   * Prepares the supervisor of a tenant.
   *
   * @param queue limits the starts of all tenants on this context
   */
  public TenantSupervisor(
      Vertx vertx, String name, TenantStartQueue queue, Starter starter, Runnable whenGone) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.name = name;
    this.queue = queue;
    this.starter = starter;
    this.whenGone = whenGone;
  }

  String name() {
    return name;
  }

  /**
   * Sets the desired state. Must be called on the context that created the supervisor.
   *
   * @param tenant null: stopped
   */
  void setDesired(@Nullable Tenant tenant) {
    if (tenant != null && !tenant.equals(desired)) {
      wait = MIN_RETRY_DELAY;
    }
    desired = tenant;
    reconcile();
  }

  /**
   * Reports that a Secret with a kubeconfig was written. If its kubeconfig is a new one, the tenant
   * restarts. Must be called on the context that created the supervisor.
   */
  void kubeconfigWritten(String secret) {
    Running present = running;
    if (present == null) {
      written.add(secret);
      return;
    }
    present
        .isReplaced(secret)
        .onSuccess(replaced ->
            context.runOnContext(now -> {
              if (replaced && present.equals(running)) {
                stop(present);
              }
            }));
  }

  boolean isDesired() {
    return desired != null;
  }

  /** Completes when the tenant has stopped and has not been wanted again. */
  Future<Void> gone() {
    return gone.future();
  }

  /** Stops the tenant; completes when it has stopped. */
  Future<Void> end() {
    context.runOnContext(now -> setDesired(null));
    return gone.future();
  }

  Optional<String> notReady() {
    Running present = running;
    return present == null ? Optional.of(problem) : present.notReady();
  }

  private void reconcile() {
    Running present = running;
    Tenant next = desired;
    if (busy) {
      return;
    }
    if (present != null && !(next != null && next.equals(started))) {
      stop(present);
    } else if (present == null && next == null) {
      queue.remove(name);
      if (gone.tryComplete()) {
        whenGone.run();
      }
    } else if (present == null && next != null && !waiting) {
      queue.add(name, this::start);
    }
  }

  private void stop(Running present) {
    busy = true;
    problem = "stopping";
    running = null;
    present.stop().onComplete(done -> context.runOnContext(now -> stopped()));
  }

  private void stopped() {
    LOG.atInfo().addKeyValue("tenant", name).log("tenant stopped");
    busy = false;
    reconcile();
  }

  private void start() {
    Tenant next = Objects.requireNonNull(desired);
    busy = true;
    problem = "starting";
    Future<? extends Running> starting = starter.start(next);
    starting
        .timeout(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .onComplete(result ->
            context.runOnContext(now -> {
              busy = false;
              queue.startEnded();
              if (result.succeeded()) {
                started(next, result.result());
              } else {
                failed(result.cause());
                // After a timeout the start may still succeed. The
                // tenant must not run then.
                starting.onSuccess(Running::stop);
              }
              reconcile();
            }));
  }

  private void started(Tenant tenant, Running now) {
    started = tenant;
    running = now;
    wait = MIN_RETRY_DELAY;
    LOG.atInfo()
        .addKeyValue("tenant", name)
        .addKeyValue("primary", tenant.primary())
        .addKeyValue("dr", tenant.dr())
        .log("tenant started");
    // Startup may have read these Secrets before they changed.
    List<String> changedSecrets = List.copyOf(written);
    written.clear();
    changedSecrets.forEach(this::kubeconfigWritten);
  }

  private void failed(Throwable cause) {
    String message = cause.getMessage();
    problem = "start failed: " + (message == null ? cause.getClass().getSimpleName() : message);
    long jitter = ThreadLocalRandom.current().nextLong(wait.toMillis() / 4 + 1);
    LOG.atWarn()
        .addKeyValue("tenant", name)
        .addKeyValue("reason", problem)
        .addKeyValue("retryMs", wait.toMillis() + jitter)
        .log("tenant start failed; retrying");
    waiting = true;
    vertx.setTimer(
        wait.toMillis() + jitter,
        fired ->
            context.runOnContext(now -> {
              waiting = false;
              reconcile();
            }));
    Duration doubled = wait.multipliedBy(2);
    wait = doubled.compareTo(MAX_RETRY_DELAY) > 0 ? MAX_RETRY_DELAY : doubled;
  }
}
