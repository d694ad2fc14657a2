package io.siterecovery.failover.core.group.model;

import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.ObservedGroup.Health.State;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Replicas;
import io.siterecovery.failover.core.proof.Replicas.Fault;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Resync;
import io.siterecovery.model.ProtectionGroupStatus.VolumeStatus;
import io.siterecovery.model.ProtectionGroupStatusVolumeStatusBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the replication health of a group, volume by volume.
 *
 * <p>Healthy: recent reports show every volume as UpToDate at both sites, Connected and
 * Established. Degraded: a recent report shows a fault. Unknown: no fault is known, but recent
 * reports are missing.
 */
public final class ReplicationHealth {

  /** Limits the volumes listed, to bound the size of the status. */
  private static final int MAX_VOLUMES = 20;

  private static final int MAX_FAULTS = 6;

  private record VolumeKey(String resource, int number) {}

  private final Replication replication;
  private final Indexed<GroupVolume> volumesByVm;
  private final List<ClusterId> sites;
  private final Optional<ClusterId> activeSite;
  private final Instant now;
  private final Map<VolumeKey, Replicas> replicas = new HashMap<>();
  private @Nullable Health verdict;

  /**
   * @param activeSite the active site; the standby site must also be able to use the disks
   */
  public ReplicationHealth(
      Replication replication, List<ClusterId> sites, Optional<ClusterId> activeSite, Instant now) {
    this.replication = replication;
    this.volumesByVm = Indexed.by(GroupVolume::vm, replication.volumes());
    this.sites = List.copyOf(sites);
    this.activeSite = activeSite;
    this.now = now;
  }

  /** The worst verdict of all volumes, and the faults of each volume, the worst first. */
  public Health verdict() {
    Health known = verdict;
    if (known == null) {
      known = evaluate(_ -> Optional.empty());
      verdict = known;
    }
    return known;
  }

  /**
   * The verdict that a failover and the findings act on: each disk is healthy, busy or faulty.
   *
   * @param routine the work that explains a problem, and that is still within its limit
   */
  public Health verdict(Function<Problem, Optional<RoutineTask.Kind>> routine) {
    return verdict().state() == State.HEALTHY ? verdict() : evaluate(routine);
  }

  private static Optional<Problem> problem(GroupVolume volume, Health health) {
    Problem.Kind kind =
        health.state() == State.UNKNOWN ? Problem.Kind.UNREPORTED : Problem.Kind.DEGRADED;
    return volume.resource().map(resource -> new Problem(kind, new Problem.Disk(resource)));
  }

  private Health evaluate(Function<Problem, Optional<RoutineTask.Kind>> routine) {
    // An unknown disk is in this list as a volume with a fault. So the list is empty only if
    // the VMs have no disks.
    Map<GroupVolume, Health> faults = new LinkedHashMap<>();
    List<String> busy = new ArrayList<>();
    for (GroupVolume volume : replication.volumes()) {
      Health health = of(volume);
      if (health.state() != State.HEALTHY) {
        problem(volume, health)
            .flatMap(routine)
            .ifPresentOrElse(
                work -> busy.add(volume.describe() + ": " + work.described()),
                () -> faults.put(volume, health));
      }
    }
    List<Health> faulty =
        Stream.of(State.DEGRADED, State.UNKNOWN)
            .flatMap(v -> faults.values().stream().filter(h -> h.state() == v))
            .toList();
    List<String> listed = busy.stream().limit(MAX_VOLUMES).toList();
    return faulty.isEmpty()
        ? new Health(State.HEALTHY, "", Optional.empty(), listed)
        : new Health(
            faulty.getFirst().state(),
            some(faulty.stream().map(Health::reason).toList(), MAX_VOLUMES, "; "),
            Resync.of(busy.isEmpty() ? replication : replication.filter(faults::containsKey), now),
            listed);
  }

  private static String some(List<String> all, int max, String between) {
    String named = String.join(between, all.stream().limit(max).toList());
    return all.size() > max ? named + " and " + (all.size() - max) + " more" : named;
  }

  /** InSync, Syncing, OutOfSync or Unknown. */
  public String syncState() {
    return switch (verdict().state()) {
      case HEALTHY -> "InSync";
      case UNKNOWN -> "Unknown";
      case DEGRADED -> verdict().resync().isPresent() ? "Syncing" : "OutOfSync";
    };
  }

  /**
   * The volumes of one member for its status.
   *
   * @param local the site whose disks are called local
   * @param before the volumes in the present status; a volume with an unchanged state keeps its
   *     {@code since}
   */
  public List<VolumeStatus> volumes(ClusterId local, String vm, Collection<VolumeStatus> before) {
    Set<String> claims = new HashSet<>();
    return volumesByVm.with(vm).stream()
        // A PVC that maps to different volumes at the two sites appears twice. The status
        // shows one entry; the health covers both.
        .filter(v -> claims.add(v.pvc()))
        .map(v -> status(local, v, before))
        .toList();
  }

