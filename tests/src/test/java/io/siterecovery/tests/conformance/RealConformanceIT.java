package io.siterecovery.tests.conformance;

import io.siterecovery.tests.clusters.RealCluster;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** A kube-apiserver passes the rows, too. So they describe Kubernetes, and not only the sandbox. */
@Tag("full")
class RealConformanceIT {

    @TempDir static Path dir;

    @TestFactory
    Stream<DynamicTest> rows() throws Exception {
        RealCluster cluster = RealCluster.start("cluster1", dir.resolve("cluster"));
        Target target = new Target(cluster.administrator("admin"), dir.resolve("kubectl"));
        return Suite.rows().stream()
                .filter(row -> row.sinceMinor() <= target.minor())
                .map(row -> DynamicTest.dynamicTest(row.title(), () -> row.check().run(target)))
                .onClose(cluster::close);
    }
}
