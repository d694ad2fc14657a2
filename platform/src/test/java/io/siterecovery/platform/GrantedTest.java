package io.siterecovery.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.model.ApiGroups;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrantedTest {

  @Test
  void missing_annotations_set_no_limits() {
    assertThat(Granted.read(null)).isEqualTo(Granted.WITHOUT_LIMITS);
    assertThat(Granted.read(Map.of()).limited()).isFalse();
  }

  @Test
  void annotations_set_limits_and_allowed_ranges() {
    Granted granted =
        Granted.read(
            Map.of(
                ApiGroups.LIMITS, "{\"groups\": 3, \"failoversAtOnce\": 1}",
                ApiGroups.ALLOWED_CIDRS, "10.0.0.0/8, fd00::/8"));
    assertThat(granted.groups()).hasValue(3);
    assertThat(granted.virtualMachines()).isEmpty();
    assertThat(granted.failoversAtOnce()).hasValue(1);
    assertThat(granted.allowed()).hasSize(2);
    assertThat(granted.limited()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "3", "{", "{\"groups\": -1}", "{\"groups\": \"3\"}", "null"})
  void invalid_limits_do_not_stop_the_deployment(String text) {
    assertThat(Granted.read(Map.of(ApiGroups.LIMITS, text))).isEqualTo(Granted.WITHOUT_LIMITS);
  }

  @Test
  void invalid_ranges_are_reported_with_their_annotation() {
    assertThatThrownBy(() -> Granted.read(Map.of(ApiGroups.ALLOWED_CIDRS, "everywhere")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(ApiGroups.ALLOWED_CIDRS);
  }
}
