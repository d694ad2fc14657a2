package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.kubernetes.kubeconfig.TestAuthority;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A client of a scripted API server. */
@ExtendWith(VertxExtension.class)
abstract class ClusterScene {

  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Long enough for a first TLS handshake on a busy machine. */
  static final Duration DEADLINE = Duration.ofSeconds(15);

  static final String STATUS =
      "{\"kind\":\"Status\",\"reason\":\"%s\",\"message\":\"%s\",\"code\":%d}";

  @TempDir static Path dir;
  static TestAuthority authority;
  ScriptedApiServer server;
  KubernetesCluster cluster;

  @BeforeAll
  static void makeCertificate() throws Exception {
    authority = new TestAuthority(dir);
  }

  @BeforeEach
  void start(Vertx vertx) throws Exception {
    server = new ScriptedApiServer(authority);
    cluster = KubernetesCluster.of(vertx, "cluster1", server.kubeconfig(), DEADLINE, null);
  }

  @AfterEach
  void stop() {
    cluster.close();
    server.close();
  }

  static <T> T get(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  static KubernetesFailure failure(Future<?> future) {
    Throwable thrown = catchThrowable(() -> get(future));
    assertThat(thrown).isInstanceOf(ExecutionException.class);
    assertThat(thrown.getCause()).isInstanceOf(KubernetesFailure.class);
    return (KubernetesFailure) Objects.requireNonNull(thrown.getCause());
  }
}
