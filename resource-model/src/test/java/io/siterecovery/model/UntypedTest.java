package io.siterecovery.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import org.junit.jupiter.api.Test;

class UntypedTest {

  private static final String OBJECT =
      """
      {"apiVersion": "v1", "kind": "Odd", "spec": {"text": "ü", "none": null, "yes": true,
       "numbers": [0, -1, 2147483648, 9223372036854775808, 0.5, 1e300], "empty": {},
       "deep": [{"a": [[], [null, "b"]]}]}}
      """;

  @Test
  void a_part_as_it_was_read_is_the_tree_that_jackson_makes_of_it() throws JsonProcessingException {
    ObjectMapper mapper = new ObjectMapper();
    Object spec =
        mapper
            .readValue(OBJECT, GenericKubernetesResource.class)
            .getAdditionalProperties()
            .get("spec");
    assertThat(Untyped.tree(spec))
        .isEqualTo(mapper.readTree(OBJECT).get("spec"))
        .isEqualTo(mapper.valueToTree(spec));
    assertThat(Untyped.tree(null)).isEqualTo(mapper.valueToTree(null));
  }
}
