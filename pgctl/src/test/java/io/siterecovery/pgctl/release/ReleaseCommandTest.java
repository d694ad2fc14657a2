package io.siterecovery.pgctl.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.pgctl.FakeClusters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of the primary site has booted while the quorum cluster is down. */
class ReleaseCommandTest {
  @TempDir private Path folder;
  @AutoClose private FakeClusters clusters;

  @BeforeEach
  void aNodeHasBooted() throws IOException {
    clusters = new FakeClusters(folder);
    clusters.down.add("three");
    clusters.put("one", ResourceKind.NODE, "n1", "status: {nodeInfo: {bootID: new}}");
    String guard = new StartGuard(Set.of("web"), Set.of("old"), Set.of()).patch("prod").toString();
    for (String site : List.of("one", "two")) {
      clusters.put(site, ResourceKind.NAMESPACE, "shop", guard);
    }
    clusters.put("one", ResourceKind.VIRTUAL_MACHINE, "web", "spec: {runStrategy: Always}");
    clusters.put("two", ResourceKind.VIRTUAL_MACHINE, "web", "spec: {runStrategy: Halted}");
  }

  /** Managed OpenShift does not let administrators change every Node. */
  @Test
  void writes_only_the_namespace() throws Exception {
    assertThat(release("one")).isZero();
    assertThat(clusters.printed()).contains("Released 1 VM in shop: web");
    assertThat(clusters.writes).containsExactly("PUT one namespaces");
  }

  @Test
  void a_vm_that_runs_at_the_other_site_stays_held_even_with_force() throws Exception {
    clusters.put("two", ResourceKind.VIRTUAL_MACHINE_INSTANCE, "web", "status: {phase: Running}");
    assertThat(release("one", "--force")).isEqualTo(4);
    assertThat(clusters.printed())
        .contains("shop/web stays held, because it runs at the other site");
  }

  @Test
  void without_the_other_site_only_force_releases() throws Exception {
    clusters.down.add("two");
    assertThat(release("one")).isEqualTo(4);
    assertThat(clusters.printed())
        .contains("the other site cannot be checked", "pgctl release one --force");
    assertThat(release("one", "--force")).isZero();
  }

  private int release(String... arguments) throws Exception {
    return clusters.run(ReleaseCommand::new, arguments);
  }
}
