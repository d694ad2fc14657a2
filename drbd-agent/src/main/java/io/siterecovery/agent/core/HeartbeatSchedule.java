package io.siterecovery.agent.core;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;

/**
 * Sends the periodic heartbeats, aligned to the wall clock on all nodes. An emergency failover
 * waits for the next heartbeat from several nodes, so alignment keeps that wait to a single
 * interval. Consumers also receive them in one batch.
 */
public final class HeartbeatSchedule {

  /** Factor by which the heartbeat rate increases while a failover may be waiting. */
  private static final int SPEEDUP = 10;

  /** Runs a task once after a delay. */
  public interface Timer {
    void later(Duration delay, Runnable task);
  }

  private final InstantSource clock;
  private final Duration interval;
  private final BooleanSupplier awaited;
  private final Timer timer;
  private final Runnable heartbeat;
  private boolean hurries;
  private long plans;

  /**
   * Prepares the schedule; {@link #send} begins it.
   *
   * @param interval of the heartbeats while no failover can be waiting
   * @param awaited whether a failover may be waiting for heartbeats
   * @param heartbeat sends one
   */
  public HeartbeatSchedule(
      InstantSource clock,
      Duration interval,
      BooleanSupplier awaited,
      Timer timer,
      Runnable heartbeat) {
    this.clock = clock;
    this.interval = interval;
    this.awaited = awaited;
    this.timer = timer;
    this.heartbeat = heartbeat;
  }

  /** Sends a heartbeat now, and the next ones when they are due. */
  public void send() {
    plan();
    heartbeat.run();
  }

  /** Call this after each change of a resource: the next heartbeat may now be due sooner. */
  public void changed() {
    if (!hurries && awaited.getAsBoolean()) {
      plan();
    }
  }

  private void plan() {
    hurries = awaited.getAsBoolean();
    long plan = ++plans;
    timer.later(
        untilNext(clock.instant(), interval, hurries),
        () -> {
          if (plan == plans) {
            send();
          }
        });
  }

  static Duration untilNext(Instant now, Duration interval, boolean awaited) {
    long step = Math.max(1, interval.toMillis() / (awaited ? SPEEDUP : 1));
    return Duration.ofMillis(step - Math.floorMod(now.toEpochMilli(), step));
  }
}
