package io.siterecovery.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.crd.Crd;
import org.junit.jupiter.api.Test;

class CustomKindTest {

  @Test
  void each_kind_with_a_crd_has_one_descriptor() {
    assertThat(CustomKind.ALL)
        .extracting(CustomKind::resource)
        .containsExactlyInAnyOrderElementsOf(Crd.ALL.stream().map(Crd::kind).toList());
  }
}
