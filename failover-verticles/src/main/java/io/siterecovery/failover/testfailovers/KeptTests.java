package io.siterecovery.failover.testfailovers;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.testfailover.CopyNames;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import java.util.List;

/** Finds the test VMs that a failover of their group would remove. */
public final class KeptTests {

    private final TestStore store;

    public KeptTests(DeploymentServices services) {
        this.store = new TestStore(services.ports(), services.view());
    }

    /** Where the group's test VMs are, each as "namespace N on CLUSTER". */
    public List<String> of(GroupId group) {
        return store.all().stream()
                .filter(id -> id.isOnQuorum() || id.namespace().equals(group.namespace()))
                .flatMap(id -> store.cached(id).stream())
                .filter(test -> hasCopies(test.status(), group))
                .map(
                        test ->
                                "namespace %s on %s"
                                        .formatted(
                                                test.spec()
                                                        .path("testNamespace")
                                                        .asText(CopyNames.DEFAULT_NAMESPACE),
                                                test.status().path("cluster").asText()))
                .sorted()
                .toList();
    }

    private static boolean hasCopies(JsonNode status, GroupId group) {
        return status.path("group").asText().equals(group.toString())
                && status.has("cluster")
                && !status.has("removedAt")
                && !status.path("phase").asText().equals(TestFailoverPolicy.CLEANING);
    }
}
