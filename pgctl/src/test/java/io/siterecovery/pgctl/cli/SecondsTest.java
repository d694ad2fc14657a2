package io.siterecovery.pgctl.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecondsTest {

  @ParameterizedTest
  @CsvSource({"0,0", "90,90", "90s,90", "5m,300", "1h1m30s,3690"})
  void a_timeout_is_seconds_or_a_duration(String text, int seconds) {
    assertThat(new Seconds().convert(text)).isEqualTo(seconds);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soon", "500ms", "99999999999"})
  void anything_else_is_refused_with_examples(String text) {
    assertThatThrownBy(() -> new Seconds().convert(text)).hasMessageContaining("90s or 5m");
  }
}
