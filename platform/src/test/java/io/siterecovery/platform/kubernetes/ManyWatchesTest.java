package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.kubernetes.kubeconfig.TestAuthority;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** More watches than an API server permits on one HTTP/2 connection. */
@ExtendWith(VertxExtension.class)
class ManyWatchesTest {

  private static final int STREAMS_OF_A_CONNECTION = 10;
  private static final int WATCHES = 35;
  private static final Duration DEADLINE = Duration.ofSeconds(15);

  private final CountDownLatch open = new CountDownLatch(WATCHES);
  private final Set<HttpConnection> watched = ConcurrentHashMap.newKeySet();
  private final Set<HttpConnection> probed = ConcurrentHashMap.newKeySet();

  @Test
  void calls_complete_and_probes_check_each_connection(Vertx vertx, @TempDir Path dir)
      throws Exception {
    TestAuthority authority = new TestAuthority(dir);
    try (KubernetesCluster cluster = connect(vertx, authority)) {
      for (int i = 0; i < WATCHES; i++) {
        cluster.follow(ResourceKind.LEASE, "ns", Selector.named("lease-" + i), new Nothing());
      }
      assertThat(open.await(DEADLINE.toSeconds(), TimeUnit.SECONDS))
          .as("all watches are open but %s", open)
          .isTrue();

      assertThat(ClusterScene.get(cluster.get(ResourceKind.LEASE, "ns", "a"))).isPresent();
      ClusterScene.get(cluster.probe(DEADLINE));
      assertThat(probed).containsAll(watched);
    }
  }

  /** Header names are in lower case with HTTP/2. */
  @Test
  void the_list_before_a_watch_sets_the_clock(Vertx vertx, @TempDir Path dir) throws Exception {
    try (KubernetesCluster cluster = connect(vertx, new TestAuthority(dir))) {
      cluster.follow(ResourceKind.LEASE, "ns", Selector.ALL, new Nothing());
      await().atMost(DEADLINE).until(() -> !watched.isEmpty());

      Instant noon = Instant.parse("2001-01-01T12:00:00Z");
      assertThat(cluster.clock().instant()).isBetween(noon, noon.plusSeconds(3_600));
    }
  }

  private KubernetesCluster connect(Vertx vertx, TestAuthority authority) throws Exception {
    HttpServer server = ClusterScene.get(listen(vertx, authority));
    Kubeconfig kubeconfig =
        new Kubeconfig(
            URI.create("https://localhost:" + server.actualPort()),
            authority.certificatePem(),
            new Kubeconfig.Credential.Token(SecretText.of("token")),
            null);
    return KubernetesCluster.of(vertx, "cluster1", kubeconfig, DEADLINE, null);
  }

  private Future<HttpServer> listen(Vertx vertx, TestAuthority authority) {
    HttpServerOptions options =
        new HttpServerOptions()
            .setHost("localhost")
            .setPort(0)
            .setSsl(true)
            .setUseAlpn(true)
            .setKeyCertOptions(
                new PemKeyCertOptions()
                    .setCertValue(Buffer.buffer(authority.certificatePem()))
                    .setKeyValue(Buffer.buffer(authority.keyPem())))
            .setInitialSettings(
                new Http2Settings().setMaxConcurrentStreams(STREAMS_OF_A_CONNECTION));
    return vertx.createHttpServer(options).requestHandler(this::answer).listen();
  }

  private void answer(HttpServerRequest request) {
    if ("true".equals(request.getParam("watch"))) {
      watched.add(request.connection());
      request
          .response()
          .write(
              """
              {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"2"}}}
              """);
      open.countDown();
    } else {
      if ("/version".equals(request.path())) {
        probed.add(request.connection());
      }
      request.response().putHeader("date", "Mon, 01 Jan 2001 12:00:00 GMT");
      request.response().end("{\"items\":[],\"metadata\":{\"resourceVersion\":\"1\"}}");
    }
  }

  private static final class Nothing implements Follower {

    @Override
    public void observed(GenericKubernetesResource object) {}

    @Override
    public void vanished(String namespace, String name) {}

    @Override
    public void listed() {}

    @Override
    public void lost(KubernetesFailure failure) {}
  }
}
