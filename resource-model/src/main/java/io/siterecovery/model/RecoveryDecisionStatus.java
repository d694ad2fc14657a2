package io.siterecovery.model;

import io.siterecovery.model.crd.Schema;
import org.jspecify.annotations.Nullable;

/** What the run made of a decision. */
public record RecoveryDecisionStatus(
    @Schema(
            value = "Whether the run accepted the decision. Unset until it is read.",
            words = {ACCEPTED, IGNORED})
        @Nullable String state,
    @Schema(value = "Why the decision was ignored, and what to do.", maxLength = 32768)
        @Nullable String message) {

  public static final String ACCEPTED = "Accepted";
  public static final String IGNORED = "Ignored";
}
