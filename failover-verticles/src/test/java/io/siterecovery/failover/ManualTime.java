package io.siterecovery.failover;

import io.siterecovery.failover.runtime.TenantExecutor;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A clock and executor whose time a test advances. Tasks that are due by then run. */
public final class ManualTime extends Clock implements TenantExecutor {

    private record Due(Instant at, Runnable work) {}

    private final List<Due> waiting = new ArrayList<>();
    private Instant now;
    private boolean othersFailOver;
    private int failoverSteps;
    private boolean othersWaitToStart;
    private boolean crowded;
    private boolean hasPlace;
    private int placesGiven;
    private Runnable admitted = () -> {};

    public ManualTime(Instant start) {
        now = start;
    }

    public void pass(Duration time) {
        Instant end = now.plus(time);
        for (Optional<Due> next = next(end); next.isPresent(); next = next(end)) {
            waiting.remove(next.get());
            now = next.get().at();
            next.get().work().run();
        }
        now = end;
    }

    private Optional<Due> next(Instant end) {
        return waiting.stream()
                .min(Comparator.comparing(Due::at))
                .filter(due -> !due.at().isAfter(end));
    }

    @Override
    public void take(Runnable work) {
        waiting.add(new Due(now, work));
    }

    @Override
    public Timer after(Duration delay, Runnable work) {
        Due due = new Due(now.plus(delay), work);
        waiting.add(due);
        return () -> waiting.remove(due);
    }

    @Override
    public void failoverStepped() {
        failoverSteps++;
    }

    /** How many steps of failovers other deployments were told of. */
    public int failoverSteps() {
        return failoverSteps;
    }

    public void letOthersFailOver(boolean theyDo) {
        othersFailOver = theyDo;
    }

    @Override
    public boolean doOthersFailOver() {
        return othersFailOver;
    }

    public void letOthersWaitToStart(boolean theyDo) {
        othersWaitToStart = theyDo;
    }

    @Override
    public boolean doOthersWaitToStart() {
        return othersWaitToStart;
    }

    @Override
    public boolean hasSpareRoom() {
        return !othersWaitToStart && !crowded;
    }

    public void letOthersTakeAllPlaces() {
        crowded = true;
    }

    /** Gives a place to the deployment that waits for one. */
    public void freeAPlace() {
        wake();
        admitted.run();
    }

    public boolean hasGivenAPlace() {
        return hasPlace;
    }

    public int placesGiven() {
        return placesGiven;
    }

    @Override
    public boolean isCrowded() {
        return crowded;
    }

    @Override
    public boolean enter(boolean urgent, Runnable whenAdmitted) {
        admitted = whenAdmitted;
        if (!crowded) {
            wake();
        }
        return !crowded;
    }

    @Override
    public void wake() {
        hasPlace = true;
        placesGiven++;
    }

    @Override
    public void leave() {
        hasPlace = false;
    }

    @Override
    public Instant instant() {
        return now;
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return this;
    }
}
