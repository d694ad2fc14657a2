package io.siterecovery.tests.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdviceTest {

  private static final String STATUS =
      """
      ✗ Split brain: both sites have written different data
        Keep the data on cluster2 and discard the diverged data:  pgctl reprotect db-2 -n app --discard
      ! Replicas are StandAlone. To connect them, run: pgctl reprotect
        web -n app. No data is discarded.
        What to do:  pgctl explain StandAlone
      """;

  @Test
  void takes_the_repair_of_a_group_as_it_is_printed() {
    assertThat(Advice.repairIn(STATUS, "db-2")).contains("reprotect db-2 -n app --discard");
    assertThat(Advice.repairIn(STATUS, "web")).contains("reprotect web -n app");
  }

  @Test
  void invents_no_repair_for_another_group() {
    assertThat(Advice.repairIn(STATUS, "db")).isEmpty();
  }
}
