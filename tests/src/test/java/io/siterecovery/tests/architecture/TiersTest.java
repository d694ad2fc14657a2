package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.AnnotationSupport;

/** Checks the tags by which a build selects its tests. tests/README.md describes them. */
class TiersTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"(.*)\"\\)");
  private static final Pattern CLASS_TAG =
      Pattern.compile("(?m)^@(Tag\\((?!\"exclusive\")|Suite\\b)");
  private static final List<String> SHARDS =
      List.of("shard-1", "shard-2", "shard-3", "shard-4", "shard-5");
  private static final List<String> TAGS =
      Stream.concat(Stream.of("essential", "critical", "campaign", "exclusive"), SHARDS.stream())
          .toList();

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "site loss, failover.EmergencyE2E, with_a_quorum",
    "site loss with a confirmation, failover.EmergencyE2E, without_a_quorum",
    "recovery of a whole site, failover.SiteRecoveryE2E, a_lost_site_is_recovered",
    "automatic failover, failover.AutomaticE2E, one_lost_site_fails_over_after_the_delay",
    "a returning site, failover.ReturningSiteE2E, a_site_that_returns_without_agents",
    "a paused instance, failover.PausedInstanceE2E, while_it_stops_the_source",
    "the upgrade from the last release, failover.ReleasedWorldE2E, is_taken_over_as_it_is",
    "the documented installation, install.InstallationIT, from_the_images|with_helm|after_the_end_a_backup"
  })
  void every_build_tests(String risk, String className, String methodPrefixes) throws Exception {
    Class<?> type =
        Class.forName("io.siterecovery.tests." + className, false, getClass().getClassLoader());
    List<Method> methods =
        Stream.of(type.getDeclaredMethods())
            .filter(method -> method.getName().matches("(" + methodPrefixes + ").*"))
            .toList();

    assertThat(tags(type)).as(risk).contains("critical").isSubsetOf("critical", "exclusive");
    for (String shard : SHARDS) {
      assertThat(methods)
          .as("%s in %s", risk, shard)
          .map(TiersTest::tags)
          .anyMatch(tags -> tags.isEmpty() || (tags.contains(shard) && !tags.contains("campaign")));
    }
  }

  @Test
  void every_tag_is_one_that_the_build_knows() throws IOException {
    for (Path source : sources("Test", "IT", "E2E")) {
      assertThat(TAG.matcher(Files.readString(source)).results().map(tag -> tag.group(1)))
          .as("the tags in %s", ROOT.relativize(source))
          .isSubsetOf(TAGS);
    }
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
    assertThat(untagged).as("classes that need a @Tag; see tests/README.md").isEmpty();
  }

  private static List<String> tags(AnnotatedElement element) {
    return AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream()
        .map(Tag::value)
        .toList();
  }

  /** Reads the modules' source folders only, because other tests are writing to {@code target}. */
  private static List<Path> sources(String... suffixes) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path folder : testFolders()) {
      try (Stream<Path> files = Files.walk(folder)) {
        files
            .filter(
                file -> Stream.of(suffixes).anyMatch(s -> file.toString().endsWith(s + ".java")))
            .forEach(found::add);
      }
    }
    return found;
  }

  private static List<Path> testFolders() throws IOException {
    return Pattern.compile("<module>(.*)</module>")
        .matcher(Files.readString(ROOT.resolve("pom.xml")))
        .results()
        .map(module -> ROOT.resolve(module.group(1)).resolve("src/test/java"))
        .filter(Files::isDirectory)
        .toList();
  }
}
