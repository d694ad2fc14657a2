package io.siterecovery.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every public surface of the last release still exists, and requires no more input. */
class ReleasedSurfacesTest {

  private static final Path RELEASED = Path.of("src/test/resources/released");
  private static final Path ROOT = Path.of(System.getProperty("released.root", ".."));
  private static final String RELEASE =
      "mvn -pl tests -am test -Dtest=ReleasedSurfacesTest -Dreleased.write=true";

  enum Public {
    CRDS,
    ONBOARDING_API,
    METRICS,
    SETTINGS,
    COMMANDS,
    PGCTL;

    Surface present() throws IOException {
      FileSurfaces files = new FileSurfaces(ROOT);
      return switch (this) {
        case CRDS -> files.crds();
        case ONBOARDING_API -> files.onboardingApi();
        case METRICS -> files.metrics();
        case SETTINGS -> files.settings();
        case COMMANDS -> files.commands();
        case PGCTL -> PgctlSurface.present();
      };
    }

    Path file() {
      return RELEASED.resolve(name().toLowerCase(Locale.ROOT).replace('_', '-') + ".txt");
    }

    Surface released() throws IOException {
      return Surface.read(Files.exists(file()) ? Files.readString(file()) : "");
    }
  }

  @ParameterizedTest
  @EnumSource
  void nothing_that_was_released_is_broken(Public surface) throws IOException {
    Surface present = surface.present();
    assertThat(Surface.breaks(surface.released(), present))
        .filteredOn(change -> !PgctlSurface.CHANGES.containsKey(change))
        .as(
            "users of the last release rely on this: keep it beside the new. A limit"
                + " that only became wider may be changed in %s by hand. At a"
                + " release: %s",
            surface.file(), RELEASE)
        .isEmpty();
    // Only after the assertion above has passed, so that a break is never overwritten.
    if (Boolean.getBoolean("released.write")) {
      Files.createDirectories(RELEASED);
      Files.writeString(surface.file(), present.write());
    }
    assertThat(surface.released().isEmpty()).isFalse();
  }

  @Test
  void each_intended_change_of_pgctl_has_an_upgrade_note() throws IOException {
    String notes = Files.readString(ROOT.resolve("CHANGELOG.md"));
    assertThat(PgctlSurface.CHANGES.values()).allMatch(notes::contains);
  }
}
