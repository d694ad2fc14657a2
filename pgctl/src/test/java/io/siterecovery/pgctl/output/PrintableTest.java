package io.siterecovery.pgctl.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PrintableTest {

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(bytes, true, UTF_8);

  @Test
  void control_characters_are_printed_as_escapes() {
    Terminal.plain(out, out).failure("a\033[2Jb\rc\u009bd\ne");
    assertThat(bytes.toString(UTF_8)).isEqualTo("✗ a\\u001b[2Jb\\u000dc\\u009bd\n  e\n");
  }

  @Test
  void a_terminal_keeps_its_colours_but_text_cannot_conceal_itself() {
    Terminal terminal = new Terminal(out, out, Optional::empty, true, true, 80);
    terminal.println(terminal.red("a\033[8mb"));
    assertThat(bytes.toString(UTF_8)).isEqualTo("\033[31ma\\u001b[8mb\033[0m\n");
  }

  @Test
  void a_cell_cannot_forge_a_row() {
    assertThat(new Table("REASON").row("a\nb").lines()).containsExactly("REASON", "a\\u000ab");
  }

  @Test
  void text_cannot_set_a_colour() {
    new Terminal(out, out, Optional::empty, true, true, 80).println("\033[32m✓");
    assertThat(bytes.toString(UTF_8)).isEqualTo("\\u001b[32m✓\n");
  }

  @Test
  void text_cannot_begin_a_line() {
    Terminal terminal = Terminal.plain(out, out);
    terminal.println("Target: a\nReady for failover: YES");
    terminal.error("pgctl: a\nb");
    assertThat(bytes.toString(UTF_8))
        .isEqualTo("Target: a\\u000aReady for failover: YES\npgctl: a\n  b\n");
  }

  @Test
  void a_long_text_after_the_name_of_a_command_is_printed() {
    String text = "kubectl " + "'a',b ".repeat(20_000) + "c";
    Terminal.plain(out, out).sentence("", "", text);
    assertThat(bytes.toString(UTF_8)).isEqualTo(text + "\n");
  }
}
