package io.siterecovery.simulator.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Trace of a run, one line for each event; lines are built only if the trace is printed. */
public final class RunTrace {

  private static final int LIMIT = 200_000;

  private final EventQueue events;
  private final boolean wanted;
  private final List<String> lines = new ArrayList<>();

  public RunTrace(EventQueue events, boolean wanted) {
    this.events = events;
    this.wanted = wanted;
  }

  public void log(String who, Supplier<String> what) {
    if (wanted && lines.size() < LIMIT) {
      lines.add(
          String.format(Locale.ROOT, "%9.3f %-12s %s", events.micros() / 1e6, who, what.get()));
    }
  }

  public List<String> lines() {
    return List.copyOf(lines);
  }
}
