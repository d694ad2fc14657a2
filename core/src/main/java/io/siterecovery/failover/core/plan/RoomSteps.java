package io.siterecovery.failover.core.plan;

import io.siterecovery.failover.core.plan.RunObservation.Source;
import io.siterecovery.model.RecoveryPlanSpec.Suspend;
import java.util.List;
import java.util.Objects;

/** Checks the target's capacity, suspends VMs there, and restarts them. */
final class RoomSteps {

    private final RunDraft draft;
    private final Run run;
    private final RunObservation observed;

    RoomSteps(RunDraft draft, RunObservation observed) {
        this.draft = draft;
        this.run = draft.run;
        this.observed = observed;
    }

    /** Returns whether the capacity is checked. A shortfall ends any run but an emergency. */
    boolean check() {
        if (draft.suspended == null && observed.room().isPresent()) {
            Room room = observed.room().get();
            Placement.Result placed = Placement.of(room);
            draft.suspended = placed.suspend();
            room.unread()
                    .ifPresent(
                            why ->
                                    draft.warn(
                                            "the capacity of %s was checked only in part: %s"
                                                    .formatted(run.target(), why)));
            if (!placed.shortfalls().isEmpty()) {
                lacks(Lists.first(placed.shortfalls(), "; "));
            }
            if (run.isDryRun() && !placed.suspend().isEmpty()) {
                draft.warn("a run would suspend " + Lists.first(placed.suspend(), ", "));
            }
        }
        return draft.suspended != null;
    }

    private void lacks(String what) {
        String text =
                "%s lacks capacity: %s. Add nodes, raise the quota, or stop other VMs there%s"
                        .formatted(run.target(), what, run.isTest() ? "" : " with spec.suspend");
        if (run.isEmergency()) {
            draft.warn(text);
        } else {
            draft.abort(text);
        }
    }

    /** Returns whether the VMs were told to stop. They shut down while the run goes on. */
    boolean suspend() {
        if (suspended().isEmpty()) {
            return true;
        }
        var problems = draft.await(new RunEffect.SuspendVms(run.target(), suspended()), observed);
        problems.filter(found -> !found.isEmpty())
                .ifPresent(found -> lacks(Lists.first(found, "; ")));
        return problems.isPresent();
    }

    /** Restarts the VMs that this run has suspended, and returns whether that is done. */
    boolean resume() {
        if (suspended().isEmpty() || draft.releasedAt != null) {
            return true;
        }
        var problems = draft.await(new RunEffect.ResumeVms(run.target(), suspended()), observed);
        problems.ifPresent(this::warn);
        problems.filter(List::isEmpty).ifPresent(_ -> draft.releasedAt = draft.now);
        return problems.isPresent();
    }

    /** A failback restarts the VMs that made room at the site that the service has left. */
    boolean resumeAtSource() {
        Suspend allowed = run.plan().suspend();
        if (allowed == null
                || run.isEmergency()
                || observed.source() instanceof Source.Unreachable) {
            return true;
        }
        var problems =
                draft.await(
                        new RunEffect.ResumeNamespaces(run.source(), allowed.namespaces()),
                        observed);
        problems.ifPresent(this::warn);
        return problems.isPresent();
    }

    private void warn(List<String> problems) {
        if (!problems.isEmpty()) {
            draft.warn(
                    "suspended VMs were not restarted: %s. Set spec.release on the run that suspended them"
                            .formatted(Lists.first(problems, "; ")));
        }
    }

    private List<String> suspended() {
        return Objects.requireNonNullElse(draft.suspended, List.of());
    }
}
