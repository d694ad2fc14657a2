package io.siterecovery.platform.kubernetes;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.Selector;
import io.vertx.core.Context;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The running watches of one client. While the cluster is unreachable, one of them probes it, and
 * the others wait for the result.
 */
final class Reflectors {

  /** Receives each object that a watch reports. */
  interface Listener {
    void received(ResourceKind kind, GenericKubernetesResource object, byte[] event);
  }

  private final String cluster;
  private final ApiCalls calls;
  private final Listener objects;
  private final Set<Reflector> running = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable Reflector> prober = new AtomicReference<>();

  Reflectors(String cluster, ApiCalls calls, Listener objects) {
    this.cluster = cluster;
    this.calls = calls;
    this.objects = objects;
  }

  Reflector start(
      Resources resources, Selector selector, Context context, Keeper handler, String from) {
    Reflector reflector = new Reflector(this, resources, selector, context, handler, from);
    running.add(reflector);
    reflector.start();
    return reflector;
  }

  /** Starts all pending retries now, because the API server answers again. */
  void reconnectNow() {
    running.forEach(Reflector::reconnectNow);
  }

  /** Ends all streams, because the connection was replaced. They start again on the new one. */
  void breakStreams() {
    running.forEach(Reflector::breakStream);
  }

  void close() {
    running.forEach(Reflector::close);
  }

  String cluster() {
    return cluster;
  }

  ApiCalls calls() {
    return calls;
  }

  void cache(ResourceKind kind, GenericKubernetesResource object, byte[] event) {
    objects.received(kind, object, event);
  }

  /** Whether this watch is the one that probes the cluster. */
  boolean probes(Reflector reflector) {
    Reflector other = prober.compareAndExchange(null, reflector);
    return other == null || other == reflector;
  }

  /** The cluster has answered, or the probing watch has ended. The others continue. */
  void onResponse(Reflector reflector) {
    if (prober.compareAndSet(reflector, null)) {
      running.stream().filter(other -> other != reflector).forEach(Reflector::reconnectNow);
    }
  }

  void closed(Reflector reflector) {
    running.remove(reflector);
    onResponse(reflector);
  }
}
