package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.Topics;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.control.ProcessEnvironment;
import io.siterecovery.simulator.control.Write;
import io.siterecovery.simulator.control.WriteInterceptor;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.mutant.AlteredDecisions;
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Recovers a lost site while the control plane reads Kafka later than any step's timeout allows.
 * The outcome counts what users are shown, and the work that the lost site causes beforehand.
 */
final class LaggingRecovery implements WriteInterceptor {
  static final int GROUPS = 3;

  /** Instead of a step: the lag begins before the site is lost. */
  static final String FROM_THE_LOSS = "Loss";

  /** Instead of a step: the lag begins as the failovers are requested. */
  static final String FROM_THE_REQUEST = "Request";

  /** The topics that are read late. */
  enum Late {
    AGENTS,
    ROUTED_REPORTS,
    FACTS
  }

  private static final Author USER = Author.ofUser("user");
  private static final long SECOND = EventQueue.SECOND;
  private static final long DELAY = 150 * SECOND;
  private static final long DURATION = 200 * SECOND;
  private static final int MAX_SECONDS = 600;
  private static final long SEED = 1;

  private final EventQueue events = new EventQueue();
  private final RunTrace trace = new RunTrace(events, false);
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Layout layout = Layout.of(GROUPS);
  private final Late late;
  private final String from;
  private final World world;
  private final Network network;
  private final Oracle oracle;
  private final ControlPlane control;
  private long lagEnds = -1;
  private int work;

  /**
   * @param from the lag begins when the first failover has stored this step
   */
  LaggingRecovery(Late late, String from) {
    this.late = late;
    this.from = from;
    RandomSource random = new RandomSource(SEED);
    world = new World(layout, events, random.fork(), trace);
    oracle = new Oracle(world, events, trace);
    network = new Network(random.fork());
    control =
        new ControlPlane(
            events,
            random.fork(),
            trace,
            new ProcessEnvironment(world, network, this, new Counting())
                .seenBy(oracle::called, oracle.isolation()::published));
  }

  Outcome run() {
    String deployment = layout.deployments().getFirst();
    ObjectNode zone = Objects.object(ResourceKind.PROTECTION_ZONE, "dr-" + deployment, deployment);
    zone.set("spec", ResourceJson.write(world.tenants().getFirst().zone()));
    world.at(World.QUORUM).create(USER, ResourceKind.PROTECTION_ZONE, zone);
    control.start();
    pass(20 * SECOND);
    world.at(World.QUORUM).listen(this::changed);
    reached(FROM_THE_LOSS);
    network.lost(World.EAST, true);
    world.reached(World.EAST, false);
    world.at(World.EAST).off(true);
    layout.nodes(World.EAST).forEach(world.hosts()::lose);
    pass(60 * SECOND);

    work = 0;
    pass(60 * SECOND);
    counts.put("work in a minute of the outage", work);

    reached(FROM_THE_REQUEST);
    layout.groups().forEach(this::request);
    for (int i = 0; i < MAX_SECONDS && !oracle.end().open().isEmpty(); i++) {
      pass(SECOND);
    }
    world
        .at(World.QUORUM)
        .list(ResourceKind.FAILOVER, null)
        .forEach(failover -> count("ended " + failover.text("status", "state")));
    return new Outcome(SEED, oracle.violation(), 0, events.micros() / 1e6, counts, List.of());
  }

  private void request(Group group) {
    String namespace = "dr-" + group.deployment();
    world
        .at(World.QUORUM)
        .create(
            USER,
            ResourceKind.FAILOVER,
            Objects.emergency(namespace, group.name(), group, World.WEST, true));
  }

  private void changed(ApiServer.Change change) {
    Stored now = change.now();
    if (now == null) {
      return;
    }
    if (change.key().kind().equals(ResourceKind.FAILOVER)) {
      String step = now.text("status", "step");
      count("step " + step + (events.micros() < lagEnds ? " during the lag" : ""));
      if (now.text("status", "message").contains("control plane is behind")) {
        count("failover names the lag");
      }
      reached(step);
    } else if (change.key().kind().equals(ResourceKind.PROTECTION_ZONE)) {
      for (var site : now.at("status", "sites")) {
        count(site.path("name").asText() + " " + site.path("verdict").asText());
        if (site.path("warnings").toString().contains("control plane is behind")) {
          count("zone names the lag");
        }
      }
    }
  }

  private void reached(String moment) {
    if (moment.equals(from) && lagEnds < 0) {
      lagEnds = events.micros() + DURATION;
      topics().forEach(topic -> world.broker().topic(topic).delayReaders(DELAY));
      events.after(
          DURATION, () -> topics().forEach(topic -> world.broker().topic(topic).delayReaders(0)));
    }
  }

  private List<String> topics() {
    String deployment = layout.deployments().getFirst();
    return switch (late) {
      case AGENTS ->
          List.of(
              Topics.siteDrbd(world.at(World.EAST).siteId()),
              Topics.siteDrbd(world.at(World.WEST).siteId()));
      case ROUTED_REPORTS -> List.of(Topics.drbd(deployment));
      case FACTS -> List.of(Topics.clusters(deployment));
    };
  }

  private void pass(long micros) {
    long end = events.micros() + micros;
    while (oracle.violation().isEmpty() && events.step(end)) {
      oracle.checkStep();
    }
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  @Override
  public Action beforeWrite(Process process, String cluster, Write write) {
    work++;
    return Action.GO_ON;
  }

  private final class Counting implements Bugs {
    @Override
    public Decisions decisions(Decisions original) {
      return new AlteredDecisions(original) {
        @Override
        public GroupDecision group(GroupObservation observed) {
          work++;
          return super.group(observed);
        }
      };
    }
  }
}
