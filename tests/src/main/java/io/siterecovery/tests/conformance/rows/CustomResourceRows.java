package io.siterecovery.tests.conformance.rows;

import static io.siterecovery.tests.conformance.Target.eventually;
import static io.siterecovery.tests.conformance.rows.Checks.done;
import static io.siterecovery.tests.conformance.rows.Checks.message;
import static io.siterecovery.tests.conformance.rows.Checks.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.tests.conformance.RawApi;
import io.siterecovery.tests.conformance.Row;
import io.siterecovery.tests.conformance.Target;
import java.util.List;

/** Objects of custom resources: status, generation and versions. */
public final class CustomResourceRows {
  private static final String AREA = "schema";
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

  private CustomResourceRows() {}

  /** In the order of the table. */
  public static List<Row> rows() {
    return List.of(
        Row.of(AREA, "status subresource", CustomResourceRows::status),
        Row.of(AREA, "generation counts changes of the spec", CustomResourceRows::generation),
        Row.of(AREA, "PUT needs a resourceVersion", CustomResourceRows::conditionalPut),
        Row.of(AREA, "every served version shows the same object", CustomResourceRows::versions),
        Row.of(AREA, "an invalid CRD is refused", CustomResourceRows::badDefinitions));
  }

  private static void status(Target t) throws Exception {
    String widgets = t.widgets(t.namespace("status"));
    String widget = t.widget("a", "{\"mode\":\"fast\",\"size\":1}");
    JsonNode made =
        done(t.api().post(widgets, widget.replace("\"spec\"", "\"status\":{\"a\":1},\"spec\"")));
    assertThat(made.has("status")).isFalse();
    JsonNode onMain =
        done(
            t.api().patch(widgets + "/a", "merge", "{\"status\":{\"a\":1},\"spec\":{\"size\":2}}"));
    assertThat(onMain.has("status")).isFalse();
    JsonNode onStatus =
        done(
            t.api()
                .patch(
                    widgets + "/a/status",
                    "merge",
                    "{\"status\":{\"a\":1},\"spec\":{\"size\":3},\"metadata\":{\"labels\":{\"x\":\"y\"}}}"));
    assertThat(onStatus.at("/status/a").asInt()).isEqualTo(1);
    assertThat(onStatus.at("/spec/size").asInt()).isEqualTo(2);
    ObjectNode body = (ObjectNode) onStatus;
    body.withObject("/status").put("a", 2);
    assertThat(done(t.api().put(widgets + "/a/status", body.toString())).at("/status/a").asInt())
        .isEqualTo(2);
    assertThat(done(t.api().get(widgets + "/a/status")).at("/status/a").asInt()).isEqualTo(2);
    refused(t.api().put(widgets + "/a/status", onMain.toString()), 409, "Conflict");
  }

  private static void generation(Target t) throws Exception {
    String widgets = t.widgets(t.namespace("generation"));
    JsonNode made = done(t.api().post(widgets, t.widget("a", "{\"mode\":\"fast\",\"size\":1}")));
    assertThat(generation(made)).isEqualTo(1);
    assertThat(generation(merge(t, widgets + "/a", "{\"spec\":{\"size\":2}}"))).isEqualTo(2);
    assertThat(generation(merge(t, widgets + "/a", "{\"spec\":{\"size\":2}}"))).isEqualTo(2);
    assertThat(generation(merge(t, widgets + "/a/status", "{\"status\":{\"x\":2}}"))).isEqualTo(2);
    JsonNode labelled = merge(t, widgets + "/a", "{\"metadata\":{\"labels\":{\"x\":\"y\"}}}");
    assertThat(generation(labelled)).isEqualTo(2);
    assertThat(labelled.at("/status/x").asInt()).isEqualTo(2);
  }

  private static void conditionalPut(Target t) throws Exception {
    String widgets = t.widgets(t.namespace("put"));
    String widget = t.widget("a", "{\"mode\":\"fast\",\"size\":1}");
    JsonNode made = done(t.api().post(widgets, widget));
    RawApi.Answer bare = t.api().put(widgets + "/a", widget);
    refused(bare, 422, "Invalid");
    assertThat(message(bare))
        .contains("metadata.resourceVersion", "must be specified for an update");
    done(t.api().put(widgets + "/a", made.toString()));
    refused(
        t.api().put(widgets + "/b", t.widget("b", "{\"mode\":\"fast\",\"size\":1}")),
        404,
        "NotFound");
  }

  private static void versions(Target t) throws Exception {
    String widgets = t.widgets(t.namespace("served"));
    String other = widgets.replace("/v1/", "/v1alpha1/");
    done(t.api().post(widgets, t.widget("a", "{\"mode\":\"fast\",\"size\":1}")));
    eventually(() ->
        assertThat(t.api().get(other + "/a").json().path("apiVersion").asText())
            .isEqualTo(t.group() + "/v1alpha1"));
    JsonNode changed = merge(t, other + "/a", "{\"spec\":{\"size\":7}}");
    assertThat(changed.path("apiVersion").asText()).isEqualTo(t.group() + "/v1alpha1");
    JsonNode stored = done(t.api().get(widgets + "/a"));
    assertThat(stored.path("apiVersion").asText()).isEqualTo(t.group() + "/v1");
    assertThat(stored.at("/spec/size").asInt()).isEqualTo(7);
  }

  private static void badDefinitions(Target t) throws Exception {
    String crd = t.text("passing-crd.yaml").replace("passings", "bads").replace("Passing", "Bad");
    for (String wrong :
        List.of(
            crd.replace("name: bads.", "name: x."),
            crd.replace("storage: true", "storage: false"),
            crd.replace("scope: Namespaced", "scope: Galactic"),
            crd.replace(
                "{type: object, x-kubernetes-preserve-unknown-fields: true}", "{type: string}"),
            crd.replace(
                "{type: object, x-kubernetes-preserve-unknown-fields: true}",
                "{type: object, properties: {a: {}}}"),
            crd.replace(
                "{type: object, x-kubernetes-preserve-unknown-fields: true}",
                "{type: object, properties: {a: {type: string, pattern: \"(\"}}}"),
            crd.replace(
                "{type: object, x-kubernetes-preserve-unknown-fields: true}",
                "{type: object, properties: {a: {type: array}}}"))) {
      assertThat(wrong).isNotEqualTo(crd);
      RawApi.Answer refusal = t.api().write("POST", CRDS, "application/yaml", wrong);
      assertThat(refusal.code()).as(wrong + refusal.text()).isEqualTo(422);
    }
  }

  private static JsonNode merge(Target t, String path, String patch) throws Exception {
    return done(t.api().patch(path, "merge", patch));
  }

  private static int generation(JsonNode object) {
    return object.at("/metadata/generation").asInt();
  }
}
