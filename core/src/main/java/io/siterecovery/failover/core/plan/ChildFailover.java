package io.siterecovery.failover.core.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.model.ApiGroups;
import java.util.Optional;

/** What a run reads from one of its Failovers. */
record ChildFailover(CustomResourceFact fact) {

    String uid() {
        return fact.meta().uid();
    }

    boolean belongsTo(Run run) {
        return run.meta().uid().equals(fact.meta().annotations().get(ApiGroups.RUN_UID));
    }

    boolean hasHold() {
        return fact.spec().path("hold").asBoolean();
    }

    boolean isCancelled() {
        return fact.meta().deleting() || fact.spec().path("cancel").asBoolean();
    }

    /** Whether the group is stopped and verified, and stays so. */
    boolean isHeld() {
        return is("Held") && !isCancelled();
    }

    boolean isGranted() {
        return is("Granted");
    }

    boolean isRollingBack() {
        return fact.status().path("step").asText().equals(FailoverStep.ROLLING_BACK.value());
    }

    boolean hasEnded() {
        return RequestPolicy.hasEnded(fact);
    }

    /** Whether all VMs run at the target, or would after a dry run. */
    boolean hasSucceeded() {
        JsonNode operation = fact.status().path("operation");
        return fact.status().path("state").asText().equals("Completed")
                ? operation.path("leftBehind").isEmpty()
                : operation.path("refusalReason").asText().equals("AlreadyThere");
    }

    Optional<String> dataLoss() {
        return Optional.ofNullable(fact.status().at("/dataLoss/verdict").textValue());
    }

    String message() {
        return fact.status().path("message").asText();
    }

    private boolean is(String condition) {
        return fact.status()
                .path("conditions")
                .valueStream()
                .anyMatch(
                        c ->
                                c.path("type").asText().equals(condition)
                                        && c.path("status").asText().equals("True"));
    }
}
