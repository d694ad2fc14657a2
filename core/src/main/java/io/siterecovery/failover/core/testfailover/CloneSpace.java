package io.siterecovery.failover.core.testfailover;

import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.common.linstor.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The free space that copies need in the storage pools. A copy takes no space until its guest
 * writes.
 *
 * @param percent how much must be free before a test, in percent of the copied disks' size
 */
public record CloneSpace(int percent) {

  private static final int DEFAULT_PERCENT = 10;

  /** The value of a ProtectionZone; 10 percent if it has none. */
  public static CloneSpace of(@Nullable Integer percent) {
    return new CloneSpace(percent == null ? DEFAULT_PERCENT : percent);
  }

  /** Names storage pools without enough free space for copies of these replicas. */
  List<String> refusals(Collection<Replica> copied, Map<String, Pool> pools) {
    List<String> refusals = new ArrayList<>();
    sizes(copied)
        .forEach((location, kib) -> {
          Pool pool = pools.get(location);
          long needed = kib * percent / 100;
          if (pool != null && pool.freeKib() < needed) {
            refusals.add(
                "storage pool %s has %d MiB free, but the test needs %d MiB"
                    .formatted(location, pool.freeKib() / 1024, needed / 1024));
          }
          lackOfMetadata(location, pools, PoolSpace.RESERVE_PERCENT).ifPresent(refusals::add);
        });
    return refusals;
  }

  /**
   * Why existing copies have to be removed: less than half of the space that a test needs is still
   * free.
   */
  public Optional<String> shortage(Collection<Replica> copies, Map<String, Pool> pools) {
    for (Map.Entry<String, Long> size : sizes(copies).entrySet()) {
      Pool pool = pools.get(size.getKey());
      if (pool != null && pool.freeKib() < size.getValue() * percent / 200) {
        return Optional.of(
            "storage pool %s has only %d MiB free, which is needed for the production replicas"
                .formatted(size.getKey(), pool.freeKib() / 1024));
      }
    }
    return sizes(copies).keySet().stream()
        .flatMap(location -> lackOfMetadata(location, pools, PoolSpace.CRITICAL_PERCENT).stream())
        .findFirst();
  }

  private static Optional<String> lackOfMetadata(
      String location, Map<String, Pool> pools, int percent) {
    return Optional.ofNullable(pools.get(location))
        .flatMap(Pool::space)
        .filter(space -> space.isMetadataBelow(percent))
        .map(_ ->
            "storage pool %s has less than %d%% of its metadata space free"
                .formatted(location, percent));
  }

  /** Total size by {@code <node>/<pool>}. */
  private static Map<String, Long> sizes(Collection<Replica> replicas) {
    Map<String, Long> sizes = new TreeMap<>();
    replicas.forEach(replica ->
        sizes.merge(replica.node() + "/" + replica.pool(), replica.sizeKib(), Long::sum));
    return sizes;
  }
}
