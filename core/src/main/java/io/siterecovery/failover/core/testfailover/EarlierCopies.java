package io.siterecovery.failover.core.testfailover;

import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.failover.core.testfailover.VmHistory.DiskHistory;
import io.siterecovery.failover.core.testfailover.VmHistory.Saved;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatusMachineBuilder;
import io.siterecovery.model.UserText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plans the copies of a test that starts from existing snapshots.
 *
 * @param point one without a refusal
 * @param site the cluster where the copies are to run
 * @param nodes those of that cluster
 */
public record EarlierCopies(
    GroupPoint point, String namespace, String site, Set<String> nodes, Linstor linstor) {

  private record Source(VmHistory vm, DiskHistory disk, Saved snapshot) {}

  /** Each PVC once. A disk that VMs share comes from the snapshot of the first of them. */
  private List<Source> sources() {
    Map<String, Source> byClaim = new LinkedHashMap<>();
    for (VmHistory vm : point.vms()) {
      for (DiskHistory disk : vm.disks()) {
        point
            .of(vm)
            .flatMap(chosen -> vm.snapshot(disk, chosen))
            .ifPresent(saved -> byClaim.putIfAbsent(disk.claim(), new Source(vm, disk, saved)));
      }
    }
    return List.copyOf(byClaim.values());
  }

  /** Why the copies cannot be made at this site, with the fix. */
  public Optional<String> refusal(CloneSpace space) {
    List<Source> sources = sources();
    List<Replica> alike = new ArrayList<>();
    for (Source source : sources) {
      Optional<String> node = node(source, sources);
      if (node.isEmpty()) {
        return Optional.of(unavailable(source));
      }
      replica(source, node.get()).filter(one -> !alike.contains(one)).ifPresent(alike::add);
    }
    return space.refusals(alike, linstor.pools()).stream().findFirst();
  }

  /** The current disk stands for the copy, because a snapshot does not name its pool. */
  private Optional<Replica> replica(Source source, String node) {
    return linstor.replicas().stream()
        .filter(one -> one.resource().equals(source.disk().resource()))
        .filter(one -> one.hasDisk() && one.node().equals(node))
        .findFirst();
  }

  private String unavailable(Source source) {
    List<String> here =
        source.snapshot().nodes().stream().filter(nodes::contains).sorted().toList();
    String what =
        "the snapshot of disk %s from %s"
            .formatted(source.disk().claim(), point.of(source.vm()).orElseThrow().time());
    return here.isEmpty()
        ? "%s is on no node of %s, where the test runs. Choose a time that this command lists for %2$s: %s"
            .formatted(what, site, Commands.listSnapshots(namespace, source.vm().name()))
        : "%s is on %s, which is offline in LINSTOR. Bring that node back, and test again"
            .formatted(what, UserText.names(here, node -> node));
  }

  /** Prefers the node with most disks of the VM, so that the copy finds its disks in one place. */
  private Optional<String> node(Source source, List<Source> all) {
    return source.snapshot().nodes().stream()
        .filter(node -> nodes.contains(node) && linstor.online().contains(node))
        .max(
            Comparator.<String>comparingLong(node ->
                    all.stream()
                        .filter(other -> other.vm().name().equals(source.vm().name()))
                        .filter(other -> other.snapshot().nodes().contains(node))
                        .count())
                .thenComparing(Comparator.reverseOrder()));
  }

  /**
   * @param prefix begins the names of the copies. The disks of a consistency group share one
   */
  public List<Disk> disks(String prefix) {
    List<Source> sources = sources();
    Map<Saved, String> copies = new HashMap<>();
    List<Disk> disks = new ArrayList<>();
    for (Source source : sources) {
      Saved saved = source.snapshot();
      copies.putIfAbsent(saved, prefix + "-" + copies.size());
      disks.add(
          new Disk(
              source.disk().claim(),
              saved.resource(),
              source.disk().volume(),
              node(source, sources).orElseThrow(),
              copies.getOrDefault(saved, prefix),
              saved.name()));
    }
    return disks;
  }

  /** Those of the group's VMs that start, each with its snapshot. */
  public List<Machine> machines(List<Machine> all) {
    return all.stream()
        .flatMap(machine ->
            point.vms().stream()
                .filter(vm -> vm.name().equals(machine.name()))
                .map(vm -> from(machine, vm)))
        .toList();
  }

  private Machine from(Machine machine, VmHistory vm) {
    Optional<RestorePoint<Saved>> chosen = point.of(vm);
    return TestFailoverStatusMachineBuilder.builder(machine)
        .snapshotTime(chosen.map(RestorePoint::time).orElse(null))
        .restoreCommand(chosen.map(one -> vm.restoreCommand(namespace, one)).orElse(null))
        .build();
  }

  /** What the test shows, for its result and its report. */
  public String description() {
    List<String> times =
        point.vms().stream()
            .flatMap(vm -> point.of(vm).stream())
            .map(one -> one.time().toString())
            .distinct()
            .sorted()
            .toList();
    List<String> started = point.vms().stream().map(VmHistory::name).toList();
    List<String> later =
        point.all().stream().map(VmHistory::name).filter(vm -> !started.contains(vm)).toList();
    return "the test used snapshots from %s, not the current replicas%s"
        .formatted(
            String.join(" to ", Stream.of(times.getFirst(), times.getLast()).distinct().toList()),
            later.isEmpty()
                ? ""
                : ", and left out VM %s, whose disks were added later"
                    .formatted(UserText.line(UserText.names(later, vm -> vm), 500)));
  }
}
