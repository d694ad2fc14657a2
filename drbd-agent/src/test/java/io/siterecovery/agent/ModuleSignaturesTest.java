package io.siterecovery.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModuleSignaturesTest {

  @ParameterizedTest
  @CsvSource({
    "sys/module/module/parameters, sig_enforce, Y, true",
    "sys/module/module/parameters, sig_enforce, N, false",
    "sys/kernel/security, lockdown, none [integrity] confidentiality, true",
    "sys/kernel/security, lockdown, [none] integrity confidentiality, false",
    "proc, cmdline, ro lockdown=integrity quiet, true",
    "proc, cmdline, ro lsm=lockdown quiet, false"
  })
  void any_one_visible_file_is_enough(
      String directory, String file, String content, boolean required, @TempDir Path root)
      throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve(directory)).resolve(file), content + "\n");
    assertThat(ModuleSignatures.areRequired(root)).isEqualTo(required);
  }
}
