package io.siterecovery.pgctl.plan;

import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.output.KubectlCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the status of a run means for a user of pgctl: the exit code, and the next commands. */
public final class RunAdvice {

    /** The control plane decides which answers apply, and ends its message with them. */
    private static final Pattern REQUEST =
            Pattern.compile(
                    "\\. Create a RecoveryDecision with step: ([-a-z0-9./]+), attempt: \\d+ and action: ([A-Za-z ]+)$");

    public static Outcome outcome(RecoveryRunSpec spec, RecoveryRunStatus status) {
        if (status.state() == null) {
            return status.phase() == Phase.WAITING ? Outcome.WAITING : Outcome.TIMED_OUT;
        }
        if (status.phase() != Phase.FAILED) {
            return Outcome.SUCCEEDED;
        }
        if (status.result() == Result.REFUSED || RecoveryRunSpec.TEST.equals(spec.type())) {
            return Outcome.REFUSED;
        }
        return status.result() == Result.ROLLED_BACK ? Outcome.ROLLED_BACK : Outcome.INCOMPLETE;
    }

    /**
     * The commands that answer a waiting run; empty if it is not waiting.
     *
     * @param command builds a command from its verb and options
     */
    public static List<String> answers(RecoveryRunStatus status, BinaryOperator<String> command) {
        if (status.phase() != Phase.WAITING) {
            return List.of();
        }
        List<String> commands = new ArrayList<>();
        Matcher request = REQUEST.matcher(String.valueOf(status.message()));
        if (request.find()) {
            boolean several =
                    Objects.requireNonNullElse(status.steps(), List.<Step>of()).stream()
                                    .filter(Step::awaitsDecision)
                                    .count()
                            > 1;
            for (String action : request.group(2).toLowerCase(Locale.ROOT).split(" or ", -1)) {
                commands.add(
                        command.apply(
                                action,
                                (several ? " --step " + request.group(1) : "")
                                        + (action.equals("skip") ? " --reason TEXT" : "")));
            }
        }
        commands.add(command.apply("cancel", ""));
        return commands;
    }

    /** Rewrites a message that advises users of kubectl. */
    public static String forPgctl(String message) {
        return REQUEST.matcher(KubectlCommands.toPgctl(message))
                .replaceFirst("")
                .replaceFirst("^spec\\.(action|reason): ", "")
                .replace("Create a decision with one", "Add --reason")
                .replace("create a run with type: emergency", "add --emergency")
                .replace("the causes in status.steps", "the causes above");
    }

    /** The measured recovery time against the objective; empty if the run did not measure it. */
    public static Optional<String> rto(RecoveryRunStatus status) {
        Optional<Integer> objective =
                Optional.ofNullable(status.plan()).map(plan -> plan.resolved().rtoSeconds());
        return Optional.ofNullable(status.rtoSeconds())
                .map(
                        seconds ->
                                "Recovery time: "
                                        + Timeline.duration(seconds)
                                        + objective
                                                .map(
                                                        limit ->
                                                                (seconds <= limit
                                                                                ? ", within"
                                                                                : ", over")
                                                                        + " the objective of "
                                                                        + Timeline.duration(limit))
                                                .orElse(""));
    }

    private RunAdvice() {}
}
