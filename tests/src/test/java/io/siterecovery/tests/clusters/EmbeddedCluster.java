package io.siterecovery.tests.clusters;

import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.HistoryEntry;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Set;

/** The sandbox's API server. */
public record EmbeddedCluster(KubernetesApiServer server) implements TestCluster {

  public static EmbeddedCluster start(Vertx vertx, String name, Path dir) {
    return new EmbeddedCluster(
        KubernetesApiServer.start(vertx, new KubernetesApiServer.Options(name, dir, 0)));
  }

  @Override
  public String administrator(String user) {
    return server.kubeconfig(user, "system:masters");
  }

  @Override
  public int port() {
    return server.port();
  }

  @Override
  public Set<String> refusals() {
    return server.refusals();
  }

  @Override
  public long writesOf(String user) {
    return server.history().stream()
        .filter(write -> write.user().equals(user))
        .mapToLong(HistoryEntry::resourceVersion)
        .max()
        .orElse(0);
  }

  @Override
  public void close() {
    server.close();
  }
}
