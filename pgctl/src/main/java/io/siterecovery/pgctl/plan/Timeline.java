package io.siterecovery.pgctl.plan;

import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prints one line for each thing that happens in a run. The lines follow from the status alone, so
 * a watch that starts late, or misses an update, still shows every attempt.
 */
public final class Timeline {

  private static final int MAX_ACTIVE_NAMES = 3;

  /** The width of the time and the mark. */
  private static final String INDENT = " ".repeat(9);

  private record Line(String key, Instant at, String mark, String text) {}

  private final Terminal terminal;
  private final String run;
  private final RecoveryRunSpec spec;
  private final ProgressPrinter printer;
  private Instant latest = Instant.EPOCH;

  public Timeline(ProgressPrinter printer, String run, RecoveryRunSpec spec) {
    this.printer = printer;
    this.terminal = printer.terminal();
    this.run = run;
    this.spec = spec;
  }

  /**
   * @param now the time of changes for which the status has none
   */
  public void accept(RecoveryRunStatus status, Instant now) {
    Instant start = status.startedAt();
    if (start == null) {
      return;
    }
    if (printer.isNew("heading")) {
      terminal.step(heading(status));
    }
    List<Line> lines = new ArrayList<>();
    // Sorting is stable, so what ends comes before what starts in the same instant.
    Stream.of(status.earlierAttempts(), status.steps())
        .filter(Objects::nonNull)
        .flatMap(List::stream)
        .forEach(step -> line(step, status, now).ifPresent(lines::add));
    if (status.committedAt() != null && isPlanned()) {
      lines.add(
          new Line(
              "commit",
              status.committedAt(),
              terminal.bold("●"),
              "committed: all groups are stopped and verified, and now start on "
                  + status.targetCluster()));
    }
    lines.sort(
        Comparator.comparing(Line::at)
            .thenComparing(line -> !line.key().endsWith("HELD"))
            .thenComparing(line -> !line.key().equals("commit")));
    for (Line line : lines) {
      if (printer.isNew(line.key())) {
        latest = line.at().isAfter(latest) ? line.at() : latest;
        long seconds = Math.max(0, Duration.between(start, latest).toSeconds());
        terminal.sentence(
            terminal.dim("%3d:%02d".formatted(seconds / 60, seconds % 60))
                + " "
                + line.mark()
                + " ",
            INDENT,
            line.text());
      }
    }
  }

  private boolean isPlanned() {
    return spec.type() == null || spec.type().equals(RecoveryRunSpec.PLANNED);
  }

  private String heading(RecoveryRunStatus status) {
    return "Run %s: %s%s%s%s"
        .formatted(
            run,
            Objects.requireNonNullElse(spec.type(), RecoveryRunSpec.PLANNED),
            Boolean.TRUE.equals(spec.dryRun()) ? ", dry run" : "",
            spec.plan() == null ? "" : ", plan " + spec.plan(),
            status.targetCluster() == null
                ? ""
                : ", from " + status.sourceCluster() + " to " + status.targetCluster());
  }

  private Optional<Line> line(Step step, RecoveryRunStatus status, Instant now) {
    boolean isCheck = step.attempt() == 0 && !Boolean.TRUE.equals(spec.dryRun());
    boolean committed = status.committedAt() != null;
    Instant began =
        Objects.requireNonNullElse(
            step.startedAt(),
            latest.equals(Instant.EPOCH) ? Objects.requireNonNull(status.startedAt()) : latest);
    Instant ended = endOf(step).orElse(began);
    String outcome = String.valueOf(step.message());
    return Optional.ofNullable(
        switch (step.state()) {
          case PENDING -> null;
          case RUNNING -> {
            if (step.attempt() == 0) {
              yield null;
            }
            boolean wasHeld = step.isGroup() && committed && began.isBefore(status.committedAt());
            yield line(
                step,
                "RUNNING " + wasHeld,
                wasHeld ? startOfStage(step, status) : began,
                "▶",
                doing(step, committed));
          }
          case HELD ->
              line(
                  step,
                  "HELD",
                  heldAt(step, status, now),
                  terminal.green("✓"),
                  isPlanned() ? "stopped, and its replication is verified" : "ready to start");
          case WAITING ->
              line(step, "WAITING", began, terminal.yellow("?"), "waiting for approval");
          case ROLLING_BACK ->
              line(step, "ROLLING_BACK", now, terminal.yellow("◀"), "rolling back");
          case SUCCEEDED ->
              isCheck && !committed
                  ? null
                  : line(step, "END", ended, terminal.green("✓"), firstLine(outcome));
          case FAILED, UNKNOWN -> line(step, "END", ended, terminal.red("✗"), outcome);
          case ROLLED_BACK ->
              line(
                  step,
                  "END",
                  ended,
                  terminal.yellow("◀"),
                  "rolled back to " + status.sourceCluster());
          case SKIPPED ->
              step.startedAt() == null
                  ? null
                  : line(step, "SKIPPED", ended, terminal.yellow("-"), outcome);
        });
  }

  /** The status has no such time, but the run goes on as soon as a stage's last group is held. */
  private static Instant heldAt(Step group, RecoveryRunStatus status, Instant now) {
    return Objects.requireNonNullElse(status.steps(), List.<Step>of()).stream()
        .filter(step -> step.isGroup() && step.attempt() > 0)
        .flatMap(step -> Stream.ofNullable(step.startedAt()))
        .filter(began -> group.startedAt() != null && began.isAfter(group.startedAt()))
        .min(Comparator.naturalOrder())
        .orElse(Objects.requireNonNullElse(status.committedAt(), now));
  }

  /** A held group is released when the last step before its stage's groups has ended. */
  private static Instant startOfStage(Step group, RecoveryRunStatus status) {
    return Objects.requireNonNullElse(status.steps(), List.<Step>of()).stream()
        .takeWhile(step -> !(step.isGroup() && Objects.equals(step.stage(), group.stage())))
        .flatMap(step -> endOf(step).stream())
        .reduce(
            Objects.requireNonNull(status.committedAt()),
            (one, other) -> one.isAfter(other) ? one : other);
  }

  private static Optional<Instant> endOf(Step step) {
    return (step.startedAt() == null || step.seconds() == null)
        ? Optional.empty()
        : Optional.of(step.startedAt().plusMillis(Math.round(step.seconds() * 1000)));
  }

  private String doing(Step step, boolean committed) {
    if (!step.isGroup()) {
      return "running";
    }
    if (RecoveryRunSpec.TEST.equals(spec.type())) {
      return committed ? "starting copies" : "taking snapshots";
    }
    return committed ? "starting" : "stopping";
  }

  private static Line line(Step step, String what, Instant at, String mark, String text) {
    return new Line(
        step.name() + " " + step.attempt() + " " + what,
        at,
        mark,
        "%s%s%s: %s"
            .formatted(
                step.stage() == null ? "" : "[" + step.stage() + "] ",
                step.name(),
                step.attempt() > 1 ? " (attempt " + step.attempt() + ")" : "",
                text));
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  /** What the run is doing now, for the status line. */
  public static String activity(RecoveryRunStatus status) {
    List<Step> steps = Objects.requireNonNullElse(status.steps(), List.of());
    List<String> active =
        steps.stream().filter(step -> step.state() == StepState.RUNNING).map(Step::name).toList();
    String doing = (status.message() == null ? ProgressPrinter.NO_STATUS : status.described());
    return active.isEmpty()
        ? doing
        : "%s (%s)"
            .formatted(
                doing,
                active.size() > MAX_ACTIVE_NAMES
                    ? active.size() + " groups left"
                    : String.join(", ", active));
  }
}
