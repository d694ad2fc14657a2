package io.siterecovery.sandbox.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LabCommandTest {

  @ParameterizedTest
  @ValueSource(strings = {"quickstart", "operator"})
  void without_the_files_it_says_where_to_get_them_and_starts_nothing(
      String command, @TempDir Path folder) {
    var errors = new StringWriter();
    Path state = folder.resolve("state");

    int exitCode =
        LabCommand.commandLine()
            .setErr(new PrintWriter(errors, true))
            .execute(command, "--files=" + folder, "--state=" + state);

    assertThat(exitCode).isEqualTo(2);
    assertThat(errors.toString())
        .contains("lacks vmlinuz, bin/busybox", "https://linbit.com/drbd/");
    assertThat(state).doesNotExist();
  }
}
