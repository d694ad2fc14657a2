package io.siterecovery.failover.core.group;

import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.failover.GroupSeen.Health;
import io.siterecovery.failover.core.failover.GroupSeen.Health.Verdict;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Freshness;
import io.siterecovery.failover.core.proof.Replicas;
import io.siterecovery.failover.core.proof.Replicas.Fault;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.failover.core.proof.Resync;
import io.siterecovery.model.ProtectionGroupStatus.VolumeStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the replication of a group, volume by volume.
 *
 * <p>Healthy: recent reports show every volume as UpToDate at both sites, Connected and
 * Established. Degraded: a recent report shows a fault. Unknown: no fault is known, but recent
 * reports are missing.
 */
public final class ReplicationHealth {

    /**
     * Maximum number of volumes, and of faults for each volume, that are named, because the length
     * of a status is limited.
     */
    private static final int MOST_VOLUMES = 20;

    private static final int MOST_FAULTS = 6;

    private record Place(String resource, int number) {}

    private final Replication replication;
    private final Indexed<GroupVolume> volumesByVm;
    private final List<ClusterId> sites;
    private final Optional<ClusterId> holder;
    private final Instant now;
    private final Map<Place, Replicas> replicas = new HashMap<>();
    private @Nullable Health verdict;

    /**
     * @param holder the site whose VMs use the disks; the other site has to be able to use them,
     *     too
     */
    public ReplicationHealth(
            Replication replication,
            List<ClusterId> sites,
            Optional<ClusterId> holder,
            Instant now) {
        this.replication = replication;
        this.volumesByVm = Indexed.by(GroupVolume::vm, replication.volumes());
        this.sites = List.copyOf(sites);
        this.holder = holder;
        this.now = now;
    }

    /** The worst verdict of all volumes, and the faults of each volume, the worst first. */
    public Health verdict() {
        Health known = verdict;
        if (known == null) {
            known = judge();
            verdict = known;
        }
        return known;
    }

    private Health judge() {
        // An unknown disk is in this list as a volume with a fault. So the list is empty only if
        // the VMs have no disks.
        List<Health> all = replication.volumes().stream().map(this::of).toList();
        List<Health> faulty =
                Stream.of(Verdict.DEGRADED, Verdict.UNKNOWN)
                        .flatMap(v -> all.stream().filter(h -> h.verdict() == v))
                        .toList();
        return faulty.isEmpty()
                ? new Health(Verdict.HEALTHY, "")
                : new Health(
                        faulty.getFirst().verdict(),
                        some(faulty.stream().map(Health::reason).toList(), MOST_VOLUMES, "; "),
                        Resync.of(replication, now));
    }

    private static String some(List<String> all, int most, String between) {
        String named = String.join(between, all.stream().limit(most).toList());
        return all.size() > most ? named + " and " + (all.size() - most) + " more" : named;
    }

