package io.siterecovery.platform.kubernetes;

import static io.siterecovery.model.ResourceKind.LEASE;
import static io.siterecovery.platform.kubernetes.ClusterScene.DEADLINE;
import static io.siterecovery.platform.kubernetes.ClusterScene.TIMEOUT;
import static io.siterecovery.platform.kubernetes.ClusterScene.failure;
import static io.siterecovery.platform.kubernetes.ClusterScene.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.kubernetes.kubeconfig.TestAuthority;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sockets, deadlines and limits, against an HTTP/2 server with 100 streams a connection. */
@Tag("watchers")
class TransportTest {

  private static final Duration SHORT = Duration.ofSeconds(1);

  @TempDir static Path dir;
  private static TestAuthority authority;

  private final Vertx vertx = Vertx.vertx();
  private final Set<HttpConnection> sockets = ConcurrentHashMap.newKeySet();
  private final Set<HttpConnection> silent = ConcurrentHashMap.newKeySet();
  private final List<String> methods = new CopyOnWriteArrayList<>();
  private final List<HttpServerRequest> watches = new CopyOnWriteArrayList<>();
  private final List<String> observed = new CopyOnWriteArrayList<>();
  private final List<KubernetesCluster> clients = new CopyOnWriteArrayList<>();

  /** Answers requests for the Lease called "odd". */
  private volatile Handler<HttpServerRequest> odd = _ -> {};

  private volatile boolean dropsProbes;
  private int port;

  @BeforeAll
  static void makeCertificate() throws Exception {
    authority = new TestAuthority(dir);
  }

  @BeforeEach
  void listen() throws Exception {
    HttpServerOptions options =
        new HttpServerOptions()
            .setSsl(true)
            .setUseAlpn(true)
            .setKeyCertOptions(
                new PemKeyCertOptions()
                    .setCertValue(Buffer.buffer(authority.certificatePem()))
                    .setKeyValue(Buffer.buffer(authority.keyPem())))
            .setInitialSettings(new Http2Settings().setMaxConcurrentStreams(100));
    port =
        get(vertx
                .createHttpServer(options)
                .connectionHandler(sockets::add)
                .requestHandler(this::answer)
                .listen(0, "127.0.0.1"))
            .actualPort();
  }

  @AfterEach
  void stop() {
    clients.forEach(KubernetesCluster::close);
    vertx.close().await();
  }

  @Test
  void the_watches_and_calls_of_a_deployment_share_one_socket() throws Exception {
    KubernetesCluster cluster = client(port, DEADLINE);
    for (int i = 0; i < 15; i++) {
      follow(cluster);
    }
    await().atMost(TIMEOUT).until(() -> watches.size() == 15);
    get(
        Future.all(
            Collections.nCopies(100, "a").stream()
                .map(name -> cluster.get(LEASE, "ns", name))
                .toList()));
    get(cluster.probe(DEADLINE));

    assertThat(sockets).hasSize(1);
  }

  @Test
  void a_hung_connection_is_replaced_and_its_watches_resume() throws Exception {
    KubernetesCluster cluster = client(port, DEADLINE);
    follow(cluster);
    await().atMost(TIMEOUT).until(() -> watches.size() == 1);
    silent.addAll(sockets);

    await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> get(cluster.probe(SHORT)));

