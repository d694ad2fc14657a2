package io.siterecovery.pgctl.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** API servers that refuse for a while. */
class ApiServerTest {

    private static final String TOO_MANY =
            "{\"kind\":\"Status\",\"message\":\"Too many requests, please try again later.\"}";

    private final AtomicInteger requests = new AtomicInteger();
    private HttpServer server;
    private ApiServer api;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        api =
                new ApiServer(
                        "dr",
                        new ClusterAccess(
                                "dr",
                                URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                                new ClusterAccess.Trust(null, false, null),
                                ClusterAccess.Credential.NONE,
                                null,
                                null),
                        Duration.ofSeconds(10));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void a_request_that_an_overloaded_server_refuses_is_sent_again() {
        server.createContext(
                "/",
                exchange -> {
                    boolean taken = requests.incrementAndGet() == 3;
                    exchange.getResponseHeaders().add("Retry-After", "0");
                    answer(exchange, taken ? 201 : 429, taken ? "{\"made\":true}" : TOO_MANY);
                });
        JsonNode order = JsonNodeFactory.instance.objectNode();
        assertThat(api.create("/failovers", order).path("made").asBoolean()).isTrue();
    }

    @Test
    void a_refusal_for_a_long_time_is_reported_at_once() {
        server.createContext(
                "/",
                exchange -> {
                    requests.incrementAndGet();
                    exchange.getResponseHeaders().add("Retry-After", "600");
                    answer(exchange, 429, TOO_MANY);
                });
        assertThatThrownBy(() -> api.get("/")).hasMessageContaining("Too many requests");
        assertThat(requests).hasValue(1);
    }

    @Test
    void a_problem_of_the_onboarding_api_keeps_its_field_and_its_faults() {
        String problem =
                "{\"detail\":\"checks failed\",\"pointer\":\"/sites/0/kubeconfig\",\"faults\":[\"a\"]}";
        server.createContext("/", exchange -> answer(exchange, 422, problem));

        assertThatThrownBy(() -> api.get("/"))
                .hasMessage("dr: sites[0].kubeconfig: checks failed\n- a")
                .hasFieldOrPropertyWithValue("pointer", "/sites/0/kubeconfig");
    }

    @ParameterizedTest
    @ValueSource(strings = {"my group", "a?dryRun=All", "../secrets", "..", "a#b", ""})
    void a_name_cannot_change_the_path(String name) {
        assertThatThrownBy(() -> ApiServer.path(ResourceKind.FAILOVER, "shop", name))
                .hasMessageStartingWith("the Failover name \"" + name + "\" is invalid");
        assertThatThrownBy(() -> ApiServer.path(ResourceKind.FAILOVER, name))
                .hasMessageStartingWith("the namespace \"" + name + "\" is invalid");
    }

    /** So it is with an object that was last written before the API server started. */
    @Test
    void an_object_whose_changes_are_forgotten_is_not_read_without_a_pause() {
        server.createContext(
                "/",
                exchange -> {
                    String query = String.valueOf(exchange.getRequestURI().getQuery());
                    if (query.contains("watch=true")) {
                        answer(exchange, 200, "{\"type\":\"ERROR\",\"object\":{\"code\":410}}\n");
                    } else {
                        requests.incrementAndGet();
                        answer(exchange, 200, "{\"metadata\":{\"resourceVersion\":\"5\"}}");
                    }
                });
        ObjectWatch watch = new ObjectWatch(api, ResourceKind.FAILOVER, "ns", "move");
        assertThat(watch.until(_ -> false, _ -> {}, Duration.ofMillis(1_500))).isEmpty();
        assertThat(requests.get()).isBetween(1, 3);
    }

    private static void answer(HttpExchange exchange, int code, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
