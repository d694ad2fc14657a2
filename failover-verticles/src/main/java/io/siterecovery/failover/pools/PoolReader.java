package io.siterecovery.failover.pools;

import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.core.status.PoolReading;
import io.siterecovery.failover.core.status.PoolReading.Failure;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** Asks LINSTOR which pools hold some replicas, and how much of them is free. */
final class PoolReader {

  /** Keeps a request line below the 8 KiB that LINSTOR's server accepts. */
  private static final int MAX_RESOURCES_PER_REQUEST = 50;

  record Replica(String site, String node, String resource) {}

  private record Location(String site, String node, Optional<String> pool) {}

  private final LinstorApi linstor;

  /** Listing replicas is expensive for LINSTOR, and a replica stays in its pool. */
  private final Map<Replica, String> poolOf = new HashMap<>();

  private Map<Location, PoolReading> last = Map.of();

  PoolReader(LinstorApi linstor) {
    this.linstor = linstor;
  }

  List<PoolReading> read(Set<Replica> replicas, Instant now) {
    poolOf.keySet().retainAll(replicas);
    Map<String, Pool> pools = Map.of();
    Optional<String> error = Optional.empty();
    try {
      locate(replicas);
      Set<String> nodes = poolOf.keySet().stream().map(Replica::node).collect(Collectors.toSet());
      pools = nodes.isEmpty() ? Map.of() : poolsOf(nodes);
    } catch (KubernetesFailure | LinstorRefusal failure) {
      error = Optional.of("The control plane cannot read LINSTOR: " + failure.getMessage());
    }
    Map<Location, PoolReading> readings = new HashMap<>();
    for (Location location : locations(replicas)) {
      Optional<Pool> pool =
          location.pool().map(name -> location.node() + "/" + name).map(pools::get);
      // Without snapshots, a pool is thick, and its volumes have all their space.
      if (pool.map(Pool::takesSnapshots).orElse(true)) {
        readings.put(location, reading(location, pool.flatMap(Pool::space), error, now));
      }
    }
    last = readings;
    return readings.values().stream().sorted(Comparator.comparing(PoolReading::id)).toList();
  }

  /** LINSTOR refuses the whole request if it has removed one of the nodes. */
  private Map<String, Pool> poolsOf(Set<String> nodes) {
    try {
      return linstor.pools(nodes);
    } catch (LinstorRefusal refused) {
      return linstor.pools();
    }
  }

  private void locate(Set<Replica> replicas) {
    Map<String, List<Replica>> missing =
        replicas.stream()
            .filter(replica -> !poolOf.containsKey(replica))
            .collect(Collectors.groupingBy(Replica::resource));
    for (List<String> batch :
        missing.keySet().stream()
            .sorted()
            .gather(Gatherers.windowFixed(MAX_RESOURCES_PER_REQUEST))
            .toList()) {
      for (var found : linstor.replicas(batch)) {
        missing.getOrDefault(found.resource(), List.of()).stream()
            .filter(replica -> found.hasDisk() && replica.node().equals(found.node()))
            .forEach(replica -> poolOf.put(replica, found.pool()));
      }
    }
  }

  /** A node without any located replica stands for its unknown pool. */
  private Set<Location> locations(Set<Replica> replicas) {
    Set<String> located = poolOf.keySet().stream().map(Replica::node).collect(Collectors.toSet());
    return replicas.stream()
        .filter(one -> poolOf.containsKey(one) || !located.contains(one.node()))
        .map(one -> new Location(one.site(), one.node(), Optional.ofNullable(poolOf.get(one))))
        .collect(Collectors.toSet());
  }

  private PoolReading reading(
      Location location, Optional<PoolSpace> space, Optional<String> error, Instant now) {
    Optional<PoolReading> before = Optional.ofNullable(last.get(location));
    Instant since = before.flatMap(PoolReading::failure).map(Failure::since).orElse(now);
    return new PoolReading(
        location.site(),
        location.node(),
        location.pool(),
        space.or(() -> before.flatMap(PoolReading::space)),
        space.isPresent(),
        error.or(() -> gap(location, space)).map(why -> new Failure(since, why)));
  }

  private static Optional<String> gap(Location location, Optional<PoolSpace> space) {
    if (location.pool().isEmpty()) {
      return Optional.of("LINSTOR lists none of the replicas on " + location.node());
    }
    if (space.isEmpty()) {
      return Optional.of(
          "The LINSTOR satellite of %s is offline, or cannot read its pool"
              .formatted(location.node()));
    }
    return space.get().isComplete()
        ? Optional.empty()
        : Optional.of("LINSTOR does not report the metadata use on " + location.node());
  }
}
