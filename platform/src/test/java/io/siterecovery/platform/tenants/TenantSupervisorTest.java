package io.siterecovery.platform.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneSpec.Site;
import io.siterecovery.platform.Tenant;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
@Tag("takeover")
class TenantSupervisorTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final List<String> log = new CopyOnWriteArrayList<>();
  private final AtomicInteger failures = new AtomicInteger();

  @Test
  void a_start_that_fails_is_tried_again(Vertx vertx) {
    failures.set(2);
    TenantSupervisor run = run(vertx, tenant("a"));
    await().atMost(TIMEOUT).until(() -> log.contains("started a"));
    assertThat(log).containsExactly("failed a", "failed a", "started a");
    assertThat(run.notReady()).isEmpty();
  }

  @Test
  void a_start_that_failed_says_why_until_it_succeeds(Vertx vertx) {
    failures.set(1_000);
    TenantSupervisor run = run(vertx, tenant("a"));
    await().atMost(TIMEOUT).until(() -> log.contains("failed a"));
    await().atMost(TIMEOUT).until(() -> run.notReady().orElse("").equals("start failed: no luck"));
  }

  @Test
  void another_zone_is_another_start_after_the_stop(Vertx vertx) {
    AtomicReference<TenantSupervisor> run = new AtomicReference<>();
    Context context = vertx.getOrCreateContext();
    context.runOnContext(now -> {
      run.set(newRun(vertx));
      run.get().setDesired(tenant("a"));
      run.get().setDesired(tenant("b"));
      run.get().setDesired(tenant("c"));
    });
    await().atMost(TIMEOUT).until(() -> log.contains("started c"));
    assertThat(log).containsExactly("started a", "stopped a", "started c");
    context.runOnContext(now -> run.get().setDesired(tenant("c")));
    end(run.get());
    assertThat(log).containsExactly("started a", "stopped a", "started c", "stopped c", "gone");
  }

  @Test
  void another_kubeconfig_is_another_start_and_the_same_one_is_none(Vertx vertx) {
    AtomicReference<TenantSupervisor> run = new AtomicReference<>();
    Context context = vertx.getOrCreateContext();
    context.runOnContext(now -> {
      run.set(newRun(vertx));
      run.get().setDesired(tenant("a"));
      run.get().kubeconfigWritten("same");
      run.get().kubeconfigWritten("new");
    });
    await().atMost(TIMEOUT).until(() -> log.size() == 3);
    assertThat(log).containsExactly("started a", "stopped a", "started a");
    context.runOnContext(now -> run.get().kubeconfigWritten("same"));
    end(run.get());
    assertThat(log).endsWith("started a", "stopped a", "gone").hasSize(5);
  }

  @Test
  void deployments_that_never_stop_do_not_block_others(Vertx vertx) {
    List<TenantSupervisor> runs = new CopyOnWriteArrayList<>();
    vertx
        .getOrCreateContext()
        .runOnContext(now -> {
          TenantStartQueue line = new TenantStartQueue(1);
          IntStream.range(0, 8)
              .mapToObj(i -> newRun(vertx, "stuck-" + i, line))
              .peek(run -> run.setDesired(tenant("stuck")))
              .forEach(runs::add);
          runs.add(newRun(vertx, "last", line));
          runs.getLast().setDesired(tenant("last"));
        });
    await().atMost(TIMEOUT).until(() -> log.contains("started last"));
    runs.forEach(TenantSupervisor::end);
    await().atMost(TIMEOUT).until(() -> log.contains("stopped last"));
    assertThat(log).doesNotContain("stopped stuck");
  }

  /** The listener of the end may have started a new run by then. */
  @Test
  void a_deployment_that_ends_before_its_retry_ends_once(Vertx vertx) {
    failures.set(1);
    TenantSupervisor run = run(vertx, tenant("a"));
    await().atMost(TIMEOUT).until(() -> run.notReady().orElse("").contains("no luck"));
    end(run);
    assertThat(log).containsExactly("failed a", "gone");
    // Timers of one context fire in the sequence of their deadlines, so the retry comes first.
    vertx.timer(900).await();
    assertThat(log).containsExactly("failed a", "gone");
  }

  /** The listener is called a moment before the log line is written. */
  private void end(TenantSupervisor run) {
    run.end().await();
    await().atMost(TIMEOUT).until(() -> log.contains("gone"));
  }

  private TenantSupervisor run(Vertx vertx, Tenant tenant) {
    AtomicReference<TenantSupervisor> run = new AtomicReference<>();
    vertx
        .getOrCreateContext()
        .runOnContext(now -> {
          TenantSupervisor made = newRun(vertx);
          made.setDesired(tenant);
          run.set(made);
        });
    await().atMost(TIMEOUT).until(() -> run.get() != null);
    return run.get();
  }

  private TenantSupervisor newRun(Vertx vertx) {
    return newRun(vertx, "prod", new TenantStartQueue(1));
  }

  private TenantSupervisor newRun(Vertx vertx, String name, TenantStartQueue line) {
    return new TenantSupervisor(vertx, name, line, this::start, () -> log.add("gone"));
  }

  private Future<TenantSupervisor.Running> start(Tenant tenant) {
    if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      log.add("failed " + tenant.primary());
      return Future.failedFuture("no luck");
    }
    log.add("started " + tenant.primary());
    return Future.succeededFuture(
        new TenantSupervisor.Running() {
          @Override
          public Future<Void> stop() {
            if (tenant.primary().equals("stuck")) {
              return Promise.<Void>promise().future();
            }
            log.add("stopped " + tenant.primary());
            return Future.succeededFuture();
          }

          @Override
          public Future<Boolean> isReplaced(String secret) {
            return Future.succeededFuture(secret.equals("new"));
          }

          @Override
          public java.util.Optional<String> notReady() {
            return java.util.Optional.empty();
          }
        });
  }

  private static Tenant tenant(String primary) {
    return new Tenant(
        "prod",
        "dr-prod",
        new ProtectionZoneSpec(
            new Site(primary, null, null),
            new Site("dr1", null, null),
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null));
  }
}
