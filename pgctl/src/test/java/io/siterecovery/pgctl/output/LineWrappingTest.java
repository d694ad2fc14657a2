package io.siterecovery.pgctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LineWrappingTest {

  @Test
  void keeps_a_linstor_command_on_one_line() {
    String command = "linstor resource create node1 pvc-1 --storage-pool fast";

    assertThat(LineWrapping.lines("", "", command, 20)).containsExactly(command);
  }

  @Test
  void breaks_between_words_and_counts_no_colours() {
    assertThat(LineWrapping.lines("\u001b[31m✗\u001b[0m ", "  ", "one two three four", 12))
        .containsExactly("\u001b[31m✗\u001b[0m one two", "  three four");
  }

  @Test
  void a_word_that_is_too_long_stays_whole() {
    assertThat(LineWrapping.lines("", "  ", "a https://very.long.example/x b", 10))
        .containsExactly("a", "  https://very.long.example/x", "  b");
  }

  /** Pasted into a shell, the first half of a broken command would run alone. */
  @Test
  void a_command_is_never_broken() {
    String confirm = "pgctl failover web -n staging --to cluster2 --emergency --force";
    assertThat(LineWrapping.lines("", "  ", "is it off? Then type: " + confirm, 40))
        .containsExactly("is it off? Then type:", "  " + confirm);
    assertThat(
            LineWrapping.lines(
                "",
                "",
                "on n1: drbdadm primary --force r && drbdadm secondary r; on n2:"
                    + " drbdadm down r",
                30))
        .containsExactly(
            "on n1:", "drbdadm primary --force r && drbdadm secondary r;", "on n2: drbdadm down r");
  }

  @Test
  void keeps_the_lines_of_a_message() {
    assertThat(LineWrapping.lines("✗ ", "  ", "refused\nNext: wait", 80))
        .containsExactly("✗ refused", "  Next: wait");
  }
}
