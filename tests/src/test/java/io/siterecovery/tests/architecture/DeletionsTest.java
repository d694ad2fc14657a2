package io.siterecovery.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.platform.KubernetesApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** No code deletes anything unless docs/safety.md holds it against the rule. */
@AnalyzeClasses(
    packages = {
      "io.siterecovery.failover",
      "io.siterecovery.watchers",
      "io.siterecovery.tenants",
      "io.siterecovery.sitemanager",
      "io.siterecovery.agent",
      "io.siterecovery.pgctl"
    },
    importOptions = WithoutTests.class)
class DeletionsTest {

  private static final Path PAGE = Path.of("../docs/safety.md");

  /** Clients of Kubernetes, Kafka, LINSTOR and the onboarding API, besides KubernetesApi. */
  private static final Set<String> CLIENTS =
      Set.of("Deletions", "ResourceHandle", "Quorum", "ApiServer", "Admin", "LinstorApi");

  @ArchTest
  static void the_control_plane_deletes_in_one_place(JavaClasses all) {
    assertThat(
            all.stream()
                .filter(
                    type -> type.getPackageName().matches("io.siterecovery.(failover|watchers).*"))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(
                    call ->
                        deletes(call) && call.getTargetOwner().isAssignableTo(KubernetesApi.class))
                .map(call -> caller(call) + "." + call.getName()))
        .containsOnly("Deletions.delete", "Deletions.deleteUnchanged", "Deletions.endPod");
  }

  /** Each of these classes records what it deletes with DeletionEvents. */
  @ArchTest
  static void the_tenant_manager_deletes_only_where_it_writes_events(JavaClasses all) {
    assertThat(
            all.stream()
                .filter(type -> type.getPackageName().startsWith("io.siterecovery.tenants"))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(call -> deletes(call) && isClient(call.getTargetOwner()))
                .filter(call -> !call.getTargetOwner().getSimpleName().equals("Quorum"))
                .map(DeletionsTest::caller))
        .containsOnly("Quorum", "SiteLeftovers", "KafkaAccess");
  }

  @ArchTest
  static void each_class_that_deletes_and_each_reason_is_documented(JavaClasses all)
      throws IOException {
    Set<String> names =
        all.stream()
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(call -> deletes(call) && isClient(call.getTargetOwner()))
            .map(DeletionsTest::caller)
            .collect(Collectors.toCollection(TreeSet::new));
    assertThat(names)
        .contains(
            "MemberRemovalEffects", "Removals", "KafkaAccess", "FenceOverride", "LinstorDisks");
    for (DeletionReason reason : DeletionReason.values()) {
      names.add(reason.name());
    }

    String page = Files.readString(PAGE);
    assertThat(names)
        .filteredOn(name -> !page.contains("`" + name + "`"))
        .as("missing in %s", PAGE)
        .isEmpty();
  }

  private static boolean deletes(JavaAccess<?> call) {
    return call.getName().matches("delete([A-Z].*)?|endPod");
  }

  private static boolean isClient(JavaClass type) {
    return type.isAssignableTo(KubernetesApi.class) || CLIENTS.contains(type.getSimpleName());
  }

  private static String caller(JavaAccess<?> call) {
    return call.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "");
  }
}
