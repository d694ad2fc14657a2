package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.platform.kubernetes.transport.ApiConnection;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Single calls to an API server. */
@Tag("watchers")
class KubernetesClusterTest extends ClusterScene {

  @Test
  void an_object_that_is_not_there_is_empty_and_not_a_failure() throws Exception {
    server.next(404, STATUS.formatted("NotFound", "no", 404), Map.of());
    assertThat(get(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a"))).isEmpty();
  }

  @Test
  void a_name_that_is_a_path_is_not_requested() throws Exception {
    server.requests.clear();
    for (String name : List.of("../../bank/configmaps/a", "..", "a/status", "a%2Fstatus")) {
      assertThat(get(cluster.get(ResourceKind.CONFIG_MAP, "ns", name))).isEmpty();
      assertThat(get(cluster.get(ResourceKind.CONFIG_MAP, name, "a"))).isEmpty();
    }
    assertThat(server.requests).isEmpty();
  }

  @Test
  void a_name_cannot_add_a_query_and_an_empty_namespace_is_not_all() throws Exception {
    get(cluster.get(ResourceKind.CONFIG_MAP, "n?s", "a?b c#d"));
    get(cluster.dryRunPatch(ResourceKind.CONFIG_MAP, "ns", "a?b", JsonPatch.create()));
    assertThat(failure(cluster.list(ResourceKind.CONFIG_MAP, "", Selector.ALL)).reason())
        .isEqualTo(Reason.INVALID);

    assertThat(server.requests)
        .extracting(request -> request.path() + " with " + request.query())
        .containsExactly(
            "/api/v1/namespaces/n?s/configmaps/a?b c#d with ",
            "/api/v1/namespaces/ns/configmaps/a?b with dryRun=All");
  }

  @Test
  void a_response_that_is_not_from_an_api_server_is_not_quoted() {
    server.next(200, "metadata: {name: private}", Map.of());
    assertThat(failure(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a")))
        .hasMessage("the response is not a Kubernetes object");
    server.next(500, "{\"message\":\"private\"}", Map.of());
    assertThat(failure(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a"))).hasMessage("HTTP 500");
  }

  @Test
  void no_log_level_prints_the_credential(Vertx vertx) throws Exception {
    Logger fabric8 = (Logger) LoggerFactory.getLogger("io.fabric8");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    fabric8.addAppender(log);
    fabric8.setLevel(Level.TRACE);
    try (KubernetesCluster traced =
        KubernetesCluster.of(vertx, "x", server.kubeconfig(), DEADLINE, null)) {
      get(traced.get(ResourceKind.CONFIG_MAP, "ns", "a"));
      get(traced.get(ResourceKind.CONFIG_MAP, "ns", "b"));
    } finally {
      fabric8.setLevel(null);
      fabric8.detachAppender(log);
    }
    assertThat(log.list).noneMatch(line -> line.getFormattedMessage().contains("secret-token"));
  }

  @Test
  void every_kind_of_refusal_has_its_reason() {
    record Row(int code, String word, String message, Reason expected) {}
    for (Row row :
        List.of(
            new Row(404, "NotFound", "not found", Reason.NOT_FOUND),
            new Row(409, "Conflict", "modified", Reason.CONFLICT),
            new Row(409, "AlreadyExists", "exists", Reason.ALREADY_EXISTS),
            new Row(403, "Forbidden", "forbidden", Reason.FORBIDDEN),
            new Row(401, "Unauthorized", "who", Reason.FORBIDDEN),
            new Row(422, "Invalid", "spec.x: wrong", Reason.INVALID),
            new Row(400, "BadRequest", "bad", Reason.INVALID),
            new Row(410, "Expired", "too old", Reason.EXPIRED),
            new Row(500, "InternalError", "oops", Reason.OTHER))) {
      server.next(row.code(), STATUS.formatted(row.word(), row.message(), row.code()), Map.of());
      KubernetesFailure failure =
          failure(
              cluster.patch(
                  ResourceKind.CONFIG_MAP, "ns", "a", JsonPatch.create().test("/data/x", "1")));
      assertThat(failure.reason()).as(row.toString()).isEqualTo(row.expected());
      assertThat(failure.message()).isEqualTo(row.message());
    }
  }

  @Test
  void a_patch_whose_test_does_not_hold_is_a_conflict() {
    String message =
        STATUS.formatted(
            "Invalid", "the server rejected our request due to an error in our request", 422);
    server.next(422, message, Map.of());
    assertThat(
            failure(
                    cluster.patch(
                        ResourceKind.CONFIG_MAP, "ns", "a", JsonPatch.create().testVersion("7")))
                .reason())
        .isEqualTo(Reason.CONFLICT);
    server.next(422, message, Map.of());
    assertThat(
            failure(
                    cluster.patch(
                        ResourceKind.CONFIG_MAP, "ns", "a", JsonPatch.create().remove("/data/x")))
                .reason())
        .isEqualTo(Reason.INVALID);
  }

  @Test
  void a_patch_is_one_request_as_it_was_written() throws Exception {
    get(
        cluster.dryRunPatch(
            ResourceKind.VIRTUAL_MACHINE,
            "ns",
            "vm",
            JsonPatch.create()
                .testVersion("7")
                .replace("/metadata/annotations/" + JsonPatch.escape("a/b"), "é")));
    assertThat(server.requests)
        .containsExactly(
            new ScriptedApiServer.Request(
                "PATCH",
                "/apis/kubevirt.io/v1/namespaces/ns/virtualmachines/vm",
                "dryRun=All",
                "application/json-patch+json",
                "[{\"op\":\"test\",\"path\":\"/metadata/resourceVersion\",\"value\":\"7\"},"
                    + "{\"op\":\"replace\",\"path\":\"/metadata/annotations/a~1b\",\"value\":\"é\"}]"));
  }

  @Test
  void each_call_is_one_request() throws Exception {
    ResourceKind maps = ResourceKind.CONFIG_MAP;
    ObjectNode empty = KubernetesJson.mapper().createObjectNode();
    ObjectNode object = empty.deepCopy().put("apiVersion", "v1").put("kind", "ConfigMap");
    object.putObject("metadata").put("name", "a").put("namespace", "ns");
    server.put("a", "1");

    get(cluster.create(maps, KubernetesJson.object(object)));
    get(cluster.patchStatus(maps, "ns", "a", JsonPatch.create()));
    get(cluster.mergePatchStatus(maps, "ns", "a", empty));
    get(cluster.mergePatch(ResourceKind.NODE, "", "n", empty.deepCopy().putNull("x")));
    get(cluster.deleteUnchanged(maps, "ns", "a", "7"));
    server.next(202, "", Map.of());
    get(cluster.put("/apis/x/start", empty));
    get(cluster.tryToList(maps));
    assertThat(get(cluster.list(maps, "ns", new Selector("a in (b)", "c=d", true))))
        .extracting(found -> found.getKind() + " " + found.getMetadata().getUid())
        .containsExactly("ConfigMap uid-a");
    server.next(404, "[]", Map.of());
    ServiceRequest service =
        new ServiceRequest("ns", "https:s:1", "POST", "/v1?a=b", null, DEADLINE);
    assertThat(get(cluster.callService(service)).code()).isEqualTo(404);

    assertThat(server.requests)
        .map(r -> String.join(" ", r.method(), r.path(), r.query(), r.contentType(), r.body()))
        .map(line -> line.replaceAll(" +", " ").strip())
        .containsExactlyElementsOf(
            """
            POST /api/v1/namespaces/ns/configmaps application/json \
            {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"ns"}}
            PATCH /api/v1/namespaces/ns/configmaps/a/status application/json-patch+json []
            PATCH /api/v1/namespaces/ns/configmaps/a/status application/merge-patch+json {}
            PATCH /api/v1/nodes/n application/merge-patch+json {"x":null}
            DELETE /api/v1/namespaces/ns/configmaps/a application/json \
            {"apiVersion":"v1","kind":"DeleteOptions","preconditions":{"resourceVersion":"7"}}
            PUT /apis/x/start application/json {}
            GET /api/v1/configmaps limit=1
            GET /api/v1/namespaces/ns/configmaps \
            fieldSelector=c%3Dd&labelSelector=a%20in%20%28b%29&limit=500
            POST /api/v1/namespaces/ns/services/https:s:1/proxy/v1 a=b application/json
            """
                .lines()
                .toList());
  }

  @Test
  void a_call_without_a_response_ends_at_the_deadline_with_an_unknown_result(Vertx vertx) {
    server.held = new CountDownLatch(1);
    Duration deadline = Duration.ofSeconds(1);
    try (KubernetesCluster hasty =
        KubernetesCluster.of(vertx, "x", server.kubeconfig(), deadline, null)) {
      long before = System.nanoTime();
      KubernetesFailure failure = failure(hasty.get(ResourceKind.CONFIG_MAP, "ns", "a"));
      assertThat(failure.reason()).isEqualTo(Reason.UNREACHABLE);
      assertThat(Duration.ofNanos(System.nanoTime() - before))
          .isBetween(deadline.minusMillis(100), DEADLINE);
    }
  }

  @Test
  void a_stopped_api_server_is_unreachable() {
    server.stop();
    assertThat(failure(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a")).reason())
        .isEqualTo(Reason.UNREACHABLE);
  }

  @Test
  void a_redirect_is_not_followed_and_a_failure_is_not_retried() {
    server.next(302, "", Map.of("Location", server.kubeconfig().server() + "/elsewhere"));
    assertThat(failure(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a")).reason())
        .isEqualTo(Reason.OTHER);
    server.next(503, "", Map.of());
    assertThat(failure(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a")).reason())
        .isEqualTo(Reason.OTHER);
    server.next(401, "", Map.of());
    assertThat(failure(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a")).reason())
        .isEqualTo(Reason.FORBIDDEN);
    assertThat(server.requests).hasSize(3);
  }

  @Test
  void an_address_that_is_not_the_certificates_is_refused(Vertx vertx) throws Exception {
    Kubeconfig right = server.kubeconfig();
    Kubeconfig other =
        new Kubeconfig(
            URI.create("https://127.0.0.2:" + right.server().getPort()),
            right.certificateAuthority(),
            right.credential());
    try (KubernetesCluster stranger = KubernetesCluster.of(vertx, "x", other, DEADLINE, null)) {
      assertThat(failure(stranger.get(ResourceKind.CONFIG_MAP, "ns", "a")).reason())
          .isEqualTo(Reason.UNREACHABLE);
    }
    assertThat(server.requests).isEmpty();
  }

  /** The owner of a name can change its address after the check. */
  @Test
  void an_address_that_is_out_of_bounds_when_it_is_dialled_is_not_called(Vertx vertx)
      throws Exception {
    AddressRules strict = new AddressRules(List.of(), List.of());
    try (ApiConnection connection =
        new ApiConnection(vertx, server.kubeconfig(), DEADLINE, strict)) {
      assertThatThrownBy(() -> connection.client().raw("/version"))
          .hasRootCauseInstanceOf(AddressRules.Forbidden.class);
      assertThat(connection.probe(DEADLINE, () -> {}))
          .failsWithin(TIMEOUT)
          .withThrowableOfType(ExecutionException.class)
          .withRootCauseInstanceOf(AddressRules.Forbidden.class);
    }
    assertThat(server.requests).isEmpty();
  }

  @Test
  void no_more_than_32_calls_are_under_way(Vertx vertx) throws Exception {
    server.held = new CountDownLatch(1);
    try (KubernetesCluster patient =
        KubernetesCluster.of(vertx, "x", server.kubeconfig(), TIMEOUT, null)) {
      List<Future<?>> calls =
          IntStream.range(0, 80)
              .<Future<?>>mapToObj(i -> patient.get(ResourceKind.CONFIG_MAP, "ns", "a" + i))
              .toList();
      await().atMost(TIMEOUT).until(() -> server.running.get() == 32);
      server.held.countDown();
      for (Future<?> call : calls) {
        get(call);
      }
    }
    assertThat(server.requests).hasSize(80);
    assertThat(server.mostAtOnce.get()).isEqualTo(32);
  }

  @Test
  void futures_complete_on_the_callers_context(Vertx vertx) throws Exception {
    Context context = vertx.getOrCreateContext();
    Future<Boolean> same =
        Future.future(promise ->
            context.runOnContext(now ->
                cluster
                    .get(ResourceKind.CONFIG_MAP, "ns", "a")
                    .onComplete(done -> promise.complete(context.equals(Vertx.currentContext())))));
    assertThat(get(same)).isTrue();
  }

  @Test
  void closing_a_client_takes_no_timer_of_others_with_it() {
    Vertx other = Vertx.vertx();
    AtomicBoolean fired = new AtomicBoolean();
    // The first timer of a Vert.x instance has the id that a client without a timer would
    // cancel.
    other.setTimer(300, timer -> fired.set(true));
    KubernetesCluster.of(other, "c", server.kubeconfig(), DEADLINE, null).close();
    await().atMost(TIMEOUT).untilTrue(fired);
    other.close().await();
  }

  @Test
  void nothing_prints_the_credential() {
    server.stop();
    KubernetesFailure failure = failure(cluster.get(ResourceKind.CONFIG_MAP, "ns", "a"));
    assertThat(failure + server.kubeconfig().toString()).doesNotContain("a-very-secret-token");
  }

  @Test
  void a_probe_does_not_wait_for_other_calls() throws Exception {
    server.held = new CountDownLatch(1);
    List<Future<?>> stuck =
        IntStream.range(0, 40)
            .<Future<?>>mapToObj(i -> cluster.get(ResourceKind.CONFIG_MAP, "ns", "a"))
            .toList();
    await().atMost(TIMEOUT).until(() -> server.running.get() == 32);
    Future<Void> probe = cluster.probe(DEADLINE);
    await().atMost(TIMEOUT).until(() -> server.running.get() == 33);
    server.held.countDown();
    get(probe);
    for (Future<?> call : stuck) {
      get(call);
    }
  }

  @Test
  void an_unexpected_cluster_is_detected_and_receives_no_calls(Vertx vertx) {
    String expected = "11111111-1111-1111-1111-111111111111";
    try (KubernetesCluster other =
        KubernetesCluster.of(vertx, "x", server.kubeconfig(), DEADLINE, expected)) {
      assertThat(other.siteId()).contains("11111111-111");
      String response = "{\"metadata\":{\"uid\":\"22222222-2222-2222-2222-222222222222\"}}";
      server.next(200, response, Map.of());
      server.next(200, response, Map.of());
      assertThat(failure(other.identify()).reason()).isEqualTo(Reason.WRONG_CLUSTER);
      assertThat(failure(other.get(ResourceKind.CONFIG_MAP, "ns", "a")).reason())
          .isEqualTo(Reason.WRONG_CLUSTER);
      assertThat(server.requests).hasSize(2);
    }
  }
}
