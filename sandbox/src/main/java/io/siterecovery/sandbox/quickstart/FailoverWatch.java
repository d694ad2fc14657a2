package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.quickstart.Plan.Move;
import io.siterecovery.sandbox.quickstart.WatchReports.Observation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Watches a failover until it finishes, printing a line for each step and each VM. */
final class FailoverWatch {

  /**
   * The result of a Failover, as observed by a waiting client.
   *
   * @param total from the creation of the Failover until its status shows the result
   * @param steps time in each step, in order
   */
  record Outcome(boolean completed, String message, Duration total, Map<String, Duration> steps) {}

  private final Move move;
  private final WatchReports sightings;
  private final ProgressPrinter progress;
  private final Map<String, Duration> steps = new LinkedHashMap<>();
  private final Set<String> running = new TreeSet<>();
  private String step = "";
  private String lastStatus = "the Failover was not found";
  private long begun;
  private long stepBegun;

  FailoverWatch(Move move, WatchReports sightings, ProgressPrinter progress) {
    this.move = move;
    this.sightings = sightings;
    this.progress = progress;
  }

  /** The result, or the last observed status if the deadline passes. */
  Outcome follow(ProgressDeadline deadline) {

    while (true) {
      Optional<Observation> next = sightings.next(deadline);
      if (next.isEmpty()) {
        String message =
            "timed out after %d s; %s".formatted(deadline.waited().toSeconds(), lastStatus);
        return new Outcome(false, message, sinceBegin(System.nanoTime()), steps);
      }
      Observation observed = next.get();
      if (observed.kind().equals(ResourceKind.VIRTUAL_MACHINE_INSTANCE)) {
        machine(observed);
      } else if (isRequest(observed)) {
        if (begun == 0) {
          begun = observed.nanoTime();
        }
        Optional<Outcome> outcome = request(observed);
        if (outcome.isPresent()) {
          return outcome.get();
        }
      } else if (isOperation(observed)) {
        operation(observed);
      }
    }
  }

  /** Whether this is the applied object, whose status clients wait for. */
  private boolean isRequest(Observation observed) {
    return observed.site() == Role.PRIMARY
        && observed.kind().equals(move.kind())
        && observed.namespace().equals(move.group().namespace())
        && observed.name().equals(move.name());
  }

  /** Whether this is the operation on the quorum cluster, which has every step. */
  private boolean isOperation(Observation observed) {
    return observed.site() == Role.QUORUM
        && observed.kind().equals(ResourceKind.FAILOVER)
        && observed.name().endsWith("." + move.name());
  }

  private Optional<Outcome> request(Observation observed) {
    String state = observed.text("/status/state");
    String message = observed.text("/status/message");
    if (!message.isEmpty()) {
      lastStatus = "last status: " + message;
    }
    if (state.isEmpty()) {
      return Optional.empty();
    }
    enter("", observed.nanoTime());
    Map<String, Duration> times = stated(observed);
    return Optional.of(
        new Outcome(
            state.equals("Completed"),
            message,
            sinceBegin(observed.nanoTime()),
            times.isEmpty() ? steps : times));
  }

  private void operation(Observation observed) {
    String now = observed.text("/status/step");
    String message = observed.text("/status/message");
    if (!now.isEmpty() && !now.equals(step)) {
      enter(now, observed.nanoTime());
      printLine(observed.nanoTime(), now, message);
    }
  }

  private void machine(Observation observed) {
    if (!observed.namespace().equals(move.group().namespace())
        || !move.group().machines().contains(observed.name())) {
      return;
    }
    String where = observed.name() + " on " + observed.site().cluster();
    if (observed.object().isEmpty()) {
      if (running.remove(where) && begun != 0) {
        printLine(observed.nanoTime(), "", where + " stopped");
      }
    } else if (observed.text("/status/phase").equals("Running") && running.add(where)) {
      if (begun != 0) {
        printLine(observed.nanoTime(), "", where + " is running");
      }
    }
  }

  private void enter(String next, long now) {
    if (!step.isEmpty()) {
      steps.merge(step, Duration.ofNanos(now - stepBegun), Duration::plus);
    }
    step = next;
    stepBegun = now;
  }

  private void printLine(long now, String what, String detail) {
    progress.line(
        "         %7.3f s  %-16s %s", ProgressPrinter.seconds(sinceBegin(now)), what, detail);
  }

  private Duration sinceBegin(long now) {
    return begun == 0 ? Duration.ZERO : Duration.ofNanos(now - begun);
  }

  private static Map<String, Duration> stated(Observation observed) {
    Map<String, Duration> durations = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> one :
        observed.object().orElseThrow().at("/status/durations").properties()) {
      long micros = (long) (one.getValue().asDouble() * TimeUnit.SECONDS.toMicros(1));
      durations.put(one.getKey(), Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(micros)));
    }
    return durations;
  }
}