    await().atMost(TIMEOUT).until(() -> !silent.contains(watches.getLast().connection()));
    assertThat(get(cluster.get(LEASE, "ns", "a"))).isPresent();
  }

  @Test
  void a_server_that_is_too_busy_for_a_probe_is_reachable_while_calls_complete() throws Exception {
    KubernetesCluster cluster = client(port, DEADLINE);
    get(cluster.get(LEASE, "ns", "a"));
    dropsProbes = true;

    Future<Void> probe = cluster.probe(SHORT.multipliedBy(3));
    get(cluster.get(LEASE, "ns", "a"));

    get(probe);
    assertThat(sockets).hasSize(1);
    assertThat(failure(cluster.probe(SHORT)).reason()).isEqualTo(Reason.UNREACHABLE);
  }

  @Test
  void a_refusal_does_not_fail_the_calls_that_wait() throws Exception {
    KubernetesCluster cluster = client(port, DEADLINE);
    odd = request -> request.response().setStatusCode(404).end();

    get(
        Future.all(
            Collections.nCopies(100, "odd").stream()
                .map(name -> cluster.get(LEASE, "ns", name))
                .toList()));

    assertThat(methods).hasSize(100);
  }

  @Test
  void a_write_is_not_repeated_when_its_connection_breaks() throws Exception {
    KubernetesCluster cluster = client(port, DEADLINE);
    odd = request -> request.connection().shutdown(Duration.ZERO);

    assertThat(failure(cluster.delete(LEASE, "ns", "odd", "uid")).reason())
        .isEqualTo(Reason.UNREACHABLE);

    assertThat(methods).containsExactly("DELETE");
  }

  @Test
  void a_write_is_not_sent_after_its_deadline() throws Exception {
    Promise<Void> open = Promise.promise();
    KubernetesCluster cluster = client(relayAfter(open.future()), Duration.ofMillis(100));

    assertThat(failure(cluster.delete(LEASE, "ns", "a", "uid")))
        .hasMessage("timed out waiting for a response");
    open.complete();

    await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> get(cluster.probe(SHORT)));
    assertThat(methods).containsOnly("GET");
  }

  @Test
  void a_response_that_does_not_end_is_cancelled_and_a_watch_is_not() {
    KubernetesCluster cluster = client(port, Duration.ofSeconds(2));
    follow(cluster);
    await().atMost(TIMEOUT).until(() -> watches.size() == 1);
    AtomicBoolean cancelled = new AtomicBoolean();
    odd = request -> request.response().closeHandler(_ -> cancelled.set(true)).write("{");

    assertThat(failure(cluster.get(LEASE, "ns", "odd")))
        .hasMessage("timed out waiting for a response");

    await().atMost(TIMEOUT).untilTrue(cancelled);
    assertThat(watches).singleElement().matches(watch -> !watch.response().closed());
  }

  @Test
  void a_response_above_64_mib_is_refused() {
    odd = request -> writeForEver(request.response(), Buffer.buffer(new byte[1 << 20]));

    Future<?> call = client(port, Duration.ofMinutes(2)).get(LEASE, "ns", "odd");

    await().atMost(Duration.ofMinutes(2)).until(call::isComplete);
    assertThat(failure(call)).hasMessage("the response is larger than 67108864 bytes");
  }

  @Test
  void a_watch_is_read_beyond_its_buffer() {
    follow(client(port, DEADLINE));
    await().atMost(TIMEOUT).until(() -> watches.size() == 1);
    for (int i = 0; i < 300; i++) {
      String event =
          """
          {"type":"ADDED","object":{"metadata":{"name":"%d","resourceVersion":"2"},"x":"%s"}}
          """
              .formatted(i, "x".repeat(10_000));
      watches.getFirst().response().write(event);
    }

    await().atMost(TIMEOUT).until(() -> observed.size() == 300);
    assertThat(watches).hasSize(1);
  }

  private static void writeForEver(HttpServerResponse response, Buffer chunk) {
    response.write(chunk).onSuccess(_ -> writeForEver(response, chunk));
  }

  private void answer(HttpServerRequest request) {
    methods.add(request.method().name());
    if (silent.contains(request.connection())
        || (dropsProbes && request.uri().endsWith("/version"))) {
      return;
    }
    if ("true".equals(request.getParam("watch"))) {
      request.response().write("\n").onSuccess(_ -> watches.add(request));
    } else if (request.uri().endsWith("/odd")) {
      odd.handle(request);
    } else {
      request.response().end("{\"items\":[],\"metadata\":{\"resourceVersion\":\"1\"}}");
    }
  }

  /** The port of a relay to the server, which passes nothing on until the future completes. */
  private int relayAfter(Future<Void> open) throws Exception {
    NetClient onward = vertx.createNetClient();
    Handler<NetSocket> relay =
        from -> {
          from.pause();
          open.compose(_ -> onward.connect(port, "127.0.0.1"))
              .onSuccess(to -> Future.all(from.pipeTo(to), to.pipeTo(from)));
        };
    return get(vertx.createNetServer().connectHandler(relay).listen(0, "127.0.0.1")).actualPort();
  }

  private KubernetesCluster client(int at, Duration deadline) {
    Kubeconfig kubeconfig =
        new Kubeconfig(
            URI.create("https://127.0.0.1:" + at),
            authority.certificatePem(),
            new Kubeconfig.Credential.Token(SecretText.of("token")));
    KubernetesCluster cluster = KubernetesCluster.of(vertx, "x", kubeconfig, deadline, null);
    clients.add(cluster);
    return cluster;
  }

  private void follow(KubernetesCluster cluster) {
    cluster.follow(
        LEASE,
        "ns",
        Selector.ALL,
        new Follower() {
          @Override
          public void observed(GenericKubernetesResource object) {
            observed.add(object.getMetadata().getName());
          }

          @Override
          public void vanished(String namespace, String name) {}

          @Override
          public void listed() {}

          @Override
          public void lost(KubernetesFailure failure) {}
        });
  }
}
