package io.siterecovery.model;

import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a plan is valid for the groups that exist now. */
public record RecoveryPlanStatus(
        @Schema("The metadata.generation that this status is based on.")
                @Nullable Long observedGeneration,
        @Schema("Number of groups that the plan names or selects. Unset if the plan is invalid.")
                @Nullable Integer groupCount,
        @Schema(
                        value = "Conditions of the plan. Ready is False if the plan is invalid.",
                        maxItems = 32,
                        key = "type")
                @Nullable List<Condition> conditions) {}
