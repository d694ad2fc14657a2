package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The scripted scenarios, on the model, whose layouts are not meant to live migrate. */
@Tag("scenarios")
class ScenariosIT {

  @Test
  void every_layout_passes_every_scenario() throws IOException {
    Path module = Path.of("").toAbsolutePath();
    Path folder = Files.createTempDirectory(module.resolve("target"), "scenarios-");
    try (Suite suite = new Suite(requireNonNull(module.getParent()), folder, Optional.empty())) {
      for (Scenario scenario : Scenario.values()) {
        if (scenario != Scenario.LIVE_MIGRATION) {
          assertThat(suite.run(scenario)).as("%s; see %s", scenario, folder).isEmpty();
        }
      }
    }
  }
}
