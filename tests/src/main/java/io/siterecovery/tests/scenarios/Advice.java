package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * The administrator who knows no command but {@code pgctl status}, and runs what it prints. Without
 * a terminal, flags answer pgctl's questions. Only what the status asks for is confirmed.
 */
record Advice(Trial trial) {

  /** {@code explain} and {@code watch} only print. */
  private static final Pattern NEXT_STEP =
      Pattern.compile("(?m)^(.*):\\s+pgctl (?!explain |watch )(.*)$");

  /**
   * @param command without the name of the program
   */
  record Step(String label, String command) {}

  static List<Step> steps(String status) {
    return NEXT_STEP.matcher(status).results().map(s -> new Step(s.group(1), s.group(2))).toList();
  }

  /** The command that repairs a group. It can also be part of a sentence, and span two lines. */
  static Optional<String> repairIn(String status, String group) {
    return Pattern.compile(
            "pgctl (reprotect " + Pattern.quote(group) + " -n [a-z0-9-]+( --discard)?)")
        .matcher(status.replaceAll("\\s+", " "))
        .results()
        .map(found -> found.group(1))
        .findFirst();
  }

  /** Takes every step that is printed with the recovery, so that a harmful one shows. */
  void recoverSite(Site lost) {
    String confirmation = "Make sure that " + trial.name(lost) + " is off";
    for (Step step : await("failover --all")) {
      String answers =
          step.label().contains(confirmation) ? " --accept-loss --force" : " --accept-loss";
      succeed(step.command() + answers);
    }
  }

  void failBack() {
    String failback = "failback --all";
    await(failback).stream()
        .filter(step -> step.command().startsWith(failback))
        .forEach(step -> succeed(step.command() + " --yes"));
  }

  /**
   * Returns false if the status advises no repair.
   *
   * @param divergence what the group shows as diverged
   */
  boolean repair(Layout layout, JsonNode divergence) {
    Optional<String> command = repairIn(status(), layout.group());
    if (command.isEmpty()) {
      return false;
    }
    int earlier = trial.failovers(layout).size();
    succeed(command.get() + " --yes");
    trial.until("finished", trial::unfinished);
    trial.failovers(layout).stream()
        .skip(earlier)
        .forEach(repair -> trial.shown(Clusters.name(repair), divergence));
    return true;
  }

  /** The command must also leave nothing to do on a node. */
  void succeed(String command) {
    Program.Result result = trial.bed().pgctl().run(command);
    if (result.code() != 0 || result.output().matches("(?s).*drbd(adm|setup).*")) {
      trial.unfinished();
      trial.abandon(
          result.code() == 0
              ? "pgctl %s asked for a command on a node; see the transcript".formatted(command)
              : "pgctl %s ended with %d; see the transcript".formatted(command, result.code()));
    }
  }

  /** Returns the steps of the first status that has this command among them. */
  private List<Step> await(String command) {
    AtomicReference<List<Step>> printed = new AtomicReference<>(List.of());
    trial.until(
        "advised",
        () -> {
          List<Step> steps = steps(status());
          printed.set(steps);
          return steps.stream().anyMatch(step -> step.command().startsWith(command))
              ? Map.of()
              : trial.each(_ -> Optional.of("pgctl status does not advise pgctl " + command));
        });
    return requireNonNull(printed.get());
  }

  private String status() {
    return trial.bed().pgctl().run("status").output();
  }
}
