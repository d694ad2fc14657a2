package io.siterecovery.failover.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.VertxTenantExecutor;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class ReconcileLoopTest {

  @Test
  void enqueues_during_a_reconcile_cause_one_more_reconcile(Vertx vertx, VertxTestContext test) {
    AtomicInteger reconciles = new AtomicInteger();
    Promise<Void> held = Promise.promise();
    onLane(
        vertx,
        test,
        () -> {
          if (reconciles.incrementAndGet() == 1) {
            Future.await(held.future());
          }
          return Optional.empty();
        },
        loop -> {
          loop.enqueue();
          vertx.setTimer(
              20,
              _ -> {
                loop.enqueue();
                loop.enqueue();
                loop.enqueue();
                held.complete();
                vertx.setTimer(
                    100,
                    _ ->
                        test.verify(() -> {
                          assertThat(reconciles).hasValue(2);
                          test.completeNow();
                        }));
              });
        });
  }

  @Test
  void a_failed_reconciliation_is_repeated(Vertx vertx, VertxTestContext test) {
    AtomicInteger reconciles = new AtomicInteger();
    onLane(
        vertx,
        test,
        () -> {
          if (reconciles.incrementAndGet() < 4) {
            throw new IllegalStateException("not yet");
          }
          test.completeNow();
          return Optional.empty();
        },
        ReconcileLoop::enqueue);
  }

  @Test
  void requeues_at_the_requested_time() {
    ManualTime time = new ManualTime(Instant.EPOCH);
    Instant requested = Instant.EPOCH.plusSeconds(30);
    List<Instant> reconciles = new ArrayList<>();
    ReconcileLoop loop =
        new ReconcileLoop(
            time,
            time,
            RandomGenerator.getDefault(),
            new ReconcileErrors("prod", Counters.NONE),
            "test",
            () -> {
              reconciles.add(time.instant());
              return reconciles.size() == 1 ? Optional.of(requested) : Optional.empty();
            });

    loop.enqueue();
    time.pass(Duration.ofHours(1));

    assertThat(reconciles).containsExactly(Instant.EPOCH, requested);
  }

  private interface Start {
    void with(ReconcileLoop loop);
  }

  private static void onLane(
      Vertx vertx, VertxTestContext test, ReconcileLoop.Step step, Start start) {
    VerticleBase verticle =
        new VerticleBase() {
          @Override
          public Future<?> start() {
            start.with(
                new ReconcileLoop(
                    new VertxTenantExecutor(vertx, context),
                    Clock.systemUTC(),
                    RandomGenerator.getDefault(),
                    new ReconcileErrors("prod", Counters.NONE),
                    "test",
                    step));
            return Future.succeededFuture();
          }
        };
    vertx
        .deployVerticle(
            verticle, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
        .onFailure(test::failNow);
  }
}
