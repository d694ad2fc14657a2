package io.siterecovery.failover.core.testfailover;

import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.PoolSpace;
import io.siterecovery.common.linstor.Replica;
import java.util.List;
import java.util.Optional;

/** Builds LINSTOR's objects from the values that the core's decisions read. */
public final class LinstorObjects {

  public static Replica diskful(
      String resource, String node, String pool, boolean upToDate, boolean resizing, long kib) {
    Replica.State state = upToDate ? Replica.State.USABLE : Replica.State.NOT_UP_TO_DATE;
    return new Replica(resource, node, pool, state, false, resizing, kib, kib);
  }

  public static Pool storagePool(boolean takesSnapshots, long freeKib, long totalKib) {
    return storagePool(takesSnapshots, freeKib, totalKib, Optional.empty());
  }

  /** The core finds a pool by the key of its map, so the names do not matter. */
  public static Pool storagePool(
      boolean takesSnapshots, long freeKib, long totalKib, Optional<PoolSpace.Thin> thin) {
    return new Pool("", "", false, takesSnapshots, freeKib, totalKib, thin, List.of());
  }

  private LinstorObjects() {}
}
