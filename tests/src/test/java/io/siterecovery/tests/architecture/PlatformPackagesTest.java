package io.siterecovery.tests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * The root package of platform is the contract of service modules. All other packages are internal.
 */
@AnalyzeClasses(packages = "io.siterecovery", importOptions = WithoutTests.class)
class PlatformPackagesTest {

  private static final String ROOT = "io.siterecovery.platform";

  @ArchTest
  static final ArchRule the_contract_depends_on_no_implementation =
      noClasses()
          .that()
          .resideInAPackage(ROOT)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(ROOT + ".*..");

  @ArchTest
  static final ArchRule implementations_are_free_of_cycles =
      slices().matching(ROOT + ".(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule connections_belong_to_the_kubernetes_client =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + ".kubernetes..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(ROOT + ".kubernetes.transport..");

  /** Service modules use the contract and these few internal types. */
  @ArchTest
  static final ArchRule service_modules_use_the_contract =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.siterecovery.watchers..",
              "io.siterecovery.failover..",
              "io.siterecovery.tenants..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              ROOT + ".server..",
              ROOT + ".sharding..",
              ROOT + ".kubernetes",
              ROOT + ".kubernetes.transport..");
}
