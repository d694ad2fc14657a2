package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.protection.Eligibility;
import io.siterecovery.failover.core.protection.Eligibility.Policy;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.Condition;
import io.siterecovery.model.DrbdReplicationPolicyStatus;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Writes into the status of each DRBDReplicationPolicy whether ProtectionRequests can use it. */
final class PolicyReports {

    private final Ports ports;
    private final TenantView view;
    private final EligibilityFacts subjects;

    PolicyReports(Ports ports, TenantView view, EligibilityFacts subjects) {
        this.ports = ports;
        this.view = view;
        this.subjects = subjects;
    }

    void report(Instant now) {
        String namespace = ports.tenant().namespace();
        for (Policy policy : subjects.policies()) {
            Optional<CustomResourceFact> fact =
                    view.get(
                            CustomResourceFact.class,
                            FactKey.QUORUM,
                            ResourceKind.DRBD_REPLICATION_POLICY,
                            namespace,
                            policy.name());
            if (fact.isPresent()) {
                report(policy, fact.get(), now);
            }
        }
    }

    private void report(Policy policy, CustomResourceFact fact, Instant now) {
        List<String> faults =
                Eligibility.faults(policy, List.of(ports.tenant().primary(), ports.tenant().dr()));
        String state = faults.isEmpty() ? "Active" : "Failed";
        String message = String.join("; ", faults);
        long generation = fact.meta().generation();
        if (isReported(fact, state, message, generation)) {
            return;
        }
        Condition condition =
                new Condition(
                        "ValidationFailed",
                        faults.isEmpty() ? "False" : "True",
                        faults.isEmpty() ? "Valid" : "InvalidConfiguration",
                        message,
                        now,
                        generation);
        FactKey key =
                new FactKey(
                        FactKey.QUORUM,
                        ResourceKind.DRBD_REPLICATION_POLICY.qualified(),
                        ports.tenant().namespace(),
                        policy.name());
        JsonPatch patch =
                JsonPatch.create()
                        .testVersion(fact.meta().resourceVersion())
                        .add(
                                "/status",
                                ResourceJson.write(
                                        new DrbdReplicationPolicyStatus(
                                                state, generation, List.of(condition))));
        await(
                ResponseFacts.storeResponse(
                        view,
                        key,
                        ports.quorum()
                                .patchStatus(
                                        ResourceKind.DRBD_REPLICATION_POLICY,
                                        key.namespace(),
                                        key.name(),
                                        patch)));
    }

    private static boolean isReported(
            CustomResourceFact fact, String state, String message, long generation) {
        try {
            DrbdReplicationPolicyStatus stored =
                    ResourceJson.read("status", fact.status(), DrbdReplicationPolicyStatus.class);
            return state.equals(stored.state())
                    && stored.observedGeneration() != null
                    && stored.observedGeneration() == generation
                    && stored.conditions() != null
                    && stored.conditions().stream().anyMatch(c -> c.message().equals(message));
        } catch (MalformedResource unreadable) {
            return false;
        }
    }
}
