package io.siterecovery.platform.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.kubernetes.http.ApiConnection;
import io.siterecovery.platform.kubernetes.http.ApiPath;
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

/** Single calls to an API server. */
@Tag("thorough")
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
            server.next(
                    row.code(), STATUS.formatted(row.word(), row.message(), row.code()), Map.of());
            KubernetesFailure failure =
                    failure(
                            cluster.patch(
                                    ResourceKind.CONFIG_MAP,
                                    "ns",
                                    "a",
                                    JsonPatch.create().test("/data/x", "1")));
            assertThat(failure.reason()).as(row.toString()).isEqualTo(row.expected());
            assertThat(failure.message()).isEqualTo(row.message());
        }
    }

    @Test
    void a_patch_whose_test_does_not_hold_is_a_conflict() {
        String said =
                STATUS.formatted(
                        "Invalid",
                        "the server rejected our request due to an error in our request",
                        422);
        server.next(422, said, Map.of());
        assertThat(
                        failure(
                                        cluster.patch(
                                                ResourceKind.CONFIG_MAP,
                                                "ns",
                                                "a",
                                                JsonPatch.create().testVersion("7")))
                                .reason())
                .isEqualTo(Reason.CONFLICT);
        server.next(422, said, Map.of());
        assertThat(
                        failure(
                                        cluster.patch(
                                                ResourceKind.CONFIG_MAP,
                                                "ns",
                                                "a",
                                                JsonPatch.create().remove("/data/x")))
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
    void silence_ends_at_the_deadline_and_says_nothing_of_the_object(Vertx vertx) {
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
        try (ApiConnection connection = new ApiConnection(vertx, server.kubeconfig(), strict)) {
            assertThat(connection.send(ApiPath.of("/version"), null))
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
                            .<Future<?>>mapToObj(
                                    i -> patient.get(ResourceKind.CONFIG_MAP, "ns", "a" + i))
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
                Future.future(
                        promise ->
                                context.runOnContext(
                                        now ->
                                                cluster.get(ResourceKind.CONFIG_MAP, "ns", "a")
                                                        .onComplete(
                                                                done ->
                                                                        promise.complete(
                                                                                context.equals(
                                                                                        Vertx
                                                                                                .currentContext())))));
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
    void another_cluster_than_expected_is_noticed_and_told_nothing(Vertx vertx) {
        String expected = "11111111-1111-1111-1111-111111111111";
        try (KubernetesCluster other =
                KubernetesCluster.of(vertx, "x", server.kubeconfig(), DEADLINE, expected)) {
            assertThat(other.siteId()).contains("11111111-111");
            String answer = "{\"metadata\":{\"uid\":\"22222222-2222-2222-2222-222222222222\"}}";
            server.next(200, answer, Map.of());
            server.next(200, answer, Map.of());
            assertThat(failure(other.identify()).reason()).isEqualTo(Reason.WRONG_CLUSTER);
            assertThat(failure(other.get(ResourceKind.CONFIG_MAP, "ns", "a")).reason())
                    .isEqualTo(Reason.WRONG_CLUSTER);
            assertThat(server.requests).hasSize(2);
        }
    }
}
