package io.siterecovery.sandbox.players;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.HistoryEntry;
import io.vertx.core.Vertx;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Repeats what was done to real KubeVirt, and compares the sandbox with the recordings. */
@Tag("sandbox")
class RecordedKubeVirtIT {

  private static final Path RECORDINGS = Path.of("src/test/resources/kubevirt");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String VMS = "virtualmachines.kubevirt.io";
  private static final String VMIS = "virtualmachineinstances.kubevirt.io";
  private static final String SUBRESOURCES =
      "/apis/subresources.kubevirt.io/v1/namespaces/production/";

  @TempDir static Path dir;
  private static final Vertx VERTX = Vertx.vertx();
  private static final DrbdWorld drbd = DrbdWorld.start();
  private static PlayersWorld site;

  @BeforeAll
  static void start() {
    site = new PlayersWorld(VERTX, dir, "one", drbd, Delays.NONE, List.of("alpha"));
  }

  @AfterAll
  static void stop() {
    site.close();
    drbd.close();
    VERTX.close().await();
  }

  @ParameterizedTest
  @CsvSource({"l-always,Always", "l-rerun,RerunOnFailure", "l-manual,Manual", "l-once,Once"})
  void start_restart_and_stop_pass_through_the_recorded_states(String vm, String strategy) {
    create(vm, "runStrategy: " + strategy);
    if (strategy.equals("Manual")) {
      assertThat(request(vm, "start").code()).isEqualTo(202);
    }
    until(() -> site.runs(vm) && site.shown(vm).equals("Running") && requests(vm).isEmpty());
    if (request(vm, "restart").code() == 202) {
      until(() -> requests(vm).isEmpty() && site.runs(vm));
    }
    assertThat(request(vm, "stop").code()).isEqualTo(202);
    until(() -> site.isStopped(vm) && requests(vm).isEmpty());

    assertThat(strategiesAndRequests(vm)).isEqualTo(recordedStrategiesAndRequests(vm));
    assertThat(instanceStates(vm)).isEqualTo(recordedInstanceStates(vm));
    assertThat(site.server.history())
        .filteredOn(write -> write.verb().equals("delete") && write.name().contains(vm))
        .extracting(HistoryEntry::resource)
        .as("the pod goes before its VMI")
        .startsWith("pods", VMIS);
    assertThat(Objects.requireNonNull(site.get(vm)).getMetadata().getFinalizers())
        .containsExactly(recorded("vm", vm).toList().getLast().at("/finalizers/0").asText());
  }

  @Test
  void a_pending_request_refuses_a_second_one_and_turns_halted_into_always() throws IOException {
    site.fence("stale");
    create("stale", "runStrategy: Manual");
    assertThat(request("stale", "start").code()).isEqualTo(202);
    HttpResponse<String> second = request("stale", "start");
    assertThat(Files.readString(RECORDINGS.resolve("subresources.txt")))
        .contains("pending: %d \"%s\"".formatted(second.code(), message(second)));

    site.patch("stale", "{\"spec\": {\"runStrategy\": \"Halted\"}}");
    until(() -> strategiesAndRequests("stale").getLast().startsWith("Always"));
    assertThat(strategiesAndRequests("stale")).isEqualTo(recordedStrategiesAndRequests("stale"));
    site.unfence("stale");
    until(() -> site.runs("stale") && requests("stale").isEmpty());
  }

  @Test
  void a_crashed_guest_gets_a_start_request_before_its_vm_is_shown_as_stopped() {
    create("crash", "runStrategy: RerunOnFailure");
    until(() -> site.shown("crash").equals("Running"));
    site.fence("crash");
    int before = writes(VMS, "crash").size();
    merge(KubeVirt.vmiPath("production", "crash"), "{\"status\": {\"phase\": \"Failed\"}}");
    until(() -> site.failure("crash").contains("fenced"));

    Function<JsonNode, String> shown =
        status -> status.path("printableStatus").asText() + status.path("stateChangeRequests");
    List<String> played =
        changes(
            writes(VMS, "crash").stream()
                .skip(before - 1)
                .map(write -> shown.apply(write.object().path("status"))));
    assertThat(played.subList(1, played.size()))
        .isEqualTo(lines("crash.jsonl").map(shown).toList());
    site.unfence("crash");
    until(() -> site.runs("crash"));
  }

  @Test
  void subresources_respond_to_each_accept_header_as_recorded() throws IOException {
    create("accept", "runStrategy: Manual");
    List<String> table = Files.readAllLines(RECORDINGS.resolve("subresources.txt"));
    for (String row : table.subList(2, 6)) {
      List<String> words = List.of(row.split(" +"));
      String path = SUBRESOURCES + words.get(1).replace("VM", "accept");
      String body = row.contains("dryRun") ? "{\"dryRun\": [\"All\"]}" : "{}";
      List<HttpResponse<String>> responses =
          Stream.of("application/json", "application/json, */*", "*/*", "")
              .map(accept -> send(words.getFirst(), path, accept, "application/json", body))
              .toList();
      assertThat(responses)
          .extracting(response -> String.valueOf(response.code()))
          .as(row)
          .isEqualTo(words.subList(words.size() - 4, words.size()));
      if (words.getFirst().equals("PUT")) {
        assertThat(table.get(6))
            .contains('"' + responses.getFirst().body().replace("\n", "\\n") + '"');
        assertThat(responses.get(1).body()).isNullOrEmpty();
      }
    }
    assertThat(requests("accept").entries()).as("after a dry run").isEmpty();
  }

