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
  public void execute(Runnable work) {
    waiting.add(new Due(now, work));
  }

  @Override
  public Timer after(Duration delay, Runnable work) {
    Due due = new Due(now.plus(delay), work);
    waiting.add(due);
    return () -> waiting.remove(due);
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
