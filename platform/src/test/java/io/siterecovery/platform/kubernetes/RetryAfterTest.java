package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An API server that sheds load is left alone for as long as it asks. */
@Tag("watchers")
class RetryAfterTest extends ClusterScene {

  private static final Duration ASKED = Duration.ofSeconds(2);

  @Test
  void a_write_is_sent_once_and_its_caller_cannot_retry_early() {
    throttle(ASKED.toSeconds());
    long start = System.nanoTime();

    assertThat(failure(write(cluster)).code()).isEqualTo(429);

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(ASKED);
    assertThat(server.requests).hasSize(1);
  }

  @Test
  void the_wait_is_bounded_and_holds_up_no_other_call(Vertx vertx) throws Exception {
    // More than the limit of concurrent calls, which tenants share.
    int many = 100;
    for (int i = 0; i < many; i++) {
      throttle(86_400);
    }
    List<Future<?>> held = Stream.<Future<?>>generate(() -> write(cluster)).limit(many).toList();
    await()
        .atMost(TIMEOUT)
        .until(() -> server.requests.size() == many && server.running.get() == 0);

    try (ScriptedApiServer second = new ScriptedApiServer(authority);
        KubernetesCluster other =
            KubernetesCluster.of(vertx, "cluster2", second.kubeconfig(), DEADLINE, null)) {
      get(other.read("/version"));
    }
    get(cluster.read("/version"));

    assertThat(held.getLast().isComplete()).isFalse();
    held.forEach(call -> assertThat(failure(call).code()).isEqualTo(429));
  }

  @Test
  void a_refused_watch_is_reported_as_stale_before_the_wait() {
    List<Long> lostAt = new CopyOnWriteArrayList<>();
    List<Long> listedAt = new CopyOnWriteArrayList<>();
    server.next(200, "{\"metadata\":{\"resourceVersion\":\"1\"},\"items\":[]}", Map.of());
    throttle(ASKED.toSeconds());

    cluster.follow(
        ResourceKind.CONFIG_MAP,
        "ns",
        (String) null,
        new Follower() {
          @Override
          public void observed(GenericKubernetesResource object) {}

          @Override
          public void vanished(String namespace, String name) {}

          @Override
          public void listed() {
            listedAt.add(System.nanoTime());
          }

          @Override
          public void lost(KubernetesFailure failure) {
            lostAt.add(System.nanoTime());
          }
        });

    await().atMost(TIMEOUT).until(() -> listedAt.size() == 2);
    assertThat(Duration.ofNanos(listedAt.getLast() - lostAt.getFirst()))
        .isGreaterThanOrEqualTo(ASKED);
  }

  @Test
  void a_server_that_refuses_the_probe_as_too_many_is_reachable() throws Exception {
    throttle(1);
    get(cluster.probe(DEADLINE));
    assertThat(server.requests).hasSize(1);
  }

  private void throttle(long seconds) {
    server.next(
        429,
        "Too many requests, please try again later.",
        Map.of("Retry-After", String.valueOf(seconds)));
  }

  private static Future<?> write(KubernetesCluster to) {
    return to.mergePatch(
        ResourceKind.CONFIG_MAP, "ns", "a", KubernetesJson.mapper().createObjectNode());
  }
}
