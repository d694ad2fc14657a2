package io.siterecovery.failover.testfailovers;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverStatus;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** The input for one reconcile of a test: its spec, status and group. */
record TestContext(
        TestId id,
        CustomResourceFact fact,
        TestFailoverSpec spec,
        TestFailoverStatus status,
        GroupId group,
        GroupObservation observed,
        Instant now) {

    private static final String DEFAULT_NAMESPACE = "dr-test-isolated";

    String uid() {
        return fact.meta().uid();
    }

    /** The name of the test's snapshots, with which the names of its copies begin. */
    String snapshot() {
        return "tf-" + uid();
    }

    List<TestFailoverStatus.Disk> disks() {
        return Objects.requireNonNullElse(status.disks(), List.of());
    }

    String namespace() {
        return Objects.requireNonNullElse(spec.testNamespace(), DEFAULT_NAMESPACE);
    }

    /** Whether the test is still queued. */
    boolean isWaiting() {
        return spec.startBefore() != null && status.cluster() == null;
    }

    boolean isTooLate() {
        return isWaiting() && now.isAfter(spec.startBefore());
    }

    List<Probe> probes() {
        TestFailoverSpec.Verification configured = spec.verification();
        return configured == null || configured.probes() == null ? List.of() : configured.probes();
    }

    boolean checksGuestAgents() {
        TestFailoverSpec.Verification configured = spec.verification();
        return configured == null || !Boolean.FALSE.equals(configured.dataConsistency());
    }
}
