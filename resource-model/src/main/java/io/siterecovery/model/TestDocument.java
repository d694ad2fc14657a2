package io.siterecovery.model;

import static io.siterecovery.model.ReportDocument.cause;
import static io.siterecovery.model.ReportDocument.count;
import static io.siterecovery.model.ReportDocument.duration;
import static io.siterecovery.model.ReportDocument.row;
import static io.siterecovery.model.ReportDocument.time;
import static io.siterecovery.model.ReportDocument.user;
import static io.siterecovery.model.RunReport.orEmpty;

import io.siterecovery.model.GroupOutcome.Vm;
import io.siterecovery.model.GroupOutcome.VmResult;
import io.siterecovery.model.ReportDocument.Cell;
import io.siterecovery.model.ReportDocument.Finding;
import io.siterecovery.model.ReportDocument.Section;
import io.siterecovery.model.ReportDocument.Tone;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatus.ProbeResult;
import io.siterecovery.model.TestFailoverStatus.Report;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Words the report of a test failover of one group. */
record TestDocument(String name, String uid, TestFailoverSpec spec, TestFailoverStatus status) {

  ReportDocument write() {
    List<Finding> findings = new ArrayList<>(List.of(result()));
    earlierData().ifPresent(findings::add);
    recoveryTime().ifPresent(findings::add);
    isolation().ifPresent(findings::add);
    NetworkReport networks = NetworkReport.of(status.networks());
    findings.addAll(networks.findings());
    if (status.cluster() != null) {
      findings.add(copies());
    }
    return new ReportDocument(
        "Test report: group "
            + Objects.requireNonNullElse(status.group(), spec.protectionGroupRef().name()),
        findings,
        List.of(
            details(),
            Section.table(
                "Virtual machines",
                List.of("VM", "Result", "Time to start", "Notes"),
                machines().stream().map(TestDocument::vm)),
            Section.table(
                "Last warnings",
                List.of("VM", "Warning"),
                machines().stream()
                    .flatMap(
                        vm -> orEmpty(vm.warnings()).stream().map(one -> row(vm.name(), one)))),
            networks.table(),
            Section.table(
                "Application checks",
                List.of("Check", "Result", "Notes"),
                probes().stream().map(this::probe)),
            Section.list("What this test does not show", gaps()),
            Section.facts("Record", "Test", name, "Test ID", uid)));
  }

  private Finding result() {
    long passed = machines().stream().filter(vm -> Vm.of(vm).result() == VmResult.PASSED).count();
    String share =
        machines().isEmpty()
            ? ""
            : " Copies of %d of %s started and passed their checks on %s."
                .formatted(passed, count(machines().size(), "VM"), status.cluster());
    if ("Succeeded".equals(status.result())) {
      return new Finding(Tone.SUCCESS, "The test passed." + share, null);
    }
    String why = status.message() == null ? null : "Cause: " + cause(status.message());
    return Boolean.TRUE.equals(report().inconclusive())
        ? new Finding(
            Tone.WARNING,
            "The test was inconclusive: it does not show whether the group can be recovered.",
            why)
        : new Finding(Tone.DANGER, "The test failed." + share, why);
  }

  private Optional<Finding> earlierData() {
    return Optional.ofNullable(status.earlierData())
        .map(which ->
            new Finding(
                Tone.WARNING,
                "This test of an earlier time does not show whether the group can fail over now.",
                "Data: " + cause(which)));
  }

  private Optional<Finding> recoveryTime() {
    return Optional.ofNullable(report().recoverySeconds())
        .map(seconds ->
            new Finding(
                Tone.NEUTRAL,
                "All test VMs were running after %s.".formatted(duration(seconds)),
                "Measured from the start of the first one. A recovery time objective applies only to a recovery plan."));
  }

  private Optional<Finding> isolation() {
    return Optional.ofNullable(report().isolation())
        .filter(isolation -> !isolation.state().equals("Isolated"))
        .map(isolation ->
            new Finding(
                Tone.WARNING,
                isolation.state().equals("NotIsolated")
                    ? "The pod network of the test namespace was not isolated."
                    : "The isolation of the test namespace's pod network was not verified.",
                cause(isolation.message())));
  }

