package io.siterecovery.simulator.control;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.Watch;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A watch of one object that the product has opened itself. It lists the object again after each
 * interruption.
 */
final class ObjectWatch implements Watch {

  private final Process process;
  private final ApiServer server;
  private final ObjectKey key;
  private final BooleanSupplier reachable;
  private final Follower handler;
  private final RandomSource random;
  private boolean known;
  private boolean there;
  private boolean closed;
  private boolean looking;

  ObjectWatch(
      Process process,
      ApiServer server,
      ObjectKey key,
      BooleanSupplier reachable,
      Follower handler,
      RandomSource random) {
    this.process = process;
    this.server = server;
    this.key = key;
    this.reachable = reachable;
    this.handler = handler;
    this.random = random;
    server.listen(change -> {
      if (change.key().equals(key)) {
        soon(random.around(3 * EventQueue.MILLI));
      }
    });
    soon(random.around(5 * EventQueue.MILLI));
  }

  static ObjectKey named(ResourceKind kind, String namespace, String fieldSelector) {
    return new ObjectKey(kind, namespace, fieldSelector.replaceFirst("metadata.name=", ""));
  }

  private void soon(long micros) {
    if (!closed && !looking) {
      looking = true;
      process.agenda().after(micros, () -> process.deliver(this::poll));
    }
  }

  private void poll() {
    looking = false;
    if (closed) {
      return;
    }
    if (!reachable.getAsBoolean()) {
      soon(random.around(EventQueue.SECOND));
      return;
    }
    Optional<Stored> now = server.get(key);
    now.ifPresent(object -> process.agenda().onThread(() -> handler.observed(object.object())));
    if (!known) {
      known = true;
      process.agenda().onThread(handler::listed);
    } else if (there && now.isEmpty()) {
      process.agenda().onThread(() -> handler.vanished(key.namespace(), key.name()));
    }
    there = now.isPresent();
  }

  @Override
  public void close() {
    closed = true;
  }
}
