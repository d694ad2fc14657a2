package io.siterecovery.simulator;

import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.World;

/**
 * A lost site returns before the control plane, or before Kafka. Its API server still intends to
 * run the VMs that have moved, their disks may be attached twice, and its node agents are late or
 * missing.
 */
final class EarlyReturn {

  /** Nodes are untainted and VMs start within this time, unless something prevents it. */
  private static final long AFTERWARDS = 30 * EventQueue.SECOND;

  private final EventQueue events;
  private final World world;
  private final ControlPlane control;

  private final long away;
  private final boolean withoutKafka;

  EarlyReturn(
      EventQueue events,
      RandomSource random,
      World world,
      ControlPlane control,
      boolean withoutKafka) {
    this.withoutKafka = withoutKafka;
    this.events = events;
    this.world = world;
    this.control = control;

    this.away = random.between(1, 300) * EventQueue.SECOND;
  }

  void begin() {
    control.processes().forEach(Process::kill);
    world.delayFacts();
    if (withoutKafka) {
      world.broker().away(true);
      control.start();
      events.after(away, () -> world.broker().away(false));
    } else {
      events.after(away, control::start);
    }
    world.add(Quirk.TWO_PRIMARIES);
    world.hosts().agents().breakDown();
    events.after(length(), world.hosts().agents()::repair);
  }

  /** Time from the return until its consequences are visible. */
  long length() {
    return away + AFTERWARDS;
  }
}
