package io.siterecovery.simulator;

import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.RescueRules;
import io.siterecovery.simulator.world.World;
import java.util.Collections;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * The period between the loss of a site and its return. Other faults may overlap at first. Once
 * they end, every recoverable VM must run.
 */
final class Rescue {

  /** How long recovered VMs run before the other site returns. */
  private static final long SETTLES = 10 * EventQueue.SECOND;

  private final EventQueue events;
  private final Disaster disaster;
  private final Rescuer rescuer;
  private final RescueRules rules;
  private final boolean calm;

  Rescue(
      EventQueue events,
      RandomSource random,
      RunTrace trace,
      World world,
      Network network,
      RescueRules rules,
      Set<FaultKind> wanted,
      long until) {
    this.events = events;
    this.rules = rules;
    this.calm =
        !world.layout().unclear()
            && !wanted.contains(FaultKind.SITES)
            && !wanted.contains(FaultKind.HUB)
            && Collections.disjoint(wanted, FaultKind.aroundPlannedOnes());
    this.disaster =
        new Disaster(events, random.fork(), trace, world, network, wanted, until, rules::edited);
    this.rescuer = new Rescuer(events, random.fork(), trace, world, disaster.left());
  }

  void begin() {
    disaster.begin(rescuer::begin);
  }

  /** When the loss occurs. */
  long at() {
    return disaster.at();
  }

  /**
   * Waits until every recoverable VM is running. The oracle reports a violation if that takes too
   * long.
   *
   * @param returns called just before the site returns
   */
  void run(LongConsumer until, BooleanSupplier failed, Runnable returns) {
    while (!disaster.hasStruck() && !failed.getAsBoolean()) {
      until.accept(events.micros() + EventQueue.SECOND);
    }
    rules.begin(disaster.left(), disaster.at(), calm);
    long settled = events.micros() + SETTLES;
    while (events.micros() < settled && !failed.getAsBoolean()) {
      until.accept(events.micros() + EventQueue.SECOND);
      if (!rules.checkStep()) {
        settled = events.micros() + SETTLES;
      }
    }
    rules.end();
    rescuer.end();
    returns.run();
    disaster.end();
    until.accept(events.micros() + Disaster.RETURN_SECONDS * EventQueue.SECOND);
  }
}
