package io.siterecovery.tests.scenarios;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The result of a trial, as it is printed. */
final class Verdict {

  private Verdict() {}

  /** Whether the trial passed, and then one line for each violation. */
  static List<String> of(String title, Instant began, Trial.Outcome outcome) {
    List<String> violations = violations(outcome);
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s %s (%d s)"
            .formatted(
                violations.isEmpty() ? "PASS" : "FAIL",
                title,
                Duration.between(began, Instant.now()).toSeconds()));
    violations.forEach(violation -> lines.add("  ! " + violation));
    return lines;
  }

  static List<String> violations(Trial.Outcome outcome) {
    return outcome.results().stream()
        .flatMap(r -> r.violations().stream().map(text -> r.layout().label() + ": " + text))
        .toList();
  }

  /** One line for one layout. */
  static String summary(Trial.Result result) {
    List<String> parts = new ArrayList<>();
    parts.add(
        "%d writes acknowledged, %d missing"
            .formatted(
                Math.ceilDiv(result.acknowledged(), Disks.BLOCK_BYTES),
                Math.ceilDiv(result.evidence().lost(), Disks.BLOCK_BYTES)));
    parts.addAll(result.evidence().remarks());
    if (result.failovers().contains("Reprotected")) {
      parts.add("reconnected by a reprotect");
    }
    if (result.manual()) {
      parts.add("resynced by an administrator");
    }
    return "    %-31s %s".formatted(result.layout().label(), String.join("; ", parts));
  }
}
