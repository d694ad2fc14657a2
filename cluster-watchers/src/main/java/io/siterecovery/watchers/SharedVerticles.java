package io.siterecovery.watchers;

import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reference-counted verticles that several deployments of this instance share, by key. The first
 * user deploys one, the last one undeploys it.
 */
final class SharedVerticles<V extends VerticleBase> {

  private static final class Entry<V> {
    final V verticle;
    final Future<String> deployed;
    int users;

    Entry(V verticle, Future<String> deployed) {
      this.verticle = verticle;
      this.deployed = deployed;
    }
  }

  private final Map<String, Entry<V>> entries = new HashMap<>();

  /** Adds a user of a key; completes when the verticle has started. */
  synchronized Future<V> enter(Vertx vertx, String key, Supplier<V> make) {
    Entry<V> entry = entries.computeIfAbsent(key, none -> deploy(vertx, make.get()));
    entry.users++;
    return entry.deployed.map(id -> entry.verticle);
  }

  /** Removes a user. Must be called once for each {@link #enter}. */
  synchronized void leave(Vertx vertx, String key) {
    Entry<V> entry = entries.get(key);
    if (entry != null && --entry.users == 0) {
      entries.remove(key);
      entry.deployed.onSuccess(vertx::undeploy);
    }
  }

  private static <V extends VerticleBase> Entry<V> deploy(Vertx vertx, V verticle) {
    Promise<String> deployed = Promise.promise();
    // A verticle deployed from a tenant's context would be undeployed with that tenant.
    Thread.startVirtualThread(() ->
        vertx
            .deployVerticle(
                verticle, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
            .onComplete(deployed));
    return new Entry<>(verticle, deployed.future());
  }
}
