package io.siterecovery.failover.core.plan.run;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.Approval;
import java.util.List;
import java.util.Optional;

/** Who may answer an approval. Only a name that the API server has verified counts. */
final class Approvals {

  /** Why nobody could approve a step, if that is so. */
  static Optional<String> obstacle(
      RecoveryPlanSpec.Step step, Optional<String> requester, boolean approversVerified) {
    Approval approval = step.approval();
    if (approval == null) {
      return Optional.empty();
    }
    if (!approversVerified) {
      return Optional.of(
          "step %s needs an approval, but the API server does not verify who decides. Apply deploy/policy-orders.yaml to the quorum cluster"
              .formatted(step.name()));
    }
    if (excludesRequester(approval) && requester.isEmpty()) {
      return Optional.of(
          "step %s sets notRequester, but the run's requester is unknown. Create a new run with your user name in the annotation %s"
              .formatted(step.name(), ApiGroups.ORDERED_BY));
    }
    return approvers(approval, requester).isEmpty()
        ? Optional.of(
            "step %s sets notRequester, and its only approver requested the run. Have another user create the run"
                .formatted(step.name()))
        : Optional.empty();
  }

  /** With {@code notRequester} and an unknown requester, any user might be the requester. */
  static List<String> approvers(Approval approval, Optional<String> requester) {
    return approval.users().stream()
        .filter(user ->
            !excludesRequester(approval)
                || requester.filter(other -> !other.equals(user)).isPresent())
        .toList();
  }

  private static boolean excludesRequester(Approval approval) {
    return Boolean.TRUE.equals(approval.notRequester());
  }

  private Approvals() {}
}
