package io.siterecovery.pgctl.testfailover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatusMachineBuilder;
import io.siterecovery.pgctl.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestCommandTest {

  @ParameterizedTest
  @CsvSource({
    "Verified, true",
    "Succeeded, true",
    "Failed, false",
    "Waiting, false",
    "Starting, false",
    "Running, false",
    "FromANewerRelease, false"
  })
  void only_what_has_passed_gets_a_check_mark(String state, boolean passed) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    TestCommand.line(Terminal.plain(out, out), "web", state, null);
    assertThat(printed.toString(UTF_8)).contains(state);
    assertThat(printed.toString(UTF_8).contains("✓")).isEqualTo(passed);
  }

  @Test
  void vms_are_listed_with_their_warnings_unless_none_was_started() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    Machine waiting =
        TestFailoverStatusMachineBuilder.builder().name("web").state("Waiting").build();
    TestCommand.machines(Terminal.plain(out, out), List.of(waiting));
    assertThat(printed.toString(UTF_8)).isEmpty();

    Machine failed =
        new Machine("db", "Failed", null, null, null, "crashed", null, null, List.of("no device"));
    TestCommand.machines(Terminal.plain(out, out), List.of(failed, waiting));
    assertThat(printed.toString(UTF_8))
        .containsSubsequence("db: crashed", "no device", "web: not verified")
        .doesNotContain("✓");
  }
}