  private Finding copies() {
    if (status.removedAt() != null) {
      return new Finding(
          Tone.NEUTRAL,
          "The test VMs were removed at %s.".formatted(time(status.removedAt())),
          null);
    }
    String location =
        "namespace %s on %s"
            .formatted(
                Objects.requireNonNullElse(
                    spec.testNamespace(), TestFailoverSpec.DEFAULT_NAMESPACE),
                status.cluster());
    if ("CleaningUp".equals(status.phase()) || "Automatic".equals(spec.cleanupPolicy())) {
      return new Finding(
          Tone.NEUTRAL, "The test VMs are being removed from %s.".formatted(location), null);
    }
    Instant finished = status.finishedAt();
    return new Finding(
        Tone.NEUTRAL,
        "The test VMs are kept in %s.".formatted(location),
        finished == null
            ? null
            : "They are removed at %s, or earlier if the group fails over."
                .formatted(time(finished.plus(retention()))));
  }

  private Duration retention() {
    String text = Objects.requireNonNullElse(spec.retentionTime(), "24h");
    return Duration.parse("PT" + text.toUpperCase(Locale.ROOT));
  }

  private Section details() {
    TestFailoverStatus.WritePause pause = status.writePause();
    Long millis = pause == null ? null : pause.milliseconds();
    TestFailoverStatus.Isolation isolation = report().isolation();
    return Section.facts(
        "Details",
        "Test site",
        status.cluster(),
        "Requested by",
        user(status.orderedBy()),
        "Test started",
        time(status.startedAt()),
        "Data as of",
        pause == null ? null : time(pause.since()),
        "Test finished",
        time(status.finishedAt()),
        "Pause of production writes",
        millis == null
            ? null
            : millis == 0
                ? "Too brief to measure"
                : String.format(Locale.ROOT, "%.1f s", millis / 1000.0),
        "Pod network",
        isolation != null && isolation.state().equals("Isolated")
            ? "Verified to be isolated"
            : null);
  }

  private static List<Cell> vm(Machine vm) {
    return row(
        vm.name(),
        RunDocument.label(Vm.of(vm).result()),
        vm.seconds() == null ? null : duration(vm.seconds()),
        vm.message());
  }

  /** A check that was asked for is listed even if the test did not get as far. */
  private List<Cell> probe(Probe probe) {
    Optional<ProbeResult> found =
        orEmpty(report().probes()).stream()
            .filter(result -> result.name().equals(probe.name()))
            .findFirst();
    VmResult result =
        switch (found.map(ProbeResult::state).orElse("")) {
          case "Succeeded" -> VmResult.PASSED;
          case "Failed" -> VmResult.FAILED;
          default -> VmResult.NOT_TESTED;
        };
    return row(
        probe.name()
            + ": "
            + (probe.exec() != null
                ? "run a command in the image " + probe.image()
                : check(probe.vm(), probe.tcp(), probe.http())),
        RunDocument.label(result),
        found.map(ProbeResult::message).orElse(null));
  }

  static String check(@Nullable String vm, Probe.@Nullable Tcp tcp, Probe.@Nullable Http http) {
    return http == null
        ? "connect to port %d of %s".formatted(Objects.requireNonNull(tcp).port(), vm)
        : "request %s from port %d of %s"
            .formatted(Objects.requireNonNullElse(http.path(), "/"), http.port(), vm);
  }

  private List<String> gaps() {
    List<String> gaps = new ArrayList<>();
    if (probes().isEmpty()) {
      gaps.add("Whether the applications answer: the test had no application check.");
    }
    gaps.add(
        "The failover of production: the test starts copies from snapshots, and production keeps running.");
    gaps.add("Production networks, DNS, load balancers and clients.");
    gaps.add(
        "The correctness of application data, and performance under load, beyond what the listed checks covered.");
    return gaps;
  }

  private List<Machine> machines() {
    return orEmpty(status.virtualMachines());
  }

  private List<Probe> probes() {
    return spec.verification() == null ? List.of() : orEmpty(spec.verification().probes());
  }

  private Report report() {
    return Objects.requireNonNullElse(
        status.report(), TestFailoverStatusReportBuilder.builder().build());
  }
}
