package io.siterecovery.failover.core.replication;

import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import java.time.Duration;
import java.time.Instant;

/**
 * Decides whether a node agent's report is current. Diagnosis, preflight, verification and health
 * checks all use this definition.
 *
 * <p>A report is current while its agent sends heartbeats, has read all of DRBD's state, and has
 * not restarted. Older reports still describe the past: which node was Primary, and how much was
 * lost.
 */
public enum Freshness {
  /**
   * For decisions: an agent sends a heartbeat every second, and is unreachable after missing three.
   */
  PROOF(Duration.ofSeconds(3)),
  /** For messages: a status that flapped with each late heartbeat would tell users nothing. */
  REPORT(Duration.ofSeconds(10));

  /** How long an agent may take to restart, including the pull of a new image. */
  public static final Duration RESTART_LIMIT = Duration.ofSeconds(90);

  private final Duration maxAge;

  Freshness(Duration maxAge) {
    this.maxAge = maxAge;
  }

  /**
   * @param incarnation the run of the agent's stream to which the report belongs
   */
  public boolean isCurrent(Heartbeat heartbeat, String incarnation, Instant now) {
    return switch (heartbeat) {
      case Heartbeat.Missing _ -> false;
      case Heartbeat.Received received ->
          received.complete()
              && received.incarnation().equals(incarnation)
              && isAlive(received.appendedAt(), now);
    };
  }

  /** Whether the agent runs, even if it cannot report any disks. */
  public boolean isAlive(Instant lastReport, Instant now) {
    return !until(lastReport).isBefore(now);
  }

  /** When facts received at {@code lastReport} expire if no heartbeat follows. */
  public Instant until(Instant lastReport) {
    return lastReport.plus(maxAge);
  }

  /** The latest time of a heartbeat that no longer counts at this time. */
  public Instant justExpiredAt(Instant now) {
    return now.minus(maxAge).minusMillis(1);
  }
}
