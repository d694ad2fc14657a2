package io.siterecovery.failover.testfailovers;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.RequestStatusWriter;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads TestFailovers from the view, and writes their statuses, guarded by their version. */
final class TestStore {

    private final Ports ports;
    private final TenantView view;
    private final RequestStatusWriter objects;

    TestStore(Ports ports, TenantView view) {
        this.ports = ports;
        this.view = view;
        this.objects = new RequestStatusWriter(ports, view, ResourceKind.TEST_FAILOVER);
    }

    Optional<CustomResourceFact> cached(TestId id) {
        return objects.cached(id.key());
    }

    /** Every TestFailover of the deployment. */
    List<TestId> all() {
        List<TestId> all = new ArrayList<>();
        for (String cluster :
                List.of(ports.tenant().primary(), ports.tenant().dr(), FactKey.QUORUM)) {
            for (String in : view.namespaces(cluster, ResourceKind.TEST_FAILOVER)) {
                view.list(cluster, ResourceKind.TEST_FAILOVER, in)
                        .keySet()
                        .forEach(name -> all.add(new TestId(cluster, in, name)));
            }
        }
        return all;
    }

    static TestFailoverStatus status(CustomResourceFact test) {
        return ResourceJson.read("status", test.status(), TestFailoverStatus.class);
    }

    /** Stores a status. Our finalizer is added before the first one. */
    void store(TestId id, CustomResourceFact test, TestFailoverStatus next) {
        objects.store(id.key(), test, ResourceJson.write(next));
    }

    void removeFinalizer(TestId id, CustomResourceFact test) {
        objects.removeFinalizer(id.key(), test);
    }
}
