package io.siterecovery.simulator;

import java.io.PrintWriter;
import java.util.Map;
import java.util.TreeMap;

/** The results of many schedules. */
public final class Tally {

  private final Map<String, Integer> ends = new TreeMap<>();
  private final Map<String, Integer> broken = new TreeMap<>();
  private long schedules;
  private long steps;
  private double virtualSeconds;
  private int violations;

  public synchronized void add(Outcome outcome) {
    schedules++;
    steps += outcome.steps();
    virtualSeconds += outcome.seconds();
    outcome.results().forEach((end, n) -> ends.merge(end, n, Integer::sum));
    outcome
        .violation()
        .ifPresent(v -> {
          violations++;
          broken.merge(v.rule(), 1, Integer::sum);
        });
  }

  public synchronized long schedules() {
    return schedules;
  }

  public synchronized int violations() {
    return violations;
  }

  /** The number of Failovers with this result. */
  public synchronized int ended(String how) {
    return ends.getOrDefault(how, 0);
  }

  /**
   * @param seconds duration of the whole run
   */
  public synchronized void print(PrintWriter out, double seconds) {
    out.printf(
        "%,d schedules, %,d steps, %,.0f h simulated in %,.1f s (%,.1f schedules/s)%n",
        schedules, steps, virtualSeconds / 3600, seconds, schedules / seconds);
    out.println("results:");
    ends.forEach((end, n) -> out.printf("%,10d %s%n", n, end));
    if (violations == 0) {
      out.println("all invariants hold");
    } else {
      out.printf("%,d schedules violated an invariant: %s%n", violations, broken);
    }
    out.flush();
  }
}
