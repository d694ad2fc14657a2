package io.siterecovery.simulator.control;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Watch;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A watch of one kind in a namespace that the product has opened itself. It notices an outage only
 * when it has something to report.
 */
final class KindWatch implements Watch {

  private final Process process;
  private final ApiServer server;
  private final ResourceKind kind;
  private final @Nullable String namespace;
  private final Network network;
  private final Follower handler;
  private Map<ObjectKey, Long> versions = Map.of();
  private boolean listed;
  private boolean lost;
  private boolean closed;
  private boolean scheduled;

  KindWatch(
      Process process,
      ApiServer server,
      ResourceKind kind,
      @Nullable String namespace,
      Network network,
      Follower handler) {
    this.process = process;
    this.server = server;
    this.kind = kind;
    this.namespace = namespace;
    this.network = network;
    this.handler = handler;
    server.listen(change -> {
      if (change.key().kind().equals(kind)) {
        schedule(3 * EventQueue.MILLI);
      }
    });
    schedule(20 * EventQueue.MILLI);
  }

  private void schedule(long usualMicros) {
    if (!closed && !scheduled) {
      scheduled = true;
      process
          .agenda()
          .after(network.random().around(usualMicros), () -> process.deliver(this::read));
    }
  }

  private void read() {
    scheduled = false;
    if (!network.reaches(server.name())) {
      if (!lost) {
        report(() ->
            handler.lost(
                new KubernetesFailure(KubernetesFailure.Reason.UNREACHABLE, 0, "no answer")));
      }
      lost = true;
      listed = false;
      schedule(EventQueue.SECOND);
      return;
    }
    Map<ObjectKey, Long> before = versions;
    versions = new TreeMap<>();
    for (Stored object : server.list(kind, namespace).toList()) {
      versions.put(object.key(), object.version());
      if (before.getOrDefault(object.key(), 0L) != object.version()) {
        report(() -> handler.observed(object.object()));
      }
    }
    before.keySet().stream()
        .filter(key -> !versions.containsKey(key))
        .forEach(key -> report(() -> handler.vanished(key.namespace(), key.name())));
    if (!listed) {
      report(handler::listed);
    }
    listed = true;
    lost = false;
  }

  private void report(Runnable event) {
    process
        .agenda()
        .onThread(() -> {
          if (!closed) {
            event.run();
          }
        });
  }

  @Override
  public void close() {
    closed = true;
  }
}
