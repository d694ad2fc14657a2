package io.siterecovery.pgctl.failover.site;

import static io.siterecovery.model.UserText.count;

import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.failover.site.GroupResult.State;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The per-VM summary and the exit code of a command with {@code --all}.
 *
 * @param decisionCommands a command for each run that is waiting for a decision
 */
record SiteSummary(SitePreview preview, List<GroupResult> results, List<String> decisionCommands) {

  /**
   * @param scoped adds the options that select the same groups to a command
   */
  void print(Terminal terminal, UnaryOperator<String> scoped) {
    int all = results.stream().mapToInt(result -> result.vms().size()).sum();
    int arrived = vms(State.RUNNING) + vms(State.OFF);
    String headline =
        "%d of %s %s %s %s%s"
            .formatted(
                arrived,
                count(all, "VM"),
                preview.done(),
                preview.route().emergency() ? "on" : "to",
                preview.target(),
                vms(State.OFF) == 0
                    ? ""
                    : " (%d running, %d still powered off)"
                        .formatted(vms(State.RUNNING), vms(State.OFF)));
    if (arrived == all) {
      if (all > 0) {
        terminal.success(headline);
      }
      printDecisionCommands(terminal);
      return;
    }
    if (exitCode() == 0) {
      terminal.success("Failover requested for " + count(vms(State.IN_PROGRESS), "VM"));
    } else if (!decisionCommands.isEmpty()) {
      terminal.warning(headline + " so far");
    } else {
      terminal.failure(headline);
      terminal.println(
          "  Groups: %1$d %2$s, %3$d partially %2$s, %4$d not %2$s"
              .formatted(
                  groups(GroupResult::isComplete),
                  preview.done(),
                  groups(result -> !result.isComplete() && result.arrived() > 0),
                  groups(result -> result.arrived() == 0)));
    }
    list(
        terminal,
        decisionCommands.isEmpty() ? "In progress" : "Waiting for a decision",
        State.IN_PROGRESS);
    list(terminal, "Waiting for your confirmation", State.UNCONFIRMED);
    list(terminal, "Blocked", State.MISSING);
    printDecisionCommands(terminal);
    if (decisionCommands.isEmpty() || vms(State.UNCONFIRMED) > 0) {
      terminal.println("  " + next(scoped));
    }
  }

  private void printDecisionCommands(Terminal terminal) {
    decisionCommands.forEach(command ->
        terminal.println(
            (command.contains(" approve ")
                    ? "  To continue, an approver runs:  "
                    : "  To continue, run:  ")
                + command));
  }

  private String next(UnaryOperator<String> scoped) {
    String again = preview.route().command();
    if (vms(State.UNCONFIRMED) > 0) {
      return "Make sure that "
          + preview.confirmation()
          + ", then run:  "
          + scoped.apply(again + " --force");
    }
    String when =
        vms(State.IN_PROGRESS) > 0 ? "To watch their progress" : "After fixing the problems above";
    return when + ", run:  " + scoped.apply(again);
  }

  private void list(Terminal terminal, String label, State state) {
    List<String> names =
        results.stream()
            .flatMap(result ->
                result.vms().stream()
                    .filter(vm -> vm.state() == state)
                    .map(vm -> result.group().namespace() + "/" + vm.name()))
            .toList();
    if (!names.isEmpty()) {
      terminal.sentence(
          "  ",
          "    ",
          "%s: %s: %s"
              .formatted(label, count(names.size(), "VM"), UserText.names(names, name -> name)));
    }
  }

  /** The worst group's exit code, except that REFUSED is returned only if nothing was changed. */
  int exitCode() {
    if (!decisionCommands.isEmpty()) {
      return Outcome.WAITING.code();
    }
    int worst = results.stream().mapToInt(result -> result.outcome().code()).max().orElse(0);
    boolean incomplete = vms(State.MISSING) + vms(State.UNCONFIRMED) > 0;
    boolean changed = groups(result -> result.outcome() == Outcome.SUCCEEDED) > 0;
    return incomplete && changed && worst <= Outcome.REFUSED.code()
        ? Outcome.INCOMPLETE.code()
        : worst;
  }

  private int vms(State state) {
    return results.stream().mapToInt(result -> result.count(state)).sum();
  }

  private long groups(Predicate<GroupResult> which) {
    return results.stream().filter(which).count();
  }
}
