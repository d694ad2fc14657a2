package io.siterecovery.tests.conformance.rows;

import static io.siterecovery.tests.conformance.rows.Checks.done;
import static io.siterecovery.tests.conformance.rows.Checks.message;
import static io.siterecovery.tests.conformance.rows.Checks.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.conformance.RawApi;
import io.siterecovery.tests.conformance.Row;
import io.siterecovery.tests.conformance.Target;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** Server-side apply, as Helm 4, Argo CD and Flux use it. */
public final class ApplyRows {
  private static final String AREA = "apply";
  private static final int STABLE = 22;

  private ApplyRows() {}

  /** In the order of the table. */
  public static List<Row> rows() {
    return List.of(
        Row.of(AREA, "creates, and merges what managers apply", ApplyRows::merges).since(STABLE),
        Row.of(AREA, "another manager's field is a conflict, unless forced", ApplyRows::conflicts)
            .since(STABLE),
        Row.of(
                AREA,
                "an omitted field is removed unless another manager owns it",
                ApplyRows::prunes)
            .since(STABLE),
        Row.of(AREA, "containers, ports and variables merge by their keys", ApplyRows::lists)
            .since(STABLE),
        Row.of(AREA, "updates take fields over", ApplyRows::updates).since(STABLE),
        Row.of(AREA, "kubectl apply --server-side", ApplyRows::kubectl).since(STABLE));
  }

  private static RawApi.Answer apply(Target t, String path, String manager, String json)
      throws Exception {
    return t.api()
        .write("PATCH", path + "?fieldManager=" + manager, "application/apply-patch+yaml", json);
  }

  private static String map(String data) {
    return Checks.map("a", data);
  }

  private static void merges(Target t) throws Exception {
    String path = t.maps("ssa-apply") + "/a";
    refused(
        t.api().write("PATCH", path, "application/apply-patch+yaml", map("\"x\":\"1\"")),
        422,
        "Invalid");
    RawApi.Answer made = apply(t, path, "one", map("\"x\":\"1\""));
    assertThat(made.code()).as(made.text()).isEqualTo(201);
    JsonNode merged = done(apply(t, path, "two", map("\"y\":\"2\"")));
    assertThat(merged.path("data").toString()).isEqualTo("{\"x\":\"1\",\"y\":\"2\"}");
    List<String> managers = new ArrayList<>();
    for (JsonNode entry : merged.at("/metadata/managedFields")) {
      managers.add(entry.path("manager").asText() + " " + entry.path("fieldsV1"));
      assertThat(entry.path("operation").asText()).isEqualTo("Apply");
    }
    assertThat(managers)
        .containsExactlyInAnyOrder(
            "one {\"f:data\":{\"f:x\":{}}}", "two {\"f:data\":{\"f:y\":{}}}");
    String version = Checks.version(merged);
    assertThat(Checks.version(done(apply(t, path, "two", map("\"y\":\"2\"")))))
        .as("nothing changes")
        .isEqualTo(version);
  }

  private static void conflicts(Target t) throws Exception {
    String path = t.maps("ssa-conflict") + "/a";
    apply(t, path, "one", map("\"x\":\"1\""));
    RawApi.Answer refusal = apply(t, path, "two", map("\"x\":\"2\""));
    refused(refusal, 409, "Conflict");
    assertThat(message(refusal))
        .isEqualTo("Apply failed with 1 conflict: conflict with \"one\": .data.x");
    assertThat(refusal.json().at("/details/causes/0/reason").asText())
        .isEqualTo("FieldManagerConflict");
    JsonNode forced = done(apply(t, path, "two&force=true", map("\"x\":\"2\"")));
    assertThat(forced.at("/data/x").asText()).isEqualTo("2");
    assertThat(forced.at("/metadata/managedFields")).hasSize(1);
    assertThat(done(apply(t, path, "one", map("\"x\":\"2\""))).at("/metadata/managedFields"))
        .as("the same value is shared")
        .hasSize(2);
  }

  private static void prunes(Target t) throws Exception {
    String path = t.maps("ssa-prune") + "/a";
    apply(t, path, "one", map("\"x\":\"1\",\"y\":\"1\",\"z\":\"1\""));
    apply(t, path, "two", map("\"y\":\"1\""));
    JsonNode less = done(apply(t, path, "one", map("\"z\":\"1\"")));
    assertThat(less.path("data").toString()).isEqualTo("{\"y\":\"1\",\"z\":\"1\"}");
  }

  private static String pods(String container) {
    return ("{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"metadata\":{\"name\":\"d\"},\"spec\":{"
            + "\"selector\":{\"matchLabels\":{\"app\":\"a\"}},\"template\":{\"metadata\":{\"labels\":{\"app\":\"a\"}},"
            + "\"spec\":{\"containers\":[{\"name\":\"c\",%s}]}}}}")
        .formatted(container);
  }

  private static void lists(Target t) throws Exception {
    String path = "/apis/apps/v1/namespaces/" + t.namespace("ssa-lists") + "/deployments/d";
    String port = "{\"containerPort\":80}";
    apply(
        t,
        path,
        "one",
        pods(
            "\"image\":\"i\",\"ports\":[" + port + "],\"env\":[{\"name\":\"A\",\"value\":\"1\"}]"));
    apply(t, path, "two", pods("\"env\":[{\"name\":\"B\",\"value\":\"2\"}]"));
    JsonNode spec =
        done(apply(t, path, "one", pods("\"image\":\"j\",\"ports\":[" + port + "]")))
            .at("/spec/template/spec");
    assertThat(spec.path("containers")).hasSize(1);
    assertThat(spec.at("/containers/0/image").asText()).isEqualTo("j");
    assertThat(spec.at("/containers/0/ports")).hasSize(1);
    assertThat(spec.at("/containers/0/env").findValuesAsText("name")).containsExactly("B");
  }

  private static void updates(Target t) throws Exception {
    String path = t.maps("ssa-update") + "/a";
    apply(t, path, "one", map("\"x\":\"1\""));
    done(t.api().patch(path + "?fieldManager=hand", "merge", "{\"data\":{\"x\":\"2\"}}"));
    RawApi.Answer refusal = apply(t, path, "one", map("\"x\":\"1\""));
    refused(refusal, 409, "Conflict");
    assertThat(message(refusal)).contains("conflict with \"hand\"");
  }

  private static void kubectl(Target t) throws Exception {
    String widgets = t.widgets(t.namespace("ssa"));
    String namespace = widgets.replaceFirst(".*/namespaces/([^/]+)/.*", "$1");
    String map = map("\"x\":\"1\"");
    String[] flags = {"--server-side", "-n", namespace};
    assertThat(t.kubectl().apply(map, flags).succeeded().out()).contains("serverside-applied");
    assertThat(t.kubectl().apply(map, flags).succeeded().out()).contains("serverside-applied");
    assertThat(t.kubectl().out("diff", "--server-side", "-n", namespace, "-f", file(t, map)))
        .isEmpty();
    // Fields of an earlier client-side apply are taken over.
    String other = Checks.map("b", "\"x\":\"1\"");
    t.kubectl().apply(other, "-n", namespace).succeeded();
    t.kubectl().apply(other.replace("\"1\"", "\"2\""), flags).succeeded();
  }

  private static String file(Target t, String text) throws Exception {
    return Files.writeString(t.dir().resolve("ssa.json"), text).toString();
  }
}
