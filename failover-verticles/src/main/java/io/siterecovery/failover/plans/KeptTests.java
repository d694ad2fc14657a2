package io.siterecovery.failover.plans;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.testfailover.CopyNames;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the test VMs that a failover of their group would remove. */
final class KeptTests {

    private static final ResourceKind KIND = ResourceKind.TEST_FAILOVER;

    /** By {@code <namespace>/<name>} of the group, each as "namespace N on CLUSTER". */
    static Map<String, List<String>> places(DeploymentServices services) {
        TenantView view = services.view();
        Map<String, List<String>> places = new HashMap<>();
        for (String cluster :
                List.of(services.tenant().primary(), services.tenant().dr(), FactKey.QUORUM)) {
            for (String namespace : view.namespaces(cluster, KIND)) {
                for (ClusterFact fact : view.list(cluster, KIND, namespace).values()) {
                    if (fact instanceof CustomResourceFact test && hasCopies(test)) {
                        String group = test.status().path("group").asText();
                        // An object in one namespace must not speak for a group in another.
                        if (cluster.equals(FactKey.QUORUM) || group.startsWith(namespace + "/")) {
                            places.computeIfAbsent(group, _ -> new ArrayList<>()).add(place(test));
                        }
                    }
                }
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
