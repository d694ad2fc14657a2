package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each image runs the same program as the command of its name, with the same options. */
class ImageFilesTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  @ParameterizedTest
  @ValueSource(
      strings = {"control-plane", "tenant-manager", "site-manager", "drbd-agent", "drbd-operator"})
  void image_and_command_run_the_same_class_with_the_same_options(String name) throws Exception {
    String image = Files.readString(ROOT.resolve("images").resolve(name).resolve("Containerfile"));
    String command = Files.readString(ROOT.resolve("bin").resolve(name));
    String options = "bin/jvm/" + name + ".options";
    assertThat(ROOT.resolve(options)).exists();
    assertThat(image).contains("COPY " + options + " ").contains("USER 65532:65532");
    assertThat(command).contains("@\"$root/" + options + "\"");
    String main = image.replaceFirst("(?s).*ENTRYPOINT .*\"(io\\.siterecovery[^\"]+)\".*", "$1");
    assertThat(command).contains(main + " \"$@\"");
  }

  /** Docker reports an existing file as missing if its line endings are wrong. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "control-plane",
        "tenant-manager",
        "site-manager",
        "drbd-agent",
        "drbd-operator",
        "broker",
        "pgctl"
      })
  void files_that_an_image_copies_are_not_in_dockerignore(String name) throws Exception {
    List<String> kept = Files.readAllLines(ROOT.resolve(".dockerignore"));
    assertThat(Files.readAllLines(ROOT.resolve("images").resolve(name).resolve("Containerfile")))
        .filteredOn(line -> line.matches("COPY (?!--from).*"))
        .isNotEmpty()
        .allMatch(line ->
            kept.stream()
                .filter(one -> one.startsWith("!"))
                .anyMatch(one -> line.startsWith("COPY " + one.substring(1))));
  }
}
