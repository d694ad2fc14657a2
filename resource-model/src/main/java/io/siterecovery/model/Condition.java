package io.siterecovery.model;

import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A status condition. Its message says what happened, why, and what to do next. */
public record Condition(
    @Schema(value = "Type of the condition.", minLength = 1, maxLength = 316) String type,
    @Schema(
            value = "Status of the condition: True, False or Unknown.",
            words = {"True", "False", "Unknown"})
        String status,
    @Schema(value = "Machine-readable reason for the status, in CamelCase.", maxLength = 1024)
        String reason,
    @Schema(
            value = "Human-readable details, including the next step if action is " + "required.",
            maxLength = 32768)
        String message,
    @Schema("Time when the status last changed.") @Nullable Instant lastTransitionTime,
    @Schema("The metadata.generation that this condition is based on.")
        @Nullable Long observedGeneration) {}
