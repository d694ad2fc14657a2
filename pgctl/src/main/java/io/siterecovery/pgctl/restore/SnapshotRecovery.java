package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import io.siterecovery.model.FailoverSpec.RestoredPvc;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.failover.FailoverMonitor;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverSummary;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.operation.SourceConfirmation;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Starts a VM that no failover can recover on restored disks. pgctl only creates those disks, and
 * asks for a Failover that names them. The control plane decides, and switches the VM's disks after
 * the transfer. An interruption therefore leaves either unused PVCs, or a Failover that goes on.
 */
record SnapshotRecovery(
    Connection clusters, ProtectedVm vm, RestorePoint<Snapshot> point, List<NewDisk> disks) {

  /**
   * @param createDisks runs once the control plane and the user have agreed
   * @param switchBack the command that returns to the old disks
   */
  Outcome run(
      boolean yes, boolean force, Duration timeout, Runnable createDisks, String switchBack) {
    Terminal terminal = clusters.terminal();
    GroupName group = GroupName.of(vm.ownership().group(), vm.namespace());
    FailoverRequest request = request();
    FailoverLocation location = FailoverLocation.find(clusters, group, vm.site().name());
    FailoverSummary summary = new FailoverSummary(terminal, group, request, location);
    FailoverStatus forecast;
    try (ProgressPrinter printer = new ProgressPrinter(terminal, "running pre-flight checks")) {
      forecast = location.dryRun(request, clusters, printer::update, null, false);
    }
    if (!Outcome.isCompleted(forecast)) {
      summary.refused(forecast);
      terminal.println("To get only the data, add --copy-only.");
      return Outcome.REFUSED;
    }
    // An older control plane ignores the field, and would run an ordinary failover.
    if (forecast.dataLoss() == null || forecast.dataLoss().snapshotTime() == null) {
      throw refusal(
          "the control plane cannot start a VM from a snapshot. Upgrade it and its CRDs, or add --copy-only");
    }
    describe(forecast);
    if (!isConfirmed(yes, force)) {
      return Outcome.REFUSED;
    }
    createDisks.run();
    String failover = location.submit(request, clusters.settings());
    RestoreEvent.RECOVERY_REQUESTED.write(
        vm, terminal, disks.stream().map(NewDisk::described).toList());
    return new FailoverMonitor(clusters, location, request, (int) timeout.toSeconds())
        .watchToEnd(failover)
        .map(end -> report(end, summary, switchBack))
        .orElse(Outcome.TIMED_OUT);
  }

  private FailoverRequest request() {
    List<RestoredPvc> pvcs =
        disks.stream().map(disk -> new RestoredPvc(disk.old().claim(), disk.claim())).toList();
    return new FailoverRequest(
        vm.site().name(),
        true,
        true,
        false,
        false,
        null,
        new FromSnapshot(vm.name(), point.time(), pvcs));
  }

  private void describe(FailoverStatus forecast) {
    Terminal terminal = clusters.terminal();
    terminal.sentence(
        "",
        "",
        "%s has no usable replica of this VM, so an emergency failover starts it on the new PVCs. Its current PVCs are kept. If %s returns, the VM stays off there."
            .formatted(vm.site().name(), vm.otherSite()));
    terminal.sentence("", "  ", DataLossText.sentence(forecast));
    FailoverSummary.printDataWarnings(terminal, vm.namespace(), forecast);
  }

  /** As in a failover, a flag that answers the prompt never confirms that a site is off. */
  private boolean isConfirmed(boolean yes, boolean force) {
    Terminal terminal = clusters.terminal();
    if (yes && force) {
      return true;
    }
    if (yes || !terminal.interactive()) {
      terminal.confirmationRequired(
          "--yes --force, once you have made sure that %s is off".formatted(vm.otherSite()));
      return false;
    }
    SourceConfirmation.warn(terminal);
    return force
        ? terminal.confirm("Continue?")
        : terminal.ask(
            SourceConfirmation.question(
                "Start %s from this snapshot?".formatted(vm.name()), vm.otherSite()));
  }

  private Outcome report(FailoverStatus end, FailoverSummary summary, String switchBack) {
    Terminal terminal = clusters.terminal();
    Outcome outcome = Outcome.of(end);
    boolean isTransferred = outcome == Outcome.SUCCEEDED || outcome == Outcome.INCOMPLETE;
    if (!isTransferred
        || Outcome.notRecovered(end).stream().anyMatch(left -> left.name().equals(vm.name()))) {
      terminal.failure(FailoverSummary.plain(end));
      terminal.println(
          "VM %s has its old disks. To free the space, delete these PVCs on %s: %s"
              .formatted(
                  vm.name(),
                  vm.site().name(),
                  disks.stream().map(NewDisk::claim).collect(Collectors.joining(" "))));
      return Outcome.REFUSED;
    }
    if (!Outcome.isCompleted(end)) {
      summary.ended(end);
      return Outcome.INCOMPLETE;
    }
    terminal.success(
        "VM %s is recovered on %s. %s"
            .formatted(vm.name(), vm.site().name(), DataLossText.sentence(end)));
    terminal.println(
        "  If %s returns, its disks have the later writes. To go back to them once they are in sync: %s"
            .formatted(vm.otherSite(), switchBack));
    disks.forEach(
        disk -> terminal.println(Restore.gitAdvice(vm.object(), disk.old().name(), disk.claim())));
    if (outcome == Outcome.INCOMPLETE) {
      terminal.warning("Other VMs of the group are not recovered yet. Run: pgctl status");
    }
    return Outcome.SUCCEEDED;
  }
}
