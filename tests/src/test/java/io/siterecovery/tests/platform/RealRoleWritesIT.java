package io.siterecovery.tests.platform;

import io.siterecovery.tests.clusters.RealCluster;
import io.siterecovery.tests.clusters.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** A kube-apiserver enforces the roles and policies in the same way. */
@Tag("resources")
class RealRoleWritesIT extends RoleWritesIT {

  @Override
  TestCluster cluster(Path dir) throws Exception {
    return RealCluster.start("quorum", dir);
  }
}
