package io.siterecovery.sitemanager;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ShownResourcesTest {

  private static final String GROUP =
      """
      {"meta": {"uid": "u", "labels": {"secret": "x"}},
       "spec": {"priority": 2, "virtualMachines": [
         {"name": "a", "namespace": "shop"}, {"name": "b", "namespace": "other"}, {"name": "c"}]},
       "status": {"activeCluster": "cluster1", "dataAtRisk": {"bytes": 7},
         "pastDataAtRisk": [{"at": "2026-12-22T01:00:00Z", "bytes": 8}],
         "lastTest": {"name": "t", "provenAt": "2026-12-22T00:00:00Z"},
         "virtualMachines": [{"name": "a", "state": "Running", "volumes": ["v"]},
           {"name": "b", "state": "Stopped"}],
         "conditions": [{"type": "ReadyForFailover", "status": "True", "message": "6 s"},
           {"type": "Other", "status": "True", "message": "not shown"}]}}
      """;

  private final ConsoleResources resources = new ConsoleResources();

  @Test
  void a_group_is_reduced_to_the_fields_that_the_console_displays() {
    resources.apply(resource("ProtectionGroup", "shop", "web", GROUP));
    assertThat(all())
        .isEqualTo(
            new JsonArray(
                """
                [["cluster1", "ProtectionGroup", "shop", {"web": {
                  "activeCluster": "cluster1", "dataAtRisk": {"bytes": 7},
                  "pastRisk": [["2026-12-22T01:00:00Z", 8]],
                  "priority": 2, "provenAt": "2026-12-22T00:00:00Z",
                  "ready": true, "why": "6 s", "vms": ["a", "other/b", "c"],
                  "running": 1, "unavailable": {"b": "Unknown", "c": "Unknown"}}}]]
                """));
  }

  @Test
  void lists_get_the_conditions_that_report_a_problem_and_members_that_only_the_status_names() {
    String group =
        """
        {"spec": {}, "status": {"virtualMachines": [{"name": "a", "state": "LeftBehind"}],
         "conditions": [{"type": "Reprotecting", "status": "False", "reason": "StandAlone"},
                        {"type": "SplitBrainSuspected", "status": "False"},
                        {"type": "FromALaterRelease", "status": "False"}]}}
        """;
    resources.apply(resource("ProtectionGroup", "shop", "web", group));

    JsonObject shown = all().getJsonArray(0).getJsonObject(3).getJsonObject("web");
    assertThat(shown.getJsonObject("conditions").fieldNames())
        .containsExactly("Reprotecting", "FromALaterRelease");
    assertThat(shown.getJsonArray("vms")).containsExactly("a");
    assertThat(shown.getJsonArray("notRecovered")).containsExactly("a");
  }

  @Test
  void kinds_that_the_console_does_not_display_are_not_sent() {
    assertThat(resources.apply(resource("GroupOwnership", "shop", "web", "{}"))).isEmpty();
    assertThat(resources.apply(resource("Failover", "shop", "request", "{}"))).isEmpty();
    assertThat(resources.all()).isEqualTo("event: state\ndata: []\n\n");
  }

  @Test
  void an_invisible_change_causes_no_event() {
    String vm = resources.apply(resource("VirtualMachine", "shop", "<a>\"\n", "{}"));
    assertThat(vm).startsWith("event: resource\ndata: {").endsWith("}\n\n");
    assertThat(new JsonObject(vm.substring(vm.indexOf('{'))).getString("name"))
        .isEqualTo("<a>\"\n");
    assertThat(resources.apply(resource("VirtualMachine", "shop", "<a>\"\n", "{}"))).isEmpty();
    assertThat(resources.apply(resource("VirtualMachine", "shop", "<a>\"\n", null)))
        .contains("\"object\":null");
  }

  /** The new stream begins with states that are older than those of the browsers. */
  @Test
  void a_stream_that_begins_again_changes_only_what_is_different_at_its_end() {
    for (String name : List.of("stays", "goes", "changes")) {
      resources.apply(resource("ProtectionRequest", "shop", name, "{\"status\": 2}"));
    }
    String before = resources.all();
    resources.relist();
    assertThat(resources.apply(resource("ProtectionRequest", "shop", "stays", "{\"status\": 1}")))
        .isEmpty();
    assertThat(resources.all()).isEqualTo(before);
    resources.apply(resource("ProtectionRequest", "shop", "stays", "{\"status\": 2}"));
    resources.apply(resource("ProtectionRequest", "shop", "changes", "{\"status\": 3}"));
    resources.apply(resource("ProtectionRequest", "shop", "comes", "{}"));
    assertThat(resources.listed().split("\n\n"))
        .satisfiesExactly(
            goes -> assertThat(goes).contains("\"goes\",\"object\":null"),
            changes -> assertThat(changes).contains("\"changes\",\"object\":{\"status\":3"),
            comes -> assertThat(comes).contains("\"comes\",\"object\":{}"));
    assertThat(resources.all()).contains("stays", "changes", "comes").doesNotContain("goes");
  }

  /** Each browser joins at another moment, and so gets other parts. */
  @Test
  void parts_that_were_compressed_alone_make_up_one_stream() throws IOException {
    String large = "{\"name\": \"web\"}, ".repeat(20_000);
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    for (String part : List.of("first", large, "", "last é")) {
      Buffer packed = FeedPart.of(part).packed();
      assertThat(packed.length()).isLessThan(part.length() / 20 + 40);
      stream.write(packed.getBytes());
    }
    stream.write(new byte[] {3, 0});
    try (InflaterInputStream in =
        new InflaterInputStream(
            new ByteArrayInputStream(stream.toByteArray()), new Inflater(true))) {
      assertThat(new String(in.readAllBytes(), UTF_8)).isEqualTo("first" + large + "last é");
    }
  }

  private JsonArray all() {
    return new JsonArray(resources.all().substring("event: state\ndata: ".length()).strip());
  }

  private static JsonObject resource(
      String kind, String namespace, String name, @Nullable String object) {
    return new JsonObject()
        .put("cluster", "cluster1")
        .put("kind", kind)
        .put("namespace", namespace)
        .put("name", name)
        .put("object", object == null ? null : new JsonObject(object));
  }
}