  private Health of(GroupVolume volume) {
    if (volume.resource().isEmpty()) {
      return new Health(State.UNKNOWN, volume.describe() + ": " + volume.fault());
    }
    String resource = volume.resource().get();
    List<Fault> faults = faults(replicas(resource, volume.number()));
    if (faults.isEmpty()) {
      return new Health(State.HEALTHY, "");
    }
    List<String> reported =
        Stream.of(true, false)
            .flatMap(known -> faults.stream().filter(f -> f.known() == known))
            .map(Fault::message)
            .toList();
    return new Health(
        faults.stream().anyMatch(Fault::known) ? State.DEGRADED : State.UNKNOWN,
        "%s: %s (DRBD %s)"
            .formatted(volume.describe(), some(reported, MAX_FAULTS, ", "), resource));
  }

  /**
   * The faults that would fail replication verification in a planned failover, even after the VMs
   * stop.
   */
  private List<Fault> faults(Replicas replicas) {
    List<Fault> faults = new ArrayList<>();
    activeSite.flatMap(replicas::allOutdated).ifPresent(faults::add);
    for (ClusterId site : sites) {
      faults.addAll(replicas.unreachableNodes(site));
      faults.addAll(replicas.incompleteDisks(site));
      faults.addAll(replicas.connections(site, _ -> true));
      for (ClusterId other : sites) {
        if (!other.equals(site)) {
          faults.addAll(replicas.missingConnections(site, other));
        }
      }
      if (activeSite.filter(site::equals).isPresent()) {
        faults.addAll(replicas.unreported(site));
        faults.addAll(replicas.suspendedPrimaries(site));
      } else {
        // The active site can run diskless on the other site's replicas, so a missing disk
        // is a fault only at the standby site.
        faults.addAll(replicas.missingDisks(site));
        faults.addAll(replicas.writeObstacles(site));
      }
    }
    return faults;
  }

  private Replicas replicas(String resource, int number) {
    return replicas.computeIfAbsent(
        new VolumeKey(resource, number),
        _ -> new Replicas(replication, resource, number, now, Freshness.REPORT));
  }

  /** Findings that do not prevent a failover, but should be corrected. */
  public List<String> remarks() {
    List<String> remarks = new ArrayList<>();
    if (!replication.removed().isEmpty()) {
      List<String> hosts = replication.removed().stream().sorted().toList();
      remarks.add("DRBD still lists hosts that no longer exist: " + some(hosts, 6, ", "));
    }
    for (GroupVolume volume : replication.volumes()) {
      volume.resource().stream()
          .map(resource -> replicas(resource, volume.number()))
          .flatMap(this::lostReplicas)
          .map(fault -> volume.describe() + ": " + fault.message())
          .distinct()
          .forEach(remarks::add);
    }
    return remarks;
  }

  /** Disks that the group can do without as long as others work. */
  private Stream<Fault> lostReplicas(Replicas replicas) {
    return Stream.concat(
        sites.stream().flatMap(site -> replicas.failedDisks(site).stream()),
        activeSite.stream().flatMap(site -> replicas.missingDisks(site).stream()));
  }

  private VolumeStatus status(
      ClusterId local, GroupVolume volume, Collection<VolumeStatus> before) {
    Optional<Replicas> replicas =
        volume.resource().map(resource -> replicas(resource, volume.number()));
    Optional<String> disk = replicas.flatMap(r -> r.diskAt(local));
    Optional<PeerVolume> peer = replicas.flatMap(r -> r.reportedBy(local));
    VolumeStatus fresh =
        ProtectionGroupStatusVolumeStatusBuilder.builder()
            .pvc(volume.pvc())
            .drbdResource(volume.resource().orElse(null))
            .volume(volume.number())
            .localDisk(disk.orElse("Unknown"))
            .peerDisk(peer.map(p -> p.peerDisk().raw()).orElse("Unknown"))
            .replication(peer.map(p -> p.replication().raw()).orElse("Unknown"))
            .outOfSyncBytes(
                peer.map(PeerVolume::outOfSyncBytes).map(ReplicationHealth::roundedUp).orElse(null))
            .since(now)
            .build();
    return before.stream().filter(old -> sameBut(old, fresh)).findFirst().orElse(fresh);
  }

  private static boolean sameBut(VolumeStatus old, VolumeStatus fresh) {
    return ProtectionGroupStatusVolumeStatusBuilder.builder(old)
        .since(fresh.since())
        .standby(null)
        .lastInSync(null)
        .build()
        .equals(fresh);
  }

  /**
   * Rounds up to a power of two, so that not every change in DRBD's statistics causes a status
   * write.
   */
  public static long roundedUp(long bytes) {
    return bytes <= 1 ? bytes : Long.highestOneBit(bytes - 1) << 1;
  }
}
