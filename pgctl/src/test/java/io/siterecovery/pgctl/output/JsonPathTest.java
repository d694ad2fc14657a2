package io.siterecovery.pgctl.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected results are those of kubectl, except for the template without braces. */
class JsonPathTest {

  private static final String LIST =
      """
      {"items": [
        {"metadata": {"name": "a", "labels": {"x.y/z": "1"}}, "status": {"vms": 2, "ok": true}},
        {"metadata": {"name": "b"}, "status": {"vms": 1, "conditions": [
          {"type": "Ready", "status": "True"}, {"type": "Synced", "status": "False"}]}}]}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{.items[*].metadata.name} | a b",
        "{.items[0].metadata.name} | a",
        "{.items[-1].metadata.name} | b",
        ".items[0].status.vms | 2",
        "{$.items[0].status.ok} | true",
        "{.items[0].metadata.labels} | {\"x.y/z\":\"1\"}",
        "{.items[0].metadata.labels.x\\.y/z} | 1",
        "{.items[0].metadata.labels['x.y/z']} | 1",
        "{.items[1].status.conditions[?(@.type==\"Synced\")].status} | False",
        "{.items[?(@.status.vms!=2)].metadata.name} | b",
        "{range .items[*]}{.metadata.name}={.status.vms};{end} | a=2;b=1;",
        "name: {.items[0].metadata.name}{\"\\t\"}! | name: a\t!",
        "<{.items[0].nothing.there}> | <>",
      })
  void evaluates_templates_as_kubectl_does(String template, String expected) throws Exception {
    assertThat(JsonPath.fill(template, list())).isEqualTo(expected);
  }

  @Test
  void names_the_part_that_it_does_not_understand() throws Exception {
    JsonNode list = list();
    assertThatThrownBy(() -> JsonPath.fill("{.items[0:2].metadata}", list))
        .hasMessageContaining(".items[0:2].metadata");
    assertThatThrownBy(() -> JsonPath.fill("{range .items[*]}x", list))
        .hasMessageContaining("{end}");
  }

  private static JsonNode list() throws JsonProcessingException {
    return new JsonMapper().readTree(LIST);
  }
}
