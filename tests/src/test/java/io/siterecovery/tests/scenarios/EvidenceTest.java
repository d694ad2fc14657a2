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
        new Evidence(
            falselyConfirmed,
            isolated,
            open,
            written,
            0,
            Long.MAX_VALUE,
            List.of(),
            OptionalLong.empty());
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

  @Test
  void a_block_that_was_overwritten_counts_once_in_bytes_but_each_time_in_an_age() {
    Report coversAll = new Report("Unknown", 50 * BLOCK);
    assertThat(overwritten(OptionalLong.of(BLOCK), coversAll)).isEmpty();
    assertThat(overwritten(OptionalLong.of(0), coversAll)).hasSize(1);
    assertThat(overwritten(OptionalLong.empty(), new Report("Lossy", BLOCK))).isEmpty();
    assertThat(overwritten(OptionalLong.empty(), new Report("NoLoss", 0))).hasSize(1);
    assertThat(overwritten(OptionalLong.empty(), new Report("Unknown", 49 * BLOCK))).hasSize(1);
  }

  /** Fifty writes to the same block are lost. */
  private static List<String> overwritten(OptionalLong shown, Report report) {
    return new Evidence(true, true, false, false, 50 * BLOCK, BLOCK, List.of(report), shown)
        .violations();
  }

  /** A false confirmation does not excuse a false report. */
  private static List<String> lost(long bytes, OptionalLong shown, Report... reports) {
    return new Evidence(true, true, false, false, bytes, Long.MAX_VALUE, List.of(reports), shown)
        .violations();
  }
}
