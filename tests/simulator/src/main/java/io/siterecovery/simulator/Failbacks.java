package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A user fails a group over and back. The first Failover is still in Git, so a GitOps tool
 * recreates it after it has been deleted.
 *
 * <p>Random requests need thousands of schedules to take these steps in this order.
 */
final class Failbacks extends ScheduledActions {

  private static final String FAILOVER = "from-git";
  private static final String FAILBACK = "failback";

  private final ApiServer quorum;
  private final Group group;
  private final String namespace;

  Failbacks(EventQueue events, RandomSource random, RunTrace trace, World world, long until) {
    super(events, random, trace, world, until);
    quorum = world.at(World.QUORUM);
    group = anyGroup();
    namespace = "dr-" + group.deployment();
  }

  void begin() {
    ObjectNode failover = manifest(FAILOVER, World.WEST);
    later(5, () -> create(failover));
    once(() -> hasEnded(FAILOVER), () -> create(manifest(FAILBACK, World.EAST)));
    once(() -> hasEnded(FAILBACK), () -> recreate(failover));
  }

  private ObjectNode manifest(String name, String target) {
    return random.chance(0.5)
        ? Objects.failover(namespace, name, group, target, false)
        : Objects.emergency(namespace, name, group, target, false);
  }

  private void create(ObjectNode manifest) {
    act(
        "git",
        () -> "applies " + manifest.at("/metadata/name").asText() + " for " + group,
        () -> quorum.create(GIT, ResourceKind.FAILOVER, manifest.deepCopy()));
  }

  private void recreate(ObjectNode manifest) {
    act(
        "user",
        () -> "deletes " + FAILOVER,
        () -> find(FAILOVER).ifPresent(old -> quorum.delete(USER, old.key(), null)));
    once(() -> find(FAILOVER).isEmpty(), () -> create(manifest));
  }

  private boolean hasEnded(String name) {
    return find(name).filter(failover -> !failover.text("status", "state").isEmpty()).isPresent();
  }

  private Optional<Stored> find(String name) {
    return quorum.get(ResourceKind.FAILOVER, namespace, name);
  }

  /** Acts soon after the condition is met, unless fault injection has ended by then. */
  private void once(BooleanSupplier condition, Runnable action) {
    if (events.micros() < until) {
      later(2, condition.getAsBoolean() ? action : () -> once(condition, action));
    }
  }
}
