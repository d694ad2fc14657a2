package io.siterecovery.failover.protection;

import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.core.protection.Eligibility;
import io.siterecovery.failover.core.protection.Eligibility.Policy;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.Condition;
import io.siterecovery.model.DrbdReplicationPolicySpec;
import io.siterecovery.model.DrbdReplicationPolicyStatus;
import java.time.Instant;
import java.util.List;

/** Writes into the status of each DRBDReplicationPolicy whether ProtectionRequests can use it. */
final class PolicyReports {

  private final Ports ports;
  private final ResourceStore<DrbdReplicationPolicySpec, DrbdReplicationPolicyStatus> policies;
  private final EligibilityFacts subjects;

  PolicyReports(Ports ports, TenantView view, EligibilityFacts subjects) {
    this.ports = ports;
    this.policies = new ResourceStore<>(ports, view, TypedKind.DRBD_REPLICATION_POLICY);
    this.subjects = subjects;
  }

  void report(Instant now) {
    for (Policy policy : subjects.policies()) {
      policies.cached(policy.name()).ifPresent(object -> report(policy, object, now));
    }
  }

  private void report(
      Policy policy,
      TypedResource<DrbdReplicationPolicySpec, DrbdReplicationPolicyStatus> object,
      Instant now) {
    List<String> faults =
        Eligibility.faults(policy, List.of(ports.tenant().primary(), ports.tenant().dr()));
    String state = faults.isEmpty() ? "Active" : "Failed";
    String message = String.join("; ", faults);
    long generation = object.meta().generation();
    if (object
        .readableStatus()
        .filter(stored -> isReported(stored, state, message, generation))
        .isPresent()) {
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
    policies.writeStatus(
        object, new DrbdReplicationPolicyStatus(state, generation, List.of(condition)));
  }

  private static boolean isReported(
      DrbdReplicationPolicyStatus stored, String state, String message, long generation) {

    return state.equals(stored.state())
        && stored.observedGeneration() != null
        && stored.observedGeneration() == generation
        && stored.conditions() != null
        && stored.conditions().stream().anyMatch(c -> c.message().equals(message));
  }
}
