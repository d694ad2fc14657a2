package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.players.CopyRules;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Test failovers must not affect production, whichever call is interrupted.
 *
 * <p>ProductionWritesResume: production's disks take writes again 5 s after an instance is back.
 * TestAvoidsProductionDisks: no copy uses a disk of production. TestNetworkIsIsolated: no copy can
 * reach anything outside its namespace.
 */
public final class TestFailoverRules {

  private static final long MAX_AFTER_RETURN = 5 * EventQueue.SECOND;

  /** Maximum time that writes may be suspended for a snapshot. Guests report errors after 30 s. */
  private static final long MAX = 26 * EventQueue.SECOND;

  private final World world;
  private final EventQueue events;
  private final BooleanSupplier isAtWork;
  private final BiConsumer<String, String> found;
  private final Set<String> production;
  private final Map<String, Long> frozenSince = new TreeMap<>();

  /**
   * When an instance sent its first call after a time without any instance; negative while no
   * instance runs.
   */
  private long backSince = -1;

  public TestFailoverRules(
      World world, EventQueue events, BooleanSupplier isAtWork, BiConsumer<String, String> found) {
    this.world = world;
    this.events = events;
    this.isAtWork = isAtWork;
    this.found = found;
    this.production = Set.copyOf(world.resources().keySet());
    world.servers().forEach(server -> server.listen(this::written));
  }

  /** Notes a call of an instance. */
  public void called() {
    if (backSince < 0) {
      backSince = events.micros();
    }
  }

  /** Checks the world after a step. */
  public void checkStep() {
    if (!isAtWork.getAsBoolean()) {
      backSince = -1;
    }
    for (String name : production) {
      DrbdResource disk = world.resources().get(name);
      if (disk == null || !disk.isSuspended()) {
        frozenSince.remove(name);
        continue;
      }
      long since = frozenSince.computeIfAbsent(name, _ -> events.micros());
      long limit = since < backSince ? MAX_AFTER_RETURN : MAX;
      if (backSince >= 0 && events.micros() - Math.max(since, backSince) > limit) {
        found.accept(
            "ProductionWritesResume",
            name + " is not accepting writes although an instance is running");
      }
    }
  }

  private void written(ApiServer.Change change) {
    Stored now = change.now();
    if (now == null || !change.author().ours() || !CopyRules.isOfTest(now.tree())) {
      return;
    }
    if (change.key().kind().equals(ResourceKind.PERSISTENT_VOLUME)) {
      CopyRules.disk(now.tree(), production)
          .ifPresent(disk -> found.accept("TestAvoidsProductionDisks", change.key() + " " + disk));
    } else if (change.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
      CopyRules.wayOut(now.tree(), policies(change.server(), now.key().namespace()), Map.of())
          .ifPresent(way -> found.accept("TestNetworkIsIsolated", change.key() + " " + way));
    }
  }

  private static List<JsonNode> policies(ApiServer server, String namespace) {
    return server.list(ResourceKind.NETWORK_POLICY, namespace).<JsonNode>map(Stored::tree).toList();
  }
}
