package io.siterecovery.tests.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tests.scenarios.Evidence.Report;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvidenceTest {

  private static final long BLOCK = 4096;

  @ParameterizedTest
  @CsvSource({
    // false confirmation, isolated, open twice, written twice, violations
    "false, false, false, false, 0",
    "false, false, true,  false, 1",
    "false, true,  true,  false, 0",
    "false, true,  true,  true,  1",
    "true,  true,  true,  true,  0"
  })
  void only_a_false_confirmation_excuses_two_writers(
      boolean falselyConfirmed, boolean isolated, boolean open, boolean written, int count) {
    var evidence =
        new Evidence(falselyConfirmed, isolated, open, written, 0, List.of(), OptionalLong.empty());
    assertThat(evidence.violations()).hasSize(count);
  }

  @Test
  void a_lost_block_needs_a_report_that_covers_it() {
    assertThat(lost(BLOCK, OptionalLong.empty())).hasSize(1);
    assertThat(lost(BLOCK, OptionalLong.empty(), new Report("NoLoss", 0))).hasSize(1);
    assertThat(lost(2 * BLOCK, OptionalLong.empty(), new Report("Lossy", BLOCK))).hasSize(1);
    assertThat(lost(BLOCK, OptionalLong.empty(), new Report("Lossy", BLOCK))).isEmpty();
  }

  @Test
  void a_repair_may_discard_only_what_was_shown() {
    Report unknown = new Report("Unknown", 10 * BLOCK);
    assertThat(lost(2 * BLOCK, OptionalLong.of(BLOCK), unknown)).hasSize(1);
    assertThat(lost(2 * BLOCK, OptionalLong.of(2 * BLOCK), unknown)).isEmpty();
  }

  /** A false confirmation does not excuse a false report. */
  private static List<String> lost(long bytes, OptionalLong shown, Report... reports) {
    return new Evidence(true, true, false, false, bytes, List.of(reports), shown).violations();
  }
}
