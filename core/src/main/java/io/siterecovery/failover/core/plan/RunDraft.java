package io.siterecovery.failover.core.plan;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.RecoveryPlanSpec.GroupRef;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Decision;
import io.siterecovery.model.RecoveryRunStatus.Force;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The next status of a run, while one decision builds it. It never outlives that decision. */
final class RunDraft {

    final Run run;
    final Instant now;
    final List<Decision> decisions;

    @Nullable String failure;
    @Nullable String requestedBy;
    RecoveryRunStatus.@Nullable Plan plan;
    @Nullable String source;
    @Nullable String target;
    @Nullable Force force;
    @Nullable Instant outageSince;
    @Nullable Instant committedAt;

    private final Map<String, Step> steps = new LinkedHashMap<>();
    private Phase phase;
    private @Nullable Result result;
    private @Nullable String message;

    RunDraft(Run run, Instant now) {
        RecoveryRunStatus stored = run.status();
        this.run = run;
        this.now = now;
        decisions = new ArrayList<>(run.decisions());
        failure = stored.failure();
        requestedBy = stored.requestedBy();
        plan = stored.plan();
        source = stored.sourceCluster();
        target = stored.targetCluster();
        force = stored.force();
        outageSince = stored.outageSince();
        committedAt = stored.committedAt();
        phase = Objects.requireNonNullElse(stored.phase(), Phase.CHECKING);
        message = stored.message();
        run.steps().forEach(step -> steps.put(step.name(), step));
    }

    RecoveryRunStatus status() {
        boolean ended = result != null;
        return new RecoveryRunStatus(
                run.meta().generation(),
                phase,
                !ended ? null : phase == Phase.FAILED ? "Failed" : "Completed",
                result,
                message,
                failure,
                requestedBy,
                plan,
                source,
                target,
                force,
                Objects.requireNonNullElse(run.status().startedAt(), now),
                outageSince,
                committedAt,
                ended ? now : null,
                phase == Phase.COMPLETED && outageSince != null
                        ? Math.max(0, Duration.between(outageSince, now).toSeconds())
                        : null,
                steps(),
                List.copyOf(decisions),
                null,
                null,
                null,
                null);
    }

    Phase phase() {
        return phase;
    }

    void enter(Phase next, String text) {
        phase = next;
        message = text;
    }

    /** Makes the run end early. The first cause is kept. */
    void abort(String why) {
        failure = Objects.requireNonNullElse(failure, why);
    }

    void refuse(String why) {
        abort(why);
        end(Phase.FAILED, Result.REFUSED, "nothing was changed: " + why);
    }

    void end(Phase last, Result outcome, String text) {
        steps().stream()
                .filter(step -> !isDone(step))
                .forEach(step -> skip(step, "the run has ended"));
        result = outcome;
        enter(last, text);
    }

    List<Step> steps() {
        return List.copyOf(steps.values());
    }

    List<Step> groups() {
        return steps.values().stream().filter(Step::isGroup).toList();
    }

    List<Step> groups(Stage stage) {
        return stage.namedGroups().stream().map(group -> step(stepName(group))).toList();
    }

    Optional<Step> find(String name) {
        return Optional.ofNullable(steps.get(name));
    }

    Step step(String name) {
        return find(name).orElseThrow();
    }

    static String stepName(GroupRef group) {
        return new GroupId(group.namespace(), group.name()).toString();
    }

    /** Whether the run may go on to what follows the step. */
    static boolean isDone(Step step) {
        return switch (step.state()) {
            case PENDING, RUNNING, HELD, WAITING, ROLLING_BACK -> false;
            case SUCCEEDED, FAILED, UNKNOWN, ROLLED_BACK, SKIPPED -> !step.awaitsDecision();
        };
    }

    void add(String name, String stage) {
        put(
                new Step(
                        name,
                        stage,
                        StepState.PENDING,
                        0,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null));
    }

    /** Makes the step start again when its turn comes, with the next attempt. */
    void reset(Step step) {
        put(
                new Step(
                        step.name(),
                        step.stage(),
                        StepState.PENDING,
                        step.attempt(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        step.dataLoss(),
                        null,
                        null,
                        null,
                        null,
                        null));
    }

    void begin(Step step, StepState state, int attempt, @Nullable String child) {
        put(
                new Step(
                        step.name(),
                        step.stage(),
                        state,
                        attempt,
                        null,
                        child,
                        null,
                        now,
                        null,
                        step.dataLoss(),
                        null,
                        null,
                        null,
                        null,
                        null));
    }

    /** Changes the state of an attempt that goes on. */
    void proceed(Step step, StepState state, @Nullable String childUid) {
        put(
                new Step(
                        step.name(),
                        step.stage(),
                        state,
                        step.attempt(),
                        null,
                        step.child(),
                        childUid,
                        step.startedAt(),
                        null,
                        step.dataLoss(),
                        null,
                        null,
                        null,
                        null,
                        null));
    }

    /** A retry that only starts VMs reports no data loss, and must not hide an earlier one. */
    void recordLoss(Step step, String dataLoss) {
        if (step.dataLoss() == null || step.dataLoss().equals("NoLoss")) {
            put(
                    new Step(
                            step.name(),
                            step.stage(),
                            step.state(),
                            step.attempt(),
                            step.paused(),
                            step.child(),
                            step.childUid(),
                            step.startedAt(),
                            step.seconds(),
                            dataLoss,
                            step.message(),
                            null,
                            null,
                            null,
                            null));
        }
    }

    void finish(Step step, StepState state, String text) {
        finish(step, state, false, text);
    }

    /**
     * @param pauses whether the run waits for a decision about the step
     */
    void fail(Step step, boolean pauses, String text) {
        finish(step, StepState.FAILED, pauses && failure == null, text);
    }

    void skip(Step step, String why) {
        finish(step, StepState.SKIPPED, why);
    }

    private void finish(Step step, StepState state, boolean paused, String text) {
        Double seconds = step.seconds();
        if (seconds == null && step.startedAt() != null) {
            seconds = Duration.between(step.startedAt(), now).toMillis() / 1000.0;
        }
        int limit = RecoveryRunStatus.MAX_STEP_MESSAGE;
        put(
                new Step(
                        step.name(),
                        step.stage(),
                        state,
                        step.attempt(),
                        paused ? true : null,
                        step.child(),
                        step.childUid(),
                        step.startedAt(),
                        seconds,
                        step.dataLoss(),
                        text.length() <= limit ? text : text.substring(0, limit - 3) + "...",
                        null,
                        null,
                        null,
                        null));
    }

    private void put(Step step) {
        steps.put(step.name(), step);
    }
}
