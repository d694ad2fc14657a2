package io.siterecovery.failover;

import io.siterecovery.failover.runtime.ActiveTenantLimiter;
import io.siterecovery.failover.runtime.FailoverActivity;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.platform.flowcontrol.TimeSlice;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;

/** Runs tasks on the virtual-thread context of a verticle. */
public record VertxTenantExecutor(
        Vertx vertx,
        Context context,
        ActiveTenantLimiter limiter,
        FailoverActivity failovers,
        TimeSlice slice)
        implements TenantExecutor {

    public VertxTenantExecutor(
            Vertx vertx, Context context, ActiveTenantLimiter limiter, FailoverActivity failovers) {
        this(vertx, context, limiter, failovers, new TimeSlice());
    }

    /** Vert.x runs all waiting tasks of a context on one thread, one after the other. */
    @Override
    public void take(Runnable work) {
        context.runOnContext(_ -> slice.run(work));
    }

    @Override
    public Timer after(Duration delay, Runnable work) {
        long id = vertx.setTimer(Math.max(1, delay.toMillis()), _ -> work.run());
        return () -> vertx.cancelTimer(id);
    }

    @Override
    public boolean enter(boolean urgent, Runnable admitted) {
        return limiter.enter(context, urgent, () -> take(admitted));
    }

    @Override
    public boolean isCrowded() {
        return limiter.isFull();
    }

    @Override
    public boolean doOthersWaitToStart() {
        return limiter.doStartsWait();
    }

    @Override
    public boolean hasSpareRoom() {
        return limiter.hasSpareRoom();
    }

    @Override
    public void wake() {
        limiter.wake(context);
    }

    @Override
    public void leave() {
        limiter.leave(context);
    }

    @Override
    public boolean isAlone() {
        return limiter.hasOnlyOne();
    }

    @Override
    public void failoverStepped() {
        failovers.stepped(context);
    }

    @Override
    public boolean doOthersFailOver() {
        return failovers.isActiveBesides(context);
    }
}
