package io.siterecovery.pgctl.deployment.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerifyCommandTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          prod --storage-class geo                         | -n is required
          prod -n app                                      | --storage-class is required
          prod -n app --cleanup --keep                     | cannot be combined
          prod -n app --storage-class ../geo               | invalid storage class
          prod -n ../app --storage-class geo               | invalid namespace
          prod -n app --storage-class geo --size 1Mi       | at least 16Mi
          prod -n app --storage-class geo --size 64m       | at least 16Mi
          prod -n app --storage-class geo --size 1e999999  | at least 16Mi
          prod -n app --storage-class geo --timeout 0      | at least 5 seconds
          prod -n app --storage-class geo --volume-mode fs | Filesystem
          prod -n app --storage-class geo -o name          | -o name is not supported
          prod -n app --storage-class geo                  | deployment prod does not exist
          """)
  void bad_input_is_refused_before_anything_is_written(
      String arguments, String message, @TempDir Path folder) throws IOException {
    try (FakeClusters clusters = new FakeClusters(folder)) {
      assertThatThrownBy(() -> clusters.run(VerifyCommand::new, arguments.split(" ", -1)))
          .hasMessageContaining(message);
      assertThat(clusters.writes).isEmpty();
    }
  }
}
