package io.siterecovery.model;

import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a DRBDReplicationPolicy can be used. */
public record DrbdReplicationPolicyStatus(
    @Schema(
            value =
                "Active if ProtectionRequests can use this policy; Failed if it " + "is invalid.",
            words = {"Active", "Failed"})
        @Nullable String state,
    @Schema("The metadata.generation that this status is based on.")
        @Nullable Long observedGeneration,
    @Schema(
            value = "Validation result, including how to fix any errors.",
            maxItems = 16,
            key = "type")
        @Nullable List<Condition> conditions) {}
