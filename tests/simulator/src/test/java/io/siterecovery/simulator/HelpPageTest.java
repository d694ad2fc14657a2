package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Checks the page that {@code bin/simulate --help} prints. */
class HelpPageTest {

  private static final Path PAGE = Path.of("../../bin/help/simulate.txt");
  private static final String WRITE =
      "mvn -pl tests/simulator test -Dtest=HelpPageTest -Dhelp.write=true";

  @Test
  void it_is_what_the_program_says() throws IOException {
    String message = new CommandLine(new Simulate()).getUsageMessage(Ansi.OFF);
    if (Boolean.getBoolean("help.write")) {
      Files.writeString(PAGE, message);
    }
    assertThat(Files.readString(PAGE))
        .as("bin/help is out of date; regenerate it with: %s", WRITE)
        .isEqualTo(message);
  }

  @Test
  void a_wrong_option_ends_it_with_2() {
    CommandLine simulate = new CommandLine(new Simulate());
    simulate.setErr(new PrintWriter(Writer.nullWriter()));
    assertThat(simulate.execute("--no-such-option")).isEqualTo(2);
  }
}
