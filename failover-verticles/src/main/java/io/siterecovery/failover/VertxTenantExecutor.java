package io.siterecovery.failover;

import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.platform.flowcontrol.TimeSlice;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/** Runs tasks on the virtual-thread context of a verticle. */
public record VertxTenantExecutor(Vertx vertx, Context context, TimeSlice slice)
    implements TenantExecutor {

  private static final Semaphore BACKGROUND_CPUS =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() - 1));

  public VertxTenantExecutor(Vertx vertx, Context context) {
    this(vertx, context, new TimeSlice());
  }

  /** Vert.x runs all queued tasks of a context sequentially on one thread. */
  @Override
  public void execute(Runnable work) {
    context.runOnContext(_ -> slice.run(work));
  }

  @Override
  public TenantExecutor background() {
    return new BackgroundExecutor(this, BACKGROUND_CPUS);
  }

  @Override
  public Timer after(Duration delay, Runnable work) {
    long id = vertx.setTimer(Math.max(1, delay.toMillis()), _ -> work.run());
    return () -> vertx.cancelTimer(id);
  }
}
