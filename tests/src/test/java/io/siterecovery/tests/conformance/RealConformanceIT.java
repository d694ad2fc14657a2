package io.siterecovery.tests.conformance;

import io.siterecovery.tests.clusters.RealCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** A kube-apiserver passes the rows, too. So they describe Kubernetes, and not only the sandbox. */
@Tag("sandbox")
class RealConformanceIT {

  /** Needs an etcd that can be asked for progress, and conda-forge has none that new. */
  private static final String STREAMING_LIST = "marks the end of the initial events on request";

  @TempDir static Path dir;

  @TestFactory
  Stream<DynamicTest> rows() throws Exception {
    RealCluster cluster = RealCluster.start("cluster1", dir.resolve("cluster"));
    Target target = new Target(cluster.administrator("admin"), dir.resolve("kubectl"));
    Row policy = Row.of("admission", "the start-up taint", StartupTaintPolicy::check);
    return Stream.of(Suite.rows(), List.of(policy), StartGuardRows.rows())
        .flatMap(List::stream)
        .filter(row -> row.sinceMinor() <= target.minor())
        .filter(row -> !row.title().endsWith(STREAMING_LIST))
        .map(row -> DynamicTest.dynamicTest(row.title(), () -> row.check().run(target)))
        .onClose(cluster::close);
  }
}
