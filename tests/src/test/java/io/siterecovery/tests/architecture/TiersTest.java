package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.AnnotationSupport;

/** Checks the tags by which a build selects its tests. docs/internals/testing.md describes them. */
class TiersTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"(.*)\"\\)");
  private static final Pattern CLASS_TAG =
      Pattern.compile("(?m)^@(Tag\\((?!\"exclusive\")|Suite\\b)");
  private static final List<String> TIERS =
      List.of("essential", "critical", "campaign", "exclusive");

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "site loss, failover.EmergencyE2E, with_a_quorum",
    "site loss with a confirmation, failover.EmergencyE2E, without_a_quorum",
    "recovery of a whole site, failover.SiteRecoveryE2E, a_lost_site_is_recovered",
    "automatic failover, failover.AutomaticE2E, one_lost_site_fails_over_after_the_delay",
    "a returning site, failover.ReturningSiteE2E, a_site_that_returns_without_agents",
    "a paused instance, failover.PausedInstanceE2E, while_it_stops_the_source",
    "the upgrade from the last release, failover.ReleasedWorldE2E, is_taken_over_as_it_is",
    "the documented installation, install.InstallationIT, from_the_images",
    "a restore, failover.RestoreE2E, a_restored_vm_fails_over",
    "the recovery of a node, failover.OutOfServiceE2E, node_recover",
    "the loss of Kafka, failover.KafkaLossE2E, kafka_starts_empty"
  })
  void every_build_tests(String risk, String className, String methodPrefix) throws Exception {
    Class<?> type =
        Class.forName("io.siterecovery.tests." + className, false, getClass().getClassLoader());
    List<Method> methods =
        Stream.of(type.getDeclaredMethods())
            .filter(method -> method.getName().startsWith(methodPrefix))
            .toList();

    assertThat(methods)
        .as(risk)
        .isNotEmpty()
        .allSatisfy(method ->
            assertThat(Stream.concat(tags(type).stream(), tags(method).stream()))
                .contains("critical")
                .doesNotContain("campaign"));
  }

  @Test
  void every_tag_is_a_tier_or_a_suite_and_every_suite_has_tests() throws IOException {
    Set<String> used = new TreeSet<>();
    for (Path source : sources("Test", "IT", "E2E")) {
      TAG.matcher(Files.readString(source)).results().forEach(tag -> used.add(tag.group(1)));
    }
    used.removeAll(TIERS);

    assertThat(used)
        .as("the tags that .ci/suites must list")
        .containsExactlyInAnyOrderElementsOf(suites());
  }

  @Test
  void every_class_of_the_product_selects_a_suite_and_every_path_exists() throws IOException {
    List<String> files = files();
    List<Pattern> paths =
        Files.readAllLines(ROOT.resolve(".ci/suites")).stream()
            .filter(line -> line.startsWith(" "))
            .flatMap(line -> Stream.of(line.strip().split(" +")))
            .distinct()
            .map(glob -> Pattern.compile(glob.replace(".", "\\.").replace("*", ".*")))
            .toList();

    assertThat(paths.stream().filter(path -> files.stream().noneMatch(path.asMatchPredicate())))
        .as("paths in .ci/suites that match no file")
        .isEmpty();
    assertThat(
            files.stream()
                .filter(file -> file.matches("(?!tests/|sandbox/).*/src/main/.*/[A-Z]\\w*\\.java"))
                .filter(file -> paths.stream().noneMatch(path -> path.matcher(file).matches())))
        .as("classes that need a path in .ci/suites")
        .isEmpty();
  }

  @Test
  void every_integration_and_end_to_end_test_has_a_tier() throws IOException {
    List<Path> all = sources("IT", "E2E");
    List<Path> untagged = new ArrayList<>();
    for (Path source : all) {
      if (!CLASS_TAG.matcher(Files.readString(source)).find()) {
        untagged.add(ROOT.relativize(source));
      }
    }

    assertThat(all).hasSizeGreaterThan(100);
    assertThat(untagged).as("classes that need a @Tag; see docs/internals/testing.md").isEmpty();
  }

  private static List<String> tags(AnnotatedElement element) {
    return AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream()
        .map(Tag::value)
        .toList();
  }

  static List<String> suites() throws IOException {
    return Files.readAllLines(ROOT.resolve(".ci/suites")).stream()
        .filter(line -> line.matches("[a-z-]+ [0-9]+"))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .toList();
  }

  private static List<Path> sources(String... suffixes) throws IOException {
    String test = ".*/src/test/java/.*(%s)\\.java".formatted(String.join("|", suffixes));
    return files().stream().filter(file -> file.matches(test)).map(ROOT::resolve).toList();
  }

  /** Does not enter {@code target}, because other tests are writing there. */
  private static List<String> files() throws IOException {
    List<String> found = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return ROOT.relativize(folder).toString().matches("\\..*|(.*/)?(target|node_modules)")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            found.add(ROOT.relativize(file).toString());
            return FileVisitResult.CONTINUE;
          }
        });
    return found;
  }
}
