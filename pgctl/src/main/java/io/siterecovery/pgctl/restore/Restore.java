package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.PointInTime;
import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.Restores;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.LinstorClient;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.replica.ReplicaRepair;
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
import java.util.stream.Stream;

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

  Outcome list(List<VmDisk> disks) {
    Catalog catalog = Catalog.read(vm, disks, linstor());
    if (catalog.points().isEmpty()) {
      terminal.println(noSnapshots());
      return Outcome.SUCCEEDED;
    }
    PointList list = new PointList(catalog, vm.site().name(), vm.otherSite());
    list.lines().forEach(terminal::println);
    terminal.println("");
    terminal.println(
        "To restore one, run: " + command(list.options(Restores.claims(vm.object()).size())));
    return Outcome.SUCCEEDED;
  }

  Outcome restore(List<VmDisk> disks, PointInTime at, boolean copyOnly) {
    boolean recovers = !copyOnly && vm.isStranded();
    if (recovers) {
      vm.requireIdle(clusters);
      VmDisk.requireUnshared(vm, disks);
    } else if (!copyOnly) {
      requireSwitchable(disks);
    }
    LinstorClient linstor = linstor();
    Catalog catalog = Catalog.read(vm, disks, linstor);
    List<RestorePoint<Snapshot>> points = catalog.points();
    if (points.isEmpty()) {
      throw refusal(noSnapshots());
    }
    RestorePoint<Snapshot> point = AtOption.select(at, points, catalog.names());
    VmDisk.requireWholeGroups(
        vm,
        disks,
        other ->
            disks.stream()
                .filter(disk -> disk.resource().equals(other.resource()))
                .flatMap(disk -> Stream.ofNullable(point.snapshots().get(disk.name())))
                .anyMatch(snapshot -> DiskHistory.isIn(snapshot, other, linstor)));
    List<NewResource> resources = plan(catalog, point, linstor);
    List<NewDisk> fresh = resources.stream().flatMap(one -> one.disks().stream()).toList();
    Runnable markUsed = () -> resources.forEach(one -> one.markUsed(linstor));
    preview(fresh, point);
    describe(catalog, point);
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
    List<String> described = fresh.stream().map(NewDisk::described).toList();
    if (copyOnly) {
      markUsed.run();
      RestoreEvent.COPIED.write(vm, terminal, described);
      terminal.println(
          "Attach these PVCs to another VM or a pod on %s. Delete them when you are done."
              .formatted(vm.site().name()));
      if (!vm.isStranded()) {
        terminal.println("To run the VM on them instead: " + switchCommand(claims));
      }
      return Outcome.SUCCEEDED;
    }
    return switchDisks(claims, markUsed, RestoreEvent.RESTORED, described);
  }

  private void create(List<NewResource> resources, LinstorClient linstor) {
    for (NewResource resource : resources) {
      String names = UserText.names(resource.disks(), disk -> disk.old().name());
      try (var _ = new ProgressPrinter(terminal, "restoring " + names)) {
        resource.create(vm, linstor);
      }
      resource
          .disks()
          .forEach(disk ->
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
    Map<String, String> current = Restores.claims(vm.object());
    Map<String, String> after = new HashMap<>(current);
    after.putAll(claims);
    if (after.equals(current) && !vm.object().at("/metadata/annotations").has(Restores.HOLD)) {
      terminal.success("VM %s already has these disks".formatted(vm.name()));
      return Outcome.SUCCEEDED;
    }
    if (Set.copyOf(after.values()).size() < after.size()) {
      throw refusal("two disks of VM %s would have the same PVC".formatted(vm.name()));
    }
    List<VmDisk> next = VmDisk.read(vm, claims);
    requireSwitchable(next);
    Table table = new Table("DISK", "CURRENT PVC", "NEW PVC");
    claims.forEach((disk, claim) -> table.row(disk, current.getOrDefault(disk, ""), claim));
    table.lines().forEach(terminal::println);
    terminal.println("");
    terminal.sentence("", "", effect());
    if (!isConfirmed()) {
      return Outcome.REFUSED;
    }
    next.forEach(disk -> keepHistory(current.getOrDefault(disk.name(), ""), disk));
    List<String> described =
        next.stream()
            .map(disk ->
                RestoreEvent.disk(
                    disk.name(),
                    current.getOrDefault(disk.name(), ""),
                    disk.claim(),
                    disk.pv().at("/metadata/annotations").path(Restores.SNAPSHOT).asText()))
            .toList();
    return switchDisks(claims, () -> {}, RestoreEvent.SWITCHED, described);
  }

  /** Going back needs neither LINSTOR's API nor the current disk, so this must not prevent it. */
  private void keepHistory(String claim, VmDisk next) {
    try {
      LinstorClient linstor = linstor();
      VmDisk current = VmDisk.read(vm, Map.of(next.name(), claim)).getFirst();
      List<DiskHistory> both = Catalog.read(vm, List.of(current, next), linstor).disks();
      both.getFirst().passOn(vm, both.getLast(), linstor);
    } catch (Failure e) {
      terminal.warning(
          "After the switch, --list may lack the snapshots of PVC %s: %s"
              .formatted(claim, e.sentence().replace(ApiServer.ROLE_HINT, "")));
    }
  }

  private void requireSwitchable(List<VmDisk> disks) {
    vm.requireSettled(clusters);
    DiskSwitch.requireUnlocked(vm.object());
    VmDisk.requireUnshared(vm, disks);
  }

  private LinstorClient linstor() {
    return new ReplicaRepair(clusters, vm.zone()).linstor();
  }

  private List<NewResource> plan(
      Catalog catalog, RestorePoint<Snapshot> point, LinstorClient linstor) {
    return catalog.disks().stream()
        .collect(
            Collectors.groupingBy(
                one -> one.disk().resource(), LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(together -> plan(catalog, together, point, linstor))
        .toList();
  }

  private NewResource plan(
      Catalog catalog,
      List<DiskHistory> together,
      RestorePoint<Snapshot> point,
      LinstorClient linstor) {
    DiskHistory disk = together.getFirst();
    Snapshot snapshot = Objects.requireNonNull(point.snapshots().get(disk.disk().name()));
    String node =
        catalog
            .node(disk, point)
            .orElseThrow(() ->
                refusal(
                    "the snapshot of disk %s is only on %s, which LINSTOR cannot reach. Choose another time, or bring that node back"
                        .formatted(disk.disk().name(), String.join(", ", snapshot.nodes()))));
    return NewResource.plan(vm, together, snapshot, node, linstor);
  }

  private void preview(List<NewDisk> fresh, RestorePoint<Snapshot> point) {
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
    fresh.forEach(disk ->
        table.row(
            disk.old().name(),
            disk.snapshot().at().truncatedTo(ChronoUnit.SECONDS).toString(),
            disk.old().claim(),
            disk.claim()));
    table.lines().forEach(terminal::println);
    terminal.println("");
  }

  /** What the user cannot tell from the point's time. */
  private void describe(Catalog catalog, RestorePoint<Snapshot> point) {
    Consistency consistency = catalog.consistency(point);
    if (consistency.matches() || point.snapshots().size() == 1) {
      terminal.sentence("", "", consistency.sentence(point.apart()));
    } else {
      terminal.warning(consistency.sentence(point.apart().or(() -> Optional.of("separately"))));
    }
    if (!catalog.sites(point, vm.site().name(), vm.otherSite()).contains(vm.site().name())) {
      terminal.warning(
          "%s does not have all of this snapshot, so the new disks depend on the link to %s until they are synced."
              .formatted(vm.site().name(), vm.otherSite()));
    }
    List<String> present = vm.object().at("/spec/template/spec/volumes").findValuesAsText("name");
    List<String> removed =
        catalog.saved(point).stream()
            // KubeVirt also saves the TPM and EFI state, which is no volume of the spec.
            .filter(disk -> !present.contains(disk) && !disk.startsWith("persistent-state-for"))
            .toList();
    if (!removed.isEmpty()) {
      terminal.warning(
          "The VM no longer has the disk %s of this snapshot. To restore that too, add its PVC to the VM again first."
              .formatted(UserText.names(removed, Failure::quoted)));
    }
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

  private Outcome switchDisks(
      Map<String, String> claims,
      Runnable beforeSwitch,
      RestoreEvent event,
      List<String> described) {
    Map<String, String> previous = Restores.claims(vm.object());
    previous.keySet().retainAll(claims.keySet());
    return new DiskSwitch(clusters, vm, claims, timeout)
        .run(
            beforeSwitch,
            () -> {
              event.write(vm, terminal, described);
              terminal.println("  To go back: " + switchCommand(previous));
              claims.forEach(
                  (disk, claim) -> terminal.println(gitAdvice(vm.object(), disk, claim)));
            });
  }

  /** KubeVirt rejects a VM that has a template for a DataVolume that it does not use. */
  static String gitAdvice(JsonNode vm, String disk, String claim) {
    String previous = Restores.claims(vm).getOrDefault(disk, "");
    boolean hasTemplate =
        vm.at("/spec/dataVolumeTemplates")
            .valueStream()
            .anyMatch(template -> template.at("/metadata/name").asText().equals(previous));
    // The standby site's copy of a VM has no templates, so there Git may have one all the same.
    return "  If the VM is in Git, change its volume %s to persistentVolumeClaim: {claimName: %s}, and remove %s from dataVolumeTemplates"
        .formatted(disk, claim, hasTemplate ? previous : "any entry for that disk");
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
