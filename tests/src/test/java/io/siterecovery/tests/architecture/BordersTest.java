package io.siterecovery.tests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.domain.properties.HasOwner;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.micrometer.core.instrument.MeterRegistry;
import io.siterecovery.platform.Meters;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.util.List;

/** The dependency rules of docs/internals/architecture.md. */
@AnalyzeClasses(packages = "io.siterecovery", importOptions = WithoutTests.class)
class BordersTest {

  private static final String[] SERVICES = {
    "io.siterecovery.watchers..",
    "io.siterecovery.agent..",
    "io.siterecovery.operator..",
    "io.siterecovery.failover..",
    "io.siterecovery.tenants..",
    "io.siterecovery.sitemanager.."
  };

  @ArchTest
  static void every_module_is_checked(JavaClasses all) {
    for (String module :
        new String[] {
          "events",
          "reader",
          "model",
          "platform",
          "watchers",
          "agent",
          "operator",
          "broker",
          "failover",
          "tenants",
          "sitemanager",
          "pgctl",
          "sandbox"
        }) {
      assertThat(
              all.stream()
                  .filter(c -> c.getPackageName().startsWith("io.siterecovery." + module))
                  .count())
          .as(module)
          .isPositive();
    }
  }

  @ArchTest
  static final ArchRule cores_are_pure =
      noClasses()
          .that()
          .resideInAPackage("io.siterecovery..core..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.vertx..",
              "org.apache.kafka..",
              "io.fabric8.kubernetes.client..",
              "org.slf4j..",
              "io.micrometer..",
              "java.net..",
              "java.util.concurrent..",
              "io.siterecovery.platform..");

  @ArchTest
  static final ArchRule cores_read_no_clock =
      noClasses()
          .that()
          .resideInAPackage("io.siterecovery..core..")
          .should()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(LocalDateTime.class, "now")
          .orShould()
          .callMethod(ZonedDateTime.class, "now")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(Clock.class);

  @ArchTest
  static final ArchRule service_modules_are_blind_to_one_another =
      slices()
          .matching("io.siterecovery.(watchers|agent|operator|failover|tenants|sitemanager)..")
          .should()
          .notDependOnEachOther()
          // Both parse the output of drbdsetup.
          .ignoreDependency(
              JavaClass.Predicates.resideInAPackage("io.siterecovery.operator.core"),
              JavaClass.Predicates.resideInAPackage("io.siterecovery.agent.core"));

  /** {@code Crd} names the records that its package annotates, so the two count as one. */
  @ArchTest
  static final ArchRule packages_of_the_product_are_free_of_cycles =
      slices()
          .matching("io.siterecovery.(**)")
          .should()
          .beFreeOfCycles()
          .ignoreDependency(
              JavaClass.Predicates.resideInAnyPackage(
                  "io.siterecovery.model.crd",
                  "io.siterecovery.sandbox..",
                  "io.siterecovery.simulator..",
                  "io.siterecovery.tests.."),
              DescribedPredicate.alwaysTrue());

  @ArchTest
  static final ArchRule nothing_depends_on_the_sandbox =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.siterecovery.sandbox..", "io.siterecovery.simulator..", "io.siterecovery.tests..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.siterecovery.sandbox..");

  @ArchTest
  static final ArchRule the_platform_knows_no_service =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.siterecovery.platform..", "io.siterecovery.events..", "io.siterecovery.model..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(SERVICES);

  @ArchTest
  static final ArchRule events_and_model_depend_on_nothing_of_ours =
      classes()
          .that()
          .resideInAnyPackage("io.siterecovery.events..")
          .should()
          .onlyDependOnClassesThat()
          .resideOutsideOfPackages("io.siterecovery.model..", "io.siterecovery.platform..")
          .andShould()
          .onlyDependOnClassesThat()
          .resideOutsideOfPackages(SERVICES);

  @ArchTest
  static final ArchRule a_consumer_needs_no_more_than_kafka_and_json =
      classes()
          .that()
          .resideInAnyPackage("io.siterecovery.reader..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.siterecovery.reader..",
              "io.siterecovery.events",
              "org.apache.kafka..",
              "com.fasterxml.jackson..",
              "picocli..",
              "org.jspecify..",
              "java..");

  @ArchTest
  static final ArchRule tenants_kubeconfigs_never_reach_fabric8s_parser =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.siterecovery.sandbox..")
          .should()
          .callMethodWhere(
              JavaCall.Predicates.target(
                  HasName.Predicates.nameMatching("fromKubeconfig|autoConfigure")));

  /** The table in docs/reference/metrics.md lists all metrics. */
  @ArchTest
  static final ArchRule meters_are_made_by_the_table_alone =
      noClasses()
          .that()
          .resideInAPackage("io.siterecovery..")
          .and()
          .areNotAssignableTo(Meters.class)
          .should()
          .callMethodWhere(
              JavaCall.Predicates.target(
                      HasOwner.Predicates.With.owner(
                          JavaClass.Predicates.assignableTo(MeterRegistry.class)))
                  .and(
                      JavaCall.Predicates.target(
                          HasName.Predicates.nameMatching(
                              "counter|timer|summary|gauge.*|more" + "|newCounter|register.*"))))
          .orShould()
          .callMethodWhere(
              JavaCall.Predicates.target(
                      HasOwner.Predicates.With.owner(
                          JavaClass.Predicates.resideInAPackage("io.micrometer.core.instrument")))
                  .and(JavaCall.Predicates.target(HasName.Predicates.name("builder"))));

  @ArchTest
  static final ArchRule nobody_sleeps =
      noClasses()
          .that()
          .resideInAPackage("io.siterecovery..")
          .should()
          .callMethod(Thread.class, "sleep", long.class);

  @ArchTest
  static final ArchRule no_instant_overflows =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.siterecovery.tests..")
          .should()
          .getField(Instant.class, "MIN")
          .orShould()
          .getField(Instant.class, "MAX")
          .because("arithmetic on them throws; use an Optional, or Instant.EPOCH for long ago");

  /** A call by position would have to change whenever the record gains a component. */
  @ArchTest
  static void records_with_a_builder_are_created_by_it(JavaClasses all) {
    List<JavaClass> records =
        all.stream()
            .filter(type -> type.getName().matches("io\\.siterecovery\\.model\\.\\w+Builder"))
            .map(builder -> builder.getMethod("build").getRawReturnType())
            .toList();
    assertThat(records).isNotEmpty();
    assertThat(
            records.stream()
                .flatMap(type -> type.getConstructorCallsToSelf().stream())
                .filter(call -> !call.getOriginOwner().equals(call.getTargetOwner()))
                .map(call -> call.getOriginOwner().getName()))
        .allMatch(name ->
            name.matches(
                "io\\.siterecovery\\.(model\\.\\w+Builder|(sandbox|simulator|tests)\\..*)"));
  }
}
