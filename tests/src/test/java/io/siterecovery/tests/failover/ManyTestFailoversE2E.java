package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.players.WritePauses.Pause;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Twenty groups are tested at once, in a world of their own. */
@Tag("test-failover")
class ManyTestFailoversE2E {

  private static final int GROUPS = 20;
  private static final String NAMESPACE = "production";

  @Test
  void no_disk_is_suspended_while_another_snapshot_is_taken() throws IOException {
    try (FailoverWorld in = new FailoverWorld(ManyTestFailoversE2E::world)) {
      allowNamespaces(in);
      in.primary.apply(all(n -> group(CANONICAL, NAMESPACE, "group-" + n, "group-" + n + "-vm-1")));
      IntStream.rangeClosed(1, GROUPS).forEach(n -> healthy(in.primary, NAMESPACE, "group-" + n));
      Set<String> production = Set.copyOf(in.world.drbd().resources().names());
      long begun = System.nanoTime();
      in.dr.apply(all(ManyTestFailoversE2E::test));
      in.dr.ok(
          "wait",
          "--for=jsonpath={.status.removedAt}",
          "tfo",
          "--all",
          "-n",
          NAMESPACE,
          "--timeout=600s");
      String phases =
          in.dr.ok("get", "tfo", "-n", NAMESPACE, "-o", "jsonpath={.items[*].status.phase}");
      assertThat(phases.split(" ")).hasSize(GROUPS).containsOnly("Succeeded");
      List<Pause> pauses = in.world.linstor().pauses().all();
      Duration longest =
          pauses.stream()
              .map(pause -> Duration.ofNanos(pause.until() - pause.since()))
              .max(Duration::compareTo)
              .orElseThrow();
      System.out.printf(
          "%d groups tested in %d s; writes of a disk waited for %d ms at most%n",
          GROUPS, (System.nanoTime() - begun) / 1_000_000_000, longest.toMillis());
      assertThat(pauses).extracting(Pause::resource).hasSize(GROUPS).doesNotHaveDuplicates();
      for (int at = 1; at < pauses.size(); at++) {
        assertThat(pauses.get(at).overlaps(pauses.get(at - 1))).isFalse();
      }
      CopyIsolation copies = CopyIsolation.on(in.world.apiServer("cluster2"), begun, production);
      assertThat(copies.harm()).isEmpty();
      assertThat(copies.machines()).isEqualTo(GROUPS);
      in.dr.ok("delete", "tfo", "--all", "-n", NAMESPACE, "--timeout=120s");
      assertThat(in.world.linstor().leftovers()).isEmpty();
    }
  }

  private static EmbeddedWorld world(Path folder, Path home, Duration stop, Duration boot) {
    return EmbeddedWorld.withGroups(folder, home, Optional.empty(), GROUPS, 1);
  }

  /** Grants the right to delete test namespaces: the manifest names them one by one. */
  private static void allowNamespaces(FailoverWorld in) throws IOException {
    String names =
        IntStream.rangeClosed(1, GROUPS)
            .mapToObj(n -> "test-" + n)
            .collect(Collectors.joining(", "));
    String role =
        Stream.of(Files.readString(Path.of("../deploy/rbac-workload.yaml")).split("\n---\n"))
            .filter(document -> document.contains("[dr-test-isolated]"))
            .findFirst()
            .orElseThrow();
    in.dr.apply(role.replace("[dr-test-isolated]", "[" + names + "]"));
  }

  private static String all(IntFunction<String> manifest) {
    return IntStream.rangeClosed(1, GROUPS)
        .mapToObj(manifest)
        .collect(Collectors.joining("\n---\n"));
  }

  private static String test(int group) {
    return """
    apiVersion: siterecovery.trilio.io/v1alpha1
    kind: TestFailover
    metadata:
      name: test-%1$d
      namespace: production
    spec:
      protectionGroupRef: {name: group-%1$d}
      testNamespace: test-%1$d
      cleanupPolicy: Automatic
    """
        .formatted(group);
  }
}