    /** InSync, Syncing, OutOfSync or Unknown. */
    public String syncState() {
        return switch (verdict().verdict()) {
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
    List<VolumeStatus> volumes(ClusterId local, String vm, Collection<VolumeStatus> before) {
        Set<String> claims = new HashSet<>();
        return volumesByVm.with(vm).stream()
                // If a PersistentVolumeClaim leads to different volumes at the two sites, the list
                // has both. The status shows one of them, the verdict covers both.
                .filter(v -> claims.add(v.claim()))
                .map(v -> status(local, v, before))
                .toList();
    }

    private Health of(GroupVolume volume) {
        if (volume.resource().isEmpty()) {
            return new Health(Verdict.UNKNOWN, volume.shown() + ": " + volume.fault());
        }
        String resource = volume.resource().get();
        List<Fault> faults = faults(replicas(resource, volume.number()));
        if (faults.isEmpty()) {
            return new Health(Verdict.HEALTHY, "");
        }
        List<String> told =
                Stream.of(true, false)
                        .flatMap(known -> faults.stream().filter(f -> f.known() == known))
                        .map(Fault::what)
                        .toList();
        return new Health(
                faults.stream().anyMatch(Fault::known) ? Verdict.DEGRADED : Verdict.UNKNOWN,
                "%s: %s (DRBD %s)"
                        .formatted(volume.shown(), some(told, MOST_FAULTS, ", "), resource));
    }

    /**
     * The faults that the proof of a planned failover would find and that a stop of the VMs does
     * not remove.
     */
    private List<Fault> faults(Replicas replicas) {
        List<Fault> faults = new ArrayList<>();
        for (ClusterId site : sites) {
            faults.addAll(replicas.silentNodes(site));
            faults.addAll(replicas.incompleteDisks(site));
            faults.addAll(replicas.connections(site, _ -> true));
            for (ClusterId other : sites) {
                if (!other.equals(site)) {
                    faults.addAll(replicas.missingConnections(site, other));
                }
            }
            if (holder.filter(site::equals).isPresent()) {
                faults.addAll(replicas.unreported(site));
                faults.addAll(replicas.suspendedPrimaries(site));
            } else {
                // The holder's VMs may run without a local disk, because DRBD then uses the disks
                // of the other site. So a missing disk is a fault only at the site that does not
                // hold the group.
                faults.addAll(replicas.missingDisks(site));
                faults.addAll(replicas.writeObstacles(site));
            }
        }
        return faults;
    }

    private Replicas replicas(String resource, int number) {
        return replicas.computeIfAbsent(
                new Place(resource, number),
                _ -> new Replicas(replication, resource, number, now, Freshness.REPORT));
    }

    /** Findings that do not prevent a failover, but should be corrected. */
    List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        if (!replication.removed().isEmpty()) {
            List<String> hosts = replication.removed().stream().sorted().toList();
            remarks.add("DRBD still lists hosts that no longer exist: " + some(hosts, 6, ", "));
        }
        for (GroupVolume volume : replication.volumes()) {
            volume.resource().stream()
                    .map(resource -> replicas(resource, volume.number()))
                    .flatMap(this::lostReplicas)
                    .map(fault -> volume.shown() + ": " + fault.what())
                    .distinct()
                    .forEach(remarks::add);
        }
        return remarks;
    }

    /** Disks that the group can do without as long as others work. */
    private Stream<Fault> lostReplicas(Replicas replicas) {
        return Stream.concat(
                sites.stream().flatMap(site -> replicas.failedDisks(site).stream()),
                holder.stream().flatMap(site -> replicas.missingDisks(site).stream()));
    }

    private VolumeStatus status(
            ClusterId local, GroupVolume volume, Collection<VolumeStatus> before) {
        Optional<Replicas> replicas =
                volume.resource().map(resource -> replicas(resource, volume.number()));
        Optional<String> disk = replicas.flatMap(r -> r.diskAt(local));
        Optional<PeerVolume> peer = replicas.flatMap(r -> r.seenFrom(local));
        VolumeStatus fresh =
                new VolumeStatus(
                        volume.claim(),
                        volume.resource().orElse(null),
                        volume.number(),
                        disk.orElse("Unknown"),
                        peer.map(p -> p.peerDisk().raw()).orElse("Unknown"),
                        peer.map(p -> p.replication().raw()).orElse("Unknown"),
                        peer.map(PeerVolume::outOfSyncBytes)
                                .map(ReplicationHealth::roundedUp)
                                .orElse(null),
                        now);
        return before.stream().filter(old -> sameBut(old, fresh)).findFirst().orElse(fresh);
    }

    private static boolean sameBut(VolumeStatus old, VolumeStatus fresh) {
        return new VolumeStatus(
                        old.pvc(),
                        old.drbdResource(),
                        old.volume(),
                        old.localDisk(),
                        old.peerDisk(),
                        old.replication(),
                        old.outOfSyncBytes(),
                        fresh.since())
                .equals(fresh);
    }

    /**
     * Rounds up to a power of two, so that a new figure of DRBD's statistics does not always cause
     * a write of the status.
     */
    static long roundedUp(long bytes) {
        return bytes <= 1 ? bytes : Long.highestOneBit(bytes - 1) << 1;
    }
}
