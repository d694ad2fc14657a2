package io.siterecovery.failover.plans;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.testfailover.CloneNames;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the test VMs that a failover of their group would remove. */
final class KeptTests {

  /** By {@code <namespace>/<name>} of the group, each as "namespace N on CLUSTER". */
  static Map<String, List<String>> locations(DeploymentServices services) {

    Map<String, List<String>> locations = new HashMap<>();
    for (var test : services.store(TypedKind.TEST_FAILOVER).cachedEverywhere()) {
      if (test.readableStatus().filter(KeptTests::hasCopies).isPresent()) {
        String group = Objects.requireNonNullElse(test.status().group(), "");
        // An object in one namespace must not speak for a group in another.
        if (test.ref().cluster().equals(FactKey.QUORUM)
            || group.startsWith(test.ref().namespace() + "/")) {
          locations.computeIfAbsent(group, _ -> new ArrayList<>()).add(location(test));
        }
      }
    }
    locations.values().forEach(list -> list.sort(null));
    return locations;
  }

  private static boolean hasCopies(TestFailoverStatus status) {
    return status.cluster() != null
        && status.removedAt() == null
        && !TestFailoverPolicy.CLEANING.equals(status.phase());
  }

  private static String location(TypedResource<TestFailoverSpec, TestFailoverStatus> test) {
    String namespace =
        test.readableSpec()
            .map(TestFailoverSpec::testNamespace)
            .orElse(CloneNames.DEFAULT_NAMESPACE);
    return "namespace %s on %s".formatted(namespace, test.status().cluster());
  }

  private KeptTests() {}
}
