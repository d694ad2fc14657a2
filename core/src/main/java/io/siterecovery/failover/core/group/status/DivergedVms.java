package io.siterecovery.failover.core.group.status;

import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.repair.BlockDifference;
import io.siterecovery.failover.core.repair.Divergence;
import io.siterecovery.failover.core.repair.SplitBrainRepair;
import io.siterecovery.failover.core.repair.StuckReplicas;
import io.siterecovery.model.ProtectionGroupStatus.DivergedData;
import io.siterecovery.model.ProtectionGroupStatusDivergedDataBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sums up, for each VM, the data that {@code pgctl reprotect} would discard. */
public final class DivergedVms {

  private final GroupObservation observed;
  private final Optional<SplitBrainRepair> repair;
  private final List<BlockDifference> differences;

  public DivergedVms(GroupObservation observed) {
    this.observed = observed;
    // A quorum cluster that was restored from a backup may name a former active site.
    this.repair =
        observed
            .activeSite()
            .map(active ->
                new SplitBrainRepair(
                    observed.replication(),
                    active,
                    observed.notRecoveredAt(active),
                    observed.now()))
            .filter(found -> !found.commands().isEmpty())
            .filter(_ -> observed.frozenBy().isEmpty());
    this.differences =
        observed
            .activeSite()
            .filter(_ -> repair.isEmpty() && observed.frozenBy().isEmpty())
            .map(new StuckReplicas(observed.replication(), observed.now())::differences)
            .orElse(List.of());
  }

  /** Empty while replicas are StandAlone, so that a user approves one kind of repair at a time. */
  List<BlockDifference> differences() {
    return differences;
  }

  /** Null if nothing has diverged, or DRBD has not reported how much. */
  public @Nullable Long totalBytes() {
    if (!differences.isEmpty()) {
      return differences.stream().mapToLong(BlockDifference::bytes).sum();
    }
    return repair
        .map(SplitBrainRepair::diverged)
        .filter(disks -> !disks.isEmpty())
        .map(DivergedVms::bytes)
        .orElse(null);
  }

  boolean includes(String resource) {
    return Stream.concat(
            repair.stream().flatMap(found -> found.diverged().stream()).map(DivergedVms::resource),
            differences.stream().map(BlockDifference::resource))
        .anyMatch(resource::equals);
  }

  /** Empty if no replicas are StandAlone. */
  Optional<SplitBrainRepair> repair() {
    return repair;
  }

  /**
   * @param before the stored value, which knows when these writes were first seen to have ended
   */
  Optional<DivergedData> of(String vm, @Nullable DivergedData before) {
    List<Divergence> disks =
        repair.stream()
            .flatMap(found -> found.diverged().stream())
            .filter(d -> observed.replication().vmsOf(resource(d)).contains(vm))
            .toList();
    if (disks.isEmpty()) {
      return differing(vm);
    }
    List<String> ids = disks.stream().map(Divergence::id).toList();
    Instant until =
        before != null && before.ids().equals(ids) && before.until() != null
            ? before.until()
            : observed.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    boolean growing = disks.stream().anyMatch(Divergence::isGrowing);
    return Optional.of(
        ProtectionGroupStatusDivergedDataBuilder.builder()
            .cluster(disks.getFirst().loser().cluster().name())
            .bytes(bytes(disks))
            .since(since(disks))
            .until(growing ? null : until)
            .nodes(disks.stream().map(d -> d.loser().node()).distinct().toList())
            .ids(ids)
            .build());
  }

  private Optional<DivergedData> differing(String vm) {
    List<BlockDifference> links =
        differences.stream()
            .filter(d -> observed.replication().vmsOf(d.resource()).contains(vm))
            .toList();
    if (links.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ProtectionGroupStatusDivergedDataBuilder.builder()
            .cluster(links.getFirst().site().map(ClusterId::name).orElse("unknown"))
            .bytes(links.stream().mapToLong(BlockDifference::bytes).sum())
            .nodes(links.stream().map(d -> d.replica().name()).distinct().toList())
            .ids(links.stream().map(BlockDifference::id).toList())
            .build());
  }

  /** Several replicas of one disk hold the same writes, so each disk counts once. */
  private static @Nullable Long bytes(List<Divergence> disks) {
    Map<String, Long> byResource = new HashMap<>();
    for (Divergence disk : disks) {
      if (disk.bytes().isEmpty()) {
        return null;
      }
      byResource.merge(resource(disk), disk.bytes().get(), Math::max);
    }
    return byResource.values().stream().mapToLong(Long::longValue).sum();
  }

  private static @Nullable Instant since(List<Divergence> disks) {
    return disks.stream().anyMatch(disk -> disk.since().isEmpty())
        ? null
        : disks.stream()
            .flatMap(disk -> disk.since().stream())
            .min(Instant::compareTo)
            .orElseThrow()
            .truncatedTo(ChronoUnit.SECONDS);
  }

  private static String resource(Divergence divergence) {
    return divergence.loser().state().resource();
  }
}
