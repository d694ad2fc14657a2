package io.siterecovery.pgctl.restore;

import io.siterecovery.common.PointInTime;
import io.siterecovery.common.Restores;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl restore}: goes back to an earlier state of a VM's disks. */
@Command(
    name = "restore",
    description = {
      "List the snapshots of a protected VM, or restore its disks from one.",
      "The data is restored into new PVCs, and nothing is deleted. This works at the active site, also after the other site is lost. If no failover can recover the VM from a lost site, this starts it at the surviving one. Requires access to LINSTOR's API and permission to create PersistentVolumes. Safe to run again."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Success.",
      "1:Refused or failed.",
      "2:Invalid command line.",
      "4:The disks were switched, but the VM is not running.",
      "5:Timed out waiting for the VM to stop or start."
    })
public final class RestoreCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "VM", description = "Name of the VM.")
  private String name = "";

  @Option(
      names = "--list",
      description = "List the times that can be restored. This is the default.")
  private boolean list;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = AtOption.class,
      description = "Restore the snapshot of this time, such as 2027-01-09T03:00Z, or latest.")
  private @Nullable PointInTime at;

  @Option(
      names = "--copy-only",
      description = "With --at, only create the PVCs, and leave the VM as it is.")
  private boolean copyOnly;

  @Option(
      names = "--disk",
      paramLabel = "NAME",
      split = ",",
      description = "Only these disks, by their names in the VM's spec (default: all).")
  private List<String> disks = new ArrayList<>();

  @Option(
      names = "--switch-to",
      paramLabel = "DISK=PVC",
      split = ",",
      description = "Restart the VM on existing PVCs, for example to go back after a restore.")
  private Map<String, String> switchTo = new LinkedHashMap<>();

  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation prompt.")
  private boolean yes;

  @Option(names = "--accept-loss", description = "The same as --yes.")
  private boolean acceptLoss;

  @Option(
      names = "--force",
      description =
          "For a VM that no failover can recover: confirm that the lost site is powered off.")
  private boolean force;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait for the VM to stop, and to start (default: 600).")
  private int timeout = 600;

  @Mixin private final Connection clusters = new Connection();

  @Override
  public Integer call() {
    if (Stream.of(list, at != null, !switchTo.isEmpty()).filter(given -> given).count() > 1) {
      throw new UsageError("use only one of --list, --at and --switch-to");
    }
    if (copyOnly && at == null) {
      throw new UsageError("--copy-only requires --at");
    }
    if (!disks.isEmpty() && !switchTo.isEmpty()) {
      throw new UsageError("--switch-to names its own disks, so leave out --disk");
    }
    clusters.useShortTimeout();
    try {
      return run().code();
    } catch (Failure e) {
      throw e.kind() == Failure.Kind.FORBIDDEN
          ? new Failure(
              e.kind(),
              e.sentence().replace(ApiServer.ROLE_HINT, "")
                  + ". This command needs access to PersistentVolumes and to LINSTOR's API. Ask a cluster administrator to run it, or use KubeVirt's VirtualMachineRestore")
          : e;
    }
  }

  private Outcome run() {
    ProtectedVm vm = ProtectedVm.find(clusters, name);
    Map<String, String> claims = selected(vm);
    Restore restore =
        new Restore(clusters, vm, yes || acceptLoss, force, Duration.ofSeconds(timeout));
    if (!switchTo.isEmpty()) {
      return restore.switchTo(switchTo);
    }
    return at == null
        ? restore.list(VmDisk.readPossible(vm, claims, clusters.terminal()::warning))
        : restore.restore(VmDisk.read(vm, claims), at, copyOnly);
  }

  private Map<String, String> selected(ProtectedVm vm) {
    Map<String, String> claims = Restores.claims(vm.object());
    for (String disk : disks.isEmpty() ? switchTo.keySet() : disks) {
      if (!claims.containsKey(disk)) {
        throw new UsageError(
            "VM %s has no disk %s. Its disks with a PVC: %s"
                .formatted(vm.name(), Failure.quoted(disk), String.join(", ", claims.keySet())));
      }
    }
    if (!disks.isEmpty()) {
      claims.keySet().retainAll(disks);
    }
    return claims;
  }
}
