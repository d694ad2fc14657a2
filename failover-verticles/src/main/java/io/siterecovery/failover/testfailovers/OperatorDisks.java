package io.siterecovery.failover.testfailovers;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.PointInTime;
import io.siterecovery.failover.adapter.SnapshotClasses;
import io.siterecovery.failover.adapter.SnapshotClasses.GroupSupport;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.messages.Commands;
import io.siterecovery.failover.core.testfailover.EarlierCopies;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight;
import io.siterecovery.failover.core.testfailover.ReplicaPreflight.SnapshotClass;
import io.siterecovery.failover.core.testfailover.TestObservation.Request;
import io.siterecovery.failover.core.testfailover.TestObservation.Writes;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.testfailovers.ReplicaPvcs.Backing;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Clones disks from VolumeSnapshots of the PVCs that back the DRBD Operator's replicas. Production
 * writes are not paused, and any instance can read the progress from the cluster.
 */
final class OperatorDisks implements TestDisks {

  /** Time limit for the storage to take all snapshots. */
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(2);

  /** The PVC to snapshot, and the snapshot class to use. */
  private record Source(Backing backing, SnapshotClass snapshotClass) {}

  private final Ports ports;
  private final TenantView view;

  /** Sources by clone name, kept from planning until the snapshots are requested. */
  private final Map<String, Source> sources = new HashMap<>();

  private final Set<TestId> abandoned = new HashSet<>();

  OperatorDisks(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
  }

  /** Always empty, because no node agent has to confirm anything. */
  @Override
  public Optional<String> missingReports(Site site, Instant now) {
    return Optional.empty();
  }

  @Override
  public List<Disk> prepare(TestContext test, Site site, List<String> faults) {
    ReplicaPvcs claims = pvcs(test, site.cluster().name());
    Map<String, DrbdVolumeStatus> replicas = claims.replicas();
    List<SnapshotClass> classes = claims.classes(faults);
    List<Disk> planned = new ArrayList<>();
    sources.keySet().removeIf(copy -> copy.startsWith(test.snapshot()));
    for (Member member : site.members()) {
      for (Member.Disk disk : member.disks()) {
        Optional<DrbdVolumeStatus> replica = Optional.ofNullable(replicas.get(disk.claim()));
        Optional<String> fault =
            ReplicaPreflight.fault(member.name(), disk.claim(), replica, site.cluster().name());
        fault.ifPresent(faults::add);
        if (faults.isEmpty()) {
          String copy = test.snapshot() + "-" + planned.size();
          DrbdVolumeStatus known = replica.orElseThrow();
          source(test, claims, classes, disk.claim(), known, faults)
              .ifPresent(source -> sources.put(copy, source));
          planned.add(
              new Disk(
                  disk.claim(),
                  Objects.requireNonNullElse(known.drbdResource(), ""),
                  0,
                  Objects.requireNonNullElse(known.nodeName(), ""),
                  copy));
        }
      }
    }
    return planned;
  }

  @Override
  public Optional<EarlierCopies> prepareAt(
      TestContext test, Site site, PointInTime at, List<String> faults) {
    faults.add(
        "the DRBD Operator's disks have no earlier snapshots, so their older data is only in the guests' own backups. To test the current replicas, run: "
            + Commands.test(test.group()));
    return Optional.empty();
  }

  private static Optional<Source> source(
      TestContext test,
      ReplicaPvcs claims,
      List<SnapshotClass> classes,
      String pvc,
      DrbdVolumeStatus replica,
      List<String> faults) {
    Backing backing = claims.backing(Objects.requireNonNull(replica.backingPVC()));
    Optional<SnapshotClass> found =
        ReplicaPreflight.choose(classes, backing.driver(), test.spec().snapshotClassName());
    if (found.isEmpty()) {
      faults.add(
          "%s has no VolumeSnapshotClass with driver %s and deletionPolicy Delete, which is required to snapshot disk %s; create one"
              .formatted(claims.cluster().name(), backing.driver(), pvc));
    }
    return found.map(one -> new Source(backing, one));
  }

  @Override
  public String progressMessage() {
    return "taking a VolumeSnapshot of each replica; production writes are not paused";
  }

  @Override
  public String planFailureMessage(KubernetesFailure failure) {
    return "failed to read the replicas: " + failure.message();
  }

  @Override
  public void requestSnapshots(TestContext test, TestFailoverStatus planned, Runnable then) {
    String cluster = Objects.requireNonNull(planned.cluster());
    List<Disk> disks = Objects.requireNonNull(planned.disks());
    Map<String, Source> ordered = new HashMap<>();
    disks.forEach(
        disk -> ordered.put(disk.copy(), Objects.requireNonNull(sources.remove(disk.copy()))));
    Optional<GroupSupport> together = groupSnapshotSupport(ports.cluster(cluster), ordered);
    if (together.isPresent()) {
      Set<String> vms =
          ordered.values().stream().map(s -> s.backing().vm()).collect(Collectors.toSet());
      GroupSnapshots.take(
          objects(test, cluster), together.get(), test.group().namespace(), test.snapshot(), vms);
    } else {
      SnapshotObjects snapshots = snapshots(test, cluster);
      ordered.forEach((copy, source) ->
          snapshots.take(copy, source.backing().pvc(), source.snapshotClass().name()));
    }
    then.run();
  }

