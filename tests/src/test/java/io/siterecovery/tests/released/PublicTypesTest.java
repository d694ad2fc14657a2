package io.siterecovery.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import io.siterecovery.events.EventType;
import io.siterecovery.model.crd.Crd;
import io.siterecovery.platform.ServiceModule;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The stable Java packages gain only the types that their purpose needs. The next release freezes
 * every public type in them, including one that is public only because two of our modules share it.
 */
class PublicTypesTest {

  /** Names of new types that nothing reaches, but that users are meant to compile against. */
  private static final Set<String> INTENDED = Set.of();

  private static final List<JavaClass> STABLE = JavaSurface.types();

  @Test
  void a_new_public_type_in_model_is_part_of_a_crd() throws IOException {
    Stream<Class<?>> specsAndStatuses =
        Crd.ALL.stream()
            .<Class<?>>flatMap(
                crd -> Stream.concat(Stream.of(crd.spec()), Stream.ofNullable(crd.status())));
    assertAllNewTypesAreReached(
        "io.siterecovery.model", specsAndStatuses, "no CRD", "io.siterecovery.common");
  }

  @Test
  void a_new_public_type_in_events_is_part_of_an_event() throws IOException {
    assertAllNewTypesAreReached(
        "io.siterecovery.events",
        Stream.of(EventType.values()).map(EventType::data),
        "no EventType",
        JavaSurface.INTERNAL_EVENTS);
  }

  @Test
  void a_new_public_type_in_platform_is_part_of_the_contract_of_modules() throws IOException {
    assertAllNewTypesAreReached(
        "io.siterecovery.platform",
        Stream.of(ServiceModule.class),
        "nothing that a ServiceModule implements or receives",
        "a subpackage of io.siterecovery.platform");
  }

  private static void assertAllNewTypesAreReached(
      String stablePackage, Stream<Class<?>> roots, String noRoot, String internalHome)
      throws IOException {
    Surface released = ReleasedSurfacesTest.Public.JAVA.released();
    Set<JavaClass> reached = reachedFrom(roots);
    List<String> accidental =
        STABLE.stream()
            .filter(type -> type.getName().startsWith(stablePackage + "."))
            .filter(type -> !reached.contains(type) && !isBuilder(type))
            .map(JavaClass::getName)
            .filter(name -> !released.has(name) && !INTENDED.contains(name))
            .sorted()
            .toList();
    assertThat(accidental)
        .withFailMessage(
            "%s would become stable API with the next release, but %s reaches them. Move them to"
                + " %s, or make them package-private. If users are meant to compile against them,"
                + " add them to PublicTypesTest.INTENDED.",
            accidental, noRoot, internalHome)
        .isEmpty();
  }

  private static Set<JavaClass> reachedFrom(Stream<Class<?>> roots) {
    Set<String> names = roots.map(Class::getName).collect(Collectors.toSet());
    Deque<JavaClass> pending = new ArrayDeque<>();
    STABLE.stream().filter(type -> names.contains(type.getName())).forEach(pending::add);
    Set<JavaClass> reached = new HashSet<>();
    while (!pending.isEmpty()) {
      JavaClass type = pending.remove();
      if (STABLE.contains(type) && reached.add(type)) {
        partsOf(type).forEach(part -> pending.addAll(part.getAllInvolvedRawTypes()));
      }
    }
    return reached;
  }

  /**
   * The components of a record, or the signatures and the cases of an interface. The methods of a
   * record do not count: one that returns a report would make the report part of the resource.
   */
  private static Stream<? extends JavaType> partsOf(JavaClass type) {
    if (type.isRecord()) {
      return type.getFields().stream()
          .filter(field -> !field.getModifiers().contains(JavaModifier.STATIC))
          .map(field -> field.getType());
    }
    if (!type.isInterface()) {
      return Stream.empty();
    }
    Stream<JavaType> signatures =
        type.getMethods().stream()
            .flatMap(
                method ->
                    Stream.concat(
                        Stream.of(method.getReturnType()), method.getParameterTypes().stream()));
    return type.reflect().isSealed()
        ? Stream.concat(signatures, type.getSubclasses().stream())
        : signatures;
  }

  /** A generated builder is the stable way to create its record, which is checked itself. */
  private static boolean isBuilder(JavaClass type) {
    return type.tryGetMethod("build")
        .map(build -> build.getRawReturnType())
        .filter(STABLE::contains)
        .filter(JavaClass::isRecord)
        .filter(built -> type.getName().equals(built.getName().replace("$", "") + "Builder"))
        .isPresent();
  }
}
