package io.siterecovery.failover.core.plan;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import java.util.List;
import java.util.Objects;

/** A RecoveryRun as it is stored. */
public record Run(String name, ObjectMeta meta, RecoveryRunSpec spec, RecoveryRunStatus status) {

    public static Run of(String name, CustomResourceFact fact) {
        return new Run(
                name,
                fact.meta(),
                ResourceJson.read("spec", fact.spec(), RecoveryRunSpec.class),
                ResourceJson.read("status", fact.status(), RecoveryRunStatus.class));
    }

    public Run with(RecoveryRunStatus next) {
        return new Run(name, meta, spec, next);
    }

    public String type() {
        return Objects.requireNonNullElse(spec.type(), RecoveryRunSpec.PLANNED);
    }

    public boolean isEmergency() {
        return type().equals(RecoveryRunSpec.EMERGENCY);
    }

    public boolean isDryRun() {
        return Boolean.TRUE.equals(spec.dryRun());
    }

    public boolean isCancelled() {
        return meta.deleting() || Boolean.TRUE.equals(spec.cancel());
    }

    /** Whether its plan is resolved and stored. */
    public boolean hasStarted() {
        return status.plan() != null;
    }

    public boolean hasEnded() {
        return status.state() != null;
    }

    /** The resolved plan of a run that has started. */
    public RecoveryPlanSpec plan() {
        return Objects.requireNonNull(status.plan()).resolved();
    }

    public ClusterId source() {
        return new ClusterId(Objects.requireNonNull(status.sourceCluster()));
    }

    public ClusterId target() {
        return new ClusterId(Objects.requireNonNull(status.targetCluster()));
    }

    public List<RecoveryRunStatus.Step> steps() {
        return Objects.requireNonNullElse(status.steps(), List.of());
    }

    public List<RecoveryRunStatus.Decision> decisions() {
        return Objects.requireNonNullElse(status.decisions(), List.of());
    }

    /** The name of an attempt's Failover. The next instance derives the same one, and finds it. */
    public String childName(GroupId group, int attempt) {
        String uid = meta.uid().replace("-", "");
        return "run-%s-%s-%d"
                .formatted(
                        uid.substring(0, Math.min(12, uid.length())),
                        group.ownershipName(),
                        attempt);
    }
}
