package io.siterecovery.tests.scenarios;

import java.util.List;

/** A workload cluster. {@link Clusters} knows its name. */
enum Site {
  PRIMARY("cluster1"),
  DR("cluster2");

  private final String inSandbox;

  Site(String inSandbox) {
    this.inSandbox = inSandbox;
  }

  String sandboxCluster() {
    return inSandbox;
  }

  List<String> sandboxNodes() {
    return List.of(inSandbox + "-node1", inSandbox + "-node2", inSandbox + "-node3");
  }

  Site other() {
    return this == PRIMARY ? DR : PRIMARY;
  }
}
