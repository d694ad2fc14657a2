package io.siterecovery.failover.testfailovers;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.testfailover.CopyNames;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the test VMs that a failover of their group would remove. */
public final class KeptTests {

    /** By {@code <namespace>/<name>} of the group, each as "namespace N on CLUSTER". */
    public static Map<String, List<String>> places(DeploymentServices services) {
        TestStore store = new TestStore(services.ports(), services.view());
        Map<String, List<String>> places = new HashMap<>();
        for (TestId id : store.all()) {
            CustomResourceFact test = store.cached(id).filter(KeptTests::hasCopies).orElse(null);
            String group = test == null ? "" : test.status().path("group").asText();
            // An object in one namespace must not speak for a group in another.
            if (test != null && (id.isOnQuorum() || group.startsWith(id.namespace() + "/"))) {
                places.computeIfAbsent(group, _ -> new ArrayList<>()).add(place(test));
            }
        }
        places.values().forEach(list -> list.sort(null));
        return places;
    }

    private static boolean hasCopies(CustomResourceFact test) {
        JsonNode status = test.status();
        return status.has("cluster")
                && !status.has("removedAt")
                && !status.path("phase").asText().equals(TestFailoverPolicy.CLEANING);
    }

    private static String place(CustomResourceFact test) {
        return "namespace %s on %s"
                .formatted(
                        test.spec().path("testNamespace").asText(CopyNames.DEFAULT_NAMESPACE),
                        test.status().path("cluster").asText());
    }

    private KeptTests() {}
}