  /** How to snapshot all disks at the same instant, if their driver supports it. */
  private static Optional<GroupSupport> groupSnapshotSupport(
      KubernetesApi cluster, Map<String, Source> ordered) {
    Set<String> drivers =
        ordered.values().stream().map(s -> s.backing().driver()).collect(Collectors.toSet());
    boolean isLabelled = ordered.values().stream().noneMatch(s -> s.backing().vm().isEmpty());
    return ordered.size() > 1 && drivers.size() == 1 && isLabelled
        ? SnapshotClasses.forGroups(cluster, drivers.iterator().next())
        : Optional.empty();
  }

  private ReplicaPvcs pvcs(TestContext test, String cluster) {
    return new ReplicaPvcs(view, ports.cluster(cluster), test.group().namespace());
  }

  private TestObjects objects(TestContext test, String cluster) {
    return test.objects(ports.cluster(cluster));
  }

  private SnapshotObjects snapshots(TestContext test, String cluster) {
    return new SnapshotObjects(objects(test, cluster), test.group().namespace(), test.namespace());
  }

  @Override
  public Snapshots observe(TestContext test) {
    return new Snapshots(request(test), Writes.RUNNING, null, Optional.empty());
  }

  private Request request(TestContext test) {
    WritePause pause = test.status().writePause();
    if (pause == null || pause.until() != null) {
      return new Request.Unknown();
    }
    if (abandoned.contains(test.id())) {
      return new Request.Failed("the test was interrupted before the snapshots completed");
    }
    String cluster = Objects.requireNonNull(test.status().cluster());
    String missing;
    try {
      Map<String, JsonNode> taken = taken(test, cluster);
      if (taken.isEmpty() && !pause.by().equals(ports.instanceId())) {
        // Another instance may have planned them.
        return new Request.Unknown();
      }
      Optional<Disk> waiting =
          test.disks().stream().filter(d -> !isReady(taken.get(d.claim()))).findFirst();
      if (waiting.isEmpty()) {
        return new Request.Succeeded();
      }
      JsonNode snapshot = taken.get(waiting.get().claim());
      missing =
          waiting.get().claim()
              + (snapshot == null
                  ? " has no snapshot"
                  : ": " + snapshot.at("/status/error/message").asText("not ready"));
    } catch (KubernetesFailure failure) {
      missing = failure.message();
    }
    return test.now().isBefore(pause.since().plus(SNAPSHOT_TIMEOUT))
        ? new Request.UnderWay()
        : new Request.Failed(
            "the snapshots on %s did not complete within %d minutes; %s"
                .formatted(cluster, SNAPSHOT_TIMEOUT.toMinutes(), missing));
  }

  private static boolean isReady(@Nullable JsonNode snapshot) {
    return snapshot != null && snapshot.at("/status/readyToUse").asBoolean();
  }

  /** The snapshots by the VM's PVC name. */
  private Map<String, JsonNode> taken(TestContext test, String cluster) {
    Map<String, JsonNode> bySource =
        snapshots(test, cluster).taken(ports.cluster(cluster), test.snapshot());
    Map<String, JsonNode> taken = new HashMap<>();
    pvcs(test, cluster)
        .replicas()
        .forEach((pvc, replica) -> {
          JsonNode snapshot = bySource.get(replica.backingPVC());
          if (snapshot != null) {
            taken.put(pvc, snapshot);
          }
        });
    return taken;
  }

  @Override
  public void resumeWrites(TestContext test) {
    abandoned.add(test.id());
  }

  @Override
  public void create(TestContext test, TestObjects objects) {
    String cluster = Objects.requireNonNull(test.status().cluster());
    Map<String, JsonNode> taken = taken(test, cluster);
    objects.createNamespace();
    for (Disk disk : test.disks()) {
      JsonNode snapshot = taken.get(disk.claim());
      if (snapshot == null) {
        throw new KubernetesFailure(
            KubernetesFailure.Reason.INVALID,
            0,
            "the snapshot of disk %s no longer exists".formatted(disk.claim()));
      }
      snapshots(test, cluster).restore(disk.copy(), disk.claim(), snapshot);
    }
  }

  @Override
  public boolean remove(TestContext test, TestCleanup cleanup) {
    String cluster = Objects.requireNonNull(test.status().cluster());
    SnapshotObjects snapshots = snapshots(test, cluster);
    boolean gone = true;
    for (Disk disk : test.disks()) {
      gone &= snapshots.remove(cleanup, disk.copy(), disk.claim());
    }
    return gone && GroupSnapshots.remove(cleanup, test.group().namespace(), test.snapshot());
  }

  /** Always empty, because the storage class allocates space for the clones. */
  @Override
  public Optional<String> spaceShortage(TestContext test) {
    return Optional.empty();
  }

  @Override
  public void forget(TestId test) {
    abandoned.remove(test);
  }
}
