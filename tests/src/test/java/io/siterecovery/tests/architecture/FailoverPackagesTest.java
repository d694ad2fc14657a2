package io.siterecovery.tests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.Set;

/**
 * Each package of failover-verticles holds one capability, except for the shared packages that are
 * named here.
 */
@AnalyzeClasses(packages = "io.siterecovery.failover", importOptions = WithoutTests.class)
class FailoverPackagesTest {

  private static final String ROOT = "io.siterecovery.failover";

  private static final Set<String> SHARED =
      Set.of("adapter", "capability", "core", "metrics", "runtime", "view");

  private static final class Capabilities implements SliceAssignment {

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      String name = type.getPackageName();
      if (!name.startsWith(ROOT + ".")) {
        return SliceIdentifier.ignore();
      }
      String first = name.substring(ROOT.length() + 1).split("\\.", 2)[0];
      return SHARED.contains(first) ? SliceIdentifier.ignore() : SliceIdentifier.of(first);
    }

    @Override
    public String getDescription() {
      return "capabilities";
    }
  }

  @ArchTest
  static final ArchRule capabilities_do_not_depend_on_one_another =
      slices().assignedFrom(new Capabilities()).should().notDependOnEachOther();

  @ArchTest
  static final ArchRule nothing_depends_on_the_wiring =
      noClasses()
          .that()
          .resideInAPackage(ROOT + ".*..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(ROOT);
}
