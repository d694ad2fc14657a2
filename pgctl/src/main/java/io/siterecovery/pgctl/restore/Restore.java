package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import io.siterecovery.common.Restores;
import io.siterecovery.model.UserText;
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
import java.util.function.Function;
import java.util.stream.Collectors;

/** What {@code pgctl restore} does and says for one VM, once the command line has been read. */
final class Restore {

  private final Connection clusters;
  private final Terminal terminal;
  private final ProtectedVm vm;
  private final boolean yes;
  private final boolean force;
  private final Duration timeout;

  Restore(Connection clusters, ProtectedVm vm, boolean yes, boolean force, Duration timeout) {
    this.force = force;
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
    VmDisk.requireWholeGroups(vm, disks);
    boolean recovers = !copyOnly && vm.isStranded();
    if (recovers) {
      vm.requireIdle(clusters);
      VmDisk.requireUnshared(vm, disks);
    } else if (!copyOnly) {
      requireSwitchable(disks);
    }
    Catalog catalog = catalog(disks);
    List<RestorePoint> points = catalog.points();
    if (points.isEmpty()) {
      throw refusal(noSnapshots());
    }
    RestorePoint point = at.select(points, catalog.names());
    List<NewResource> resources = plan(catalog, point);
    List<NewDisk> fresh = resources.stream().flatMap(one -> one.disks().stream()).toList();
    LinstorClient linstor = catalog.linstor();
    Runnable markUsed = () -> resources.forEach(one -> one.markUsed(linstor));
    preview(fresh, point);
    if (recovers) {
      return new SnapshotRecovery(clusters, vm, point, fresh)
          .run(
              yes,
              force,
              timeout,
              () -> {
                create(resources, linstor);
                markUsed.run();
              },
              switchCommand(claims(fresh, disk -> disk.old().claim())));
    }
    describeEffect(copyOnly);
    if (!isConfirmed()) {
      return Outcome.REFUSED;
    }
    create(resources, linstor);
    Map<String, String> claims = claims(fresh, NewDisk::claim);
    if (copyOnly) {
      markUsed.run();
      terminal.println(
          "Attach these PVCs to another VM or a pod on %s. Delete them when you are done."
              .formatted(vm.site().name()));
      if (!vm.isStranded()) {
        terminal.println("To run the VM on them instead: " + switchCommand(claims));
      }
      return Outcome.SUCCEEDED;
    }
    return switchDisks(claims, markUsed);
  }

  private void create(List<NewResource> resources, LinstorClient linstor) {
    for (NewResource resource : resources) {
      String names = UserText.names(resource.disks(), disk -> disk.old().name());
      try (var _ = new ProgressPrinter(terminal, "restoring " + names)) {
        resource.create(vm, linstor);
      }
      resource
          .disks()
          .forEach(
              disk ->
                  terminal.success(
                      "Restored %s into PVC %s".formatted(disk.old().name(), disk.claim())));
    }
  }

  /** A PVC for each volume of the VM's spec. */
  private static Map<String, String> claims(List<NewDisk> disks, Function<NewDisk, String> pvc) {
    Map<String, String> claims = new LinkedHashMap<>();
    disks.forEach(disk -> claims.put(disk.old().name(), pvc.apply(disk)));
    return claims;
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

  private List<NewResource> plan(Catalog catalog, RestorePoint point) {
    return catalog.disks().stream()
        .collect(
            Collectors.groupingBy(
                one -> one.disk().resource(), LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(together -> plan(catalog, together, point))
        .toList();
  }

  private NewResource plan(Catalog catalog, List<DiskHistory> together, RestorePoint point) {
    DiskHistory disk = together.getFirst();
    Snapshot snapshot = Objects.requireNonNull(point.snapshots().get(disk.disk().name()));
    String node =
        catalog
            .node(disk, point)
            .orElseThrow(
                () ->
                    refusal(
                        "the snapshot of disk %s is only on %s, which LINSTOR cannot reach. Choose another time, or bring that node back"
                            .formatted(disk.disk().name(), String.join(", ", snapshot.nodes()))));
    return NewResource.plan(vm, together, snapshot, node, catalog.linstor());
  }

  private void preview(List<NewDisk> fresh, RestorePoint point) {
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
                disk.old().name(),
                disk.snapshot().at().truncatedTo(ChronoUnit.SECONDS).toString(),
                disk.old().claim(),
                disk.claim()));
    table.lines().forEach(terminal::println);
    terminal.println("");
    point
        .apart()
        .map(
            "These snapshots were taken %s. They match each other only if the VM was stopped, or a guest agent had frozen its file systems."
                ::formatted)
        .ifPresent(terminal::warning);
  }

  private void describeEffect(boolean copyOnly) {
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
              claims.forEach((disk, claim) -> terminal.println(gitAdvice(disk, claim)));
            });
  }

  static String gitAdvice(String disk, String claim) {
    return "  If the VM is in Git, change its volume %s to persistentVolumeClaim: {claimName: %s}"
        .formatted(disk, claim);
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
