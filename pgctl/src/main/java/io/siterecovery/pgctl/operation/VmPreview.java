package io.siterecovery.pgctl.operation;

import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.Forecast;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a failover will do with one VM.
 *
 * @param staysOff its owner powered it off, so it fails over without being started
 * @param why what blocks its failover; empty if nothing does, or the whole group is refused
 * @param warning shown before the confirmation prompt; may be empty
 * @param disksLeftBehind PVCs that it would start without
 */
public record VmPreview(
    String name,
    Kind kind,
    boolean staysOff,
    String why,
    String warning,
    List<String> disksLeftBehind) {

  public enum Kind {
    READY("ready"),
    NEEDS_CONFIRMATION("awaiting confirmation"),
    /** Ready when the replication to the target has caught up. */
    WAITING("waiting for resync"),
    IN_PROGRESS("in progress"),
    BLOCKED("blocked"),
    AT_TARGET("done");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    public String label() {
      return label;
    }
  }

  public VmPreview(String name, Kind kind) {
    this(name, kind, false, "", "", List.of());
  }

  /**
   * Reads the previews from a finished dry run.
   *
   * @param members the group's VMs, for a dry run without a forecast: that of an older control
   *     plane, or of a group that the control plane does not know
   */
  public static List<VmPreview> of(FailoverStatus dryRun, List<String> members) {
    List<VmPreview> forecast =
        reported(dryRun).stream()
            .flatMap(vm -> Optional.ofNullable(vm.forecast()).map(one -> of(vm, one)).stream())
            .toList();
    return forecast.isEmpty() ? members.stream().map(vm -> derived(dryRun, vm)).toList() : forecast;
  }

  /** The source site; empty without a forecast. */
  public static Optional<String> source(FailoverStatus dryRun) {
    return reported(dryRun).stream()
        .flatMap(vm -> Optional.ofNullable(vm.forecast()).stream())
        .map(Forecast::from)
        .findFirst();
  }

  /** The target site. A refused dry run reports it only in its forecast. */
  public static Optional<String> target(FailoverStatus dryRun) {
    return reported(dryRun).stream().map(MemberProgress::cluster).findFirst();
  }

  private static List<MemberProgress> reported(FailoverStatus status) {
    return Objects.requireNonNullElse(status.virtualMachines(), List.of());
  }

  private static VmPreview of(MemberProgress vm, Forecast forecast) {
    return new VmPreview(
        vm.name(),
        switch (forecast.outcome()) {
          case Forecast.READY -> Kind.READY;
          case Forecast.NEEDS_CONFIRMATION -> Kind.NEEDS_CONFIRMATION;
          case Forecast.AT_TARGET -> Kind.AT_TARGET;
          default -> Kind.BLOCKED;
        },
        Boolean.TRUE.equals(forecast.staysOff()),
        Objects.requireNonNullElse(vm.reason(), ""),
        Objects.requireNonNullElse(forecast.warning(), ""),
        Objects.requireNonNullElse(forecast.disksLeftBehind(), List.of()));
  }

  private static VmPreview derived(FailoverStatus dryRun, String name) {
    if (Outcome.isCompleted(dryRun)) {
      return Outcome.notRecovered(dryRun).stream()
          .filter(vm -> vm.name().equals(name))
          .map(vm ->
              new VmPreview(
                  name,
                  Kind.BLOCKED,
                  false,
                  Objects.requireNonNullElse(vm.reason(), ""),
                  "",
                  List.of()))
          .findFirst()
          .orElse(new VmPreview(name, Kind.READY));
    }
    return new VmPreview(
        name,
        switch (Outcome.reason(dryRun)) {
          case "AlreadyThere" -> Kind.AT_TARGET;
          case "ConfirmationNeeded" -> Kind.NEEDS_CONFIRMATION;
          default -> Kind.BLOCKED;
        });
  }

  public VmPreview as(Kind other) {
    return new VmPreview(name, other, staysOff, why, warning, disksLeftBehind);
  }
}
