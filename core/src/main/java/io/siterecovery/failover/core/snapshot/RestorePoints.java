package io.siterecovery.failover.core.snapshot;

import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.SnapshotInventory;
import io.siterecovery.failover.core.group.model.SnapshotInventory.DiskSnapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides at which sites a VM can go back to each of its scheduled snapshots.
 *
 * <p>KubeVirt's object says only that a snapshot once succeeded. Since then a node may have been
 * replaced, which discards its snapshots, or the VM may have got other disks. So a snapshot counts
 * at a site only if LINSTOR has it there for every disk that the VM has now.
 *
 * <p>LINSTOR does not know the objects, and they die with their site. As in {@code pgctl restore},
 * only the times link the two. The clocks differ, so each of LINSTOR's snapshots is given to the
 * nearest attempt. A lost snapshot therefore cannot borrow the data of its neighbor.
 */
public final class RestorePoints {

  /**
   * @param lacking the PVCs of which LINSTOR has no snapshot from that time
   * @param sites the reachable sites whose nodes have all the disks
   * @param usable those of them at which LINSTOR is connected to these nodes
   * @param saved the seconds in which LINSTOR saved the disks
   */
  record Point(
      Instant at,
      List<String> lacking,
      List<ClusterId> sites,
      List<ClusterId> usable,
      List<Instant> saved) {}

  private record Attempt(Instant from, Instant to, boolean succeeded) {

    Duration distance(DiskSnapshot snapshot) {
      Instant end = to.plusSeconds(1); // Kubernetes truncates its times.
      return Collections.max(
          List.of(
              Duration.ZERO,
              Duration.between(snapshot.at(), from),
              Duration.between(end, snapshot.at())));
    }
  }

  private final GroupObservation observed;
  private final Map<String, List<Snapshot>> objects;
  private final Map<String, List<GroupVolume>> disks;

  RestorePoints(GroupObservation observed) {
    this.observed = observed;
    this.objects = observed.snapshots().byVm();
    this.disks = disks(observed).stream().collect(Collectors.groupingBy(GroupVolume::vm));
  }

  /** The disks that a restore brings back. */
  public static List<GroupVolume> disks(GroupObservation observed) {
    return observed.replication().volumes().stream()
        .filter(volume ->
            member(observed, volume.vm())
                .filter(vm -> !SnapshotPolicy.isOfDrbdOperator(vm))
                .filter(vm -> SnapshotManifests.disks(vm).contains(volume.pvc()))
                .isPresent())
        .toList();
  }

  /**
   * For each disk, the resources whose snapshots count for it: its own, and those that it has
   * replaced. A resource counts for only one disk of a VM. Users attach a copy beside its original,
   * or beside a disk that was restored from that original, and a snapshot from before then lacks
   * one of the two.
   *
   * @param disks in the order of their VMs' volumes, in which an added disk comes last
   */
  public static Map<GroupVolume, List<String>> lineages(
      List<GroupVolume> disks, Function<GroupVolume, List<String>> predecessors) {
    record Use(String vm, int number, String resource) {}
    Set<Use> taken = new HashSet<>();
    for (GroupVolume disk : disks) {
      disk.resource().ifPresent(own -> taken.add(new Use(disk.vm(), disk.number(), own)));
    }
    Map<GroupVolume, List<String>> lineages = new HashMap<>();
    for (GroupVolume disk : disks) {
      List<String> lineage = new ArrayList<>(disk.resource().stream().toList());
      for (String resource : predecessors.apply(disk)) {
        if (taken.add(new Use(disk.vm(), disk.number(), resource))) {
          lineage.add(resource);
        }
      }
      lineages.putIfAbsent(disk, lineage);
    }
    return lineages;
  }

  /** The other site's copy of a VM serves during a failover, and if the active site is unknown. */
  private static Optional<Member> member(GroupObservation observed, String vm) {
    return Stream.concat(
            observed.activeSite().flatMap(observed::site).stream(), observed.sites().stream())
        .flatMap(site -> site.member(vm).stream())
        .filter(member -> member.vm().isPresent())
        .findFirst();
  }

  /** A disk of the VM that cannot be looked up in LINSTOR. */
  Optional<GroupVolume> unresolved(String vm) {
    return disks.getOrDefault(vm, List.of()).stream()
        .filter(disk -> disk.resource().isEmpty())
        .findFirst();
  }

