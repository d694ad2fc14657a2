package io.siterecovery.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubernetesJsonTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"a": 1, "b": 2}       | {"a": 1}          | true
          {"a": 1}               | {"a": 1, "b": 2}  | false
          {"a": {"b": 1, "c": 2}}| {"a": {"b": 1}}   | true
          {"a": {"b": 2}}        | {"a": {"b": 1}}   | false
          {"a": ["b", "c"]}      | {"a": ["b"]}      | false
          {"a": ["c"]}           | {"a": ["b"]}      | false
          {"a": [{"b": 1}]}      | {"a": [{}]}       | true
          {"a": "b"}             | {"a": ["b"]}      | false
          {"a": {"b": ""}}       | {"a": ""}         | false
          {}                     | {"a": ""}         | false
          """)
  void it_is_covered_if_an_update_would_change_nothing(
      String present, String wanted, boolean covered) throws JsonProcessingException {
    assertThat(KubernetesJson.covers(json(present), json(wanted))).isEqualTo(covered);
  }

  private static JsonNode json(String text) throws JsonProcessingException {
    return KubernetesJson.mapper().readTree(text);
  }
}
