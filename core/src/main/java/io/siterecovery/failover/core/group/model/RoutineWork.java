package io.siterecovery.failover.core.group.model;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.RoutineTask.Kind;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The routine work on a group's VMs, and when each task was first observed.
 *
 * <p>A task is recognized by its effects, so it does not matter who started it. Neither KubeVirt
 * nor DRBD says when a freeze or a suspension began, so each observation of a group passes the
 * times on to the next. A new instance of the control plane starts counting again.
 *
 * @param sizes of each DRBD resource in bytes, because only a change shows a resize
 */
public record RoutineWork(Map<RoutineTask, Instant> since, Map<String, Long> sizes) {

  public static final RoutineWork NONE = new RoutineWork(Map.of(), Map.of());

  public RoutineWork {
    since = Map.copyOf(since);
    sizes = Map.copyOf(sizes);
  }

  /** The work in a later observation of the same group. */
  public RoutineWork next(
      List<Site> sites, Replication replication, SnapshotObservation snapshots, Instant now) {
    Map<RoutineTask, Instant> tasks = new HashMap<>();
    Stream.concat(
            sites.stream()
                .filter(Site::known)
                .flatMap(site -> site.members().stream())
                .flatMap(vm ->
                    kinds(vm, snapshots)
                        .map(kind -> new RoutineTask(kind, new Problem.Vm(vm.name())))),
            replication.reports().stream()
                .filter(report -> report.state().suspended().contains("user"))
                .map(report -> report.state().resource())
                .filter(resource -> !replication.vmsOf(resource).isEmpty())
                .map(
                    resource -> new RoutineTask(Kind.STORAGE_SNAPSHOT, new Problem.Disk(resource))))
        .forEach(task -> tasks.put(task, since.getOrDefault(task, now)));

    // Nothing shows the end of a resize, because the nodes report its steps in any order.
    since.forEach((task, start) -> {
      if (task.kind() == Kind.RESIZE && now.isBefore(start.plus(Kind.RESIZE.limit()))) {
        tasks.put(task, start);
      }
    });
    Map<String, Long> current = sizesIn(replication);
    current.forEach((resource, size) -> {
      if (size > sizes.getOrDefault(resource, size)) {
        tasks.put(new RoutineTask(Kind.RESIZE, new Problem.Disk(resource)), now);
      }
    });
    return new RoutineWork(tasks, current);
  }

  /** The task for which a running guest does no work; empty if its pause is not routine. */
  public static Optional<Kind> pause(Member vm, SnapshotObservation snapshots) {
    return vm.instance()
        .filter(VirtualMachineInstanceFact::isRunning)
        .map(VirtualMachineInstanceFact::paused)
        .flatMap(reason ->
            switch (reason) {
              case VirtualMachineInstanceFact.FROZEN ->
                  Optional.of(
                      lock(vm).filter(snapshots::holds).isPresent()
                          ? Kind.SCHEDULED_FREEZE
                          : Kind.FREEZE);
              case "PausedByMigrationMonitor" -> Optional.of(Kind.MIGRATION_PAUSE);
              default -> Optional.empty();
            });
  }

  private static Stream<Kind> kinds(Member vm, SnapshotObservation snapshots) {
    boolean migrates =
        vm.instance().filter(VirtualMachineInstanceFact::isRunning).isPresent()
            && (vm.guestHosts().size() > 1
                || vm.disks().stream()
                    .anyMatch(
                        disk -> disk.sharedWith().isEmpty() && disk.attachments().size() > 1));
    return Stream.of(
            pause(vm, snapshots),
            lock(vm)
                .filter(by -> by.startsWith("VirtualMachineSnapshot "))
                .map(_ -> Kind.VM_SNAPSHOT),
            lock(vm).filter("volume migration"::equals).map(_ -> Kind.VOLUME_MIGRATION),
            Optional.of(Kind.LIVE_MIGRATION).filter(_ -> migrates))
        .flatMap(Optional::stream);
  }

  private static Optional<String> lock(Member vm) {
    return vm.vm().map(VirtualMachineFact::lockedBy);
  }

  private static Map<String, Long> sizesIn(Replication replication) {
    Map<String, Long> sizes = new HashMap<>();
    for (NodeReport report : replication.reports()) {
      long size =
          report.state().volumes().stream()
              .flatMap(volume -> Stream.ofNullable(volume.sizeBytes()))
              .mapToLong(Long::longValue)
              .sum();
      if (size > 0) {
        sizes.merge(report.state().resource(), size, Math::max);
      }
    }
    return sizes;
  }
}
