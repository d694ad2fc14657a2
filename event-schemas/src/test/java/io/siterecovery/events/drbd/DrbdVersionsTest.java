package io.siterecovery.events.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DrbdVersionsTest {

  @ParameterizedTest
  @ValueSource(strings = {"9.0.32-1", "9.1.23", "9.2.9", "9.2.20", "9.3.0", "9.3.4", "9.3.5-rc.1"})
  void a_version_before_the_fixes_is_named(String version) {
    assertThat(DrbdVersions.warning(List.of("9.4.0", version, version)).orElseThrow())
        .startsWith("DRBD " + version + " can lose acknowledged writes")
        .endsWith("9.3.5 or later, or to 9.2.21");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "9.2.21",
        "9.3.5",
        "9.3.5-1",
        "9.3.10",
        "9.4.0-rc.1",
        "10.0.0",
        "unknown",
        "",
        "9.3.3\n"
      })
  void nothing_is_claimed_about_a_fixed_or_unreadable_version(String version) {
    assertThat(DrbdVersions.warning(List.of(version))).isEmpty();
  }
}
