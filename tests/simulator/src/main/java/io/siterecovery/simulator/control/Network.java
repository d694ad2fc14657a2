package io.siterecovery.simulator.control;

import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import java.util.Set;
import java.util.TreeSet;

/** Delays and drops messages between the control plane and a cluster. */
public final class Network {

  /**
   * The delays of one call.
   *
   * @param send microseconds until it takes effect
   * @param lost whether it never takes effect
   * @param answer microseconds from then until the response
   * @param responseLost whether the response is lost
   */
  record Delivery(long send, boolean lost, long answer, boolean responseLost) {}

  private final RandomSource randomSource;
  private final Set<String> down = new TreeSet<>();
  private final Set<String> refusing = new TreeSet<>();
  private final Set<String> lost = new TreeSet<>();
  private double unreliable;

  public Network(RandomSource random) {
    this.randomSource = random;
  }

  /** Stops a cluster's API server, so that calls time out or are refused. */
  public void down(String cluster, boolean now) {
    refusing.remove(cluster);
    if (now) {
      down.add(cluster);
      if (randomSource.chance(0.5)) {
        refusing.add(cluster);
      }
    } else {
      down.remove(cluster);
    }
  }

  /** A lost cluster stays unreachable even after other faults have ended. */
  public void lost(String cluster, boolean now) {
    if (now) {
      lost.add(cluster);
    } else {
      lost.remove(cluster);
    }
  }

  boolean refuses(String cluster) {
    return refusing.contains(cluster);
  }

  public boolean reaches(String cluster) {
    return !down.contains(cluster) && !lost.contains(cluster);
  }

  /** Share of calls that are lost, or arrive after their sender's timeout. */
  public void unreliable(double share) {
    unreliable = share;
  }

  RandomSource random() {
    return randomSource;
  }

  Delivery delivery() {
    boolean late = randomSource.chance(unreliable / 4);
    return new Delivery(
        late
            ? randomSource.between(1, 60) * EventQueue.SECOND
            : randomSource.around(2 * EventQueue.MILLI),
        randomSource.chance(unreliable / 2),
        randomSource.around(2 * EventQueue.MILLI),
        randomSource.chance(unreliable / 2));
  }
}
