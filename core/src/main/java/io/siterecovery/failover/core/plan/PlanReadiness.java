package io.siterecovery.failover.core.plan;

import io.siterecovery.model.Condition;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** Reports in advance whether a run of a plan would be refused for the plan itself. */
public final class PlanReadiness {

    private static final String READY = "Ready";

    public static RecoveryPlanStatus of(
            RecoveryPlanSpec plan,
            long generation,
            RecoveryPlanStatus before,
            Inventory inventory,
            Instant now) {
        PlanResolver.Resolution resolved = PlanResolver.resolve(plan, inventory, _ -> true);
        boolean valid = resolved.problems().isEmpty();
        String status = valid ? "True" : "False";
        Instant since =
                Objects.requireNonNullElse(before.conditions(), List.<Condition>of()).stream()
                        .filter(was -> was.type().equals(READY) && was.status().equals(status))
                        .findFirst()
                        .map(Condition::lastTransitionTime)
                        .orElse(now);
        Condition ready =
                new Condition(
                        READY,
                        status,
                        valid ? "Valid" : "Invalid",
                        valid ? "the plan is valid, and all its groups exist" : resolved.message(),
                        since,
                        generation);
        return new RecoveryPlanStatus(
                generation, valid ? resolved.groupCount() : null, List.of(ready));
    }

    private PlanReadiness() {}
}
