package io.siterecovery.simulator;

import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.ProcessEnvironment;
import io.siterecovery.simulator.control.WriteInterceptor;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.World;
import java.util.List;

/**
 * A control plane that a test drives by hand, in simulated time. It has one group with one VM, and
 * the second site has most of the disk's replicas.
 */
abstract class ScriptedScene {

  static final Author USER = Author.ofUser("user");

  final Layout layout =
      new Layout(
          List.of("prod"),
          Layout.of(1).groups(),
          1,
          2,
          1,
          2,
          new DrbdResource.Options(false, true),
          true,
          true,
          false,
          false,
          "",
          false,
          Layout.Access.LOCAL);
  final Group group = layout.groups().getFirst();
  final Machine vm = group.machines().getFirst();
  final RandomSource random = new RandomSource(1);
  final EventQueue events = new EventQueue();
  final RunTrace trace = new RunTrace(events, false);
  final World world = new World(layout, events, random.fork(), trace);
  final Oracle oracle = new Oracle(world, events, trace);
  final Network network = new Network(random.fork());
  final ControlPlane control =
      new ControlPlane(
          events,
          random.fork(),
          trace,
          new ProcessEnvironment(
                  world, network, (_, _, _) -> WriteInterceptor.Action.GO_ON, Bugs.NONE)
              .seenBy(oracle::called, oracle.isolation()::published));

  void pass(int seconds) {
    long end = events.micros() + seconds * EventQueue.SECOND;
    while (oracle.violation().isEmpty() && events.step(end)) {
      oracle.checkStep();
    }
  }
}
