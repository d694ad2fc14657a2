package io.siterecovery.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

class BuildersTest {

  private final FailoverSpec spec =
      FailoverSpecBuilder.builder().protectionGroup("web").targetCluster("dr").build();

  @Test
  void only_the_fields_that_were_set_are_stored() {
    JsonNode stored = ResourceJson.write(spec);

    assertThat(stored.fieldNames()).toIterable().containsOnly("protectionGroup", "targetCluster");
    assertThat(ResourceJson.read("spec", stored, FailoverSpec.class)).isEqualTo(spec);
  }

  @Test
  void a_missing_required_field_is_named() {
    assertThatThrownBy(() -> FailoverSpecBuilder.builder().protectionGroup("web").build())
        .hasMessage("targetCluster is required");
  }
}
