package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.replication.PoolSpace;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Pool;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/** Reads the response of LINSTOR's {@code /v1/view/storage-pools}. */
final class LinstorPools {

  private static final String VOLUME = "StorDriver/StorPoolName";

  /** The column of {@code lvs} as it was printed, which the satellite renews with each request. */
  private static final String METADATA_USED = "StorDriver/internal/lvmthin/thinPoolMetadataPercent";

  /** The name goes into a command that an administrator runs. */
  private static final Pattern LVM_NAME = Pattern.compile("\\w[\\w+.-]*/[\\w+.-]+");

  private static final Pattern PERCENT = Pattern.compile("\\d{1,3}([.,]\\d+)?");

  /** By {@code <node>/<pool>}. */
  static Map<String, Pool> of(JsonNode list) {
    Map<String, Pool> pools = new HashMap<>();
    for (JsonNode pool : list) {
      pools.put(
          pool.path("node_name").asText() + "/" + pool.path("storage_pool_name").asText(),
          new Pool(
              pool.path("supports_snapshots").asBoolean(),
              pool.path("free_capacity").asLong(Long.MAX_VALUE),
              pool.path("total_capacity").asLong(),
              thin(pool)));
    }
    return pools;
  }

  private static Optional<PoolSpace.Thin> thin(JsonNode pool) {
    if (!pool.path("provider_kind").asText().equals("LVM_THIN")) {
      return Optional.empty();
    }
    String volume = pool.path("props").path(VOLUME).asText();
    String used = pool.path("props").path(METADATA_USED).asText().strip();
    return Optional.of(
        new PoolSpace.Thin(
            LVM_NAME.matcher(volume).matches() ? volume : "VOLUME_GROUP/THIN_POOL",
            PERCENT.matcher(used).matches()
                ? OptionalDouble.of(100 - Double.parseDouble(used.replace(',', '.')))
                : OptionalDouble.empty()));
  }

  private LinstorPools() {}
}
