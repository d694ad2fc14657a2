package io.siterecovery.failover.core.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventRateTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0",
    "0, 999, 0",
    "0, 1000, 1024",
    "1024, 1024, 1024",
    "1024, 1025, 2048",
    "8192, 2100, 8192",
    "8192, 2048, 2048",
    "1024, 999, 0",
    "1024, 0, 0",
  })
  void a_figure_stays_while_it_still_fits(long shown, long rate, long next) {
    assertThat(EventRate.shown(shown, rate)).isEqualTo(next);
  }
}
