package io.siterecovery.failover.core.testfailover;

import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatus.ProbeResult;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.model.TestFailoverStatusReportBuilder;
import io.siterecovery.model.UserText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a test succeeded, from the results of all copies and probes, and writes the
 * report.
 */
public final class TestEvaluation {

  /**
   * The status with the result.
   *
   * @param estimate how long a failover of the group usually takes, if that is known
   */
  public static TestFailoverStatus of(
      TestFailoverStatus status, Optional<Duration> estimate, Instant now) {
    List<Machine> machines = machines(status);
    List<ProbeResult> probes = probes(status);
    List<String> faults = new ArrayList<>();
    machines.stream()
        .filter(MachineState.FAILED::matches)
        .forEach(machine -> faults.add("VM " + machine.name() + " " + machine.message()));
    probes.stream()
        .filter(ProbeState.FAILED::matches)
        .forEach(probe -> faults.add("probe " + probe.name() + ": " + probe.message()));
    Optional<Duration> took = recovery(machines);
    TestFailoverStatus reported =
        status.with(
            TestFailoverStatusReportBuilder.builder()
                .recoverySeconds(took.map(Duration::toSeconds).orElse(null))
                .estimateSeconds(estimate.map(Duration::toSeconds).orElse(null))
                .probes(probes.isEmpty() ? null : probes)
                .isolation(IsolationCheck.of(status))
                .build());
    if (!faults.isEmpty()) {
      return reported.ended(
          TestFailoverPolicy.FAILED,
          TestFailoverPolicy.FAILED,
          failure(machines, probes, faults)
              + Optional.ofNullable(status.earlierData()).map(w -> "; " + w).orElse("")
              + IsolationCheck.warning(status).map(w -> "; " + w).orElse("")
              + networkWarning(status).map(w -> "; " + w).orElse(""),
          now);
    }
    List<String> words = new ArrayList<>();
    words.add(
        "%d of %d VMs passed on %s".formatted(machines.size(), machines.size(), status.cluster()));
    if (!probes.isEmpty()) {
      words.add("%d of %d probes passed".formatted(probes.size(), probes.size()));
    }
    took.ifPresent(t -> words.add("VMs were ready after " + compared(t, estimate)));
    paused(status.writePause()).ifPresent(words::add);
    Optional.ofNullable(status.oldData()).ifPresent(words::add);
    Optional.ofNullable(status.earlierData()).ifPresent(words::add);
    keptNetworks(status).ifPresent(words::add);
    IsolationCheck.warning(status).ifPresent(words::add);
    networkWarning(status).ifPresent(words::add);
    return reported.ended(
        TestFailoverPolicy.SUCCEEDED, TestFailoverPolicy.SUCCEEDED, String.join("; ", words), now);
  }

  /**
   * Finds a running test VM, created before the given time, whose readiness still blocks others.
   *
   * @param waiting by VM, the VMs that have to become ready before it starts
   */
  public static Optional<String> overdue(
      List<Machine> machines, Map<String, Set<String>> waiting, Instant createdBefore) {
    Set<String> awaited = new HashSet<>();
    machines.stream()
        .filter(MachineState.WAITING::matches)
        .forEach(machine -> awaited.addAll(waiting.getOrDefault(machine.name(), Set.of())));
    return machines.stream()
        .filter(
            machine -> MachineState.RUNNING.matches(machine) && awaited.contains(machine.name()))
        .filter(machine -> machine.since() != null && machine.since().isBefore(createdBefore))
        .map(Machine::name)
        .findFirst();
  }

  private static String failure(
      List<Machine> machines, List<ProbeResult> probes, List<String> faults) {
    long failed = machines.stream().filter(MachineState.FAILED::matches).count();
    String what =
        failed > 0
            ? "%d of %d VMs failed".formatted(failed, machines.size())
            : "%d of %d probes failed".formatted(faults.size(), probes.size());
    String all = String.join("; ", faults);
    return what + ": " + (all.length() <= 2800 ? all : all.substring(0, 2799) + "…");
  }

  /**
   * The time from the start of the first copy until the last one ran; empty if not all copies ran.
   */
  static Optional<Duration> recovery(List<Machine> machines) {
    List<Instant> begun = new ArrayList<>();
    List<Instant> ready = new ArrayList<>();
    for (Machine machine : machines) {
      if (machine.since() == null || machine.seconds() == null) {
        return Optional.empty();
      }
      begun.add(machine.since());
      ready.add(machine.since().plusSeconds(machine.seconds()));
    }
    return machines.isEmpty()
        ? Optional.empty()
        : Optional.of(Duration.between(Collections.min(begun), Collections.max(ready)));
  }

  private static String compared(Duration took, Optional<Duration> estimate) {
    String seconds = took.toSeconds() + " s";
    return estimate
        .map(usual ->
            took.compareTo(usual) > 0
                ? "%s, longer than the median failover (%d s)".formatted(seconds, usual.toSeconds())
                : "%s (median failover: %d s)".formatted(seconds, usual.toSeconds()))
        .orElse(seconds);
  }

  private static Optional<String> keptNetworks(TestFailoverStatus status) {
    return Optional.ofNullable(status.networks())
        .map(KeptNetworks::networks)
        .map(kept ->
            kept.isEmpty()
                ? "no VM has a Multus network to keep"
                : "kept networks: %.300s"
                    .formatted(UserText.names(kept, KeptNetworks.Network::name)));
  }

  /** The message has room for only a part of them. All are in the status. */
  private static Optional<String> networkWarning(TestFailoverStatus status) {
    return Optional.ofNullable(status.networks())
        .map(KeptNetworks::warnings)
        .map(all -> "warning: " + UserText.line(String.join("; ", all), 400));
  }

  /** Empty if no snapshot suspended production's writes. */
  private static Optional<String> paused(@Nullable WritePause pause) {
    return Optional.ofNullable(pause)
        .map(WritePause::milliseconds)
        .map(millis ->
            millis == 0
                ? "production writes were paused too briefly to measure"
                : String.format(
                    Locale.ROOT, "production writes were paused for %.1f s", millis / 1000.0));
  }

  private static List<Machine> machines(TestFailoverStatus status) {
    return Objects.requireNonNullElse(status.virtualMachines(), List.of());
  }

  /** The results of the probes; empty if there are none. */
  public static List<ProbeResult> probes(TestFailoverStatus status) {
    return status.report() == null || status.report().probes() == null
        ? List.of()
        : status.report().probes();
  }

  private TestEvaluation() {}
}
