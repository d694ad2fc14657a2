package io.siterecovery.model;

import com.fasterxml.jackson.annotation.JsonValue;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import org.jspecify.annotations.Nullable;

/** A user's answer to a run. It names one attempt of one run, so replaying it has no effect. */
@Rule(value = "self == oldSelf", message = "a decision is immutable: create a new RecoveryDecision")
public record RecoveryDecisionSpec(
    @Schema(
            value = "Name of the RecoveryRun in this namespace.",
            pattern = Names.SUBDOMAIN,
            maxLength = Names.SUBDOMAIN_LENGTH)
        String run,
    @Schema(value = "The metadata.uid of the RecoveryRun.", minLength = 1, maxLength = 64)
        String runUid,
    @Schema(
            value = "Name of the step, as in status.steps of the run.",
            minLength = 1,
            maxLength = 256)
        String step,
    @Schema(value = "Attempt of the step, as in status.steps of the run.", min = 0) int attempt,
    @Schema(
            "Approve and Reject answer an approval. Retry repeats a failed step. "
                + "Skip continues without it; skipping an approval requires an "
                + "emergency run and a reason. Confirm renews a lapsed force, and "
                + "retries the failed group. It also resumes a run with status.needsConfirmation.")
        Action action,
    @Schema(value = "Reason for the decision, recorded for auditing.", maxLength = 512)
        @Nullable String reason) {

  public enum Action {
    APPROVE,
    REJECT,
    RETRY,
    SKIP,
    CONFIRM;

    @JsonValue
    @Override
    public String toString() {
      return Names.camelCase(this);
    }
  }
}
