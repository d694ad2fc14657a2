package io.siterecovery.simulator.control;

import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;

/** One run of the control plane. It may be paused for a while, or end at any moment. */
@SuppressWarnings("AvoidCommonTypeNames") // java.lang.Process is not used here
public final class Process {

    private final String name;
    private final EventQueue agenda;
    private final RunTrace story;
    private final long clockOffset;
    private final double clockRate;
    private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
    private boolean alive = true;
    private boolean paused;

    /**
     * @param name by which other processes know it
     * @param clockOffset microseconds that its clock is ahead
     * @param clockRate seconds that its clock counts in one
     */
    Process(String name, EventQueue agenda, RunTrace story, long clockOffset, double clockRate) {
        this.name = name;
        this.agenda = agenda;
        this.story = story;
        this.clockOffset = clockOffset;
        this.clockRate = clockRate;
    }

    public String name() {
        return name;
    }

    public boolean alive() {
        return alive;
    }

    public boolean paused() {
        return paused;
    }

    EventQueue agenda() {
        return agenda;
    }

    RunTrace story() {
        return story;
    }

    /** Delivers an event to the process, or when it continues after a pause. */
    void deliver(Runnable what) {
        if (paused) {
            backlog.add(what);
        } else if (alive) {
            what.run();
        }
    }

    public void kill() {
        if (alive) {
            story.tell(name, () -> "is killed");
        }
        alive = false;
        backlog.clear();
    }

    public void pause(long micros) {
        if (!paused && alive) {
            paused = true;
            story.tell(name, () -> "stands still for " + micros / 1000 + " ms");
            agenda.after(micros, this::goOn);
        }
    }

    public void goOn() {
        if (paused) {
            paused = false;
            story.tell(name, () -> "goes on");
            while (!paused && !backlog.isEmpty()) {
                deliver(backlog.poll());
            }
        }
    }

    TenantExecutor turns() {
        return new TenantExecutor() {
            @Override
            public void take(Runnable work) {
                agenda.after(0, () -> deliver(() -> agenda.onThread(work)));
            }

            @Override
            public Timer after(Duration delay, Runnable work) {
                long micros = (long) (Math.max(1, delay.toMillis()) * EventQueue.MILLI / clockRate);
                boolean[] cancelled = new boolean[1];
                EventQueue.Entry entry =
                        agenda.after(
                                micros,
                                () ->
                                        deliver(
                                                () -> {
                                                    if (!cancelled[0]) {
                                                        agenda.onThread(work);
                                                    }
                                                }));
                return () -> {
                    cancelled[0] = true;
                    entry.cancel();
                };
            }
        };
    }

    Clock clock() {
        return new Clock() {
            @Override
            public Instant instant() {
                long shown = clockOffset + (long) (agenda.micros() * clockRate);
                return EventQueue.instant(0).plus(shown, ChronoUnit.MICROS);
            }

            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }
        };
    }
}