  /**
   * A VM's successful snapshots, newest first; empty unless LINSTOR has been read since the VM got
   * its disks and its last snapshot.
   *
   * @param remembered the times of snapshots whose objects may be out of reach
   */
  Optional<List<Point>> of(String vm, List<Instant> remembered) {
    List<Snapshot> own = objects.getOrDefault(vm, List.of());
    List<GroupVolume> volumes = disks.getOrDefault(vm, List.of());
    List<Attempt> attempts = new ArrayList<>();
    for (Snapshot one : own) {
      attempts.add(new Attempt(one.requested(), one.at(), one.state() == State.READY));
    }
    remembered.stream()
        .filter(at -> own.stream().noneMatch(one -> one.at().equals(at)))
        .forEach(at -> attempts.add(new Attempt(at, at, true)));
    attempts.sort(Comparator.comparing(Attempt::to).reversed());
    return observed
        .snapshots()
        .inventory()
        .filter(_ -> !volumes.isEmpty() && observed.sites().stream().anyMatch(Site::known))
        .filter(linstor -> linstor.disks().keySet().containsAll(volumes))
        .filter(linstor ->
            own.stream()
                .filter(one -> one.state() == State.READY)
                .allMatch(one -> linstor.after().contains(one.uid())))
        .map(linstor -> points(attempts, volumes, linstor));
  }

  private List<Point> points(
      List<Attempt> attempts, List<GroupVolume> volumes, SnapshotInventory linstor) {
    Map<String, Map<Attempt, DiskSnapshot>> byPvc = new LinkedHashMap<>();
    for (GroupVolume disk : volumes) {
      byPvc.put(disk.pvc(), matched(attempts, linstor.disks().getOrDefault(disk, List.of())));
    }
    return attempts.stream()
        .filter(Attempt::succeeded)
        .map(attempt -> point(attempt, byPvc, linstor.online()))
        .toList();
  }

  private static Map<Attempt, DiskSnapshot> matched(
      List<Attempt> attempts, List<DiskSnapshot> snapshots) {
    Map<Attempt, DiskSnapshot> matched = new LinkedHashMap<>();
    for (DiskSnapshot snapshot : snapshots) {
      attempts.stream()
          .min(Comparator.comparing((Attempt one) -> one.distance(snapshot)))
          .filter(one -> one.distance(snapshot).compareTo(SnapshotManifests.MAX_DURATION) <= 0)
          .ifPresent(one ->
              matched.merge(
                  one,
                  snapshot,
                  (a, b) -> one.distance(a).compareTo(one.distance(b)) <= 0 ? a : b));
    }
    return matched;
  }

  private Point point(
      Attempt attempt, Map<String, Map<Attempt, DiskSnapshot>> byPvc, Set<String> online) {
    List<String> lacking = new ArrayList<>();
    List<Set<String>> nodes = new ArrayList<>();
    byPvc.forEach((pvc, matched) -> {
      DiskSnapshot found = matched.get(attempt);
      if (found == null) {
        lacking.add(pvc);
      }
      nodes.add(found == null ? Set.of() : found.nodes());
    });
    return new Point(
        attempt.to(),
        lacking,
        sitesWith(nodes, _ -> true),
        sitesWith(nodes, online::contains),
        byPvc.values().stream()
            .flatMap(matched -> Stream.ofNullable(matched.get(attempt)))
            .map(found -> found.at().truncatedTo(ChronoUnit.SECONDS))
            .toList());
  }

  private List<ClusterId> sitesWith(List<Set<String>> nodesOfDisks, Predicate<String> counts) {
    return observed.sites().stream()
        .filter(Site::known)
        .filter(site ->
            nodesOfDisks.stream()
                .allMatch(nodes -> nodes.stream().filter(counts).anyMatch(n -> has(site, n))))
        .map(Site::cluster)
        .toList();
  }

  private boolean has(Site site, String node) {
    return site.nodes().byName().containsKey(node)
        || observed.replication().reports().stream()
            .anyMatch(one -> one.cluster().equals(site.cluster()) && one.node().equals(node));
  }

  /** The reachable sites that have lost a snapshot, or never had it. */
  List<ClusterId> without(Point point) {
    return observed.sites().stream()
        .filter(site -> site.known() && !point.sites().contains(site.cluster()))
        .map(Site::cluster)
        .toList();
  }
}
