package io.siterecovery.pgctl.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1970-01-01T00:00:00Z",
        "2024-02-29T23:59:59Z",
        "2026-12-31T12:30:01Z",
        "2026-12-31T12:30:01.5Z",
        "2026-12-31T12:30:01.123456Z"
      })
  void reads_what_the_jdk_reads(String text) {
    assertThat(Timestamps.read(text)).isEqualTo(Instant.parse(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "yesterday", "2026-13-01T00:00:00Z", "2026-01-01 00:00:00Z"})
  void rejects_invalid_timestamps(String text) {
    assertThatThrownBy(() -> Timestamps.read(text)).isInstanceOf(DateTimeException.class);
  }
}
