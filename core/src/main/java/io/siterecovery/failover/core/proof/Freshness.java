package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.proof.Replication.Beat;
import java.time.Duration;
import java.time.Instant;

/**
 * Decides whether the report of a node agent describes the present. Diagnosis, preflight, proof and
 * health all use this decision.
 *
 * <p>A report on disks counts while its agent sends heartbeats, has read everything that DRBD
 * reports, and has not restarted since. Other reports still tell about the past: which host was
 * Primary, and how much was lost.
 */
public enum Freshness {
    /**
     * For decisions: an agent sends a heartbeat every second, and is silent when three are missing.
     */
    PROOF(Duration.ofSeconds(3)),
    /**
     * For messages to users: a state that changed with each late heartbeat would tell them nothing.
     */
    REPORT(Duration.ofSeconds(10));

    private final Duration longestSilence;

    Freshness(Duration longestSilence) {
        this.longestSilence = longestSilence;
    }

    /**
     * @param incarnation the run of the agent's stream to which the report belongs
     */
    public boolean counts(Beat beat, String incarnation, Instant now) {
        return switch (beat) {
            case Beat.Silent _ -> false;
            case Beat.Heard heard ->
                    heard.complete()
                            && heard.incarnation().equals(incarnation)
                            && isAlive(heard.appendedAt(), now);
        };
    }

    /** Whether the agent runs, even if it cannot report any disks. */
    public boolean isAlive(Instant lastHeard, Instant now) {
        return !until(lastHeard).isBefore(now);
    }

    /** The moment until which facts received at {@code lastHeard} count if no heartbeat follows. */
    public Instant until(Instant lastHeard) {
        return lastHeard.plus(longestSilence);
    }
}
