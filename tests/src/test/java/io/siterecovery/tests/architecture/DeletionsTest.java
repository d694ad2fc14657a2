package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.tests.architecture.DeleteCalls.Call;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that the tables in docs/reference/deletions.md list all code that deletes, and nothing
 * else.
 */
@AnalyzeClasses(packages = "io.siterecovery", importOptions = WithoutTests.class)
class DeletionsTest {

  private static final Path ROOT = Path.of("..");
  private static final Path PAGE = ROOT.resolve("docs/reference/deletions.md");
  private static final String REASON = "[A-Z_]+";

  /** Every package but those of the test tools, so that a new module is searched at once. */
  private static final String PRODUCT = "(?!sandbox|simulator|tests)\\w+";

  @ArchTest
  static void the_tables_list_exactly_the_classes_that_delete(JavaClasses all) throws IOException {
    // Two classes of one name stay two elements, so that neither can hide behind the other.
    List<String> deleting =
        callsIn(all, PRODUCT)
            .map(Call::type)
            .distinct()
            .map(JavaClass::getSimpleName)
            .filter(name -> !DeleteCalls.CLIENTS.contains(name))
            .toList();
    assertThat(documented().filter(name -> !name.matches(REASON)))
        .as("the classes in %s", PAGE)
        .containsExactlyInAnyOrderElementsOf(deleting);
  }

  @ArchTest
  static void the_tables_list_exactly_the_deletion_reasons(JavaClasses all) throws IOException {
    assertThat(documented().filter(name -> name.matches(REASON)))
        .as("the reasons in %s", PAGE)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(DeletionReason.values()).map(DeletionReason::name).toList());
  }

  /** A client's callers are found by the method's name. */
  @ArchTest
  static void a_client_deletes_only_in_methods_that_say_so(JavaClasses all) {
    assertThat(callsIn(all, PRODUCT))
        .filteredOn(call -> DeleteCalls.CLIENTS.contains(call.caller()))
        .isNotEmpty()
        .allSatisfy(call -> assertThat(call.method()).matches(DeleteCalls.DELETING_METHOD));
  }

  @ArchTest
  static void every_product_module_is_searched(JavaClasses all) throws IOException {
    List<Path> sources =
        matches("<module>(.+?)</module>", Files.readString(ROOT.resolve("pom.xml")))
            .filter(module -> !module.matches("sandbox|tests(/.*)?"))
            .map(module -> ROOT.resolve(module).resolve("src/main/java"))
            .filter(Files::isDirectory)
            .toList();
    assertThat(sources)
        .isNotEmpty()
        .filteredOn(folder -> all.stream().noneMatch(type -> isDeclaredIn(folder, type)))
        .as("modules that are not on the class path of this test")
        .isEmpty();
  }

  /** Deletions writes the Event. LinstorApi deletes no Kubernetes objects. */
  @ArchTest
  static void the_control_plane_deletes_only_through_Deletions(JavaClasses all) {
    assertThat(callsIn(all, "failover|watchers"))
        .filteredOn(call -> !call.through().matches("Deletions|ResourceHandle|LinstorApi"))
        .extracting(Call::caller)
        .containsOnly("Deletions", "LinstorApi");
  }

  /**
   * Each records what it deletes with DeletionEvents; KafkaAccess does so for KafkaQuotas.
   * KafkaUsers says why it must not delete.
   */
  @ArchTest
  static void the_tenant_manager_deletes_only_where_it_writes_events(JavaClasses all) {
    assertThat(callsIn(all, "tenants"))
        .filteredOn(call -> !call.through().equals("Quorum"))
        .extracting(Call::caller)
        .containsOnly("Quorum", "SiteLeftovers", "KafkaAccess", "KafkaQuotas");
  }

  private static Stream<Call> callsIn(JavaClasses all, String packages) {
    String pattern = "io\\.siterecovery\\.(" + packages + ")\\..*";
    return all.stream().filter(type -> type.getName().matches(pattern)).flatMap(DeleteCalls::in);
  }

  /** The names in the last column of the tables. */
  private static Stream<String> documented() throws IOException {
    return Files.readString(PAGE)
        .lines()
        .flatMap(line -> matches("^\\|.*\\|([^|]+)\\|$", line))
        .flatMap(cell -> matches("`(.+?)`", cell))
        .distinct();
  }

  private static Stream<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }

  private static boolean isDeclaredIn(Path sources, JavaClass type) {
    return Files.exists(sources.resolve(type.getName().replace('.', '/') + ".java"));
  }
}
