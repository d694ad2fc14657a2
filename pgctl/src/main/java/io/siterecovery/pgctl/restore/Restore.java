package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import io.siterecovery.common.Restores;
import io.siterecovery.pgctl.cluster.LinstorClient;
import io.siterecovery.pgctl.cluster.LinstorClient.Snapshot;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.deployment.ReplicaRepair;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Timestamps;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What {@code pgctl restore} does and says for one VM, once the command line has been read. */
final class Restore {

  private final Connection clusters;
  private final Terminal terminal;
  private final ProtectedVm vm;
  private final boolean yes;
  private final Duration timeout;

  Restore(Connection clusters, ProtectedVm vm, boolean yes, Duration timeout) {
    this.clusters = clusters;
    this.terminal = clusters.terminal();
    this.vm = vm;
    this.yes = yes;
    this.timeout = timeout;
  }

  /** The snapshots of some disks, and what is needed to tell where they can be restored. */
  private record Catalog(
      LinstorClient linstor, List<DiskHistory> disks, Set<String> nodes, List<String> online) {

    List<String> names() {
      return disks.stream().map(one -> one.disk().name()).toList();
    }

    List<RestorePoint> points() {
      return RestorePoint.of(
          disks.stream()
              .collect(Collectors.toMap(one -> one.disk().name(), DiskHistory::snapshots)));
    }

    Optional<String> node(DiskHistory disk, RestorePoint point) {
      return Optional.ofNullable(point.snapshots().get(disk.disk().name()))
          .flatMap(snapshot -> disk.node(snapshot, nodes, online));
    }
  }

  Outcome list(List<VmDisk> disks) {
    Catalog catalog = catalog(disks);
    List<RestorePoint> points = catalog.points();
    if (points.isEmpty()) {
      terminal.println(noSnapshots());
      return Outcome.SUCCEEDED;
    }
    Table table = new Table("TIME", "AGE", "DISKS", "STATUS");
    for (RestorePoint point : points.reversed()) {
      List<String> lacking = point.lacking(catalog.names());
      boolean isOnline =
          catalog.disks().stream().allMatch(disk -> catalog.node(disk, point).isPresent());
      table.row(
          point.time().toString(),
          Timestamps.ago(point.time()),
          point.snapshots().size()
              + "/"
              + disks.size()
              + point.apart().map(", "::concat).orElse(""),
          !lacking.isEmpty()
              ? "Lacks " + String.join(", ", lacking)
              : isOnline ? "Ready" : "Offline");
    }
    table.lines().forEach(terminal::println);
    terminal.println("");
    terminal.println("To restore one, run: " + command("--at TIME"));
    return Outcome.SUCCEEDED;
  }

  Outcome restore(List<VmDisk> disks, PointInTime at, boolean copyOnly) {
    if (!copyOnly) {
      requireSwitchable(disks);
    }
    Catalog catalog = catalog(disks);
    List<RestorePoint> points = catalog.points();
    if (points.isEmpty()) {
      throw refusal(noSnapshots());
    }
    RestorePoint point = at.select(points, catalog.names());
    List<NewDisk> fresh = catalog.disks().stream().map(disk -> plan(catalog, disk, point)).toList();
    preview(fresh, point, copyOnly);
    if (!isConfirmed()) {
      return Outcome.REFUSED;
    }
    LinstorClient linstor = catalog.linstor();
    Map<String, String> claims = new LinkedHashMap<>();
    for (NewDisk disk : fresh) {
      try (var _ = new ProgressPrinter(terminal, "restoring " + disk.old().disk().name())) {
        disk.create(vm, linstor);
      }
      terminal.success("Restored %s into PVC %s".formatted(disk.old().disk().name(), disk.claim()));
      claims.put(disk.old().disk().name(), disk.claim());
    }
    Runnable markUsed = () -> fresh.forEach(disk -> disk.markUsed(linstor));
    if (copyOnly) {
      markUsed.run();
      terminal.println(
          "Attach these PVCs to another VM or a pod on %s. Delete them when you are done."
              .formatted(vm.site().name()));
      if (vm.mayRunHere()) {
        terminal.println("To run the VM on them instead: " + switchCommand(claims));
      }
      return Outcome.SUCCEEDED;
    }
    return switchDisks(claims, markUsed);
  }

