package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.kubernetes.kubeconfig.TestAuthority;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Two deployments on one physical cluster with separate connections. Calls of one of them hang. */
@ExtendWith(VertxExtension.class)
class HangingNeighbourTest {

  private static final String UID = "0f7c9a52-6d1e-4b13-9f00-000000000001";

  /** Long enough for 64 TLS handshakes on a busy machine. The calls that hang do so as long. */
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  private static final int MANY = 200;

  @TempDir static Path dir;

  @Test
  void calls_to_a_hanging_api_server_delay_no_other_deployment(Vertx vertx) throws Exception {
    TestAuthority authority = new TestAuthority(dir);
    ClusterClients clients = new ClusterClients();
    try (ScriptedApiServer hangs = new ScriptedApiServer(authority);
        ScriptedApiServer responsive = new ScriptedApiServer(authority);
        KubernetesCluster stuck = client(vertx, clients, "stuck", hangs);
        KubernetesCluster fine = client(vertx, clients, "fine", responsive)) {
      hangs.held = new CountDownLatch(1);
      List<Future<Optional<GenericKubernetesResource>>> never = calls(stuck);
      long begun = System.nanoTime();
      for (Future<?> call : calls(fine)) {
        call.toCompletionStage()
            .toCompletableFuture()
            .get(DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
      }
      assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(DEADLINE);
      assertThat(never).noneMatch(Future::isComplete);
      hangs.held.countDown();
    }
  }

  private static KubernetesCluster client(
      Vertx vertx, ClusterClients clients, String tenant, ScriptedApiServer server) {
    return clients.of(vertx, "dr", server.kubeconfig(), DEADLINE, UID, tenant, null);
  }

  private static List<Future<Optional<GenericKubernetesResource>>> calls(
      KubernetesCluster cluster) {
    return Collections.nCopies(MANY, cluster).stream()
        .map(c -> c.get(ResourceKind.CONFIG_MAP, "ns", "a"))
        .toList();
  }
}
