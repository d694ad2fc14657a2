package io.siterecovery.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.crd.Schema;
import java.util.Arrays;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

class RestartStepTest {

  @Test
  void the_steps_are_those_that_the_crd_allows() {
    Schema schema =
        Arrays.stream(ProtectionRequestStatus.class.getRecordComponents())
            .filter(component -> component.getName().equals("step"))
            .findFirst()
            .orElseThrow()
            .getAnnotation(Schema.class);

    assertThat(EnumSet.complementOf(EnumSet.of(RestartStep.OTHER)))
        .map(RestartStep::value)
        .containsExactlyInAnyOrder(schema.words());
  }

  @Test
  void a_missing_or_unknown_step_is_no_error() {
    assertThat(RestartStep.of(ProtectionRequestStatus.NONE)).isEqualTo(RestartStep.OTHER);
    assertThat(RestartStep.parse("Pausing")).isEqualTo(RestartStep.OTHER);
  }
}