  /** Switches to PVCs that exist: those from before a restore, or from {@code --copy-only}. */
  Outcome switchTo(Map<String, String> claims) {
    Map<String, String> current = VmDisk.claims(vm.object());
    Map<String, String> after = new HashMap<>(current);
    after.putAll(claims);
    if (after.equals(current) && !vm.object().at("/metadata/annotations").has(Restores.HOLD)) {
      terminal.success("VM %s already has these disks".formatted(vm.name()));
      return Outcome.SUCCEEDED;
    }
    if (Set.copyOf(after.values()).size() < after.size()) {
      throw refusal("two disks of VM %s would have the same PVC".formatted(vm.name()));
    }
    requireSwitchable(VmDisk.read(vm, claims));
    Table table = new Table("DISK", "CURRENT PVC", "NEW PVC");
    claims.forEach((disk, claim) -> table.row(disk, current.getOrDefault(disk, ""), claim));
    table.lines().forEach(terminal::println);
    terminal.println("");
    terminal.sentence("", "", effect());
    return isConfirmed() ? switchDisks(claims, () -> {}) : Outcome.REFUSED;
  }

  private void requireSwitchable(List<VmDisk> disks) {
    vm.requireSettled(clusters);
    DiskSwitch.requireUnlocked(vm.object());
    VmDisk.requireUnshared(vm, disks);
  }

  private Catalog catalog(List<VmDisk> disks) {
    LinstorClient linstor = new ReplicaRepair(clusters, vm.zone()).linstor();
    List<String> online = linstor.onlineNodes();
    Set<String> nodes = ReplicaRepair.nodesOf(vm.api());
    return new Catalog(linstor, DiskHistory.read(vm, disks, linstor, nodes), nodes, online);
  }

  private NewDisk plan(Catalog catalog, DiskHistory disk, RestorePoint point) {
    Snapshot snapshot = Objects.requireNonNull(point.snapshots().get(disk.disk().name()));
    String node =
        catalog
            .node(disk, point)
            .orElseThrow(
                () ->
                    refusal(
                        "the snapshot of disk %s is only on %s, which LINSTOR cannot reach. Choose another time, or bring that node back"
                            .formatted(disk.disk().name(), String.join(", ", snapshot.nodes()))));
    return NewDisk.plan(vm, disk, snapshot, node, catalog.linstor());
  }

  private void preview(List<NewDisk> fresh, RestorePoint point, boolean copyOnly) {
    terminal.println(
        "Restore VM %s/%s on %s to %s (%s ago)"
            .formatted(
                vm.namespace(),
                vm.name(),
                vm.site().name(),
                point.time(),
                Timestamps.ago(point.time())));
    terminal.println("");
    Table table = new Table("DISK", "SNAPSHOT", "CURRENT PVC", "NEW PVC");
    fresh.forEach(
        disk ->
            table.row(
                disk.old().disk().name(),
                disk.snapshot().at().truncatedTo(ChronoUnit.SECONDS).toString(),
                disk.old().disk().claim(),
                disk.claim()));
    table.lines().forEach(terminal::println);
    terminal.println("");
    point
        .apart()
        .map(
            "These snapshots were taken %s. They match each other only if the VM was stopped, or a guest agent had frozen its file systems."
                ::formatted)
        .ifPresent(terminal::warning);
    if (copyOnly) {
      terminal.sentence("", "", "Only the new PVCs are created. The VM is not changed.");
      return;
    }
    terminal.sentence("", "", effect());
    terminal.warning(
        "Group %s cannot fail over until %s has a full copy of the new disks, which starts automatically."
            .formatted(vm.ownership().group(), vm.otherSite()));
  }

  private String effect() {
    return (DiskSwitch.isMeantToRun(vm.object())
            ? "The VM is stopped, and started again on the new PVCs."
            : "The VM is switched to the new PVCs.")
        + " Its current PVCs are kept, with everything that it has written.";
  }

  private boolean isConfirmed() {
    if (!yes && !terminal.interactive()) {
      terminal.confirmationRequired("--yes");
      return false;
    }
    return yes || terminal.confirm("Continue?");
  }

  private Outcome switchDisks(Map<String, String> claims, Runnable beforeSwitch) {
    Map<String, String> previous = VmDisk.claims(vm.object());
    previous.keySet().retainAll(claims.keySet());
    return new DiskSwitch(clusters, vm, claims, timeout)
        .run(
            beforeSwitch,
            () -> {
              terminal.println("  To go back: " + switchCommand(previous));
              claims.forEach(
                  (disk, claim) ->
                      terminal.println(
                          "  If the VM is in Git, change its volume %s to persistentVolumeClaim: {claimName: %s}"
                              .formatted(disk, claim)));
            });
  }

  private String switchCommand(Map<String, String> claims) {
    return command(
        claims.entrySet().stream()
            .map(one -> one.getKey() + "=" + one.getValue())
            .collect(Collectors.joining(",", "--switch-to ", "")));
  }

  private String command(String options) {
    return clusters.scoped(
        "pgctl restore %s -n %s %s".formatted(vm.name(), vm.namespace(), options));
  }

  private String noSnapshots() {
    return "LINSTOR has no snapshots of VM %s. To take them on a schedule, set spec.snapshots of ProtectionGroup %s"
        .formatted(vm.name(), vm.ownership().group());
  }
}
