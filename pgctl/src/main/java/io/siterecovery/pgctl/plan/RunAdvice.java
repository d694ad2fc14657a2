package io.siterecovery.pgctl.plan;

import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryPlanStatus.SiteRecovery;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.ReportPage;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.resource.StoredRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;

/** What the status of a run means for a user of pgctl: the exit code, and the next commands. */
public final class RunAdvice {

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
  public static List<String> decisionCommands(
      RecoveryRunStatus status, BinaryOperator<String> command) {
    if (status.phase() != Phase.WAITING) {
      return List.of();
    }
    List<String> commands = new ArrayList<>();
    List<RecoveryRunStatus.Awaited> awaited =
        Objects.requireNonNullElse(status.awaited(), List.of());
    if (!awaited.isEmpty()) {
      String step = awaited.size() > 1 ? " --step " + awaited.getFirst().step() : "";
      for (RecoveryDecisionSpec.Action action : awaited.getFirst().actions()) {
        commands.add(
            command.apply(
                action.toString().toLowerCase(Locale.ROOT),
                step + (action == RecoveryDecisionSpec.Action.SKIP ? " --reason TEXT" : "")));
      }
    }
    commands.add(command.apply("cancel", ""));
    return List.copyOf(commands);
  }

  /** Such as "the approval dba by ann or bo". */
  public static String described(SiteRecovery.Approval approval) {
    return "the approval %s by %s"
        .formatted(approval.step(), UserText.line(String.join(" or ", approval.users())));
  }

  /** The same, and whether this user can give it. */
  public static String awaited(SiteRecovery.Approval approval, Optional<String> user) {
    return described(approval)
        + user.filter(name -> !approval.users().contains(name))
            .map(
                ". You are %s, and cannot give it: make sure that an approver is at hand"
                    ::formatted)
            .orElse("");
  }

  /** Introduces the commands that answer a waiting run, if this user cannot give the approval. */
  public static Optional<String> forApprovers(StoredRun run) {
    return Objects.requireNonNullElse(run.status().awaited(), List.<RecoveryRunStatus.Awaited>of())
        .stream()
        .findFirst()
        .filter(awaited -> awaited.actions().contains(RecoveryDecisionSpec.Action.APPROVE))
        .map(RecoveryRunStatus.Awaited::approvers)
        .filter(users ->
            !users.isEmpty() && run.api().user().filter(user -> !users.contains(user)).isPresent())
        .map(users ->
            "  You cannot approve or reject this. Ask %s to run:"
                .formatted(UserText.line(String.join(" or ", users))));
  }

  /** The measured recovery time against the objective; empty if the run did not measure it. */
  public static Optional<String> rto(RecoveryRunStatus status) {
    Optional<Integer> objective =
        Optional.ofNullable(status.plan()).map(plan -> plan.resolved().rtoSeconds());
    return Optional.ofNullable(status.rtoSeconds())
        .map(seconds ->
            "Recovery time: "
                + ReportPage.duration(seconds)
                + objective
                    .map(limit ->
                        (seconds <= limit ? ", within" : ", over")
                            + " the objective of "
                            + ReportPage.duration(limit))
                    .orElse(""));
  }

  private RunAdvice() {}
}