  @Test
  void the_instance_type_of_a_pinned_vm_cannot_be_changed() {
    create("sized", "runStrategy: Halted, instancetype: {name: small, revisionName: small-1}");
    String path = KubeVirt.vmPath("production", "sized");
    HttpResponse<String> resized =
        merge(path, "{\"spec\": {\"instancetype\": {\"name\": \"large\"}}}");
    JsonNode recorded = lines("refusals.jsonl").findFirst().orElseThrow();
    assertThat(resized.code()).isEqualTo(recorded.path("code").asInt());
    assertThat(message(resized)).isEqualTo(recorded.path("message").asText());
  }

  @Test
  void no_vm_can_be_written_while_virt_api_is_down() {
    create("cut", "runStrategy: Halted");
    String path = KubeVirt.vmPath("production", "cut");
    String start = "{\"spec\": {\"runStrategy\": \"Always\"}}";
    site.interruptVirtApi(Duration.ofHours(1));
    try {
      assertThat(merge(path, start).code()).isEqualTo(500);
      assertThat(request("cut", "start").code()).isEqualTo(503);
      assertThat(site.get("cut")).as("reads work").isNotNull();
    } finally {
      site.interruptVirtApi(Duration.ZERO);
    }
    assertThat(merge(path, start).code()).isEqualTo(200);
  }

  private static List<String> strategiesAndRequests(String vm) {
    return changes(
        writes(VMS, vm).stream()
            .map(HistoryEntry::object)
            .map(v ->
                v.at("/spec/runStrategy").asText()
                    + v.at("/status/stateChangeRequests").findValuesAsText("action")));
  }

  private static List<String> recordedStrategiesAndRequests(String vm) {
    return changes(
        recorded("vm", vm)
            .map(e -> e.path("strategy").asText() + e.path("requests").findValuesAsText("action")));
  }

  private static List<String> instanceStates(String vm) {
    return changes(
        writes(VMIS, vm).stream()
            .map(write -> {
              JsonNode vmi = write.object();
              return write.verb().equals("delete")
                  ? "gone"
                  : instanceState(
                      vmi.at("/status/phase"),
                      vmi.path("metadata").has("deletionTimestamp"),
                      vmi.at("/metadata/finalizers"));
            }));
  }

  private static List<String> recordedInstanceStates(String vm) {
    return changes(
        recorded("vmi", vm)
            .map(e ->
                e.path("type").asText().equals("DELETED")
                    ? "gone"
                    : instanceState(
                        e.path("state"), e.path("deleting").asBoolean(), e.path("finalizers"))));
  }

  /** The sandbox has no phase Pending, so all phases before Running count as one. */
  private static String instanceState(JsonNode phase, boolean deleting, JsonNode finalizers) {
    boolean starting = Set.of("Pending", "Scheduling", "Scheduled").contains(phase.asText());
    return (starting ? "starting" : phase.asText()) + (deleting ? " deleting " : " ") + finalizers;
  }

  private static List<String> changes(Stream<String> states) {
    List<String> changes = new ArrayList<>();
    states.forEachOrdered(state -> {
      if (changes.isEmpty() || !changes.getLast().equals(state)) {
        changes.add(state);
      }
    });
    return changes;
  }

  private static Stream<JsonNode> recorded(String kind, String name) {
    return lines("events.jsonl")
        .filter(e -> e.path("kind").asText().equals(kind) && e.path("name").asText().equals(name));
  }

  private static Stream<JsonNode> lines(String file) {
    try (var values =
        JSON.readerFor(JsonNode.class).<JsonNode>readValues(RECORDINGS.resolve(file).toFile())) {
      return values.readAll().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<HistoryEntry> writes(String resource, String name) {
    return site.server.history().stream()
        .filter(write -> write.resource().equals(resource) && write.name().equals(name))
        .toList();
  }

  private static StateChangeRequests requests(String vm) {
    return StateChangeRequests.of(Objects.requireNonNull(site.get(vm)));
  }

  private static void create(String vm, String spec) {
    String manifest =
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachine
        metadata: {name: %s, namespace: production}
        spec: {%s, template: {spec: {domain: {devices: {}}}}}
        """
            .formatted(vm, spec);
    site.human.load(new ByteArrayInputStream(manifest.getBytes(UTF_8))).create();
  }

  private static HttpResponse<String> request(String vm, String verb) {
    return send(
        "PUT",
        SUBRESOURCES + "virtualmachines/" + vm + "/" + verb,
        "*/*",
        "application/json",
        "{}");
  }

  private static HttpResponse<String> merge(String path, String patch) {
    return send("PATCH", path, "application/json", "application/merge-patch+json", patch);
  }

  private static HttpResponse<String> send(
      String method, String path, String accept, String type, String body) {
    HttpRequest.Builder request =
        site.human
            .getHttpClient()
            .newHttpRequestBuilder()
            .uri(site.human.getMasterUrl() + path.substring(1));
    if (!method.equals("GET")) {
      request.method(method, type, body);
    }
    if (!accept.isEmpty()) {
      request.header("Accept", accept);
    }
    return site.human.getHttpClient().sendAsync(request.build(), String.class).join();
  }

  private static String message(HttpResponse<String> response) {
    try {
      return JSON.readTree(response.body()).path("message").asText();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20)).until(condition);
  }
}
